/**
 * `keys show`: the validator's public key in the forms that chains use, and this cosigner's
 * identities towards nodes.
 */

import { createHash } from 'node:crypto';
import { noKeyYet } from '@quorumsign/console';
import {
  checkChainName,
  findFurtherChains,
  findLeftBehind,
  homePaths,
  identifierIn,
  keyName,
  leftBehindText,
  readCurrentEpoch,
  readNextKey,
  readNodeIdentity,
  readSwitchRecords,
  type SwitchRecord,
  splitByKey,
  staleFileWarnings,
  switchHeightOf,
} from '@quorumsign/home';
import { addressOf, listDiskShares, readGroup, surveyKeys } from '@quorumsign/keystore';
import { peerIdOf, secretConnectionIdOf, secretConnectionKeyOf } from '@quorumsign/privval/signer';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { bech32 } from '@scure/base';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { CliError, usageError } from '../../errors.js';
import { loadCommandConfig } from '../usable-config.js';

export interface KeysShowFlags {
  /** Human-readable part of bech32, such as `cosmosvalcons`. */
  readonly prefix: string | undefined;
  readonly nodeIdentity: boolean;
}

/**
 * The prefix that amino puts before an Ed25519 public key of 32 bytes. SDKs before 0.43 show keys
 * in this form.
 */
const AMINO_ED25519 = [0x16, 0x24, 0xde, 0x64, 0x20];
/** BIP 173: bech32 has at most 90 characters. `PREFIXpub1` and 37 bytes leave 20 for the prefix. */
const PREFIX_PATTERN = /^[a-z][a-z0-9]{0,19}$/;

/**
 * Public key, address and the fingerprint of this cosigner's verification share, for each chain.
 */
export async function keysShow(flags: KeysShowFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  if (flags.nodeIdentity) {
    if (flags.prefix !== undefined) throw usageError('give --prefix or --node-identity, not both');
    await showNodeIdentity(options, context);
    return;
  }
  assertPrefix(flags.prefix, context);
  const { config, bad } = await loadCommandConfig(options.home, context);
  const current = await readCurrentEpoch(options.home, config);
  if (current === undefined)
    throw new CliError({
      code: 'HOME',
      problem: `${config.cosigner} has no share yet: it gets one by the change of epoch that admits it`,
    });
  const { directory } = current;
  const identifier = identifierIn(current, config);
  const further = await findFurtherChains(directory, config);
  const switches = await readSwitchRecords(options.home);
  const survey = (await surveyKeys(homePaths(options.home).shares)).filter(
    ({ folder, stale }) => folder === directory && stale.length > 0,
  );
  const keys = [];
  const { keyed, keyless } = await splitByKey(directory, config);
  for (const { chainId } of keyless) context.stderr.write(`${chainId}: ${noKeyYet(chainId)}\n`);
  for (const { chainId } of keyed) {
    // Until its share is made, the public key is that of the other chain.
    const held = further.find((each) => each.chainId === chainId)?.keyOf ?? chainId;
    await checkChainName(directory, held);
    const restored = survey.find((each) => each.chainId === chainId);
    const { folder, keyId } = restored?.key ?? { folder: directory, keyId: held };
    const { groupKey, verificationShares, epoch, threshold } = await readGroup(folder, keyId);
    const next =
      restored === undefined
        ? await readNextKey(directory, chainId)
        : restored.next && (await readGroup(restored.next.folder, restored.next.keyId)).groupKey;
    const share = verificationShares.get(identifier) ?? new Uint8Array();
    keys.push({
      chainId,
      address: addressOf(groupKey),
      publicKey: Buffer.from(groupKey).toString('base64'),
      ...(flags.prefix === undefined ? {} : cosmosForms(flags.prefix, groupKey)),
      epoch,
      threshold,
      identifier,
      shareFingerprint: createHash('sha256').update(share).digest('hex').slice(0, 16),
      ...nextKeyOf(next, chainId, switches),
    });
  }
  const { shares } = homePaths(options.home);
  const unlisted = (await listDiskShares(shares)).filter(
    ({ folder, chainId }) =>
      folder === directory &&
      !bad.has(chainId) &&
      config.chains.every((each) => each.chainId !== chainOfKeyId(chainId)),
  );
  for (const note of [
    ...(await staleFileWarnings(shares)),
    ...unlisted.map((share) => `This home also has a key share of ${keyName(share)}, which is not in quorumsign.yaml`),
    ...(await findLeftBehind(shares, current.epoch)).map(leftBehindText),
  ])
    context.stderr.write(`${withoutControls(note)}\n`);
  printAnswer(context, options, { json: keys, text: keys.map(keyText).join('\n\n') });
}

function nextKeyOf(key: Uint8Array | undefined, chainId: string, switches: readonly SwitchRecord[]) {
  if (key === undefined) return {};
  const publicKey = Buffer.from(key).toString('base64');
  const record = switches.find((each) => each.chainId === chainId && each.key === publicKey);
  const fromHeight = (record && switchHeightOf(record))?.toString() ?? null;
  const cosmosPublicKey = { '@type': '/cosmos.crypto.ed25519.PubKey', key: publicKey };
  return { next: { address: addressOf(key), publicKey, cosmosPublicKey, fromHeight } };
}

/** The forms in which a Cosmos SDK shows and accepts a consensus key. */
function cosmosForms(prefix: string, groupKey: Uint8Array) {
  const address = createHash('sha256').update(groupKey).digest().subarray(0, 20);
  const amino = Uint8Array.from([...AMINO_ED25519, ...groupKey]);
  return {
    bech32Address: bech32.encode(prefix, bech32.toWords(address)),
    bech32PublicKey: bech32.encode(`${prefix}pub`, bech32.toWords(amino)),
    cosmosPublicKey: {
      '@type': '/cosmos.crypto.ed25519.PubKey',
      key: Buffer.from(groupKey).toString('base64'),
    },
  };
}

type ShownKey = { chainId: string; address: string; publicKey: string; epoch: number; identifier: number } & {
  shareFingerprint: string;
} & Partial<ReturnType<typeof cosmosForms>> &
  Awaited<ReturnType<typeof nextKeyOf>>;

function keyText(key: ShownKey): string {
  const lines = [`chain       ${key.chainId}`, `address     ${key.address}`, `public key  ${key.publicKey}`];
  if (key.cosmosPublicKey !== undefined) {
    lines.push(`bech32      ${key.bech32Address}`, `bech32 pub  ${key.bech32PublicKey}`);
    lines.push(`pubkey      ${JSON.stringify(key.cosmosPublicKey)}`);
  }
  lines.push(`share       ${key.identifier}, epoch ${key.epoch}, ${key.shareFingerprint}`);
  if (key.next !== undefined) {
    const { address, fromHeight, cosmosPublicKey } = key.next;
    lines.push(
      `next key    ${address}, from ${fromHeight === null ? 'a height that is not known yet' : `height ${fromHeight}`}`,
    );
    lines.push(`next pubkey ${JSON.stringify(cosmosPublicKey)}`);
  }
  return lines.join('\n');
}

function assertPrefix(prefix: string | undefined, context: CommandContext): void {
  if (prefix === undefined) return;
  if (!PREFIX_PATTERN.test(prefix)) {
    const found = JSON.stringify(prefix);
    throw usageError(`--prefix: expected 1 to 20 lower-case letters and digits, such as cosmosvalcons, found ${found}`);
  }
  if (prefix.endsWith('valcons')) return;
  context.stderr.write(
    `warning: the prefix of a consensus address usually ends in "valcons" (cosmosvalcons, not cosmos); with ${prefix} this reads like an account or an operator\n`,
  );
}

async function showNodeIdentity(options: GlobalOptions, context: CommandContext): Promise<void> {
  const { cosigner } = (await loadCommandConfig(options.home, context)).config;
  const seed = await readNodeIdentity(homePaths(options.home).nodeIdentity);
  const peerId = peerIdOf(seed);
  const secretConnectionId = secretConnectionIdOf(seed);
  const secretConnectionKey = secretConnectionKeyOf(seed);
  seed.fill(0);
  printAnswer(context, options, {
    json: { cosigner, peerId, secretConnectionId, secretConnectionKey },
    text: `cosigner  ${cosigner}\npeer id   ${peerId}   (for a node's priv_validator_laddr = "noise://${peerId}@IP:PORT")\ntcp id    ${secretConnectionId}\ntcp key   ${secretConnectionKey}   (for allowed_kms_pubkeys of Gno.land)`,
  });
}

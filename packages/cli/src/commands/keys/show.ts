/**
 * `keys show`, `keys pubkey` and `keys node-id`: the validator's public key in the forms that chains use, and the
 * identities of this cosigner and of a node.
 */

import { usageError } from '@quorumsign/base';
import { noKeyYet } from '@quorumsign/daemon/status';
import {
  homePaths,
  type ListedKey,
  listKeys,
  type PublicKeyForms,
  publicKeyForms,
  readNodeIdentity,
  readNodeKey,
} from '@quorumsign/home';
import { peerIdOf, secretConnectionIdOf, secretConnectionKeyOf } from '@quorumsign/privval';
import { bech32 } from '@scure/base';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import { type CommandContext, type GlobalOptions, withoutControls } from '../../context.js';
import { loadCommandConfig } from '../usable-config.js';

/**
 * The prefix that amino puts before an Ed25519 public key of 32 bytes. SDKs before 0.43 show keys
 * in this form.
 */
const AMINO_ED25519 = [0x16, 0x24, 0xde, 0x64, 0x20];
/** BIP 173: bech32 has at most 90 characters. `PREFIXpub1` and 37 bytes leave 20 for the prefix. */
const PREFIX_PATTERN = /^[a-z][a-z0-9]{0,19}$/;
const DUMMY_KEY = 'Do not use the key from comet show-validator: a node with a remote signer prints a dummy key.';

/**
 * Public key, address and the fingerprint of this cosigner's verification share, for each chain.
 */
export async function keysShow(
  flags: Input<'keys show'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  if (flags.homeKey) {
    // The other forms open no key, and need not load the code for that.
    const { showHomeKey } = await import('./home-key.js');
    return await showHomeKey(flags.passphraseFile, options, context);
  }
  if (flags.nodeIdentity) {
    if (flags.prefix !== undefined) throw usageError('give --prefix or --node-identity, not both');
    return await showNodeIdentity(options, context);
  }
  assertPrefix(flags.prefix, context);
  const listed = await keysOf(flags.chainId, options, context);
  const keys = listed.map(({ chainId, groupKey, ...share }) => {
    const { address, publicKey, cosmosPublicKey } = publicKeyForms(groupKey);
    return {
      chainId,
      address,
      publicKey,
      cosmosPublicKey,
      ...(flags.prefix === undefined ? {} : cosmosForms(flags.prefix, groupKey)),
      ...share,
    };
  });
  return {
    json: keys,
    text: [...keys.map(keyText), ...(keys.length > 0 ? [DUMMY_KEY] : [])].join('\n\n'),
  };
}

/** Prints one key and nothing else, so that a shell can put it into a transaction. */
export async function keysPubkey(
  { chainId, next }: Input<'keys pubkey'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const [key] = await keysOf(chainId, options, context, { needsOne: true });
  if (key === undefined) throw usageError('This home has no key yet');
  const json = next ? key.next?.cosmosPublicKey : publicKeyForms(key.groupKey).cosmosPublicKey;
  if (json === undefined) throw usageError(`${key.chainId} has no next key. Make one with quorumsign keys next`);
  if (!next && key.next !== undefined)
    context.stderr.write(`warning: this is the old key of ${key.chainId}. For its next key, add --next\n`);
  return { json, text: JSON.stringify(json) };
}

async function keysOf(
  only: string | undefined,
  options: GlobalOptions,
  context: CommandContext,
  { needsOne = false } = {},
): Promise<readonly ListedKey[]> {
  const { config, bad } = await loadCommandConfig(options.home, context);
  const listed = await listKeys({
    home: options.home,
    config,
    bad,
    onKeyless: (chainId) => context.stderr.write(`${chainId}: ${noKeyYet(chainId)}\n`),
  });
  for (const note of listed.notes) context.stderr.write(`${withoutControls(note)}\n`);
  if (only === undefined) {
    // A chain without a usable key counts too, because the operator may mean that one.
    const chainIds = new Set([...config.chains, ...bad.all].map(({ chainId }) => chainId));
    if (needsOne && chainIds.size > 1) throw usageError('This home has several chains. Give --chain-id');
    return listed.keys;
  }
  const keys = listed.keys.filter(({ chainId }) => chainId === only);
  if (keys.length === 0) throw usageError(`This home has no key of ${only}. quorumsign keys show lists its keys`);
  return keys;
}

/** The forms in which a Cosmos SDK shows a consensus key. */
function cosmosForms(prefix: string, groupKey: Uint8Array) {
  const { address } = publicKeyForms(groupKey);
  const amino = Uint8Array.from([...AMINO_ED25519, ...groupKey]);
  return {
    bech32Address: bech32.encode(prefix, bech32.toWords(Buffer.from(address, 'hex'))),
    bech32PublicKey: bech32.encode(`${prefix}pub`, bech32.toWords(amino)),
  };
}

type ShownKey = Omit<ListedKey, 'groupKey'> &
  Pick<PublicKeyForms, 'address' | 'publicKey' | 'cosmosPublicKey'> &
  Partial<ReturnType<typeof cosmosForms>>;

function keyText(key: ShownKey): string {
  const lines = [`chain       ${key.chainId}`, `address     ${key.address}`, `public key  ${key.publicKey}`];
  if (key.bech32Address !== undefined)
    lines.push(`bech32      ${key.bech32Address}`, `bech32 pub  ${key.bech32PublicKey}`);
  lines.push(`pubkey      ${JSON.stringify(key.cosmosPublicKey)}`);
  lines.push(`share       ${key.identifier}, epoch ${key.epoch}, ${key.shareFingerprint}`);
  lines.push(`ways out    ${waysText(key.waysOut)}`);
  if (key.next !== undefined) {
    const { address, fromHeight, cosmosPublicKey } = key.next;
    lines.push(
      `next key    ${address}, from ${fromHeight === null ? 'a height that is not known yet' : `height ${fromHeight}`}`,
    );
    lines.push(`next pubkey ${JSON.stringify(cosmosPublicKey)}`);
    lines.push(`next ways   ${waysText(key.next.waysOut)}`);
  }
  return lines.join('\n');
}

function waysText(ways: ListedKey['waysOut']): string {
  const open = Object.entries(ways ?? {}).flatMap(
    ([signer, is]) => ({ yes: signer, unknown: `perhaps ${signer}`, no: [] })[is],
  );
  return `${open.join(', ')}${ways?.cometbft === 'no' ? '. NO key file without its seed: quorumsign keys add-seed' : ''}`;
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

async function showNodeIdentity(options: GlobalOptions, context: CommandContext): Promise<CommandAnswer> {
  const { cosigner } = (await loadCommandConfig(options.home, context)).config;
  const seed = await readNodeIdentity(homePaths(options.home).nodeIdentity);
  const peerId = peerIdOf(seed);
  const secretConnectionId = secretConnectionIdOf(seed);
  const secretConnectionKey = secretConnectionKeyOf(seed);
  seed.fill(0);
  return {
    json: { cosigner, peerId, secretConnectionId, secretConnectionKey },
    text: `cosigner  ${cosigner}\npeer id   ${peerId}   (for a node's priv_validator_laddr = "noise://${peerId}@IP:PORT")\ntcp id    ${secretConnectionId}\ntcp key   ${secretConnectionKey}   (for allowed_kms_pubkeys of Gno.land)`,
  };
}

/** A node's peer id for `noise://`. Programs of the Cosmos SDK cannot print it. @throws Problem `FILE` */
export async function keysNodeId({ file }: Input<'keys node-id'>): Promise<CommandAnswer> {
  const seed = await readNodeKey(file);
  const peerId = peerIdOf(seed);
  seed.fill(0);
  return { json: { peerId }, text: peerId };
}

/** The public facts of the keys in a home. No share is opened. */

import { createHash } from 'node:crypto';
import { Problem } from '@quorumsign/base';
import { chainOfKeyId } from '@quorumsign/sign-state';
import type { UsableConfig } from '../config/parse-config.js';
import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import { addressOf, type PublicKeyForms, publicKeyForms } from '../keystore/ed25519.js';
import { staleFileWarnings } from '../keystore/restore-keys.js';
import { findSealedSeed } from '../keystore/seed-files.js';
import { readGroup } from '../keystore/share-files.js';
import { surveyKeys } from '../keystore/stale-keys.js';
import { readCurrentEpoch } from '../shares-in-use/current-epoch.js';
import { findFurtherChains } from '../shares-in-use/further-chains.js';
import { findLeftBehind, keyName, leftBehindText } from '../shares-in-use/keys-aside.js';
import { checkChainName, splitByKey } from '../shares-in-use/listed-chains.js';
import { identifierIn } from '../shares-in-use/load-shares.js';
import { readNextKey, readSwitchRecords, type SwitchRecord, switchHeightOf } from '../shares-in-use/next-keys.js';
import { noSeedText, type WaysOut, waysOut } from './seeds.js';

export interface ListKeysRequest extends UsableConfig {
  readonly home: string;
  /** Told of each chain whose key the cosigners have not made yet. */
  onKeyless(chainId: string): void;
}

export interface ListedKey {
  readonly chainId: string;
  readonly groupKey: Uint8Array;
  readonly epoch: number;
  readonly threshold: number;
  readonly identifier: number;
  /** Of this cosigner's verification share. */
  readonly shareFingerprint: string;
  readonly waysOut?: WaysOut;
  /** `fromHeight` is null while it is not known. */
  readonly next?: PublicKeyForms & { readonly fromHeight: string | null; readonly waysOut?: WaysOut };
}

/**
 * @returns `notes` name the shares that are on disk, but not in use
 * @throws Problem `HOME` for a newcomer; Problem `key`
 */
export async function listKeys({
  home,
  config,
  bad,
  onKeyless,
}: ListKeysRequest): Promise<{ keys: ListedKey[]; notes: string[] }> {
  const current = await readCurrentEpoch(home, config);
  if (current === undefined)
    throw new Problem('HOME', `${config.cosigner} has no share yet: it gets one by the change of epoch that admits it`);
  const { directory } = current;
  const identifier = identifierIn(current, config);
  const further = await findFurtherChains(directory, config);
  const switches = await readSwitchRecords(home);
  const survey = (await surveyKeys(homePaths(home).shares)).filter(
    ({ folder, stale }) => folder === directory && stale.length > 0,
  );
  const keys: ListedKey[] = [];
  const { shares } = homePaths(home);
  const seedNotes: string[] = [];
  const waysOf = async (chainId: string, key: Uint8Array): Promise<WaysOut> => {
    const seed = await findSealedSeed(shares, addressOf(key));
    if (seed.kind === 'damaged' || seed.kind === 'newer') seedNotes.push(noSeedText(seed, chainId, addressOf(key)));
    return waysOut(seed);
  };
  const { keyed, keyless } = await splitByKey(directory, config);
  for (const { chainId } of keyless) onKeyless(chainId);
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
      groupKey,
      epoch,
      threshold,
      identifier,
      shareFingerprint: createHash('sha256').update(share).digest('hex').slice(0, 16),
      waysOut: await waysOf(chainId, groupKey),
      ...(next && { next: { ...nextKeyOf(next, chainId, switches), waysOut: await waysOf(chainId, next) } }),
    });
  }
  const unlisted = (await listDiskShares(shares)).filter(
    ({ folder, chainId }) =>
      folder === directory &&
      !bad.has(chainId) &&
      config.chains.every((each) => each.chainId !== chainOfKeyId(chainId)),
  );
  const notes = [
    ...seedNotes,
    ...(await staleFileWarnings(shares)),
    ...unlisted.map((share) => `This home also has a key share of ${keyName(share)}, which is not in quorumsign.yaml`),
    ...(await findLeftBehind(shares, current.epoch)).map(leftBehindText),
  ];
  return { keys, notes };
}

function nextKeyOf(
  key: Uint8Array,
  chainId: string,
  switches: readonly SwitchRecord[],
): NonNullable<ListedKey['next']> {
  const forms = publicKeyForms(key);
  const record = switches.find((each) => each.chainId === chainId && each.key === forms.publicKey);
  const fromHeight = (record && switchHeightOf(record))?.toString() ?? null;
  return { ...forms, fromHeight };
}

/**
 * Finds the chains for which a home has a share of one key.
 *
 * It includes chains whose entry is gone. @throws Problem `key`
 */
export async function chainsWithKey(home: string, address: string): Promise<string[]> {
  const shares = await listDiskShares(homePaths(home).shares);
  return [...new Set(shares.filter((each) => each.address === address).map(({ chainId }) => chainOfKeyId(chainId)))];
}

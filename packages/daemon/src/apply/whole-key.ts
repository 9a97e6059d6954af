/** On the operator's computer: the whole key of one chain from t backups, as the files of another signer. No home changes. */

import { join } from 'node:path';
import { Problem, refused } from '@quorumsign/base';
import { type Frost, type GroupPublic, loadFrost, type SigningShare } from '@quorumsign/frost';
import {
  areExported,
  assertMakeable,
  assertNothingThere,
  chooseFormat,
  type ExportedKeys,
  type FormatRequest,
  type HomeContext,
  isOfEpoch,
  type OpenedBackup,
  openBackup,
  reshare,
  shareCopyOf,
  writeChains,
  writeFreshFolder,
} from '@quorumsign/home';
import {
  addressOf,
  type FoundSeed,
  type HomeKey,
  parsePublicPart,
  parseSealedSeed,
  parseShare,
  renderSignerState,
  seedFileName,
  unlockShare,
  writePrivateFile,
} from '@quorumsign/home/keystore';
import type { MarkRecord } from '@quorumsign/sign-state';

/** A copy of the state as it was handed out. By it, `resume` tells that file from the new signer's own. */
export const EXPORTED_STATE_FILE = '.exported-state';

export interface WholeKeyRequest extends FormatRequest {
  readonly chainId: string;
  readonly address: string;
  /** Absolute. */
  readonly out: string;
  /** Of at least t members of one epoch. */
  readonly backups: readonly { readonly file: string; readonly key: HomeKey }[];
}

/**
 * Makes the key files in memory, and tries the directory. So all that can be checked is checked while the chain signs.
 *
 * @returns writes them, with the state of the paused chain
 * @throws Problem `USAGE`, `REFUSED`, `WOULD_OVERWRITE`, `FILE`, `backup`, `key`, FrostError
 */
export async function prepareWholeKey(
  context: HomeContext,
  request: WholeKeyRequest,
): Promise<(mark: MarkRecord | undefined) => Promise<ExportedKeys>> {
  const { chainId, address, out } = request;
  const format = chooseFormat(request);
  await assertNothingThere(out);
  await assertMakeable(out, context);
  const tools = { frost: await loadFrost(), randomBytes: (length: number) => context.randomBytes(length) };
  const parts: Part[] = [];
  const secrets: SigningShare[] = [];
  let keys: string[];
  try {
    for (const { file, key } of request.backups) {
      const backup = await openBackup(file, { identity: key.identity, passphrase: async () => undefined }, tools.frost);
      parts.push(await partIn(backup, key, request, tools.frost));
    }
    const { group, seed } = parts.find((each) => each.seed.kind === 'good') ?? parts[0] ?? {};
    if (group === undefined || seed === undefined) throw new Error('expected a backup');
    const known = { chainId, groupKey: group.groupKey, seed };
    format.check(known);
    // With a threshold of 1, a share is the secret of the group itself.
    const alone = { group, identifiers: [1], threshold: 1 };
    secrets.push(
      ...reshare(
        alone,
        parts.map(({ share }) => share),
        tools,
      ).map(({ share }) => share),
    );
    keys = secrets.flatMap((each) => each.reveal((secret) => format.render(known, secret, tools)));
  } finally {
    for (const share of [...parts.map((each) => each.share), ...secrets]) share.destroy();
  }
  return async (mark) => {
    const chain = { chainId, address, keys, unchecked: [], state: renderSignerState(mark, format.signer) };
    await writeFreshFolder(out, context, async (building) => {
      await writePrivateFile(join(building, EXPORTED_STATE_FILE), chain.state);
      await writeChains(building, [chain], format);
    });
    if (!(await areExported(out, [chain], format, tools)))
      throw new Problem('FILE', "the key that was read back is not the validator's key", { place: out });
    const paths = format.paths(chainId);
    return {
      out,
      chains: [{ chainId, address, key: join(out, paths.keys[0] ?? ''), state: join(out, paths.states[0] ?? '') }],
    };
  };
}

interface Part {
  readonly group: GroupPublic;
  readonly share: SigningShare;
  readonly seed: FoundSeed;
}

async function partIn(
  backup: OpenedBackup,
  homeKey: HomeKey,
  { chainId, address }: WholeKeyRequest,
  frost: Frost,
): Promise<Part> {
  const found = backup.shares.find((each) => each.chainId === chainId && isOfEpoch(each, backup.epoch));
  if (found?.verdict !== 'good' || found.address !== address)
    throw refused(`${backup.source} has no key share of ${address}. Nothing was changed`);
  const copy = shareCopyOf(backup.files);
  const read = (path: string): Uint8Array => Uint8Array.from(copy.get(path) ?? []);
  const { path } = found;
  const { group } = parsePublicPart(path, read(path.replace(/\w+$/, 'json')), chainId);
  const seed = seedIn(copy.get(seedFileName(addressOf(group.groupKey))));
  const text = found.encrypted ? await unlockShare(path, read(path), { homeKey }) : read(path);
  return { group, seed, share: parseShare(path, text, { chainId, group, identifier: undefined }, frost) };
}

/** One good copy is enough, and only one way out needs it. */
function seedIn(content: Uint8Array | undefined): FoundSeed {
  try {
    return content === undefined ? { kind: 'missing' } : { kind: 'good', sealed: parseSealedSeed('a backup', content) };
  } catch {
    return { kind: 'damaged' };
  }
}

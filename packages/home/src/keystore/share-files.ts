/**
 * The key share of one cosigner for one chain. It has a public part, which everyone may read, and
 * the share itself, which is encrypted.
 *
 * `<chain>.json` holds the group key, commitments, verification shares, epoch and threshold.
 * `<chain>.age` holds the share, encrypted by age: to the key of the home, or with a passphrase. If
 * the operator chose no encryption, `<chain>.share` holds it in the clear. The share names its
 * chain, epoch, holder and group key. Both files must agree.
 *
 * The files of a next key are named by its own id, and name its chain inside. So they become the
 * chain's files without being opened (`remove-key.ts`).
 */

import { join } from 'node:path';
import { FORMATS, Problem } from '@quorumsign/base';
import { type Frost, FrostError, type GroupPublic, type SigningShare } from '@quorumsign/frost';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { z } from 'zod';
import { base64, base64Bytes, fields, parseVersioned, renderJson, shortText, wholeNumber } from '../files/json.js';
import {
  assertPrivateFolder,
  COPY_THE_FILE,
  isThere,
  readKeyFile,
  readPrivateFolder,
  writePrivateFile,
} from '../files/private-file.js';
import { malformed, mismatch } from '../files/problems.js';
import { type LockOptions, lockShare, unlockShare } from './home-key.js';

/** Stands in the public part if the shares were shards of Horcrux, and each has to be imported. */
const HORCRUX = 'horcrux';
const bytes32 = base64Bytes(32);

const LIST = 'expected a list that is not empty';

const groupSchema = fields({
  version: z.literal(FORMATS.publicPart.version, `expected ${FORMATS.publicPart.version}`),
  chainId: shortText(1, 50),
  epoch: wholeNumber(1),
  threshold: wholeNumber(1),
  groupKey: bytes32,
  commitments: z.array(bytes32, LIST).min(1, LIST),
  verificationShares: z.array(fields({ identifier: wholeNumber(1, 65_535), share: bytes32 }), LIST).min(1, LIST),
  dealtBy: z.literal(HORCRUX, `expected ${HORCRUX}`).optional(),
  /** Only if all cosigners made the key together. */
  transcript: bytes32.optional(),
});

const shareSchema = fields({
  version: z.literal(FORMATS.share.version, `expected ${FORMATS.share.version}`),
  chainId: z.string('expected a text'),
  epoch: z.int('expected a whole number'),
  identifier: z.int('expected a whole number'),
  groupKey: bytes32,
  share: bytes32,
});

export interface ShareFileOptions extends LockOptions {
  /** The folder of an epoch's shares in a home. */
  readonly directory: string;
  readonly chainId: string;
}

/** The file name of a chain: its id with everything but `A-Za-z0-9._-` percent-encoded. */
export function chainFileName(chainId: string): string {
  const encoded = encodeURIComponent(chainId).replace(
    /[!'()*~]/g,
    (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`,
  );
  // A name of dots alone could be a folder.
  return /^\.+$/.test(encoded) ? encoded.replaceAll('.', '%2E') : encoded;
}

/**
 * Writes both files; neither may exist.
 *
 * @param transcript - see {@link PublicPart}
 * @throws Problem `KEY_FILE_EXISTS`
 */
export async function writeShare(
  options: ShareFileOptions,
  group: GroupPublic,
  share: SigningShare,
  transcript?: Uint8Array,
): Promise<void> {
  await writeGroup(options, group, { transcript });
  // The share comes last: a chain counts as soon as its share is there.
  await writeShareAlone(options, group, share);
}

/**
 * Writes the share beside a public part that is there already.
 *
 * @throws Problem `KEY_FILE_EXISTS`
 */
export async function writeShareAlone(
  options: ShareFileOptions,
  group: GroupPublic,
  share: SigningShare,
): Promise<void> {
  const { content, isEncrypted } = await renderShare(options, group, share);
  const name = join(options.directory, chainFileName(options.chainId));
  await writePrivateFile(`${name}.${isEncrypted ? 'age' : 'share'}`, content);
}

/** The content of `<chain>.age` or `<chain>.share`. */
export async function renderShare(
  options: Omit<ShareFileOptions, 'directory'>,
  group: GroupPublic,
  share: SigningShare,
): Promise<{ content: Uint8Array | string; isEncrypted: boolean }> {
  const secret = share.exportBytes();
  const text = JSON.stringify({
    version: FORMATS.share.version,
    chainId: chainOfKeyId(options.chainId),
    epoch: share.epoch,
    identifier: share.identifier,
    groupKey: base64(group.groupKey),
    share: base64(secret),
  });
  secret.fill(0);
  const locked = await lockShare(text, options);
  return { content: locked ?? text, isEncrypted: locked !== undefined };
}

/**
 * Writes the public part.
 *
 * @param origin - see {@link PublicPart}
 * @throws Problem `KEY_FILE_EXISTS`
 */
export async function writeGroup(
  { directory, chainId }: Pick<ShareFileOptions, 'directory' | 'chainId'>,
  group: GroupPublic,
  origin: Partial<Omit<PublicPart, 'group'>> = {},
): Promise<void> {
  await writePrivateFile(join(directory, `${chainFileName(chainId)}.json`), renderGroup(chainId, group, origin));
}

/** The content of `<chain>.json`. */
export function renderGroup(
  chainId: string,
  group: GroupPublic,
  origin: Partial<Omit<PublicPart, 'group'>> = {},
): string {
  const { epoch, threshold, groupKey, commitments, verificationShares } = group;
  const shown = {
    version: FORMATS.publicPart.version,
    chainId: chainOfKeyId(chainId),
    epoch,
    threshold,
    groupKey: base64(groupKey),
    commitments: commitments.map(base64),
    verificationShares: [...verificationShares].map(([identifier, each]) => ({ identifier, share: base64(each) })),
    dealtBy: origin.dealtBy,
    transcript: origin.transcript && base64(origin.transcript),
  };
  return renderJson(shown);
}

/**
 * Reads the public part. The caller checks the points (`Frost.checkGroup`).
 *
 * @throws Problem `key`
 */
export async function readGroup(directory: string, chainId: string): Promise<GroupPublic> {
  return (await readPublicPart(directory, chainId)).group;
}

/** What the public part of a share says. */
export interface PublicPart {
  readonly group: GroupPublic;
  /**
   * SHA-256 of the run in which all cosigners made the key together; undefined for any other key.
   */
  readonly transcript: Uint8Array | undefined;
  /** The program that has the share until it is imported. */
  readonly dealtBy: typeof HORCRUX | undefined;
}

/** The same as {@link readGroup}, with where the key comes from. @throws Problem `key` */
export async function readPublicPart(directory: string, chainId: string): Promise<PublicPart> {
  const file = join(directory, `${chainFileName(chainId)}.json`);
  return parsePublicPart(file, await readKeyFile(file, false), chainId);
}

/** @param file - for messages. @throws Problem `key`, `NEWER_RELEASE` */
export function parsePublicPart(file: string, content: Uint8Array, chainId: string): PublicPart {
  const read = parseVersioned('publicPart', file, content, groupSchema);
  if (read.chainId !== chainOfKeyId(chainId))
    throw mismatch(file, `this file is of chain ${read.chainId}, not of ${chainId}`);
  const { epoch, threshold, groupKey, commitments, transcript, dealtBy } = read;
  const verificationShares = new Map(read.verificationShares.map(({ identifier, share }) => [identifier, share]));
  const identifiers = read.verificationShares.map(({ identifier }) => identifier);
  // A damaged identifier may equal another one. The map would then silently become a smaller group.
  if (identifiers.some((each, at) => each <= (identifiers[at - 1] ?? 0)))
    throw malformed(file, `expected ascending identifiers, found ${identifiers.join(', ')}`);
  return { group: { epoch, threshold, identifiers, groupKey, commitments, verificationShares }, transcript, dealtBy };
}

/**
 * Whether the share of a chain is still a shard of Horcrux, which has to be imported.
 *
 * @throws Problem `key`
 */
export async function isShareAwaited(directory: string, chainId: string): Promise<boolean> {
  if ((await sharesOf(directory, chainId)).length > 0) return false;
  if (!(await isThere(join(directory, `${chainFileName(chainId)}.json`)))) return false;
  return (await readPublicPart(directory, chainId)).dealtBy === HORCRUX;
}

/** One chain's share, found by {@link listShares}. */
export interface ShareEntry {
  readonly chainId: string;
  readonly encrypted: boolean;
  readonly file: string;
}

/**
 * The shares in a folder, ordered by file name. No share is opened, and files with other names are
 * ignored.
 *
 * @throws Problem `KEY_FILE_MISSING`, `KEY_FILE_PERMISSIONS`, `KEY_FILE_MISMATCH` (two shares
 *   of one chain)
 */
export async function listShares(directory: string): Promise<ShareEntry[]> {
  const entries = new Map<string, ShareEntry>();
  for (const name of await readPrivateFolder(directory)) {
    const [, stem, kind] = /^(.+)\.(age|share)$/.exec(name) ?? [];
    const chainId = stem === undefined ? undefined : chainIdOf(stem);
    if (chainId === undefined) continue;
    const file = join(directory, name);
    const other = entries.get(chainId);
    if (other !== undefined) throw twoShares(other, file);
    entries.set(chainId, { chainId, encrypted: kind === 'age', file });
  }
  return [...entries.values()];
}

/**
 * The share of one chain, if there is one. It lists no folder, so a start that looks for each of
 * many chains stays quick.
 *
 * @throws Problem `key` as {@link listShares}
 */
export async function lookForShare(directory: string, chainId: string): Promise<ShareEntry | undefined> {
  const [found, other] = await sharesOf(directory, chainId);
  if (found !== undefined && other !== undefined) throw twoShares(found, other.file);
  return found;
}

async function sharesOf(directory: string, chainId: string): Promise<ShareEntry[]> {
  await assertPrivateFolder(directory);
  const found: ShareEntry[] = [];
  for (const kind of ['age', 'share']) {
    const file = join(directory, `${chainFileName(chainId)}.${kind}`);
    if (await isThere(file)) found.push({ chainId, encrypted: kind === 'age', file });
  }
  return found;
}

function twoShares(one: ShareEntry, file: string): Problem {
  return mismatch(file, `chain ${one.chainId} has a second share, ${one.file}; move the one that is not in use away`);
}

/**
 * Reads the share and checks that it belongs to the public part and to this holder.
 *
 * @param options - without an identifier, the share may be of any holder of the group
 * @throws Problem `key`
 */
export async function readShare(
  options: ShareFileOptions & { readonly identifier: number | undefined; readonly group: GroupPublic },
  frost: Pick<Frost, 'importShare' | 'checkShare'>,
): Promise<SigningShare> {
  const { encrypted, file } = await findShare(options.directory, options.chainId);
  const content = await readKeyFile(file, true);
  return parseShare(file, encrypted ? await unlockShare(file, content, options) : content, options, frost);
}

/**
 * @param file - for messages
 * @param text - in the clear. It is wiped
 * @throws Problem `key`, `NEWER_RELEASE`
 */
export function parseShare(
  file: string,
  text: Uint8Array,
  options: { readonly chainId: string; readonly identifier: number | undefined; readonly group: GroupPublic },
  frost: Pick<Frost, 'importShare' | 'checkShare'>,
): SigningShare {
  const { group } = options;
  const chainId = chainOfKeyId(options.chainId);
  let read: z.infer<typeof shareSchema>;
  try {
    read = parseVersioned('share', file, text, shareSchema);
  } finally {
    text.fill(0);
  }
  const { identifier = read.identifier } = options;
  try {
    checkBelongs(file, { chainId, epoch: group.epoch, identifier, groupKey: base64(group.groupKey) }, read);
    const share = frost.importShare({ identifier, epoch: read.epoch, bytes: read.share });
    frost.checkShare(share, group);
    return share;
  } catch (error) {
    if (!(error instanceof FrostError)) throw error;
    const problem = `this share does not match its public part: it is another one, or damaged (${error.message})`;
    throw mismatch(file, problem, error);
  } finally {
    read.share.fill(0);
  }
}

/**
 * Finds the share of a chain without opening it.
 *
 * @throws Problem `key` as {@link listShares}; `KEY_FILE_MISSING`
 */
export async function findShare(directory: string, chainId: string): Promise<ShareEntry> {
  const found = await lookForShare(directory, chainId);
  if (found !== undefined) return found;
  const file = join(directory, `${chainFileName(chainId)}.age`);
  throw new Problem('KEY_FILE_MISSING', `no such file; ${COPY_THE_FILE}`, { place: file });
}

/** Compares what the share says with the public part and the configuration. */
function checkBelongs(
  file: string,
  expected: { chainId: string; epoch: number; identifier: number; groupKey: string },
  read: z.infer<typeof shareSchema>,
): void {
  const { chainId, epoch, identifier } = read;
  const found = { chainId, epoch, identifier, groupKey: base64(read.groupKey) };
  for (const key of ['chainId', 'epoch', 'identifier', 'groupKey'] as const) {
    if (expected[key] === found[key]) continue;
    const problem = `this share has ${key} ${found[key]}, but the configuration and ${chainFileName(expected.chainId)}.json say ${expected[key]}`;
    throw mismatch(file, problem);
  }
}

/**
 * The chain id that a file name stands for; undefined if {@link chainFileName} would not make that
 * name.
 */
export function chainIdOf(name: string): string | undefined {
  try {
    const chainId = decodeURIComponent(name);
    return chainFileName(chainId) === name ? chainId : undefined;
  } catch {
    return undefined; // invalid percent-encoding, so not our file
  }
}

/**
 * The content of a backup: a tar archive of the home's files, after `backup.json`, which says whose
 * they are. `age -d | tar -xp` gives the same files as a restore does, but for those of `notify`.
 *
 * Anybody who knows a public backup key can make an archive for it. So an archive is unpacked in
 * memory, and refused if it has anything that a backup would not have.
 */

import { dirname } from 'node:path';
import { assertKnownVersion, asUtf8, FORMATS, Problem, versionKey } from '@quorumsign/base';
import { packTar, unpackTar } from 'modern-tar';
import { z } from 'zod';
import type { BadChain } from '../bad-chains.js';
import { hasShareAmong } from '../config/load-config.js';
import { parseUsableConfig } from '../config/parse-config.js';
import type { Config } from '../config/schema.js';
import { base64, jsonIn, renderJson } from '../files/json.js';
import type { EpochName } from '../keystore/share-sets.js';
import { FIRST_MANIFEST_VERSION } from '../migrate/old-fields.js';
import { type HomeFiles, IN_HOME, isBackupPath, MANIFEST_FILE, namedFiles } from './contents.js';
import { knownRecordsIn, manifestPart } from './known-records.js';
import { BACKUP_FILES_MAX, type Snapshot } from './snapshot.js';

/** Of the first header, where POSIX puts the word `ustar`. */
const MAGIC_OFFSET = 257;

const manifestSchema = z.object({
  version: z.literal([FIRST_MANIFEST_VERSION, FORMATS.backup.version]),
  madeAt: z.iso.datetime(),
  /** Where the home was. The configuration may name its files by absolute paths. */
  home: z.string(),
  epoch: z.object({ number: z.int().min(1), name: z.string().regex(/^([0-9a-f]{16})?$/) }),
  /** So that a missing one is noticed. */
  files: z.array(z.string()).max(BACKUP_FILES_MAX),
  /** The files of `notify`, by their paths. Release 0.4.0 passes over this field, and would refuse them as entries. */
  notify: z.record(z.string(), z.base64()).default({}),
});

export interface Archive {
  readonly madeAt: string;
  readonly home: string;
  readonly epoch: EpochName;
  readonly config: Config;
  /** The entries of `chains` that `config` lacks. Their key shares are among the files. */
  readonly invalid: readonly BadChain[];
  readonly files: HomeFiles;
  readonly knownRecords?: Snapshot['knownRecords'];
}

/** @param home - absolute */
export async function packArchive(
  { config, epoch, files: all, knownRecords = [] }: Pick<Snapshot, 'config' | 'epoch' | 'files' | 'knownRecords'>,
  home: string,
  now: Date,
): Promise<Uint8Array> {
  const { inside } = namedFiles(home, { ...config, notify: undefined });
  const files = new Map([...all].filter(([path]) => isBackupPath(path, inside)));
  const ofNotify = [...all].filter(([path]) => !files.has(path));
  const manifest: z.input<typeof manifestSchema> = {
    ...manifestPart(knownRecords),
    madeAt: now.toISOString(),
    home,
    epoch: { number: epoch.number, name: epoch.name },
    files: [...files.keys()],
    notify: Object.fromEntries(ofNotify.map(([path, content]) => [path, base64(content)])),
  };
  const file = (name: string, body: Uint8Array) => ({
    header: { name, size: body.length, mode: 0o600, mtime: now },
    body,
  });
  // Without entries of their own, tar would make folders that everybody can read.
  const folders = [
    ...new Set([...files.keys()].map((path) => dirname(path)).flatMap((each) => [each.split('/')[0], each])),
  ]
    .filter((name) => name !== '.')
    .map((name) => ({ header: { name: `${name}/`, type: 'directory' as const, size: 0, mode: 0o700, mtime: now } }));
  return await packTar([
    file(MANIFEST_FILE, Buffer.from(renderJson(manifest))),
    ...folders,
    ...[...files].map(([path, content]) => file(path, content)),
  ]);
}

export function isArchive(content: Uint8Array): boolean {
  return Buffer.from(content.subarray(MAGIC_OFFSET, MAGIC_OFFSET + 5)).toString('latin1') === 'ustar';
}

/**
 * @param source - for messages
 * @throws Problem `BACKUP_DAMAGED`, `NOT_A_BACKUP`, `NEWER_RELEASE`, `CONFIG`
 */
export async function unpackArchive(source: string, content: Uint8Array): Promise<Archive> {
  if (!isArchive(content)) throw notABackup(source);
  const entries = await unpackTar(content, { strict: true }).catch(() => {
    throw damaged(source, 'its archive is cut off or changed');
  });
  const described = entries.find(({ header }) => header.name === MANIFEST_FILE);
  if (described?.data === undefined) throw notABackup(source);
  const found = jsonIn(String(Buffer.from(described.data)));
  assertKnownVersion('backup', versionKey(found), source);
  const manifest = manifestSchema.safeParse(found).data;
  const knownRecords = knownRecordsIn(found);
  if (manifest === undefined || knownRecords === undefined)
    throw damaged(source, `its ${MANIFEST_FILE} cannot be read`);
  const files = new Map<string, Uint8Array>();
  for (const entry of entries) {
    const { type, name } = entry.header;
    // A restore makes the folders that the files need, and no others.
    if (entry === described || type === 'directory') continue;
    if (type !== 'file' || files.has(name) || !manifest.files.includes(name)) throw damaged(source, foreign(name));
    files.set(name, entry.data ?? new Uint8Array());
  }
  for (const [path, content] of Object.entries(manifest.notify)) {
    if (files.has(path)) throw damaged(source, foreign(path));
    files.set(path, Buffer.from(content, 'base64'));
  }
  const missing = [IN_HOME.config, ...manifest.files].find((path) => !files.has(path));
  if (missing !== undefined) throw damaged(source, `${missing} is missing in it`);
  // As the snapshot has read it, so that both agree on the files that it names.
  const { config, bad } = parseUsableConfig(
    String(asUtf8(Buffer.from(files.get(IN_HOME.config) ?? []))),
    `${IN_HOME.config} in ${source}`,
    hasShareAmong([...files.keys()].filter((path) => path.startsWith(`${IN_HOME.shares}/`))),
  );
  const { inside } = namedFiles(manifest.home, config);
  const stray = [...files.keys()].find((path) => !isBackupPath(path, inside));
  if (stray !== undefined) throw damaged(source, foreign(stray));
  return {
    madeAt: manifest.madeAt,
    home: manifest.home,
    epoch: manifest.epoch,
    config,
    invalid: bad.all,
    files,
    knownRecords,
  };
}

function foreign(name: string): string {
  return `it holds ${JSON.stringify(name.slice(0, 200))}, which Quorumsign never puts there`;
}

export function damaged(source: string, problem: string): Problem {
  return new Problem('BACKUP_DAMAGED', `${source} is damaged: ${problem}`);
}

export function notABackup(source: string): Problem {
  return new Problem('NOT_A_BACKUP', `${source} was not made by quorumsign backup`);
}

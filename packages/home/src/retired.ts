import { assertKnownVersion, FORMATS, isProblem, Problem, versionKey } from '@quorumsign/base';
import { z } from 'zod';
import { renderJson } from './files/json.js';
import { isThere, removePrivate, replacePrivateFile } from './files/private-file.js';
import { badFile } from './files/problems.js';
import { readTextFile } from './files/text-file.js';
import { homePaths } from './home-paths.js';

const FILE_BYTES_MAX = 1024 * 1024;

const retirementSchema = z.strictObject({
  /** A file without it has version 1, which is never written out. */
  version: z.literal(FORMATS.retirement.version).optional(),
  /** ISO 8601, UTC. */
  at: z.string(),
  /** Folder with the exported files. */
  to: z.string(),
  /** The exported chains, with the validators' addresses. */
  chains: z.array(z.strictObject({ chainId: z.string(), address: z.string() })),
});
export type Retirement = z.infer<typeof retirementSchema>;

/** @param retirement - undefined: the home may sign again */
export async function writeRetirement(home: string, retirement: Retirement | undefined): Promise<void> {
  const { retired } = homePaths(home);
  if (retirement === undefined) await removePrivate([retired]);
  else await replacePrivateFile(retired, renderJson(retirement));
}

/** @returns undefined: the home may sign. @throws Problem `FILE` or `key` if that cannot be found out; `NEWER_RELEASE` */
export async function readRetirement(home: string): Promise<Retirement | undefined> {
  const path = homePaths(home).retired;
  if (!(await isThere(path))) return undefined;
  try {
    const found: unknown = JSON.parse(await readTextFile(path, FILE_BYTES_MAX));
    assertKnownVersion('retirement', versionKey(found), path);
    return retirementSchema.parse(found);
  } catch (cause) {
    if (isProblem(cause, 'NEWER_RELEASE')) throw cause;
    // Whatever it says, the file is there only if the key was exported.
    const problem =
      'this file says when and where the key of this home was exported, and is damaged; the key may be in use elsewhere, so this home must not sign';
    throw badFile(path, problem, cause);
  }
}

/** @throws Problem `RETIRED`, `FILE`, `key` */
export async function assertNotRetired(home: string): Promise<void> {
  const retirement = await readRetirement(home);
  if (retirement !== undefined)
    throw new Problem('RETIRED', `the key of this home was exported on ${retirement.at} to ${retirement.to}`);
}

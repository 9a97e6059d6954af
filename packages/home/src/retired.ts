/**
 * A home whose key went to another signer (`keys export`). It keeps its shares, and must never
 * sign again.
 */

import { stat } from 'node:fs/promises';
import { assertKnownVersion, FORMATS, NewerFormatError, Problem, versionKey } from '@quorumsign/base';
import { z } from 'zod';
import { homePaths } from './home-paths.js';
import { removePrivate, replacePrivateFile } from './keystore/private-file.js';
import { readTextFile } from './text-file.js';

const FILE_BYTES_MAX = 1024 * 1024;

const retirementSchema = z.strictObject({
  /** Not written while it is 1, because the release 23270f7 refuses every other key. */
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
  else await replacePrivateFile(retired, `${JSON.stringify(retirement, undefined, 2)}\n`);
}

/** @returns undefined: the home may sign. @throws Problem `FILE` if that cannot be found out; NewerFormatError */
export async function readRetirement(home: string): Promise<Retirement | undefined> {
  const path = homePaths(home).retired;
  const isThere = await stat(path).then(
    () => true,
    (error: unknown) => {
      if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return false;
      throw new Problem({ code: 'FILE', path, problem: 'cannot tell whether it exists' }, { cause: error });
    },
  );
  if (!isThere) return undefined;
  try {
    const found: unknown = JSON.parse(await readTextFile(path, FILE_BYTES_MAX));
    assertKnownVersion('retirement', versionKey(found), path);
    return retirementSchema.parse(found);
  } catch (cause) {
    if (cause instanceof NewerFormatError) throw cause;
    // Whatever it says, the file is there only if the key was exported.
    const problem =
      'this file says when and where the key of this home was exported, and is damaged; the key may be in use elsewhere, so this home must not sign';
    throw new Problem({ code: 'FILE', path, problem }, { cause });
  }
}

/** @throws Problem `RETIRED`, `FILE` */
export async function assertNotRetired(home: string): Promise<void> {
  const retirement = await readRetirement(home);
  if (retirement !== undefined) throw new Problem({ code: 'RETIRED', at: retirement.at, to: retirement.to });
}

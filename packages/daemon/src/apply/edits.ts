/**
 * Which values `cluster apply` has given this home, and which it has replaced. With them, a planner knows an old file. They
 * are digests, which only the planner makes and reads. The file is no part of a backup, and to lose it costs only that check.
 */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { assertKnownVersion, FORMATS, versionKey } from '@quorumsign/base';
import { replacePrivateFile } from '@quorumsign/home/keystore';
import { z } from 'zod';

const FILE = 'edits.json';
const REVISIONS_MAX = 200;
const digests = z.array(z.hex().max(64)).max(10_000);

/** `number` orders the revisions of all homes, whatever their clocks say. */
export const revisionSchema = z.object({
  number: z.int().min(1),
  at: z.iso.datetime(),
  by: z.string().max(500),
  left: digests,
  set: digests,
});
export const revisionsSchema = z.array(revisionSchema).max(REVISIONS_MAX);
export type Revision = z.infer<typeof revisionSchema>;

/** Every command begins with a report, so no fault of this file may keep a pause from working. */
export async function readRevisions(home: string): Promise<Revision[]> {
  return z.object({ revisions: revisionsSchema }).safeParse(await readJson(home)).data?.revisions ?? [];
}

/** @throws Problem `NEWER_RELEASE` */
export async function addRevision(home: string, revision: Revision): Promise<void> {
  assertKnownVersion('edits', versionKey(await readJson(home)), join(home, FILE));
  const revisions = [...(await readRevisions(home)), revision].slice(-REVISIONS_MAX);
  await replacePrivateFile(join(home, FILE), JSON.stringify({ version: FORMATS.edits.version, revisions }));
}

function readJson(home: string): Promise<unknown> {
  return readFile(join(home, FILE), 'utf8')
    .then(JSON.parse)
    .catch(() => undefined);
}

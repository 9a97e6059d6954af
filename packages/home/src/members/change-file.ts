/**
 * A change of epoch as a file: `members change --out` writes it, `members admit` and
 * `members apply` read it. It contains no secret. Its id says whether it is the change that the
 * others know. The id does not cover the settings for newcomers. Only the checksum of the whole file
 * does.
 */

import { assertKnownVersion, FORMATS, isProblem, versionKey } from '@quorumsign/base';
import { CHANGE_BYTES_MAX, changeId, EpochChange, problemOf } from '@quorumsign/core';
import { z } from 'zod';
import { CONFIG_BYTES_MAX } from '../config/parse-config.js';
import { renderJson } from '../files/json.js';
import { badFile } from '../files/problems.js';
import { noTextFile, readTextFile } from '../files/text-file.js';
import { hashes } from '../hashes.js';
import { homePaths } from '../home-paths.js';

const VERSION = FORMATS.change.version;
/** Base64 and the escapes of JSON make both longer. The summary and the authorities fit into the rest. */
const FILE_BYTES_MAX = 2 * (CHANGE_BYTES_MAX + CONFIG_BYTES_MAX);

const changeFile = z.strictObject({
  version: z.literal(VERSION),
  /** For the reader: what the change does. */
  summary: z.string(),
  /** SHA-256 of `change`, hexadecimal. */
  id: z.string(),
  /** The `EpochChange` of cosigner.proto, base64. */
  change: z.string(),
  /**
   * The quorumsign.yaml of the cosigner on which it was proposed. Newcomers get the same settings.
   */
  configuration: z.string(),
  /** Its tls/ca.pem. The id does not cover it, so it only finds mistakes. A file of `cluster apply` has none. */
  authorities: z.string().optional(),
});

export interface ChangeFile {
  readonly id: string;
  readonly change: EpochChange;
  readonly configuration: string;
  readonly authorities?: string | undefined;
}

export function renderChangeFile({ id, change, configuration, authorities }: ChangeFile, summary: string): string {
  const content: z.input<typeof changeFile> = {
    version: VERSION,
    summary,
    id,
    change: encodeChange(change),
    configuration,
    authorities,
  };
  return renderJson(content);
}

/** SHA-256 of a file's text, hexadecimal, as `sha256sum` prints it. */
export function checksumOf(text: string): string {
  return Buffer.from(hashes.sha256(Buffer.from(text))).toString('hex');
}

/** @throws Problem `FILE`, `NEWER_RELEASE` */
export async function readChangeFile(path: string): Promise<ChangeFile & { readonly checksum: string }> {
  const text = await readTextFile(path, FILE_BYTES_MAX, 'give the file that quorumsign members change --out wrote');
  return parseChangeFile(text, path);
}

/** @param path - for messages. @throws Problem `FILE`, `NEWER_RELEASE` */
export function parseChangeFile(text: string, path: string): ChangeFile & { readonly checksum: string } {
  try {
    const found: unknown = JSON.parse(text);
    assertKnownVersion('change', versionKey(found), path);
    const { id, change, configuration, authorities } = changeFile.parse(found);
    const decoded = decodeChange(change);
    if (changeId(decoded, hashes.sha256) !== id) throw new Error('its content does not have its id');
    return { id, change: decoded, configuration, authorities, checksum: checksumOf(text) };
  } catch (error) {
    if (isProblem(error, 'NEWER_RELEASE')) throw error;
    const problem =
      'this is no change of the members, or it is damaged; make it again: quorumsign members change --out';
    throw badFile(path, problem, error);
  }
}

/**
 * The change that has admitted a newcomer; undefined: this home has none.
 *
 * @throws Problem `FILE`
 */
export async function readAdmission(home: string): Promise<EpochChange | undefined> {
  return (await readChangeFile(homePaths(home).admission).catch(noTextFile))?.change;
}

export function encodeChange(change: EpochChange): string {
  return Buffer.from(EpochChange.encode(change).finish()).toString('base64');
}

/** @throws Error for bytes that are no change of epoch */
export function decodeChange(text: string): EpochChange {
  const change = EpochChange.decode(Buffer.from(text, 'base64'));
  const problem = problemOf(change);
  if (problem !== undefined) throw new Error(problem);
  return change;
}

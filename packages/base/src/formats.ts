/**
 * The versions of everything that Quorumsign stores or sends (`docs/interfaces.md#formats`), and the
 * one problem for data of a newer release.
 *
 * A reader looks at the version before anything else, because the rest may have any shape. Data
 * without a version has version 1. A version is raised when an older reader would misunderstand the
 * data, and not for a field that it may ignore.
 */

import { EXIT_FAILED, EXIT_SAFETY, EXIT_USAGE, type ExitCode } from './exit-code.js';
import { Problem } from './problem.js';

/** `version` is the one that this release writes, and the highest that it reads. */
export const FORMATS = {
  storeFile: { title: 'store file', version: 1 },
  storeRecord: { title: 'store record', version: 1 },
  mark: { title: 'high-water mark', version: 1 },
  reset: { title: 'reset record', version: 1 },
  pause: { title: 'pause record', version: 2 },
  logSnapshot: { title: 'log snapshot', version: 1 },
  configuration: { title: 'configuration', version: 1 },
  share: { title: 'key share', version: 1 },
  publicPart: { title: 'public part of a key', version: 1 },
  sealedSeed: { title: 'sealed seed', version: 1 },
  epoch: { title: 'epoch file', version: 1 },
  encrypted: { title: 'encrypted file', version: 1 },
  homeKey: { title: 'home key', version: 1 },
  preparedHomeKey: { title: 'prepared home key', version: 1 },
  offlineKey: { title: 'sealed offline key', version: 1 },
  nodeIdentity: { title: 'node identity', version: 1 },
  change: { title: 'change file', version: 1 },
  publicShard: { title: 'public shard', version: 1 },
  retirement: { title: 'retirement file', version: 1 },
  firstStart: { title: 'first-start file', version: 1 },
  backup: { title: 'backup', version: 2 },
  lastBackup: { title: 'record of the last backup', version: 1 },
  switchHeights: { title: 'record of key switches', version: 1 },
  edits: { title: 'record of edits', version: 1 },
  event: { title: 'history event', version: 1 },
  frame: { title: 'cosigner frame', version: 1 },
  question: { title: 'question or answer', version: 1 },
  keyGeneration: { title: 'key generation message', version: 1 },
  admin: { title: 'admin message', version: 1 },
  homeKnowledge: { title: 'home summary', version: 2 },
} as const;

export type Format = keyof typeof FORMATS;

/** Where data comes from, in the operator's words: a place that keeps it, or a running program. */
export type Origin = string | { readonly sender: string; readonly receiver: string };

/** Data of these formats says what may be signed, so the cosigner stops for safety. */
const IN_THE_STORE: readonly Format[] = ['storeRecord', 'mark', 'reset', 'pause', 'logSnapshot'];

/**
 * The data is whole, and this release is too old for it. Nobody may replace it or count it as empty.
 *
 * @param found - what gives the data away, such as `version 2`
 */
export function newerRelease(format: Format, origin: Origin, found: string): Problem {
  const { title, version } = FORMATS[format];
  const proof = `${title} of ${found}; this release reads version ${version}`;
  const text =
    typeof origin === 'string'
      ? `${origin} was written by a newer release of Quorumsign (${proof}). Keep it as it is, and use that release or a later one`
      : `${origin.sender} runs a newer release of Quorumsign (${proof}). Upgrade ${origin.receiver} to that release`;
  return new Problem('NEWER_RELEASE', text, { exitCode: exitCodeFor(format) });
}

/** The same as for other data in that place that cannot be used. */
function exitCodeFor(format: Format): ExitCode {
  if (format === 'admin') return EXIT_FAILED;
  return IN_THE_STORE.includes(format) ? EXIT_SAFETY : EXIT_USAGE;
}

/**
 * @param version - as it was found. What is no whole number is left to the reader's own checks
 * @returns undefined unless the version is above that of this release
 */
export function checkVersion(format: Format, version: unknown, origin: Origin): Problem | undefined {
  const isNewer = typeof version === 'number' && Number.isSafeInteger(version) && version > FORMATS[format].version;
  return isNewer ? newerRelease(format, origin, `version ${version}`) : undefined;
}

/** @throws Problem `NEWER_RELEASE` */
export function assertKnownVersion(format: Format, version: unknown, origin: Origin): void {
  const newer = checkVersion(format, version, origin);
  if (newer !== undefined) throw newer;
}

/** The version of a JSON or YAML document is its key `version`. */
export function versionKey(document: unknown): unknown {
  return typeof document === 'object' && document !== null && 'version' in document ? document.version : undefined;
}

/** The version of a file that holds one key is a first line `# version: N`. */
export function versionLine(text: string): number | undefined {
  const digits = /^# version: ([0-9]{1,9})\r?\n/.exec(text)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

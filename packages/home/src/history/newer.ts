/**
 * Events of a newer release. Each line has its own version, because releases take turns on one
 * history: after a downgrade, this release appends to what the newer one wrote.
 */

import type { Problem } from '@quorumsign/base';
import { checkVersion, FORMATS, versionKey } from '@quorumsign/base';

/** Is told of events that were left out. It may be called more than once. */
export type OnNewer = (error: Problem) => void;

const OWN_END = `"version":${FORMATS.event.version}}`;

/** @param place - where the line is, for the operator. @returns undefined unless the line is newer */
export function checkLine(line: string, place: string): Problem | undefined {
  // A search looks at every line of many files, so most lines must not be parsed.
  if (line.endsWith(OWN_END) || !line.includes('"version"')) return undefined;
  try {
    return checkVersion('event', versionKey(JSON.parse(line)), place);
  } catch {
    return undefined; // Not JSON; `verifyHistory` reports it.
  }
}

/** Reports the first newer line of a file. */
export function reportNewer(lines: readonly string[], path: string, onNewer: OnNewer | undefined): void {
  if (onNewer === undefined) return;
  for (const line of lines) {
    const newer = checkLine(line, `a part of ${path}`);
    if (newer === undefined) continue;
    onNewer(newer);
    return;
  }
}

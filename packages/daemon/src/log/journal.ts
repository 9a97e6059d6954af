/** The journal of systemd reads the priority of a line from a prefix, and takes that off: sd-daemon(3). */

import { fstatSync } from 'node:fs';

const PRIORITIES: Readonly<Record<string, number>> = { fatal: 2, error: 3, warn: 4, info: 6 };
const DEBUG = 7;

/** @param stream - `JOURNAL_STREAM`. A child whose output goes elsewhere inherits it too: systemd.exec(5) */
export function isJournal(fd: number, stream: string | undefined): boolean {
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(fd, { bigint: true });
  return stream === `${dev}:${ino}`;
}

/** @param json - the same entry as pino has written it */
export function withPriority(text: string, json: string): string {
  const prefix = `<${PRIORITIES[/^\{"level":"(\w+)"/.exec(json)?.[1] ?? ''] ?? DEBUG}>`;
  return prefix + text.replace(/\n(?!$)/g, `\n${prefix}`);
}

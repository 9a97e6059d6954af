/**
 * Unsafe commands that the first build of 0.1.0 (commit 3d3ecd5) had. They are in no help and no
 * completion, but a runbook may still name them. So each says what replaces it.
 */

import { usageError } from '../errors.js';

const REMOVED: ReadonlyMap<string, string> = new Map([
  [
    'members readmit',
    'It let a cosigner sign that had forgotten what it signed. To give a cosigner a new store, run on another one: ' +
      'quorumsign members change --renew NAME --out change.json. If too few cosigners have their stores: quorumsign recover',
  ],
]);

/**
 * @param words - the command line without the flags that every command has
 * @throws CliError `USAGE`
 */
export function assertNotRemoved(words: readonly string[]): void {
  const command = words.slice(0, 2).join(' ');
  const advice = REMOVED.get(command);
  if (advice !== undefined) throw usageError(`${command} was removed, and nothing was changed. ${advice}`);
}

/**
 * Checks whether users other than the owner may write to the home folder or to quorumsign.yaml. In
 * such a folder, they could replace its files. A start does not refuse this, because volumes are
 * sometimes mounted in this way. But the operator should know it.
 */

import { stat } from 'node:fs/promises';
import { isFileOpenToOthers } from '@quorumsign/net/pki';
import { homePaths } from '../home-paths.js';

/** @returns warnings, in words; none on Windows, which has no such modes */
export async function writableWarnings(home: string): Promise<string[]> {
  const warnings: string[] = [];
  for (const path of [home, homePaths(home).config]) {
    const stats = await stat(path);
    if (!(await isFileOpenToOthers(path, stats, 'public'))) continue;
    const found = `0${(stats.mode & 0o777).toString(8)}`;
    warnings.push(
      `${path}: its mode is ${found}; anyone but its owner who can write here can redirect this cosigner; run: chmod go-w '${path}'`,
    );
  }
  return warnings;
}

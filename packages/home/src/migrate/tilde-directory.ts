/** Release 0.3.0 took `~` in cluster.yaml for a name, and made such a directory beside the file. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { shellWord } from '@quorumsign/base';

/** @param directory - that of cluster.yaml. @returns what the operator has to do */
export function keysUnderTilde(directory: string): string[] {
  const stray = resolve(directory, '~');
  if (!existsSync(stray)) return [];
  return [
    `${stray} may have keys and backups: release 0.3.0 took ~ for a name. Move its content into your home directory, and remove it with rmdir ${shellWord(stray)}`,
  ];
}

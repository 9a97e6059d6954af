/** Release 0.3.0 took `~` in cluster.yaml for a name, and made such a directory beside the file. */

import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { shellWord } from '@quorumsign/base';

/** @param file - the path of cluster.yaml */
export function tildeWarnings(file: string): string[] {
  const stray = resolve(dirname(file), '~');
  if (!existsSync(stray)) return [];
  return [
    `${stray} may have keys and backups: release 0.3.0 took ~ for a name. Move its content into your home directory, and remove it with rmdir ${shellWord(stray)}`,
  ];
}

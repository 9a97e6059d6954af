// The files of this checkout.

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const path = (file) => join(import.meta.dirname, '..', '..', file);
export const read = (file) => readFileSync(path(file), 'utf8');

/** Each match in these files, as its groups with spaces between them. @param {string} files - a glob */
export function matchesIn(files, pattern) {
  const matches = globSync(files, { cwd: path('.') }).flatMap((file) => [...read(file).matchAll(pattern)]);
  return matches.map((match) => match.slice(1).join(' '));
}

/** The programs beside `quorumsign`. Each parses its command line when its module is loaded. */
export const TOOLS = globSync(path('packages/*')).flatMap((folder) =>
  Object.keys(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).bin ?? {})
    .filter((command) => command !== 'quorumsign')
    .map((command) => {
      const name = command.replace('quorumsign-', '');
      return { command, source: join(folder, 'src', name, 'bin.ts'), built: join(folder, 'dist', name, 'bin.js') };
    }),
);

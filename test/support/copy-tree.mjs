// Copies the tree, so that a script can plant bugs in the copy. Installed packages are linked.

import { cpSync, lstatSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * @param to - an empty folder
 * @param parts - files and folders of the tree
 * @param isWanted - gets the parts of each path within the tree
 */
export function copyTree(to, parts, isWanted = (_path) => true) {
  const filter = (from) => {
    const path = relative(root, from).split(sep);
    return !path.includes('node_modules') && isWanted(path);
  };
  for (const part of parts)
    cpSync(join(root, part), join(to, part), { recursive: true, verbatimSymlinks: true, filter });
  mkdirSync(join(to, 'node_modules'));
  // Names with a dot are caches, but for the links to the programs.
  const names = readdirSync(join(root, 'node_modules')).filter((name) => name === '.bin' || !name.startsWith('.'));
  for (const name of names) {
    const from = join(root, 'node_modules', name);
    // Workspaces are relative links, which must lead into the copy.
    const isWorkspace = name === '@quorumsign' || lstatSync(from).isSymbolicLink();
    if (isWorkspace) cpSync(from, join(to, 'node_modules', name), { recursive: true, verbatimSymlinks: true });
    else symlinkSync(from, join(to, 'node_modules', name));
  }
}

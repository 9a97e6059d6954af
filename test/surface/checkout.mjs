// A built checkout: its packages, their modules and the libraries that it installed.

import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

/**
 * @typedef {{ name: string, private?: boolean, bin?: Record<string, string>,
 *   exports: Record<string, { types?: string }> }} Manifest
 * @typedef {{ folder: string, manifest: Manifest }} Package
 */

export class Checkout {
  /** @param {string} root */
  constructor(root) {
    this.root = realpathSync(root);
    /** @type {Package[]} */
    this.packages = readdirSync(this.path('packages')).map((name) => ({
      folder: this.path('packages', name),
      manifest: JSON.parse(readFileSync(this.path('packages', name, 'package.json'), 'utf8')),
    }));
    for (const { folder } of this.packages)
      if (!existsSync(join(folder, 'dist'))) throw new Error(`${folder} is not built: npm run build`);
  }

  /** The source file of each command. @returns {{ command: string, folder: string, source: string }[]} */
  get programs() {
    return this.packages.flatMap(({ folder, manifest }) =>
      Object.keys(manifest.bin ?? {}).map((command) => {
        const source = join(folder, 'src', command.replace(/^quorumsign-?/, ''), 'bin.ts');
        return { command, folder, source };
      }),
    );
  }

  /** @param {...string} parts @returns {string} */
  path(...parts) {
    return join(this.root, ...parts);
  }

  /** @param {string} file @returns {string | undefined} undefined if this release has no such file */
  read(file) {
    return existsSync(this.path(file)) ? readFileSync(this.path(file), 'utf8') : undefined;
  }

  /** @param {string} folder @returns {string[]} the TypeScript files in and below it */
  sources(folder) {
    if (!existsSync(this.path(folder))) return [];
    return readdirSync(this.path(folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts'))
      .map((file) => this.path(folder, file));
  }

  /** @param {string} file - absolute */
  async load(file) {
    return await import(pathToFileURL(file).href);
  }

  /** The copy of a library that a package of this checkout uses. @param {string} folder @param {string} name */
  library(folder, name) {
    return createRequire(join(folder, 'package.json'))(name);
  }
}

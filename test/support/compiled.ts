/**
 * Lets tests run the compiler's output through Node's own loader, although they import `../src/`. Vitest would
 * transform every module again, and put a getter before each import, which V8 cannot see through.
 */

import type { Plugin } from 'vitest/config';

const SOURCE = /(\/packages\/[^/]+)\/src\/(.+)\.ts$/;

export const COMPILED = /\/packages\/[^/]+\/dist\//;

export const compiled: Plugin = {
  name: 'compiled',
  enforce: 'pre',
  async resolveId(id: string, importer: string | undefined): Promise<string | undefined> {
    if (!id.includes('/src/')) return undefined;
    const found = await this.resolve(id, importer);
    return found?.id.replace(SOURCE, '$1/dist/$2.js');
  },
};

/**
 * The core is pure. Its sources import nothing from outside, and use no clock, randomness or
 * environment.
 */

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

const SOURCES = new URL('../src/', import.meta.url);
const BUILT = new URL('../dist/', import.meta.url);
const FORBIDDEN = /\b(Date|Math\.random|performance|setTimeout|setInterval|process|crypto|console|async|Promise)\b/g;

const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.ts'))
  .map((name) => ({ name, text: readFileSync(new URL(name, SOURCES), 'utf8') }));

describe('the sources', () => {
  it.each(files)('$name imports only files of the core', ({ text }) => {
    const imported = [...text.matchAll(/\bfrom '([^']+)'/g)].map(([, from]) => from);
    expect(imported.filter((from) => from?.startsWith('./') !== true)).toEqual([]);
  });

  it.each(files)('$name uses no clock, randomness, environment or asynchronous code', ({ text }) => {
    const code = text.replaceAll(/\/\*[\s\S]*?\*\/|\/\/.*/g, '');
    expect(code.match(FORBIDDEN)).toBeNull();
  });

  it.each(files)('$name has fewer than 300 lines, and a header', ({ name, text }) => {
    expect(text.split('\n').length).toBeLessThan(300);
    expect(name.endsWith('index.ts') || text.startsWith('/**')).toBe(true);
  });
});

describe('the built package', () => {
  // The compiler leaves the output of a removed source in place, so the sources name the files.
  const built = files.map(({ name }) => name.replace(/\.ts$/, '.js'));

  it('imports nothing but its own files', () => {
    for (const name of built) {
      const text = readFileSync(new URL(name, BUILT), 'utf8');
      const imported = [...text.matchAll(/^(?:import|export)\b.*?'([^']+)';$/gm)].map(([, from]) => from);
      expect(
        imported.filter((from) => from?.startsWith('.') !== true),
        name,
      ).toEqual([]);
    }
  });

  it('elects and commits in a realm that has only the language itself', () => {
    const file = fileURLToPath(new URL('empty-realm.mjs', import.meta.url));
    const { stdout, stderr, status } = spawnSync(
      process.execPath,
      ['--experimental-vm-modules', '--no-warnings', file],
      {
        encoding: 'utf8',
      },
    );
    expect(stderr).toBe('');
    expect(status).toBe(0);
    expect(stdout).toBe('committed 2 in term 1\n');
  });
});

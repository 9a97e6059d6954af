// The files in which a bug can sign twice, as docs/assurance.md lists them, and whether they, the mutants or the model have
// changed since those last passed. A digest in the tree says so, because a clean clone has no base to compare with.

import { hash } from 'node:crypto';
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const RECORD = 'test/suites/checked-tiers.sha256';
const root = join(import.meta.dirname, '../..');
const read = (file) => readFileSync(join(root, file), 'utf8');

/** @returns {{ paths: string[], lines: number }[]} the rows of a section's tables. Paths are below `packages/` */
export function rowsOf(title, level = '##') {
  const section = read('docs/assurance.md')
    .split(`\n${level} `)
    .find((each) => each.startsWith(title));
  if (section === undefined) throw new Error(`expected the section "${title}" in docs/assurance.md`);
  return [...section.matchAll(/^\| (`.*?`) \| (.*?) \|/gm)].map(([, cell, lines]) => ({
    lines: Number(lines.replace(',', '')),
    paths: [...cell.matchAll(/`(.*?)(?:\{(.*?)\}\.ts)?`/g)].flatMap(
      ([, start, names]) => names?.split(', ').map((name) => `${start}${name}.ts`) ?? start,
    ),
  }));
}

export const TIERS = ['First tier', 'Second tier'].map((title) => rowsOf(title, '###'));

const patterns = TIERS.flat().flatMap(({ paths }) =>
  paths.map((path) => `packages/${path}${path.endsWith('.ts') ? '' : '/**/*.ts'}`),
);
const files = globSync([...patterns, 'test/model/*.{tla,mjs}', 'test/mutants/*.mjs'], { cwd: root }).sort();
/** Taken once, so that an edit during a run is not recorded as checked. */
const digest = hash('sha256', JSON.stringify(files.map((file) => [file, read(file)])));

export const areTiersChecked = () => existsSync(join(root, RECORD)) && read(RECORD).trim() === digest;
export const recordTiers = () => writeFileSync(join(root, RECORD), `${digest}\n`);

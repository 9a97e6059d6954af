// Puts figures into the manual's report. Its sentences stay: only what stands between
// `<!-- figures: NAME -->` and `<!-- end -->` is replaced.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const FOLDER = join(import.meta.dirname, '..', '..', 'docs');

/** @param {Record<string, string>} figures - Markdown, by the name of its place */
export function writeFigures(figures, file = join(FOLDER, 'performance.md')) {
  let page = readFileSync(file, 'utf8');
  for (const [name, text] of Object.entries(figures)) {
    const opening = `<!-- figures: ${name} -->`;
    const from = page.indexOf(opening);
    const to = page.indexOf('<!-- ', from + 1);
    if (from < 0 || !page.startsWith('<!-- end -->', to)) throw new Error(`expected ${opening} and its end in ${file}`);
    page = `${page.slice(0, from)}${opening}\n\n${text}\n\n${page.slice(to)}`;
  }
  writeFileSync(file, page);
}

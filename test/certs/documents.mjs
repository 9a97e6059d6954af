// Runs the commands of the documents as they are written: every block of a page that is marked
// `sh tested`, in order, in one empty folder.

import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { blocksOf } from '../support/pages.mjs';
import { check } from '../support/suite.mjs';
import { root } from './lab.mjs';

const FOLDER = join(root, 'docs');

export function documents(lab) {
  for (const page of readdirSync(FOLDER).filter((name) => name.endsWith('.md'))) {
    const blocks = blocksOf(`docs/${page}`).filter(({ language }) => language === 'sh tested');
    if (blocks.length === 0) continue;
    console.log(`\ncommands of docs/${page}`);
    const cwd = lab.path(`page-${page}`);
    mkdirSync(cwd);
    for (const { text: block } of blocks) {
      const { code, text: said } = lab.run('bash', ['-euo', 'pipefail', '-c', block], { cwd });
      check(block.trim().split('\n').at(-1), code === 0, `${block}\n${said}`);
    }
  }
}

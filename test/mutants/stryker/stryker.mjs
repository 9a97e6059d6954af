// Lets StrykerJS plant every small bug that it knows in the code that guards keys and votes, in a copy
// of the tree: `node test/mutants/stryker/stryker.mjs [TARGET...]`. Each must fail a test, or be in `explained.mjs`.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { copyTree } from '../../support/copy-tree.mjs';
import { check, fail, onEnd, suite, temporaryDirectory, test } from '../../support/suite.mjs';
import { optionsOf, TARGETS } from './config.mjs';
import { EXPLAINED } from './explained.mjs';

const TREE = ['packages', 'test/support', 'package.json', 'tsconfig.base.json', 'vitest.config.ts'];
const here = fileURLToPath(new URL('.', import.meta.url));
const { chosen } = suite({ parts: Object.keys(TARGETS) });

install();
const { Stryker } = await import('@stryker-mutator/core');
const mutated = Object.values(TARGETS).flatMap(({ mutate }) => mutate);
for (const file of Object.keys(EXPLAINED)) if (!mutated.includes(file)) fail(`stale: ${file} is in no target`);
for (const name of chosen)
  await test(name, async () => {
    const copy = temporaryDirectory('stryker');
    onEnd(() => process.chdir(here));
    copyTree(copy, TREE, (path) => !path.includes('dist'));
    process.chdir(copy);
    await judge(name);
  });

function install() {
  try {
    execFileSync('npm', ['ls'], { cwd: here, stdio: 'ignore' });
  } catch {
    execFileSync('npm', ['ci', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: here, stdio: 'inherit' });
  }
}

async function judge(name) {
  const target = TARGETS[name];
  const sources = target.mutate.map((file) => [file, readFileSync(file, 'utf8').split('\n')]);
  const mutants = (await new Stryker(optionsOf(target)).runMutationTest()).filter(({ status }) => status !== 'Ignored');
  const left = mutants.filter(({ status }) => status !== 'Killed' && status !== 'Timeout');
  if (mutants.length === 0) fail(`${name} has no mutants`);
  let explained = 0;
  for (const [file, lines] of sources) {
    // An entry excuses one mutant, so the same text in another place needs its own.
    const unused = (EXPLAINED[file] ?? []).flatMap((each) => each.mutants).map((pair) => JSON.stringify(pair));
    for (const { location, replacement, status } of left.filter(({ fileName }) => relative('.', fileName) === file)) {
      const pair = JSON.stringify([textAt(lines, location), replacement].map((text) => text.replace(/\s+/g, ' ')));
      if (unused.includes(pair)) explained += unused.splice(unused.indexOf(pair), 1).length;
      else fail(`${status}: ${file}:${location.start.line} ${pair}`);
    }
    for (const pair of unused) fail(`stale: ${file} ${pair}`);
  }
  const timeouts = mutants.filter(({ status }) => status === 'Timeout').length;
  const found = `${mutants.length - left.length} found (${timeouts} by a timeout)`;
  const rest = `${explained} explained, ${left.length - explained} unexplained`;
  check(`${mutants.length} mutants, ${found}, ${rest}`, left.length === explained);
}

/** Lines and columns count from 1. */
function textAt(lines, { start, end }) {
  const last = lines[end.line - 1].slice(0, end.column - 1);
  return [...lines.slice(start.line - 1, end.line - 1), last].join('\n').slice(start.column - 1);
}

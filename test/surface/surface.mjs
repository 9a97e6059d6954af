// The public surface of a built checkout, as sorted lines.
//
//   npm run surface                       adds what this tree has to snapshot.txt
//   npm run surface -- DIR                adds what the built checkout of a release has
//   npm run surface -- --print [DIR]      only prints the lines
//
// The command never takes a line out. test/unit/surface.test.ts compares the snapshot with the tree.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Checkout } from './checkout.mjs';
import { commandLines } from './command-lines.mjs';
import { jsonLines } from './json-fields.mjs';
import { monitoringLines } from './monitoring.mjs';
import { settingLines } from './settings.mjs';
import { withTypes } from './types.mjs';

const SNAPSHOT = fileURLToPath(new URL('snapshot.txt', import.meta.url));

const { values, positionals } = parseArgs({ options: { print: { type: 'boolean' } }, allowPositionals: true });
if (positionals.length > 1) throw new Error('Give one checkout at a time.');
const checkout = new Checkout(positionals[0] ?? fileURLToPath(new URL('../..', import.meta.url)));
const { lines: commands, actions } = await commandLines(checkout);
const found = [
  ...commands,
  ...(await settingLines(checkout)),
  ...(await monitoringLines(checkout)),
  ...withTypes(checkout, (project) => jsonLines(checkout, project, actions)),
];
if (values.print) process.stdout.write(textOf(found));
else {
  const before = existsSync(SNAPSHOT) ? readFileSync(SNAPSHOT, 'utf8').split('\n').filter(Boolean) : [];
  const after = [...before, ...found];
  writeFileSync(SNAPSHOT, textOf(after));
  console.log(`${new Set(after).size - new Set(before).size} lines added to ${SNAPSHOT}`);
}

/** @param {readonly string[]} lines @returns {string} */
function textOf(lines) {
  return `${[...new Set(lines)].sort().join('\n')}\n`;
}

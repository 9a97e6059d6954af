// The public surface of a built checkout, as sorted lines.
//
//   node test/surface/surface.mjs            adds what this tree has to snapshot.txt
//   node test/surface/surface.mjs --print    only prints the lines
//
// The command never takes a line out. test/unit/surface.test.ts compares the snapshot with the tree.

import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { path } from './checkout.mjs';
import { commandLines } from './command-lines.mjs';
import { jsonLines } from './json-fields.mjs';
import { monitoringLines } from './monitoring.mjs';
import { settingLines } from './settings.mjs';

const SNAPSHOT = path('test/surface/snapshot.txt');

const { values } = parseArgs({ options: { print: { type: 'boolean' } } });
const found = [...(await commandLines()), ...settingLines(), ...(await monitoringLines()), ...jsonLines()];
if (values.print) process.stdout.write(textOf(found));
else {
  const before = readFileSync(SNAPSHOT, 'utf8').split('\n').filter(Boolean);
  const after = [...before, ...found];
  writeFileSync(SNAPSHOT, textOf(after));
  console.log(`${new Set(after).size - new Set(before).size} lines added to ${SNAPSHOT}`);
}

/** @param {readonly string[]} lines @returns {string} */
function textOf(lines) {
  return `${[...new Set(lines)].sort().join('\n')}\n`;
}

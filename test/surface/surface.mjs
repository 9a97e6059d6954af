// The public surface of a built checkout, as sorted lines.
//
//   node test/surface/surface.mjs            adds what this tree has to snapshot.txt
//   node test/surface/surface.mjs --print    only prints the lines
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

const { values } = parseArgs({ options: { print: { type: 'boolean' } } });
const checkout = new Checkout(fileURLToPath(new URL('../..', import.meta.url)));
const found = [
  ...(await commandLines(checkout)),
  ...(await settingLines(checkout)),
  ...(await monitoringLines(checkout)),
  ...withTypes(checkout, (project) => jsonLines(checkout, project)),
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

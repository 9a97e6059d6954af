// The rows of sickness and power cuts that the manual's report has. `test/report/report.mjs` runs them.

import { markdown } from '../../bench/table.mjs';
import { writeFigures } from '../../report/page.mjs';
import { provenance } from '../../support/provenance.mjs';
import { suite } from '../../support/suite.mjs';
import { rowsFor } from './rows.mjs';
import { runRows } from './run-rows.mjs';
import { reportCells } from './table.mjs';

const JOBS = 2;
const USUAL = { signer: 'quorumsign', cluster: '2-of-3', seconds: 30, relay: false, sentries: 1, 'block-ms': 1000 };
const HORCRUX = { signer: 'horcrux' };

const RUNS = [
  ...runsOf('one node', '-serving'),
  ...runsOf('Horcrux', 'hung-disk-serving', HORCRUX),
  ...runsOf('a relay', 'power-cut', { strikes: 5, relay: true }),
  ...runsOf('a relay, blocks of 400 ms', 'power-cut', { strikes: 5, relay: true, 'block-ms': 400 }),
  ...runsOf('two sentries', 'power-cut', { strikes: 5, sentries: 2 }),
  ...runsOf('one node', 'power-cut', { strikes: 5 }),
  ...runsOf('Horcrux', 'power-cut', { strikes: 5, ...HORCRUX }),
  ...runsOf('a relay', 'relay-upgraded', { strikes: 5, relay: true }),
];

suite({ parts: ['sickness'] });
const origin = `Measured at ${provenance()}.`;
const results = new Map();
await runRows(RUNS, JOBS, (run, result) => results.set(run, result));
const table = markdown([
  ['what happens', 'setting', 'missed blocks', 'for nil', "control's misses", 'signed twice', 'goal'],
  ...RUNS.map((run) => [run.row.event, run.setting, ...reportCells(results.get(run))]),
]);
console.log(`\n${table}`);
writeFigures({ sickness: `${table}\n\n${origin}` });

/** Another signer is there for comparison, so it has no goal. */
function runsOf(setting, ending, changes = {}) {
  const flags = { ...USUAL, ...changes };
  return rowsFor(flags)
    .filter(({ name }) => name.endsWith(ending))
    .map((row) => ({ setting, flags, row: flags.signer === USUAL.signer ? row : { ...row, mayMiss: true } }));
}

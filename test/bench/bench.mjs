// Measures what a validator gets: CometBFT's own client asks clusters of real processes for votes,
// and beside them the yardstick, Horcrux and a one-key signer.
// `--quick` only shows that it runs. `--report`: also writes its part of docs/performance.md. Results are in
// bench-results/bench.json.
// Goals depend on the machine, so they are printed, not checked. The exit code is 1 at a wrong
// signature, a double sign, or a measurement that could not be made.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isolated, noIsolation } from '../interop/isolated.mjs';
import { install } from '../support/chain/nodes.mjs';
import { root } from '../support/cluster.mjs';
import { pass, refuse, skip, suite, test } from '../support/suite.mjs';
import { withNodesProgram } from './nodes.mjs';
import { installReference } from './other-signers.mjs';
import { writeReport } from './report.mjs';
import { markdown } from './table.mjs';

/** By name: a file in `rows/`, and its function. */
const MEASUREMENTS = {
  starts: { file: 'starts', run: 'starts' },
  '32-chains': { file: 'some-chains', run: 'chains32', hasHorcrux: true },
  '3-of-5': { file: 'some-chains', run: 'fiveCosigners' },
  '256-chains': { file: 'full-cluster', run: 'fullCluster' },
  refresh: { file: 'refresh', run: 'ofThree' },
  'refresh-of-5': { file: 'refresh', run: 'ofFive' },
  'nodes-away': { file: 'overload', run: 'nodesAway' },
  regions: { file: 'some-chains', run: 'regions' },
  'one-chain': { file: 'one-chain', run: 'oneChain', hasHorcrux: true, prepare: installReference },
  'first-blocks': { file: 'one-chain', run: 'firstBlocks' },
  relay: { file: 'relay', run: 'relayed' },
  celestia: { file: 'some-chains', run: 'celestia' },
  busy: { file: 'overload', run: 'busyMachine' },
  flood: { file: 'overload', run: 'flood' },
  sizing: { file: 'sizing', run: 'sizing' },
  counts: { file: 'counts', run: 'counts' },
};

const { flags, chosen: names } = suite({ parts: Object.keys(MEASUREMENTS), flags: { quick: false, report: false } });
if (flags.report && flags.only.length > 0) refuse('--report needs all rows: leave out --only.');

await withNodesProgram('the benchmark', async (program) => {
  const horcrux = names.some((name) => MEASUREMENTS[name].hasHorcrux) ? findHorcrux() : undefined;
  const rows = [];
  const options = { program, horcrux, quick: flags.quick };
  for (const name of names) await test(name, async () => rows.push(...(await measure(name, options))));
  const table = markdown([['', 'Quorumsign', 'bare', 'one key', 'Horcrux', 'goal', ''], ...rows.map(cellsOf)]);
  console.log(`\n${table}`);
  mkdirSync(join(root, 'bench-results'), { recursive: true });
  writeFileSync(join(root, 'bench-results', 'bench.json'), `${JSON.stringify(rows, undefined, 2)}\n`);
  if (flags.report && !process.exitCode) writeReport(rows, flags.quick);
});

function findHorcrux() {
  const lacking = noIsolation();
  const { program, reason } =
    lacking === undefined ? install('Horcrux 3.3.2') : { program: undefined, reason: lacking };
  if (program === undefined) skip('Horcrux', reason);
  return program;
}

/** @returns {Promise<import('./rows/cells.mjs').Row[]>} */
async function measure(name, options) {
  const { file, run, hasHorcrux, prepare } = MEASUREMENTS[name];
  const module = new URL(`rows/${file}.mjs`, import.meta.url).href;
  prepare?.();
  const isIsolated = hasHorcrux && options.horcrux !== undefined;
  const rows = await (isIsolated ? isolated(module, run, options) : (await import(module))[run](options));
  for (const row of rows) console.log(`  ${cellsOf(row).filter(Boolean).join(' | ')}`);
  pass('it was measured');
  return rows.map((row) => ({ ...row, measurement: name }));
}

function cellsOf({ what, ours, bare = '', oneKey = '', horcrux = '', goal = '', isMet = undefined }) {
  return [what, ours, bare, oneKey, horcrux, goal, isMet === undefined ? '' : isMet ? 'met' : 'missed'];
}

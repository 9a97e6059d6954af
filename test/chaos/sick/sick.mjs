// Makes cosigners sick beside a real chain: `node test/chaos/sick/sick.mjs`. README.md describes the set-up.
//
//   --signer NAME      whose cosigners are sick
//   --cluster T-of-N   2-of-3, with one sick cosigner; or 3-of-5, with two
//   --seconds N        that a fault lasts
//   --strikes N        other rows: N power cuts, and with --relay N ends of the relay
//   --relay            the cosigners reach the node through a relay
//   --sentries N       nodes of the validator; 2 needs --strikes
//   --block-ms N       400 needs --strikes
//   --jobs N           rows at a time
//   --release COMMIT   runs this release of Quorumsign, and not the checkout's build
//   --report FILE      gets the table, as Markdown
//   --known-failures   the rows of known-failures.mjs may show their faults
//   --keep             keeps the logs of the rows that pass too

import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { RELEASES } from '../../support/releases.mjs';
import { onEnd, oneOf, refuse, suite, whole } from '../../support/suite.mjs';
import { rowsFor } from './rows.mjs';
import { HORCRUX, NODE, runRows } from './run-rows.mjs';
import { tableOf } from './table.mjs';

/** A shorter fault has no blocks after its onset. */
const SECONDS_MIN = 8;

const { flags, chosen: rows } = suite({
  parts: rowsFor,
  flags: {
    signer: oneOf(['quorumsign', 'horcrux'], 'quorumsign'),
    cluster: oneOf(['2-of-3', '3-of-5'], '2-of-3'),
    seconds: whole(SECONDS_MIN, 60),
    strikes: whole(1),
    relay: false,
    sentries: oneOf([1, 2], 1),
    'block-ms': oneOf([1000, 400], 1000),
    jobs: whole(1, 1),
    release: oneOf(RELEASES),
    report: undefined,
    'known-failures': false,
    keep: false,
  },
});
if (flags.release !== undefined && flags.signer !== 'quorumsign') refuse('--release is only for --signer quorumsign');
if (flags.relay && (flags.signer !== 'quorumsign' || flags.sentries > 1))
  refuse('--relay is only for --signer quorumsign with one sentry');
if (flags.strikes === undefined && (flags.sentries > 1 || flags['block-ms'] !== 1000))
  refuse('--sentries and --block-ms need --strikes');

const { signer, release = '', cluster, seconds, jobs, report, strikes } = flags;
const nodes = `${flags.sentries === 1 ? 'one node' : 'two sentries'}${flags.relay ? ' with a relay' : ''}`;
const faults =
  strikes === undefined ? `faults of ${seconds} s` : `${strikes} strikes, blocks of ${flags['block-ms']} ms`;
const title =
  `${signer === 'horcrux' ? HORCRUX : `Quorumsign ${release}`.trim()}, ${cluster}, on ${NODE}, ${nodes}: ${faults}; ` +
  `${rows.length} rows, ${jobs} at a time on ${availableParallelism()} cores.`;
const results = new Map();
const table = () => tableOf(rows.flatMap((row) => results.get(row) ?? []));
const write = () => report === undefined || writeFileSync(report, `${title}\n\n${table()}`);
if (report === undefined) onEnd(() => results.size > 0 && console.log(`\n${table()}`));
write();
console.log(title);
const runs = rows.map((row) => ({ row, flags }));
await runRows(runs, jobs, ({ row }, result) => {
  results.set(row, result);
  write();
});

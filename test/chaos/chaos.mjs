// Lets things go wrong in clusters of real processes while a validator votes: `npm run chaos`.
// It fails if a vote is missed, refused or signed twice.
//
//   --rounds N       of each scenario; default 3
//   --size T-of-N    of the cluster
//   --apart MS       a round trip between two cosigners
//   --seed N         the same seed gives the same faults
//   --minutes N      goes on with random scenarios for so long
//   --may-miss       late votes do not fail the run; for a machine with other work
//   --bug            cosigners report a mark as written before it is; the judges must see a double sign
//   --report         writes its part of docs/performance.md, in about 20 minutes
//   --section NAME   with --report: prints only this part

import { SCENARIOS } from '@quorumsign/testkit/chaos';
import { prng } from '../support/prng.mjs';
import { check, oneOf, refuse, suite, whole } from '../support/suite.mjs';
import { writeReport } from './report.mjs';
import { needsOf, prepared, runOnClusters } from './run.mjs';
import { SECTIONS } from './sections.mjs';

/** Each write comes half a second late. */
const LATE_MARKS = { lateMs: 500 };
/** The scenarios need a cluster that can lose a cosigner. */
const SIZES = ['2-of-3', '3-of-4', '3-of-5', '4-of-5', '4-of-6', '5-of-6', '4-of-7', '5-of-7', '6-of-7'];
const SECTION_NAMES = SECTIONS.map(({ name }) => name);

const { flags, chosen } = suite({
  parts: SCENARIOS,
  flags: {
    rounds: whole(1),
    size: oneOf(SIZES, '2-of-3'),
    apart: whole(0, 0),
    seed: whole(0, Date.now() % 1_000_000),
    minutes: whole(1),
    'may-miss': false,
    bug: false,
    report: false,
    section: oneOf(SECTION_NAMES, []),
  },
});
if (flags.section.length > 0 && !flags.report) refuse('--section: expected --report with it');
const random = prng(flags.seed);
if (flags.report) await writeReport({ names: flags.section, rounds: flags.rounds, seed: flags.seed });
else await play(prepared(chosen).map((each) => (flags['may-miss'] ? { ...each, mayMiss: true } : each)));

async function play(scenarios) {
  if (scenarios.length === 0) return;
  console.log(`seed ${flags.seed}, ${flags.size}`);
  if (flags.minutes === undefined) return runAll(scenarios, flags.rounds ?? 3);
  const endMs = performance.now() + flags.minutes * 60_000;
  while (!process.exitCode && performance.now() < endMs) {
    const [first] = shuffled(scenarios);
    const alike = shuffled(scenarios).filter((each) => needsOf(each) === needsOf(first));
    await runAll(alike.slice(0, 5), 1);
  }
}

async function runAll(scenarios, rounds) {
  const size = flags.size.split('-of-').map(Number);
  const bug = flags.bug ? LATE_MARKS : undefined;
  const { outcomes, votes } = await runOnClusters(scenarios, { size, apartMs: flags.apart, rounds, random, bug });
  console.log(`${votes.length} votes in ${outcomes.length} scenarios`);
  const hasDoubled = outcomes.some(({ doubled }) => doubled.length > 0);
  if (flags.bug) check('the judges have seen a double sign', hasDoubled);
}

function shuffled(list) {
  return list
    .map((each) => ({ each, at: random() }))
    .sort((a, b) => a.at - b.at)
    .map(({ each }) => each);
}

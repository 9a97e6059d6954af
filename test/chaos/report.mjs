// Runs the sections of faults, and writes their table and plots into the manual's report.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { percentile } from '@quorumsign/testkit/chaos';
import { FOLDER, writeFigures } from '../report/page.mjs';
import { prng } from '../support/prng.mjs';
import { provenance } from '../support/provenance.mjs';
import { check, skip, test } from '../support/suite.mjs';
import { runCommandOnChain, runOnChain } from './on-chain.mjs';
import { plot } from './plot.mjs';
import { ABORTED, prepared, runOnClusters, runOnSingle } from './run.mjs';
import { SECTIONS } from './sections.mjs';

/** So much of a run is plotted, ms. */
const PLOTTED_MS = 60_000;
const HEIGHTS_KEPT = 16;
const HEADS = [
  'setting',
  'what happens',
  'rounds',
  'ms without a signature',
  'recovery, ms',
  'missed',
  'refused',
  'signed twice',
];

/** Each returns `outcomes`, `findings`, `notes` and `drawing` as far as it has them, or why it cannot run here. */
const RUNS = { cluster: onCluster, chain: runOnChain, command: byCommand, single: runOnSingle };

/**
 * The table is of one run, so a part of the sections is only printed.
 *
 * @param options `names`: of the sections, or none for all; `rounds`: instead of their own
 */
export async function writeReport({ names, rounds, seed }) {
  const origin = `Measured with seed ${seed} at ${provenance()}.`;
  const [rows, paragraphs, files] = [[HEADS, HEADS.map(() => '---')], [], new Map()];
  for (const { name, title, on, scenarios, options, shown } of SECTIONS) {
    if (names.length > 0 && !names.includes(name)) continue;
    let result = ABORTED;
    await test(`section ${name}`, async () => {
      result = await RUNS[on](scenarios, { ...options, rounds: rounds ?? options.rounds, random: prng(seed) });
      if (result.reason !== undefined) skip(name, result.reason);
    });
    const { outcomes = [], findings = [], notes = [], drawing, reason } = result;
    if (reason !== undefined) paragraphs.push(`**The run \`${name}\` was skipped.**`);
    rows.push(...summed(outcomes, shown).map((outcome) => [title, ...cellsOf(outcome, on)]));
    paragraphs.push(...findings.map((each) => `**\`${name}\`: ${each}**`), ...notes.map((each) => `${title}:${each}`));
    if (drawing !== undefined) {
      files.set(`images/${name}.svg`, drawing);
      paragraphs.push(`![The time of each vote while ${scenarios[0].event}](images/${name}.svg)`);
    }
  }
  const table = rows.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
  const results = [table, origin, ...paragraphs].join('\n\n');
  console.log(`\n${results}`);
  if (names.length > 0) return;
  writeFigures({ faults: results });
  for (const [file, text] of files) writeFileSync(join(FOLDER, file), text);
}

/** @param {string[]} [shown] - the scenarios that keep a row of their own, besides those that have cost a vote */
export function summed(outcomes, shown = undefined) {
  if (shown === undefined) return outcomes;
  const harmless = outcomes.filter(
    ({ scenario, gapsMs, missed, refused, doubled }) =>
      !shown.includes(scenario.name) && gapsMs.length > 0 && missed.length + refused.length + doubled.length === 0,
  );
  if (harmless.length < 2) return outcomes;
  const scenario = { event: `${harmless.length} other faults` };
  const sum = { scenario, gapsMs: harmless.flatMap(({ gapsMs }) => gapsMs), missed: [], refused: [], doubled: [] };
  return [...outcomes.filter((each) => !harmless.includes(each)), sum];
}

async function onCluster(wanted, options) {
  const scenarios = prepared(wanted);
  const { outcomes, votes, faults, findings, late } = await runOnClusters(scenarios, options);
  const recent = late.filter((behind) => behind <= HEIGHTS_KEPT).length;
  const notes =
    recent === 0
      ? []
      : [` a sentry that caught up was refused ${recent} of its votes of the last ${HEIGHTS_KEPT} heights.`];
  return {
    outcomes,
    findings,
    notes,
    drawing: options.isPlotted && votes.length > 0 ? draw(scenarios[0].event, votes, faults) : undefined,
  };
}

async function byCommand(_scenarios, options) {
  const { output, isFine, reason } = await runCommandOnChain(options);
  if (reason !== undefined) return { reason };
  check('the command succeeds, and no node ends', isFine, output);
  const summary = output.replace(/^(round|\S+Z) .*\n/gm, '').trimEnd();
  return { notes: [`\n\n${summary.replace(/^/gm, '    ')}`], findings: isFine ? [] : ['This run has failed.'] };
}

function draw(event, votes, faults) {
  const startMs = (faults[0]?.atMs ?? 0) - 1000;
  const isShown = ({ atMs }) => atMs >= startMs && atMs < startMs + PLOTTED_MS;
  return plot({
    title: `${event}: how long each vote took`,
    votes: votes.filter(isShown),
    faults: faults.filter(isShown),
  });
}

function cellsOf({ scenario, gapsMs, recoveriesMs, missed, refused, doubled }, on) {
  const ms = (values) =>
    (values.length === 1 ? [1] : [0.5, 1]).map((part) => percentile(values, part).toFixed(0)).join('/');
  return [
    scenario.event,
    gapsMs.length,
    ms(gapsMs),
    recoveriesMs === undefined ? '-' : ms(recoveriesMs),
    scenario.mayMiss ? `(${missed.length})` : missed.length,
    // Blocks do not show a refusal.
    on === 'chain' ? '-' : refused.length,
    doubled.length,
  ];
}

// Runs everything that `docs/reports/chaos.md` shows, and writes that page with its plots.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { isGood, percentile, SCENARIOS } from 'quorumsign-chaos';
import { root } from '../support/cluster.mjs';
import { runOnChain } from './on-chain.mjs';
import { plot } from './plot.mjs';
import { needsOf, runOnCluster, runOnSingle } from './run.mjs';

const folder = join(root, 'docs', 'reports');
/** So much of a run is plotted, ms. */
const PLOTTED_MS = 60_000;

const named = (...names) => SCENARIOS.filter(({ name }) => names.includes(name));
const [THREE, FIVE] = [
  [2, 3],
  [3, 5],
];

/**
 * @param options `kills`: how often the leader is killed in the longest run; `rounds`: of each
 *   other scenario
 */
export async function writeReport({ kills, rounds, random, seed, told }) {
  // Who makes a report has nothing else running. A fault that keeps the machine busy is no excuse
  // for a late vote.
  const options = { random, told, rounds, isMachineBusy: () => false };
  mkdirSync(folder, { recursive: true });
  const tables = [];
  const on = async (title, scenarios, more) => {
    console.log(`\n== ${title}`);
    const outcomes = [];
    const notes = [];
    for (const needs of new Set(scenarios.map(needsOf))) {
      const alike = scenarios.filter((each) => needsOf(each) === needs);
      const { outcomes: some, votes, faults, stores, usage } = await runOnCluster(alike, { ...options, ...more });
      outcomes.push(...some);
      notes.push(
        ...stores.map((each) => `**${each}**`),
        latencies(votes),
        usageText('start', usage.before),
        usageText('end', usage.after),
      );
      const [{ name, event }] = alike;
      if (more.isPlotted) writePlot(name, event, votes, faults);
    }
    tables.push({
      title,
      outcomes,
      notes: [...new Set(notes)],
      plots: more.isPlotted ? scenarios.map(({ name }) => name) : [],
    });
  };
  for (const name of ['leader-killed', 'leader-hangs', 'leader-cut-off', 'all-killed'])
    await on(`2-of-3: ${name}`, named(name), {
      size: THREE,
      isPlotted: true,
      rounds: name === 'leader-killed' ? kills : rounds,
    });
  const plotted = tables.flatMap(({ outcomes }) => outcomes.map(({ scenario }) => scenario.name));
  await on(
    '2-of-3: everything else',
    SCENARIOS.filter(({ name }) => !plotted.includes(name)),
    { size: THREE },
  );
  await on('3-of-5', named('leader-killed', 'leader-hangs', 'leader-cut-off', 'all-killed'), { size: FIVE });
  for (const apartMs of [20, 80])
    await on(`2-of-3, cosigners ${apartMs} ms apart`, named('leader-cut-off', 'connections-reset'), {
      size: THREE,
      apartMs,
    });
  for (const commit of ['1s', '200ms']) {
    const title = `A CometBFT network of four validators, ${commit} between blocks`;
    console.log(`\n== ${title}`);
    const chain = await runOnChain(named('leader-killed', 'follower-killed', 'leader-hangs'), { ...options, commit });
    if (chain.reason === undefined)
      tables.push({ title, outcomes: chain.outcomes, notes: [`${chain.heights} heights.`], plots: [] });
    else console.log(`!! SKIPPED ${title}: ${chain.reason}`);
  }
  const title = "For comparison: CometBFT's own signer, one process with the whole key";
  console.log(`\n== ${title}`);
  const single = await runOnSingle(
    named('leader-killed', 'leader-hangs').map((each) => ({ ...each, mayMiss: true })),
    options,
  );
  if (single.reason === undefined)
    tables.push({ title, outcomes: single.outcomes, notes: [latencies(single.votes)], plots: [] });
  else console.log(`!! SKIPPED ${title}: ${single.reason}`);
  writeFileSync(join(folder, 'chaos.md'), render(tables, seed));
  return tables.every(({ outcomes }) => outcomes.every(isGood));
}

function writePlot(name, event, votes, faults) {
  const startMs = (faults[0]?.atMs ?? 0) - 1000;
  const isShown = ({ atMs }) => atMs >= startMs && atMs < startMs + PLOTTED_MS;
  const drawing = {
    title: `${event}: how long each vote took`,
    votes: votes.filter(isShown),
    faults: faults.filter(isShown),
  };
  writeFileSync(join(folder, `${name}.svg`), plot(drawing));
}

function latencies(votes) {
  const took = votes.map(({ tookMs }) => tookMs);
  return `${votes.length} votes; one took ${percentile(took, 0.5).toFixed(1)} ms (p50), ${percentile(took, 0.99).toFixed(0)} ms (p99).`;
}

function usageText(when, usage) {
  if (usage.length === 0) return '';
  const memory = usage.map(({ mebibytes }) => mebibytes);
  const files = usage.map(({ files: open }) => open);
  return `At the ${when} a cosigner had ${Math.min(...memory)} to ${Math.max(...memory)} MiB of memory and ${Math.min(...files)} to ${Math.max(...files)} open files.`;
}

function render(tables, seed) {
  const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
  const { version } = JSON.parse(readFileSync(join(root, 'packages/cli/package.json'), 'utf8'));
  const machine = `${cpus().length} processors (${cpus()[0]?.model.trim()}), ${Math.round(totalmem() / 2 ** 30)} GiB, Node ${process.versions.node}`;
  const page = [
    '# What happens when things go wrong',
    '',
    'Everything here was done to real cosigner processes, with real disks and certificates, while a validator with two sentries voted without a pause.',
    'A judge that shares no code with the product saw every signature, and read the stores at the end.',
    `Made by \`npm run chaos -- --report\` (seed ${seed}) at ${git('log', '-1', '--format=%h of %cs')}, version ${version}: ${machine}.`,
    '',
    '"Without a signature" is the longest time between two signatures in a round. A vote counts as missed if it took more than a second.',
    'Votes that were missed because fewer cosigners than the threshold were left are in brackets.',
  ];
  for (const { title, outcomes, notes, plots } of tables) {
    page.push('', `## ${title}`, '');
    page.push(
      '| scenario | what happens | rounds | without a signature, p50 | p99 | max | missed | refused | signed twice |',
    );
    page.push('| --- | --- | --- | --- | --- | --- | --- | --- | --- |');
    for (const outcome of outcomes) page.push(row(outcome));
    page.push('', ...notes.filter((note) => note !== ''));
    for (const name of plots) page.push('', `![${name}](${name}.svg)`);
  }
  return `${page.join('\n')}\n`;
}

function row({ scenario, gapsMs, missed, refused, doubled }) {
  const gap = (part) => `${percentile(gapsMs, part).toFixed(0)} ms`;
  const lost = scenario.mayMiss ? `(${missed.length})` : missed.length;
  const cells = [
    scenario.name,
    scenario.event,
    gapsMs.length,
    gap(0.5),
    gap(0.99),
    gap(1),
    lost,
    refused.length,
    doubled.length,
  ];
  return `| ${cells.join(' | ')} |`;
}

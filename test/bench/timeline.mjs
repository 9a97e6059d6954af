// Prints the timeline of a vote across the processes, beside that of the yardstick: `node test/bench/timeline.mjs`.
// One chain asks the leader for a prevote every 25 ms, and the two signers take `--turns N` turns.

import { globSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { percentile } from '../support/checker.mjs';
import { root } from '../support/cluster.mjs';
import { pass, suite, whole } from '../support/suite.mjs';
import { launched, lead, NAMES } from './fleet-cluster.mjs';
import { prevotesOf, withNodesProgram } from './nodes.mjs';
import { startBare } from './other-signers.mjs';
import { figures, Rig } from './rig.mjs';
import { markdown } from './table.mjs';

const STAMPED = join(import.meta.dirname, 'stamped-build.mjs');
const PACE_MS = 25;
const TURN_SECONDS = 2;

const { flags } = suite({ flags: { turns: whole(1, 15) } });

await withNodesProgram('the timeline', async (program) => {
  await using rig = new Rig(program);
  const directory = rig.newDirectory();
  const files = () => globSync(join(directory, '*.json'));
  const commandOf = (name, main = join(root, 'packages/cli/dist/linked/bin.cjs')) =>
    launched(STAMPED, join(directory, `${name}.json`), main);
  const ours = await rig.serve(1, { commandOf });
  await lead(ours.cluster, NAMES[0]);
  const bare = await rig.serveBy((home, chains) => startBare(home, chains, commandOf), 1);
  const signers = Object.entries({ Quorumsign: ours, bare }).map(([name, signer]) => ({ name, runs: [], ...signer }));
  for (let turn = 0; turn < flags.turns; turn++)
    for (const { runs, chains } of signers) runs.push(await rig.run(prevotesOf(chains, PACE_MS), TURN_SECONDS));
  for (const { name, runs, processes } of signers) {
    for (const file of files()) rmSync(file);
    for (const child of processes) child.kill('SIGUSR2');
    await ours.cluster.until(() => files().length === processes.length, 'the stamps');
    const rows = usualSteps(votesIn(files().flatMap(stampsOf)));
    const atNode = ['the node has its answer, from its own write', Math.round(1000 * figures(...runs).p50)];
    console.log(markdown([[name, 'µs, median'], ...rows, atNode].map((row) => row.map(String))));
  }
  pass('both timelines were measured');
});

function stampsOf(file) {
  return JSON.parse(readFileSync(file, 'utf8')).map(([what, at]) => ({ who: basename(file, '.json'), what, at }));
}

/** @returns {Map<string, number>[]} for each vote: when each step first came, from the read of its request */
function votesIn(stamps) {
  const votes = [];
  let vote;
  for (const { who, what, at } of stamps.sort((a, b) => a.at - b.at)) {
    if (what === 'reads the request') vote = { leader: who, at, steps: new Map() };
    if (vote === undefined) continue;
    vote.steps.getOrInsert(`the ${who === vote.leader ? 'leader' : 'follower'} ${what}`, at - vote.at);
    if (what !== 'writes the answer') continue;
    votes.push(vote.steps);
    vote = undefined;
  }
  return votes;
}

/** The steps that most votes have, with their median times. */
function usualSteps(votes) {
  const steps = new Set(votes.flatMap((vote) => [...vote.keys()]));
  const rows = [...steps].flatMap((step) => {
    const times = votes.flatMap((vote) => vote.get(step) ?? []);
    return 2 * times.length > votes.length ? [[step, percentile(times, 0.5)]] : [];
  });
  return rows.sort((a, b) => a[1] - b[1]);
}

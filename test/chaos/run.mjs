// Runs scenarios on a signer on this machine, while a validator votes.

import { isGood, percentile, runScenario } from '@quorumsign/testkit/chaos';
import { stopAtEnd } from '../support/fixture.mjs';
import { sleep } from '../support/patience.mjs';
import { check, checkNone, onEnd, pass, skip, test } from '../support/suite.mjs';
import { Asker, STUCK_MS } from './asker.mjs';
import { FAULTS } from './faults.mjs';
import { Machines, NAMES } from './machines.mjs';
import { SingleSigner } from './single-signer.mjs';

const CHAIN = 'chaos-1';
const STEPS = ['proposal', 'prevote', 'precommit'];
const PACE_MS = 20;
/** The result of a test that has thrown. */
export const ABORTED = { findings: ['This run was aborted by an error.'] };

/**
 * What a scenario needs. `links`: a network that can be disturbed. `build`: the test build.
 * `patience`: a validator that does not go on before another block was refused; after all were
 * killed, cosigners that have forgotten a mark would sign that block.
 */
export const needsOf = ({ fault, whom }) => FAULTS[fault].needs ?? (whom === 'all' ? 'patience' : 'nothing');

/**
 * Prepares scenarios, and reports those that cannot run here as skipped.
 *
 * @param {readonly import('@quorumsign/testkit/chaos').Scenario[]} scenarios
 * @returns the others
 */
export function prepared(scenarios) {
  return scenarios.filter(({ name, fault }) => {
    const reason = FAULTS[fault].prepare?.();
    if (reason !== undefined) skip(name, reason);
    return reason === undefined;
  });
}

/**
 * Scenarios that need the same kind of cluster share one. Each cluster is a test.
 *
 * @param options `size`: threshold and members; `apartMs`: a round trip between two cosigners;
 *   `bug`: what the test build does all the time; `isHasty`: see `Machines`; the rest: see `runAll`
 * @returns what `runAll` returns; `findings`: what is wrong with the stores, or went wrong outside
 *   the scenarios, in words; `late`: see `Validator`
 */
export async function runOnClusters(scenarios, options) {
  const all = { outcomes: [], votes: [], faults: [], findings: [], late: [] };
  for (const needs of new Set(scenarios.map(needsOf))) {
    const alike = scenarios.filter((each) => needsOf(each) === needs);
    let result = ABORTED;
    await test(alike.map(({ name }) => name).join(', '), async () => {
      result = await runOnCluster(alike, options);
      if (options.bug === undefined) checkNone('the stores, and the votes between the scenarios', result.findings);
      else pass(['the scenarios have run with the bug', ...result.findings].join('\n   !! '));
    });
    for (const key of Object.keys(all)) all[key] = all[key].concat(result[key] ?? []);
  }
  return all;
}

async function runOnCluster(scenarios, options) {
  const {
    size: [threshold, members],
    apartMs = 0,
    bug,
    random,
  } = options;
  const needs = bug === undefined ? needsOf(scenarios[0]) : 'build';
  const temptMs = needsOf(scenarios[0]) === 'patience' ? STUCK_MS : PACE_MS;
  const asker = newAsker({ temptMs, sentries: 2 });
  const nodes = await asker.validator.start();
  const names = NAMES.slice(0, members);
  const machines = await Machines.start({ names, threshold, needs, apartMs, asker, nodes, chainId: CHAIN, random });
  machines.isHasty = options.isHasty ?? false;
  await asker.start();
  // Only after the first votes. Stores that forget even those look new, and refuse the next height.
  if (bug !== undefined) for (const name of names) machines.control(name, bug);
  const result = await runAll(scenarios, machines, asker, options);
  const { last } = asker.checker;
  const stores = await machines.judgeStores({ ...last, step: STEPS.indexOf(last.step) + 1 });
  const wrongOf = ({ doubled, refused }) => [...doubled, ...refused];
  const told = result.outcomes.flatMap(wrongOf);
  const findings = [...stores, ...wrongOf(asker.problems()).filter((each) => !told.includes(each))];
  return { ...result, findings, late: asker.validator.late };
}

/**
 * Runs scenarios on a signer with the whole key.
 *
 * @returns what `runAll` returns, or the reason why there is no such signer
 */
export async function runOnSingle(scenarios, options) {
  const asker = newAsker({ temptMs: PACE_MS, sentries: 1 });
  const [node] = await asker.validator.start();
  const { signer, reason } = SingleSigner.start(asker, node);
  if (signer === undefined) return { reason };
  stopAtEnd(signer);
  await asker.start();
  return runAll(scenarios, signer, asker, options);
}

/** With a planted `bug`, what goes wrong is shown and fails nothing. */
export function judge(outcome, bug = undefined) {
  const { scenario, gapsMs, missed, refused, doubled, seconds } = outcome;
  const gap = `${percentile(gapsMs, 0.5).toFixed(0)} ms, at most ${Math.max(...gapsMs).toFixed(0)}`;
  const counts = `${missed.length} missed, ${refused.length} refused, ${doubled.length} doubled`;
  const line = `${scenario.name.padEnd(20)} ×${gapsMs.length}  without a signature ${gap}; ${counts}; ${seconds.toFixed(0)} s`;
  const problems = [...doubled, ...refused, ...missed].slice(0, 10);
  if (bug === undefined) check(line, isGood(outcome), problems.join('\n'));
  else console.log([line, ...problems].join('\n   !! '));
}

function newAsker(options) {
  const asker = new Asker({ chainId: CHAIN, paceMs: PACE_MS, ...options });
  onEnd(() => {
    // After an error or a signal, nobody may be left to answer the last vote.
    void asker.stop();
    return asker.validator.stop();
  });
  return asker;
}

/**
 * @param options `rounds` of each scenario; `random`: 0 to below 1
 * @returns the outcomes with their seconds, all votes with their times, and when each fault came
 */
async function runAll(scenarios, target, asker, { rounds, random, bug }) {
  const outcomes = [];
  const faults = [];
  const strike = target.strike.bind(target);
  target.strike = (...fault) => {
    faults.push({ atMs: asker.nowMs() });
    return strike(...fault);
  };
  for (const scenario of scenarios) {
    const startMs = performance.now();
    const outcome = await runScenario(scenario, { target, witness: asker, rounds, random, sleep });
    const own = faults.slice(-outcome.gapsMs.length);
    const recoveriesMs = FAULTS[scenario.fault].isSudden ? own.map((each) => recoveryMs(asker.votes, each)) : undefined;
    outcomes.push({ ...outcome, recoveriesMs, seconds: (performance.now() - startMs) / 1000 });
    judge(outcomes.at(-1), bug);
    if (outcome.doubled.length > 0) break;
  }
  await asker.stop();
  return { outcomes, votes: asker.votes, faults };
}

/** From a fault to the first signature that was asked for after it. */
function recoveryMs(votes, fault) {
  const { atMs, tookMs } = votes.find((vote) => vote.atMs > fault.atMs);
  return atMs + tookMs - fault.atMs;
}

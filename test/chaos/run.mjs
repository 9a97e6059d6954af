// Runs scenarios on a signer on this machine, while a validator votes.

import { isGood, runScenario } from 'quorumsign-chaos';
import { sleep } from '../support/patience.mjs';
import { Asker, STUCK_MS } from './asker.mjs';
import { FAULTS } from './faults.mjs';
import { Machines } from './machines.mjs';
import { NAMES } from './options.mjs';
import { SingleSigner } from './single-signer.mjs';

const CHAIN = 'chaos-1';
const STEPS = ['proposal', 'prevote', 'precommit'];
const PACE_MS = 20;

/**
 * What a scenario needs. `links`: a network that can be disturbed. `build`: the test build.
 * `patience`: a validator that does not go on before another block was refused; after all were
 * killed, cosigners that have forgotten a mark would sign that block.
 */
export const needsOf = ({ fault, whom }) => FAULTS[fault].needs ?? (whom === 'all' ? 'patience' : 'nothing');

/**
 * Prepares scenarios, and reports those that cannot run here as skipped.
 *
 * @param {readonly import('quorumsign-chaos').Scenario[]} scenarios
 * @returns the others
 */
export function prepared(scenarios) {
  return scenarios.filter(({ name, fault }) => {
    const reason = FAULTS[fault].prepare?.();
    if (reason !== undefined) console.log(`!! SKIPPED ${name}: ${reason}`);
    return reason === undefined;
  });
}

/**
 * Runs scenarios on one cluster.
 *
 * @param options `size`: threshold and members; `apartMs`: a round trip between two cosigners;
 *   `bug`: what the test build does all the time; `isHasty`: see `Machines`; the rest: see `runAll`
 * @returns what `runAll` returns; `findings`: what is wrong with the stores, or went wrong outside
 *   the scenarios, in words; `late`: see `Validator`
 */
export async function runOnCluster(scenarios, options) {
  const {
    size: [threshold, members],
    apartMs = 0,
    bug,
    random,
  } = options;
  const needs = bug === undefined ? needsOf(scenarios[0]) : 'build';
  const temptMs = needsOf(scenarios[0]) === 'patience' ? STUCK_MS : PACE_MS;
  const asker = new Asker({ chainId: CHAIN, paceMs: PACE_MS, temptMs, sentries: 2 });
  const nodes = await asker.validator.start();
  const names = NAMES.slice(0, members);
  let machines;
  try {
    machines = await Machines.start({ names, threshold, needs, apartMs, asker, nodes, chainId: CHAIN, random });
    machines.isHasty = options.isHasty ?? false;
    await asker.start();
    // Only after the first votes. Stores that forget even those look new, and refuse the next height.
    if (bug !== undefined) for (const name of names) machines.control(name, bug);
    const result = await runAll(scenarios, machines, asker, options);
    // The logs are kept then.
    machines.cluster.hasFailed = !result.outcomes.every(isGood);
    await asker.stop();
    const { last } = asker.checker;
    const stores = await machines.judgeStores({ ...last, step: STEPS.indexOf(last.step) + 1 });
    const wrongOf = ({ doubled, refused }) => [...doubled, ...refused];
    const told = result.outcomes.flatMap(wrongOf);
    const findings = [...stores, ...wrongOf(asker.problems()).filter((each) => !told.includes(each))];
    return { ...result, findings, late: asker.validator.late };
  } catch (error) {
    if (machines !== undefined) machines.cluster.hasFailed = true;
    throw error;
  } finally {
    await asker.stop();
    await machines?.stop();
  }
}

/**
 * Runs scenarios on a signer with the whole key.
 *
 * @returns what `runAll` returns, or the reason why there is no such signer
 */
export async function runOnSingle(scenarios, options) {
  const asker = new Asker({ chainId: CHAIN, paceMs: PACE_MS, temptMs: PACE_MS, sentries: 1 });
  const [node] = await asker.validator.start();
  const { signer, reason } = SingleSigner.start(asker, node);
  try {
    if (signer === undefined) return { reason };
    await asker.start();
    return await runAll(scenarios, signer, asker, options);
  } finally {
    await asker.stop();
    await signer?.stop();
  }
}

/**
 * @param options `rounds` of each scenario; `random`: 0 to below 1; `told` gets each outcome
 * @returns the outcomes with their seconds, all votes with their times, and when each fault came
 */
async function runAll(scenarios, target, asker, { rounds, random, told }) {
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
    told(outcomes.at(-1));
    if (outcome.doubled.length > 0) break;
  }
  return { outcomes, votes: asker.votes, faults };
}

/** From a fault to the first signature that was asked for after it. */
function recoveryMs(votes, fault) {
  const { atMs, tookMs } = votes.find((vote) => vote.atMs > fault.atMs);
  return atMs + tookMs - fault.atMs;
}

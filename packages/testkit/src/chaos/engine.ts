/**
 * Brings a scenario about again and again, and measures how long the validator had no signature.
 *
 * It knows neither how a fault is made nor how a signature is seen. So the same engine runs against
 * processes on this machine and against a cluster elsewhere.
 */

import { type Cost, costOf, type SeenBlock } from './cost.js';
import { type Scenario, strikesOf } from './scenario.js';

/** A cluster that things happen to. */
export interface Target {
  readonly names: readonly string[];
  /** Cosigners that a signature needs. */
  readonly threshold: number;
  /** Waits for a leader if there is none. @throws Error if none comes */
  leader(): Promise<string>;
  /** The cosigners that serve a node of the validator. */
  serving?(): Promise<readonly string[]>;
  strike(fault: string, names: readonly string[]): Promise<void>;
  /** Undoes the fault. */
  heal(fault: string, names: readonly string[]): Promise<void>;
  /** Waits until all cosigners take part. @throws Error if they do not */
  untilWhole(): Promise<void>;
}

/** Sees what the validator signs. */
export interface Witness {
  /** From now on, a pause between two signatures counts. */
  begin(): Promise<void> | void;
  /**
   * @returns the longest pause since `begin`, ms. It resolves after the next signature, so the last
   *   pause has ended
   */
  longestGapMs(): Promise<number>;
  /** What went wrong since the witness was made, in words. */
  problems(): Problems;
  /** The latest height of the chain. A lasting scenario needs this, and `blocks`. */
  height?(): Promise<number>;
  /** All blocks that were read so far, the oldest first. */
  blocks?(): readonly SeenBlock[];
}

export interface Problems {
  /** Votes or heights without a signature. */
  readonly missed: readonly string[];
  /** Requests that were refused although they should have been signed. */
  readonly refused: readonly string[];
  /** Two different messages signed at one height, round and step. */
  readonly doubled: readonly string[];
}

export interface Outcome extends Problems {
  readonly scenario: Scenario;
  /** Longest pause between two signatures in each round, ms. */
  readonly gapsMs: readonly number[];
  /** For each round of a lasting scenario. */
  readonly costs?: readonly Cost[];
  /** What a witness of a chain has read meanwhile. */
  readonly blocks?: readonly SeenBlock[];
}

/** `skipped`: the control validator has missed so many blocks that the run shows nothing. */
export type Verdict = 'passed' | 'failed' | 'skipped';

export interface EngineOptions {
  readonly target: Target;
  readonly witness: Witness;
  readonly rounds: number;
  /** Uniform, from 0 to below 1. The same numbers give the same victims and pauses. */
  random(): number;
  sleep(ms: number): Promise<void>;
  /** Asked before each strike. A double sign ends the scenario in any case. */
  mayStrike?(problems: Problems): boolean;
  /** Called after each round. */
  told?(round: number, gapMs: number, problems: Problems, cost?: Cost): void;
}

/** Before each fault, so that it comes at any moment of a vote, ms. */
const PAUSE_MS_MAX = 300;
/** The share of the blocks that the control validator may miss in a run that is judged. */
const CONTROL_MISSES_MAX = 0.05;

export async function runScenario(scenario: Scenario, options: EngineOptions): Promise<Outcome> {
  const { target, witness, rounds, random, sleep, told, mayStrike = () => true } = options;
  const before = witness.problems();
  const gapsMs: number[] = [];
  const costs: Cost[] = [];
  const blocksBefore = witness.blocks?.().length;
  const blocks = () => witness.blocks?.().slice(blocksBefore) ?? [];
  const isLasting = scenario.onsetMissesMax !== undefined;
  if (isLasting && (witness.height === undefined || witness.blocks === undefined))
    throw new Error(`${scenario.name} counts blocks, so it needs the witness of a chain`);
  const height = async () => (isLasting ? await witness.height?.() : undefined) ?? 0;
  const pick = (names: readonly string[]) => names[Math.floor(random() * names.length)];
  // In other scenarios `follower` means any follower, also one with a node.
  const needsServing = isLasting || [scenario.whom, scenario.also?.whom].includes('serving');
  await target.untilWhole();
  for (let round = 1; round <= rounds; round++) {
    await sleep(random() * PAUSE_MS_MAX);
    await witness.begin();
    const { names, threshold } = target;
    const leader = await target.leader();
    const serving = (needsServing ? await target.serving?.() : undefined) ?? [];
    const strikes = strikesOf(scenario, { names, threshold, leader, serving }, pick);
    const problems = since(before, witness.problems());
    if (problems.doubled.length > 0 || !mayStrike(problems)) break;
    const first = await height();
    for (const { fault, names } of strikes) await target.strike(fault, names);
    const heal = async () => {
      for (const { fault, names } of strikes) await target.heal(fault, names);
    };
    // A node that is slow to tell its height must not put the healing off.
    const [struck, [healed]] = await Promise.all([
      height(),
      sleep(scenario.forMs).then(() => Promise.all([height(), heal()])),
    ]);
    await target.untilWhole();
    const gapMs = await witness.longestGapMs();
    gapsMs.push(gapMs);
    if (isLasting) costs.push(costOf(blocks(), { before: first, struck, healed }));
    told?.(round, gapMs, since(before, witness.problems()), costs.at(-1));
  }
  return { scenario, gapsMs, costs, blocks: blocks(), ...since(before, witness.problems()) };
}

function since(before: Problems, { missed, refused, doubled }: Problems): Problems {
  return {
    missed: missed.slice(before.missed.length),
    refused: refused.slice(before.refused.length),
    doubled: doubled.slice(before.doubled.length),
  };
}

/** Whether the run was judged, and nothing happened that must not happen. */
export function isGood(outcome: Outcome): boolean {
  return verdictOf(outcome) === 'passed';
}

/** A double sign or a refusal fails a run, whatever the control validator has missed. */
export function verdictOf(outcome: Outcome): Verdict {
  const { refused, doubled, blocks = [] } = outcome;
  if (doubled.length > 0 || refused.length > 0) return 'failed';
  if (blocks.filter((each) => each.hasControlMissed).length > CONTROL_MISSES_MAX * blocks.length) return 'skipped';
  return outcome.scenario.mayMiss === true || !hasMissedTooMany(outcome) ? 'passed' : 'failed';
}

/** Whether more was missed than the onsets may cost. */
export function hasMissedTooMany({ scenario, missed, costs = [] }: Outcome): boolean {
  const allowed = costs.reduce((sum, { atOnset }) => sum + Math.min(atOnset.length, scenario.onsetMissesMax ?? 0), 0);
  return missed.length > allowed;
}

/** The smallest number that is at least as great as the share `part` of them; NaN of none. */
export function percentile(numbers: readonly number[], part: number): number {
  const sorted = [...numbers].sort((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(sorted.length * part) - 1)] ?? Number.NaN;
}

/**
 * Brings a scenario about again and again, and measures how long the validator had no signature.
 *
 * It knows neither how a fault is made nor how a signature is seen. So the same engine runs against
 * processes on this machine and against a cluster elsewhere.
 */

import { type Scenario, victims } from './scenario.js';

/** A cluster that things happen to. */
export interface Target {
  readonly names: readonly string[];
  /** Cosigners that a signature needs. */
  readonly threshold: number;
  /** Waits for a leader if there is none. @throws Error if none comes */
  leader(): Promise<string>;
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
}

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
  told?(round: number, gapMs: number, problems: Problems): void;
}

/** Before each fault, so that it comes at any moment of a vote, ms. */
const PAUSE_MS_MAX = 300;

export async function runScenario(scenario: Scenario, options: EngineOptions): Promise<Outcome> {
  const { target, witness, rounds, random, sleep, told, mayStrike = () => true } = options;
  const before = witness.problems();
  const gapsMs: number[] = [];
  const pick = (names: readonly string[]) => {
    const name = names[Math.floor(random() * names.length)];
    if (name === undefined) throw new Error('expected a follower to strike, found none');
    return name;
  };
  await target.untilWhole();
  for (let round = 1; round <= rounds; round++) {
    await sleep(random() * PAUSE_MS_MAX);
    await witness.begin();
    const { names, threshold } = target;
    const struck = victims(scenario, { names, threshold, leader: await target.leader() }, pick);
    const problems = since(before, witness.problems());
    if (problems.doubled.length > 0 || !mayStrike(problems)) break;
    await target.strike(scenario.fault, struck);
    await sleep(scenario.forMs);
    await target.heal(scenario.fault, struck);
    await target.untilWhole();
    const gapMs = await witness.longestGapMs();
    gapsMs.push(gapMs);
    told?.(round, gapMs, since(before, witness.problems()));
  }
  return { scenario, gapsMs, ...since(before, witness.problems()) };
}

function since(before: Problems, { missed, refused, doubled }: Problems): Problems {
  return {
    missed: missed.slice(before.missed.length),
    refused: refused.slice(before.refused.length),
    doubled: doubled.slice(before.doubled.length),
  };
}

/** Whether nothing happened that must not happen. */
export function isGood({ scenario, missed, refused, doubled }: Outcome): boolean {
  return doubled.length === 0 && refused.length === 0 && (scenario.mayMiss === true || missed.length === 0);
}

/** The smallest number that is at least as great as the share `part` of them; NaN of none. */
export function percentile(numbers: readonly number[], part: number): number {
  const sorted = [...numbers].sort((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(sorted.length * part) - 1)] ?? Number.NaN;
}

/**
 * What became of the requests that this cosigner's nodes made for one chain: the last new signature,
 * the usual time between heights, and the requests that got no signature since. It reads no clock.
 */

import { blockTimeMs } from '@quorumsign/base';
import { NODES_MAX } from '@quorumsign/home';
import { compareHrs, type Hrs } from '@quorumsign/sign-state';
import type { Progress, Unsigned } from '../status/status-schema.js';

/** The usual gap is taken from so many heights. */
export const GAPS_MAX = 30;
/** One gap in so many may be longer than the usual one. So a halt does not change it. */
const UNUSUAL_ONE_IN = 10;
/** A node that loses its connection at each precommit may leave out so many heights. */
const SKIPPED_MAX = 30n;
/** One precommit may be lost, or asked of another cosigner. */
const UNCOMMITTED_HEIGHTS = 2n;

/** A request that ended without a signature. */
export interface Failure extends Pick<Unsigned, 'outcome' | 'reason'> {
  readonly node: string;
  /** Undefined if the request was refused before its height was read. */
  readonly asked: Hrs | undefined;
}

interface Failures {
  readonly firstMs: number;
  readonly lastMs: number;
  readonly nodes: readonly string[];
  readonly last: Failure;
}

export class RequestRecord {
  #highest: Hrs | undefined;
  #heightSinceMs = 0;
  #signed: { readonly atMs: number; readonly node: string } | undefined;
  #gapsMs: readonly number[] = [];
  #failures: Failures | undefined;
  /** The first signature since the last precommit. */
  #uncommitted: { readonly height: bigint; readonly atMs: number; readonly problem?: string } | undefined;

  /** A signature at or below an earlier one is a replay, and counts for nothing. */
  signed(hrs: Hrs, node: string, atMs: number): void {
    const before = this.#highest;
    if (hrs.step === 'precommit') this.#uncommitted = undefined;
    if (before !== undefined && compareHrs(hrs, before) <= 0) return;
    // If heights were left out, the chain went on without this cosigner. That is no gap of the chain.
    if (before?.height === hrs.height - 1n)
      this.#gapsMs = [...this.#gapsMs, Math.max(0, atMs - this.#heightSinceMs)].slice(-GAPS_MAX);
    if (before?.height !== hrs.height) this.#heightSinceMs = atMs;
    // The precommits of the heights between may have been signed at another cosigner.
    if (before !== undefined && hrs.height > before.height + SKIPPED_MAX) this.#uncommitted = undefined;
    if (hrs.step !== 'precommit') this.#uncommitted ??= { height: hrs.height, atMs };
    this.#highest = hrs;
    this.#signed = { atMs, node };
    this.#failures = undefined;
  }

  /** The signatures so far were of an earlier process. `state reset` may have followed them. */
  restarted(): void {
    this.#highest = undefined;
    this.#uncommitted = undefined;
  }

  failed(last: Failure, atMs: number): void {
    if (this.#uncommitted !== undefined && (last.asked?.step ?? 'precommit') === 'precommit')
      this.#uncommitted = { ...this.#uncommitted, problem: last.reason };
    const { firstMs = atMs, nodes = [] } = this.#failures ?? {};
    this.#failures = { firstMs, lastMs: atMs, nodes: [...new Set([...nodes, last.node])].slice(-NODES_MAX), last };
  }

  /** The validator voted at that moment, so earlier failures were no part of a silence. */
  forgetFailuresBefore(atMs: number): void {
    const failures = this.#failures;
    if (failures === undefined || failures.firstMs >= atMs) return;
    this.#failures = undefined;
    if (failures.lastMs >= atMs) this.failed(failures.last, failures.lastMs);
  }

  report(nowMs: number): Omit<Progress, 'quietMs'> {
    const age = (atMs: number): number => Math.max(0, Math.round(nowMs - atMs));
    const gapMs = blockTimeMs(this.#gapsMs, UNUSUAL_ONE_IN);
    return {
      signed: this.#signed === undefined ? null : { ageMs: age(this.#signed.atMs), node: this.#signed.node },
      gapMs: gapMs === undefined ? null : Math.round(gapMs),
      unsigned: this.#failures === undefined ? null : unsignedOf(this.#failures, age),
      ...this.#withoutPrecommit(),
    };
  }

  #withoutPrecommit(): Pick<Progress, 'withoutPrecommitMs' | 'precommitProblem'> {
    const [first, last, signed] = [this.#uncommitted, this.#highest, this.#signed];
    if (!first || !last || !signed || last.height < first.height + UNCOMMITTED_HEIGHTS) return {};
    return { withoutPrecommitMs: Math.max(0, Math.round(signed.atMs - first.atMs)), precommitProblem: first.problem };
  }
}

function unsignedOf({ firstMs, lastMs, nodes, last }: Failures, age: (atMs: number) => number): Unsigned {
  const { outcome, reason, asked } = last;
  return {
    firstAgeMs: age(firstMs),
    lastAgeMs: age(lastMs),
    nodes,
    outcome,
    reason,
    asked: asked === undefined ? null : { height: asked.height.toString(), round: asked.round, step: asked.step },
  };
}

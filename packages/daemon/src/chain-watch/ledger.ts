/**
 * Turns the word of several endpoints into one verdict for each height, in rising order.
 *
 * A verified signature settles a height at once. Anything less waits a while for the other live
 * endpoints, and for the middle one of them to be past that height. A signature also bounds the
 * chain's height, because its time is signed. So one endpoint with absurd heights moves nothing.
 */

import type { DatedHeight } from '@quorumsign/core';
import { maxHeight } from '@quorumsign/sign-state';
import type { Block, Inclusion } from './chain-watch.js';
import {
  type Absence,
  BLOCK_MS_DEFAULT,
  CATCH_UP_MAX,
  type ClaimedAbsence,
  type Clocks,
  type CommitReading,
  ceiling,
  isUsable,
  lowerMedian,
  READ_BACK,
  type Reading,
  recentMs,
} from './reading.js';
import { Recent } from './recent.js';
import type { Trouble } from './trouble.js';

const PROVEN_MAX = 256;
/** A slow endpoint may take this long, beside two blocks, to show a signature that another lacks. */
const GRACE_MS = 6000;

/** What one endpoint has shown. */
interface Heard {
  readonly reading: Reading;
  readonly absences: ReadonlyMap<bigint, ClaimedAbsence>;
}

export interface LedgerDeps extends Clocks {
  block(block: Block, isOld: boolean): void;
  /** A signature has come for a height that had its verdict. */
  corrected(block: Block): void;
  /** The verdicts so far are of another chain with this id, or were a liar's. */
  restarted(): void;
}

export class Ledger {
  /** The middle one of the endpoints' block times. */
  blockMs: number | undefined;
  readonly #deps: LedgerDeps;
  readonly #proven = new Recent<bigint, 'signed' | 'nil'>(PROVEN_MAX);
  /** The newest verified precommit. */
  #proof: DatedHeight | undefined;
  /** Where the endpoints were last agreed to be. */
  #middle: DatedHeight | undefined;
  /** The last height that is done. */
  #cursor: bigint | undefined;
  /** Blocks up to it are old. An old signature may come before any endpoint's height, and does not set it. */
  #firstTip: bigint | undefined;
  #progressMs = 0;
  #blockedMs: number | undefined;

  constructor(deps: LedgerDeps) {
    this.#deps = deps;
  }

  /** How far a reading is below the chain. An endpoint gains nothing by claiming a height that it alone has. */
  lagOf({ height = 0n }: Reading): number {
    return Math.max(0, Number((this.#middle?.height ?? 0n) - height));
  }

  take({ height, isCanonical, precommits }: CommitReading): void {
    const [first] = precommits;
    if (first === undefined) return;
    const timeMs = Math.min(first.timeMs, this.#deps.wallMs());
    const proof = this.#proof;
    // A much later vote at a lower height is of a chain that has begun again.
    if (proof === undefined || height > proof.height || timeMs > proof.timeMs + recentMs(this.blockMs))
      this.#proof = { height, timeMs };
    const inclusion = precommits.every(({ isNil }) => isNil) ? 'nil' : 'signed';
    const known = this.#proven.get(height);
    if (!isCanonical || known === 'signed' || known === inclusion) return;
    if (this.#cursor !== undefined && height < this.#cursor - CATCH_UP_MAX) return;
    this.#proven.set(height, inclusion);
    if (this.#cursor !== undefined && height <= this.#cursor) this.#deps.corrected({ height, inclusion });
  }

  /** What the signatures or the other endpoints have against a reading. `isProven`: it is certainly wrong. */
  objection({ height }: Reading): { readonly problem: Trouble; readonly isProven: boolean } | undefined {
    if (height === undefined) return undefined;
    const isProven = this.#isAbove(this.#proof, height);
    const point = isProven ? this.#proof : this.#middle;
    if (!isProven && !this.#isAbove(point, height)) return undefined;
    const other = isProven ? 'the last signature of this validator is' : 'the chain was last seen';
    const text = `its height ${height} cannot be right: ${other} at height ${point?.height}`;
    return { problem: { cause: 'absurd-height', text }, isProven };
  }

  /** @param hasKeys - without a key there are no verdicts */
  settle(all: readonly Heard[], hasKeys: boolean): void {
    const nowMs = this.#deps.clock.nowMs();
    const sane = all.filter(({ reading }) => !this.#isAbove(this.#proof, reading.height));
    const proof = this.#freshProof();
    if (proof === undefined && this.#middle === undefined && all.some(isUnknown)) return;
    const heard =
      proof !== undefined ? sane : sane.filter(({ reading }) => !this.#isAbove(this.#middle, reading.height));
    const speaking = speakers(heard).map(({ reading }) => reading);
    const middle = lowerMedian(speaking, ({ height = 0n }) => height);
    const paces = speaking.flatMap(({ blockMs }) => blockMs ?? []);
    this.blockMs = lowerMedian(paces, (ms) => ms) ?? this.blockMs;
    const tip = maxHeight(0n, middle?.height, proof?.height);
    const isBacked = proof !== undefined || 2 * sane.filter(isLive).length > all.length;
    const isStuck = nowMs - this.#progressMs > recentMs(this.blockMs) && tip < (this.#cursor ?? 0n) - READ_BACK;
    if (this.#isAbove(this.#proof, this.#cursor) || (isStuck && isBacked)) {
      this.restart();
      return;
    }
    if (tip === 0n) return;
    const timeMs = proof?.height === tip ? proof.timeMs : Math.min(middle?.timeMs ?? 0, this.#deps.wallMs());
    this.#middle = { height: tip, timeMs };
    if (!hasKeys) return;
    if (heard.some(isLive) || (middle !== undefined && !all.some(isUnknown))) this.#firstTip ??= tip;
    this.#advance(tip, heard, nowMs);
  }

  restart(): void {
    this.#cursor = undefined;
    this.#firstTip = undefined;
    this.#middle = undefined;
    this.#blockedMs = undefined;
    const proven = [...this.#proven.keys()];
    for (const height of proven) if (height > (this.#freshProof()?.height ?? 0n)) this.#proven.delete(height);
    this.#deps.restarted();
  }

  #advance(tip: bigint, heard: readonly Heard[], nowMs: number): void {
    if (this.#cursor === undefined) {
      this.#cursor = maxHeight(0n, tip - READ_BACK - 1n);
      this.#progressMs = nowMs;
    }
    this.#cursor = maxHeight(this.#cursor, tip - CATCH_UP_MAX - 1n);
    for (let height = this.#cursor + 1n; height <= tip; height++) {
      const inclusion = this.#proven.get(height) === 'signed' ? 'signed' : this.#weigh(height, tip, heard, nowMs);
      if (inclusion === 'wait') return;
      this.#cursor = height;
      this.#progressMs = nowMs;
      if (inclusion === 'unknown') continue;
      this.#blockedMs = undefined;
      const isWithOthers =
        inclusion === 'missed' &&
        heard.flatMap(({ absences }) => absences.get(height) ?? []).every((each) => each.lacksMany);
      this.#deps.block({ height, inclusion, ...(isWithOthers && { isWithOthers }) }, height <= (this.#firstTip ?? tip));
    }
  }

  #weigh(height: bigint, tip: bigint, heard: readonly Heard[], nowMs: number): Inclusion | 'wait' | 'unknown' {
    const hasRead = ({ reading }: Heard): boolean => (reading.readTo ?? -1n) >= height;
    const done = heard.filter((each) => isUsable(each.reading) && hasRead(each));
    if (height >= tip || done.length === 0) return 'wait';
    const claims = done.flatMap(({ absences }) => absences.get(height) ?? []);
    if (heard.some((each) => (isLive(each) || isUnknown(each)) && !hasRead(each))) {
      this.#blockedMs ??= nowMs;
      const sinceMs = claims.length === 0 ? this.#blockedMs : Math.min(...claims.map(({ atMs }) => atMs));
      if (nowMs - sinceMs < GRACE_MS + 2 * (this.blockMs ?? BLOCK_MS_DEFAULT)) return 'wait';
    }
    return this.#proven.get(height) ?? absenceOf(claims.map(({ absence }) => absence)) ?? 'unknown';
  }

  #freshProof(): DatedHeight | undefined {
    const proof = this.#proof;
    return proof !== undefined && this.#deps.wallMs() - proof.timeMs <= recentMs(this.blockMs) ? proof : undefined;
  }

  #isAbove(point: DatedHeight | undefined, height: bigint | undefined): boolean {
    if (point === undefined || height === undefined) return false;
    return height > ceiling(point.height, this.#deps.wallMs() - point.timeMs, this.blockMs);
  }
}

/** The majority's word. In a tie the block counts as missed, which raises an alert. */
export function absenceOf(claims: readonly Absence[]): Absence | undefined {
  if (claims.length === 0) return undefined;
  return 2 * claims.filter((each) => each === 'outside').length > claims.length ? 'outside' : 'missed';
}

/** The live ones; on a halted chain, the stale ones. */
export function speakers<T extends { readonly reading: Reading }>(all: readonly T[]): T[] {
  const live = all.filter(isLive);
  return live.length > 0 ? live : all.filter(({ reading }) => isUsable(reading) && reading.height !== undefined);
}

function isLive({ reading }: { readonly reading: Reading }): boolean {
  return reading.state === 'live';
}

function isUnknown({ reading }: Heard): boolean {
  return reading.state === 'unknown';
}

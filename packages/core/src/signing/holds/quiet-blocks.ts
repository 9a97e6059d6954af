/**
 * Holds an operator's word, "the other signer has stopped", against the chain's blocks.
 *
 * A block shows quiet only if its canonical commit was read, and its header is dated after the word.
 * A seen commit may lack a third of the votes, and an endpoint's height says nothing of the present.
 * So the verdict trusts the clocks, and there is none while a clock is visibly wrong.
 *
 * Times are milliseconds since 1970. The caller verifies signatures, and decides when to give up.
 */

import { CLOCK_SLACK_MS } from '../readings/signer-clocks.js';

const QUIET_BLOCKS_MIN = 2;
const QUIET_BLOCKS_MAX = 20;
/** Gaps count in this many blocks below the tip. */
const GAP_BLOCKS = 100n;
/** A header has the time of the block before, so a tip gets two blocks old. One more is for reading. */
const FRESH_BLOCKS = 3;
const BLOCK_MS_FASTEST = 100;
const HEIGHTS_SLACK = 20n;

export interface DatedHeight {
  readonly height: bigint;
  readonly timeMs: number;
}

/** A canonical commit. */
export interface QuietCommit extends DatedHeight {
  /** It has a precommit of the key, for the block or nil. */
  readonly isSigned: boolean;
}

/** What was read from one endpoint. Its times are those of headers. */
export interface QuietEndpoint {
  readonly name: string;
  readonly tip: DatedHeight;
  readonly commits: readonly QuietCommit[];
  /** The highest seen commit with a precommit of the key. */
  readonly seenSigned?: DatedHeight | undefined;
  /** The most that a tip was ahead of our clock when it was read. Default: this tip, now. */
  readonly aheadMs?: number | undefined;
  /** It has stopped answering, and is not waited for. */
  readonly isDown?: boolean | undefined;
}

export interface QuietEvidence {
  /** The time of the command by which the operator said that the other signer has stopped. */
  readonly wordMs: number;
  readonly nowMs: number;
  /** The usual time of a block; undefined: not known. */
  readonly blockMs: number | undefined;
  readonly endpoints: readonly QuietEndpoint[];
  /** The key's highest precommit since the chain's last reset, with the time in the vote. */
  readonly lastSigned: DatedHeight | undefined;
  /** Canonical commits that are known without their times. They can only lengthen the wait. */
  readonly history?: readonly Omit<QuietCommit, 'timeMs'>[] | undefined;
  /** The largest difference among the members' clocks. */
  readonly clocksApartMs?: number | undefined;
}

export type QuietWaitCode =
  'clocks-differ' | 'future-blocks' | 'no-fresh-endpoint' | 'heights-differ' | 'too-few-blocks';

export type QuietBlocksVerdict =
  | { readonly kind: 'quiet'; readonly floor: bigint; readonly lagging: readonly string[] }
  | {
      readonly kind: 'waits';
      readonly code: QuietWaitCode;
      readonly lagging: readonly string[];
      /** With `too-few-blocks`: how many are needed in a row. */
      readonly blocks?: number;
    }
  | { readonly kind: 'still-signs'; readonly height: bigint };

/** Every fresh endpoint must show the quiet, so one that hides signatures does not decide. */
export function judgeQuietBlocks(evidence: QuietEvidence): QuietBlocksVerdict {
  const { wordMs, nowMs, endpoints, lastSigned, clocksApartMs = 0 } = evidence;
  const blockMs = Math.max(BLOCK_MS_FASTEST, evidence.blockMs ?? 0);
  const freshMs = FRESH_BLOCKS * blockMs + CLOCK_SLACK_MS;
  const isFresh = ({ tip }: QuietEndpoint): boolean => nowMs - tip.timeMs <= freshMs;
  const lagging = endpoints.filter((each) => !isFresh(each)).map(({ name }) => name);
  if (clocksApartMs > CLOCK_SLACK_MS) return { kind: 'waits', code: 'clocks-differ', lagging };

  // A floor never falls, so one lying endpoint must not set it. The last signature is proven.
  const believable = endpoints.filter(
    ({ tip }) =>
      lastSigned === undefined || tip.height <= lastSigned.height + madeMax(nowMs - lastSigned.timeMs, blockMs),
  );
  // One endpoint is enough: if our clock is behind, it is the lagging ones that look fresh.
  const aheadMs = Math.max(0, ...believable.map((each) => each.aheadMs ?? each.tip.timeMs - nowMs));
  if (aheadMs > CLOCK_SLACK_MS) return { kind: 'waits', code: 'future-blocks', lagging };

  const shown = endpoints.flatMap(signaturesOf);
  const late = shown.concat(lastSigned ?? []).filter(({ timeMs }) => timeMs > wordMs + CLOCK_SLACK_MS);
  if (late.length > 0) return { kind: 'still-signs', height: highest(late) };

  const fresh = believable.filter(isFresh);
  const awaited = fresh.filter(({ isDown }) => !isDown);
  if (awaited.length === 0) return { kind: 'waits', code: 'no-fresh-endpoint', lagging };
  const floor = highest(fresh.map(({ tip }) => tip));
  if (fresh.some(({ tip }) => floor - tip.height > madeMax(freshMs, blockMs)))
    return { kind: 'waits', code: 'heights-differ', lagging };

  const read = [...endpoints.flatMap(({ commits }) => commits), ...(evidence.history ?? [])];
  // An old block above every fresh tip is from before the chain began again.
  const signed = [...shown, ...read.filter(({ isSigned }) => isSigned)]
    .filter(({ height }) => height <= floor)
    .concat(lastSigned ?? []);
  const blocks = Math.min(QUIET_BLOCKS_MAX, Math.max(QUIET_BLOCKS_MIN, longestGap({ read, signed }, floor) + 1));
  // If the chain's clock is ahead, a header just after the word was made before it.
  const after = { height: highest(signed), timeMs: wordMs + aheadMs };
  if (awaited.every((each) => quietBlocks(each, after) >= blocks)) return { kind: 'quiet', floor, lagging };
  return { kind: 'waits', code: 'too-few-blocks', lagging, blocks };
}

type Heights = readonly { readonly height: bigint }[];

/** A chain hardly makes more than twice its usual blocks. */
function madeMax(duringMs: number, blockMs: number): bigint {
  return HEIGHTS_SLACK + BigInt(Math.ceil((2 * Math.max(0, duringMs)) / blockMs));
}

function signaturesOf({ commits, seenSigned }: QuietEndpoint): DatedHeight[] {
  const signed: DatedHeight[] = commits.filter(({ isSigned }) => isSigned);
  return signed.concat(seenSigned ?? []);
}

function highest(all: Heights): bigint {
  return all.reduce((max, { height }) => (height > max ? height : max), 0n);
}

/** The most commits that were read without a signature, before the signer came back. */
function longestGap({ read, signed }: { readonly read: Heights; readonly signed: Heights }, tip: bigint): number {
  const readAt = new Set(read.map(({ height }) => height));
  const signedAt = new Set(signed.map(({ height }) => height));
  let longest = 0;
  let gap = 0;
  for (let height = tip - GAP_BLOCKS; height <= tip; height++) {
    if (signedAt.has(height)) {
      longest = Math.max(longest, gap);
      gap = 0;
    } else if (readAt.has(height)) gap++;
  }
  return longest;
}

/** Counts down from the tip, because a height that was not read may have a signature. */
function quietBlocks({ tip, commits }: QuietEndpoint, after: DatedHeight): number {
  const quiet = commits.filter(({ height, timeMs }) => height > after.height && timeMs > after.timeMs);
  const heights = new Set(quiet.map(({ height }) => height));
  let count = 0;
  while (heights.has(tip.height - BigInt(count + 1))) count++;
  return count;
}

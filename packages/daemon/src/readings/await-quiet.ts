/** Waits until a chain has passed all that a stopped signer can have signed (`judgeQuietBlocks`). */

import { type DatedHeight, judgeQuietBlocks, type QuietEvidence, type QuietWaitCode } from '@quorumsign/core';
import type { ChainView } from '../chain-watch/chain-watch.js';
import { CommitTrail, type TrailDeps } from './commit-trail.js';

const LOOK_MS = 50;
/** Each endpoint gets this long for a first answer, so that the fastest does not decide alone. */
const FIRST_ANSWER_MS = 3000;
/** The wait lasts this many usual blocks beside the quiet ones, within the limits below. */
const BLOCKS_MAX = 10;
/** Enough for a node to restart, if it is the only endpoint. */
export const QUIET_WAIT_MS_MIN = 60_000;
export const QUIET_WAIT_MS_MAX = 600_000;
/** A wrong clock seldom fixes itself, and the validator misses blocks meanwhile. */
const WRONG_CLOCK_MS_MAX = 10_000;

const LACKS: Readonly<Record<QuietWaitCode, string>> = {
  'clocks-differ': 'the clocks of the cosigners differ, so old blocks cannot be told from new ones',
  'future-blocks': "blocks are dated in the future: this machine's clock is behind, or the chain's is ahead",
  'no-fresh-endpoint': 'no endpoint shows new blocks at a height that fits the last signature',
  'heights-differ': 'the endpoints show new blocks at very different heights',
  'too-few-blocks': 'not all endpoints show enough new blocks without a signature of the key',
};

export interface QuietDeps extends TrailDeps {
  /** The highest precommit of the key that the chain has shown. `timeMs`: since 1970, by its signer. */
  lastSigned(): DatedHeight | undefined;
  /** The largest difference among the members' clocks; undefined: not known. */
  clocksApartMs?(): number | undefined;
  /** Called once before a floor is returned, if endpoints with old blocks were not waited for. */
  lagging?(names: readonly string[]): void;
  /** The shortest wait for a first fresh endpoint; default {@link QUIET_WAIT_MS_MIN}. */
  readonly liveMsMax?: number;
  /** Ends the wait. */
  readonly signal?: AbortSignal | undefined;
}

export interface NoQuiet {
  readonly problem: string;
  readonly stillSigns?: true;
}

/** Call it when the signer is known to have stopped. @returns the floor, or why there is none */
export async function awaitQuiet(chainId: string, deps: QuietDeps): Promise<bigint | NoQuiet> {
  const { watch, clock, signal, liveMsMax = QUIET_WAIT_MS_MIN } = deps;
  const startMs = clock.nowMs();
  const signedBefore = deps.lastSigned()?.height;
  let trails: CommitTrail[] = [];
  let blocks = 0;
  let clocksRightMs = 0;
  while (signal?.aborted !== true) {
    const view = watch.view(chainId);
    if (view === undefined) return { problem: `${chainId} has no rpc in quorumsign.yaml` };
    trails = view.endpoints.map(
      ({ name }) => trails.find((each) => each.name === name) ?? new CommitTrail({ chainId, name }, deps),
    );
    const waitedMs = clock.nowMs() - startMs;
    const evidence = evidenceOf(view, trails, { waitedMs, signedBefore }, deps);
    const verdict = judgeQuietBlocks(evidence);
    const haveAnswered = waitedMs >= FIRST_ANSWER_MS || trails.every(({ shown, problem }) => shown ?? problem);
    if (verdict.kind === 'waits') {
      if (verdict.code !== 'clocks-differ' && verdict.code !== 'future-blocks') clocksRightMs = waitedMs;
      blocks = verdict.blocks ?? blocks;
      const msMax = Math.max(blocks === 0 ? liveMsMax : QUIET_WAIT_MS_MIN, (BLOCKS_MAX + blocks) * (view.blockMs ?? 0));
      if (waitedMs >= Math.min(QUIET_WAIT_MS_MAX, msMax, clocksRightMs + WRONG_CLOCK_MS_MAX)) {
        const endpoints = trails.map((each) => `${each.name}: ${trailText(each, verdict.lagging, evidence.nowMs)}`);
        return { problem: `${chainId}: ${LACKS[verdict.code]} (${endpoints.join('; ')})` };
      }
    } else if (haveAnswered && verdict.kind === 'quiet') {
      if (verdict.lagging.length > 0) deps.lagging?.(verdict.lagging);
      return verdict.floor;
    } else if (haveAnswered && verdict.kind === 'still-signs') {
      const problem = `something still signs with the key of ${chainId}: it has just signed height ${verdict.height}`;
      return { problem, stillSigns: true };
    }
    for (const trail of trails) void trail.look();
    await new Promise<void>((resolve) => clock.setTimer(LOOK_MS, resolve));
  }
  return { problem: 'the command was ended' };
}

function evidenceOf(
  { blockMs, blocks }: ChainView,
  trails: readonly CommitTrail[],
  { waitedMs, signedBefore }: { readonly waitedMs: number; readonly signedBefore: bigint | undefined },
  deps: QuietDeps,
): QuietEvidence {
  const nowMs = deps.now().getTime();
  // The time of the command is counted back from now, because the clock may have been set since.
  const commandMs = nowMs - waitedMs;
  const last = deps.lastSigned();
  // This cosigner knew that signature before the command, so a later date in it comes from a wrong clock.
  const lastSigned =
    last && last.height === signedBefore ? { ...last, timeMs: Math.min(last.timeMs, commandMs) } : last;
  const history = blocks
    .filter(({ inclusion }) => inclusion !== 'outside')
    .map(({ height, inclusion }) => ({ height, isSigned: inclusion !== 'missed' }));
  const endpoints = trails.flatMap(({ shown }) => shown ?? []);
  return { wordMs: commandMs, nowMs, blockMs, endpoints, lastSigned, history, clocksApartMs: deps.clocksApartMs?.() };
}

function trailText({ name, shown, problem }: CommitTrail, lagging: readonly string[], nowMs: number): string {
  if (problem !== undefined || shown === undefined) return problem ?? 'no answer yet';
  const { height, timeMs } = shown.tip;
  const age = `${Math.round(Math.abs(nowMs - timeMs) / 1000)} s ${timeMs > nowMs ? 'ahead' : 'ago'}`;
  return `${lagging.includes(name) ? 'lagging ' : ''}at height ${height}, dated ${age}`;
}

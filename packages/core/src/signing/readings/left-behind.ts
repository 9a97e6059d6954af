/**
 * What a live endpoint can prove is used, however old it is. So the leader begins no vote at a height that
 * the chain has left behind, until the commits from there on were read (`look-back.ts`). A vote of the key
 * in them holds the chain like any other (`second-signer.ts`).
 *
 * Such a vote is of no use to the chain, so refusing it costs nothing if the endpoints are right. But they
 * may lie. So a vote is refused only if all of them have passed it, and only until the nodes have shown that
 * they keep pace with a chain. A vote that some endpoint has reached only waits, once.
 */

import type { ChainHeight } from '../signer/chain-heights.js';
import type { Coverage } from './look-back.js';

/** Below the usual deadline of a request, and enough for the first commits. */
const LOOK_MS = 1500;
/** Nodes that ask for new heights for this long, and do not gain on the endpoints, are at the tip. */
const PACE_MS = 60_000;

export interface LeftBehindDeps {
  nowMs(): number;
  /** The safety margin. */
  readonly margin: number;
  own(chainId: string): Coverage;
  /** {@link Coverage.unreadBelow} of each peer. */
  peers(chainId: string): readonly (readonly bigint[])[];
  /** Whether the chain was reset, and has had no vote since (`reset-check.ts`). */
  isUnvotedReset(chainId: string): boolean;
  /** Every member is to look back to this height. */
  want(wanted: ChainHeight): void;
}

/** The heights that the nodes have asked for without a pause. */
interface Run {
  readonly first: bigint;
  readonly firstTip: bigint | undefined;
  readonly firstMs: number;
  last: bigint;
  lastMs: number;
  keepsPace: boolean;
}

interface Look {
  readonly from: bigint;
  readonly sinceMs: number;
  last?: bigint;
  lastMs: number;
}

export class LeftBehind {
  readonly #deps: LeftBehindDeps;
  readonly #runs = new Map<string, Run>();
  readonly #looks = new Map<string, Look>();

  constructor(deps: LeftBehindDeps) {
    this.#deps = deps;
  }

  inherit(before: LeftBehind): void {
    for (const [chainId, run] of before.#runs) this.#runs.set(chainId, run);
  }

  /** A node of any member asks for a height. */
  asked({ chainId, height }: ChainHeight): void {
    const [run, nowMs, { tip }] = [this.#runs.get(chainId), this.#deps.nowMs(), this.#deps.own(chainId)];
    // The pace so far says nothing if there was no tip to hold it against.
    if (run !== undefined && nowMs - run.lastMs <= PACE_MS && (run.firstTip !== undefined || tip === undefined)) {
      if (height <= run.last) return;
      run.last = height;
      run.lastMs = nowMs;
      if (run.keepsPace || nowMs - run.firstMs < PACE_MS) return;
      run.keepsPace = !hasGained(run, tip);
      if (run.keepsPace) return;
    }
    const first = { first: height, firstTip: tip, firstMs: nowMs };
    this.#runs.set(chainId, { ...first, last: height, lastMs: nowMs, keepsPace: false });
  }

  /** A new floor may be too low, whatever the nodes have asked for until now. */
  resumed(chainId: string): void {
    this.#looks.delete(chainId);
    this.#runs.delete(chainId);
  }

  /** The height that the members are to look back to now. */
  wanted(chainId: string): bigint | undefined {
    const look = this.#looks.get(chainId);
    return look !== undefined && this.#deps.nowMs() - look.lastMs < LOOK_MS ? look.last : undefined;
  }

  judge(message: ChainHeight): 'free' | 'waits' | 'refused' {
    const { chainId, height } = message;
    const { unreadBelow, hasSilent } = this.#deps.own(chainId);
    const isUnread = [unreadBelow, ...this.#deps.peers(chainId)].some((each) => each.some((below) => height < below));
    // The nodes are stopped for a reset, and are often the endpoints too. They ask before polling has found them.
    if (!isUnread && !(hasSilent && this.#deps.isUnvotedReset(chainId))) return 'free';
    const lookedMs = this.#look(message);
    if (lookedMs < LOOK_MS && !this.#isAtTip(message)) return 'waits';
    return this.isBehind(message) ? 'refused' : 'free';
  }

  /** Whether every live endpoint has passed the height, and none has cleared it. */
  isBehind(message: ChainHeight): boolean {
    const { chainId, height } = message;
    const { own, peers, margin } = this.#deps;
    if (this.#isAtTip(message)) return false;
    const havePassed = (all: readonly bigint[]): boolean => all.length > 0 && all.every((below) => height < below);
    const { unreadBelow, tip } = own(chainId);
    if (unreadBelow.length === 0) return peers(chainId).filter(havePassed).length > margin;
    return tip !== undefined && havePassed(unreadBelow);
  }

  /** A node that keeps pace does not vouch for another one that is far behind it. */
  #isAtTip({ chainId, height }: ChainHeight): boolean {
    const run = this.#runs.get(chainId);
    return run?.keepsPace === true && height + 1n >= run.last;
  }

  /** @returns for how long the members have looked. A node that catches up must not wait at each height */
  #look(wanted: ChainHeight): number {
    const { chainId, height } = wanted;
    const [known, nowMs] = [this.#looks.get(chainId), this.#deps.nowMs()];
    const goesOn = known !== undefined && height >= known.from && nowMs - known.lastMs <= PACE_MS;
    const look = goesOn ? known : { from: height, sinceMs: nowMs, lastMs: nowMs };
    this.#looks.set(chainId, look);
    if (this.wanted(chainId) !== height) {
      look.last = height;
      look.lastMs = nowMs;
      this.#deps.want(wanted);
    }
    return nowMs - look.sinceMs;
  }
}

/** A node that catches up makes at least four heights while the chain makes three. */
function hasGained({ first, last, firstTip }: Run, tip: bigint | undefined): boolean {
  return tip !== undefined && firstTip !== undefined && 3n * (last - first) >= 4n * (tip - firstTip + 1n);
}

export function leftBehindProblem({ chainId, height }: ChainHeight): { code: 'LEFT_BEHIND'; text: string } {
  const text =
    `the RPC endpoints of ${chainId} are past height ${height}, and have not shown that the key did not vote there. ` +
    'A node that catches up needs no such vote. If this node is at the tip, the endpoints are wrong: correct rpc';
  return { code: 'LEFT_BEHIND', text };
}

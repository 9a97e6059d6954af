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

/** Below the usual deadline of a request, and enough for the first commits. */
const LOOK_MS = 1500;
/** Nodes that ask for new heights for this long, and do not gain on the endpoints, are at the tip. */
const PACE_MS = 60_000;

export interface LeftBehindDeps {
  nowMs(): number;
  /** The safety margin. */
  readonly liars: number;
  /** {@link LookBack.unreadBelow} of this cosigner, and of each peer. */
  own(chainId: string): readonly bigint[];
  peers(chainId: string): readonly (readonly bigint[])[];
  /** The newest block of the live endpoints. */
  tip(chainId: string): bigint | undefined;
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
    const [run, nowMs] = [this.#runs.get(chainId), this.#deps.nowMs()];
    if (run !== undefined && nowMs - run.lastMs <= PACE_MS) {
      if (height <= run.last) return;
      run.last = height;
      run.lastMs = nowMs;
      if (run.keepsPace || nowMs - run.firstMs < PACE_MS) return;
      run.keepsPace = !hasGained(run, this.#deps.tip(chainId));
      if (run.keepsPace) return;
    }
    const firstTip = this.#deps.tip(chainId);
    this.#runs.set(chainId, { first: height, firstTip, firstMs: nowMs, last: height, lastMs: nowMs, keepsPace: false });
  }

  /** The next old height gets the whole wait again. */
  forgetLook(chainId: string): void {
    this.#looks.delete(chainId);
  }

  /** The height that the members are to look back to now. */
  wanted(chainId: string): bigint | undefined {
    const look = this.#looks.get(chainId);
    return look !== undefined && this.#deps.nowMs() - look.lastMs < LOOK_MS ? look.last : undefined;
  }

  judge(message: ChainHeight): 'free' | 'waits' | 'refused' {
    const { chainId, height } = message;
    const all = [this.#deps.own(chainId), ...this.#deps.peers(chainId)];
    if (!all.some((each) => each.some((below) => height < below))) return 'free';
    const lookedMs = this.#look(message);
    if (lookedMs < LOOK_MS && !this.#isAtTip(message)) return 'waits';
    return this.isBehind(message) ? 'refused' : 'free';
  }

  /** Whether every live endpoint has passed the height, and none has cleared it. */
  isBehind(message: ChainHeight): boolean {
    const { chainId, height } = message;
    const { own, peers, liars } = this.#deps;
    if (this.#isAtTip(message)) return false;
    const havePassed = (all: readonly bigint[]): boolean => all.length > 0 && all.every((below) => height < below);
    return own(chainId).length > 0 ? havePassed(own(chainId)) : peers(chainId).filter(havePassed).length > liars;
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

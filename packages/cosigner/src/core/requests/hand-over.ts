/**
 * Decides when a leader hands over to another cosigner, because the nodes are there (ADR 22).
 *
 * The vote of a node that the leader serves itself needs two hops less. A node chooses its
 * cosigner, so the leadership follows the nodes. A leader that serves one of them stays.
 *
 * A leader that is asked for a chain which it lacks hands over too (ADR 32).
 */

import type { Sessions } from '../coordinator/sessions.js';
import type { PeerChains } from '../peer-chains.js';
import type { SignStateReplicator } from '../replication/sign-state-replicator.js';
import type { Origin } from '../types.js';

/** Number of requests that must come through other cosigners, with no own one between. */
const IN_A_ROW = 8;
/**
 * So long a cosigner must have led without a request of its own nodes. Leaders must not change
 * often, because each of them needs the marks of the others first.
 */
const LEADS_MS_MIN = 10_000;
/**
 * The next hand-over of a leader comes after so many of these times. The other one may be unable to
 * lead after all. Then nothing is signed for a moment, and that must not happen often.
 */
const AGAIN = 60;
/** If every member lacks some chain, each gives the leadership to each other once in this time. */
const ROUND_MS = 10_000;

export interface HandOverDeps {
  /** Default {@link LEADS_MS_MIN}. */
  readonly leadsMsMin: number | undefined;
  readonly log: Pick<SignStateReplicator, 'isLeader' | 'term' | 'hasAll' | 'transferLeadership'>;
  readonly sessions: Pick<Sessions, 'measureAnew' | 'isQuick'>;
  readonly served: Pick<PeerChains, 'mayServe' | 'shortage'>;
  /** Whether a node waits for an answer. */
  isBusy(): boolean;
  /** Whether the others have admitted a peer's store. Otherwise it does not stand for election. */
  isAdmitted(peer: string): boolean;
}

export class HandOver {
  readonly #deps: HandOverDeps;
  readonly #leadsMsMin: number;
  /** Since when this cosigner leads, and none of its nodes has asked. */
  #unaskedSinceMs: number;
  #lastMs = Number.NEGATIVE_INFINITY;
  /** By peer: when it was given the leadership for a chain that this cosigner lacks. */
  readonly #passedOn = new Map<string, { readonly atMs: number; readonly term: bigint }>();
  /** Where the last requests in that time came from, the newest last. */
  #origins: Origin[] = [];
  /** The cosigner whose speed is being measured. */
  #measured: string | undefined;

  constructor(deps: HandOverDeps, nowMs: number) {
    this.#deps = deps;
    this.#leadsMsMin = deps.leadsMsMin ?? LEADS_MS_MIN;
    this.#unaskedSinceMs = nowMs;
  }

  /** Another term has begun, or this cosigner has another role. */
  restart(nowMs: number): void {
    this.#unaskedSinceMs = nowMs;
    this.#origins = [];
    this.#measured = undefined;
  }

  /** A node has asked. @param origin - undefined for a node of this cosigner */
  asked(origin: Origin | undefined, nowMs: number): void {
    if (origin === undefined) this.restart(nowMs);
    else this.#origins = [...this.#origins, origin].slice(-IN_A_ROW);
  }

  /**
   * A follower asks for a chain that this leader lacks. That follower may lack another one. So the
   * leadership goes round the members, and stays with the first that has all. Slow ones come last.
   *
   * @param inTurn - the connected peers, beginning behind this member
   * @returns the member to hand over to now
   */
  lacksChain(chainId: string, inTurn: readonly string[], nowMs: number): string | undefined {
    const { isAdmitted, sessions, log, served } = this.#deps;
    if (served.shortage(chainId) !== undefined) return undefined;
    for (const [peer, { atMs }] of this.#passedOn) if (nowMs - atMs >= ROUND_MS) this.#passedOn.delete(peer);
    if ([...this.#passedOn.values()].some(({ term }) => term === log.term)) return undefined;
    const untried = inTurn.filter(
      (peer) => isAdmitted(peer) && served.mayServe(peer, chainId) && !this.#passedOn.has(peer),
    );
    const next = untried.find((peer) => sessions.isQuick(peer) !== false) ?? untried[0];
    if (next !== undefined) this.#passedOn.set(next, { atMs: nowMs, term: log.term });
    return next;
  }

  /** Hands over, if it is time. */
  look(nowMs: number): void {
    const { log, sessions, isBusy, isAdmitted } = this.#deps;
    if (!log.isLeader || this.#origins.length < IN_A_ROW || isBusy()) return;
    if (nowMs - this.#unaskedSinceMs < this.#leadsMsMin || nowMs - this.#lastMs < AGAIN * this.#leadsMsMin) return;
    // Without all connections a cosigner could win the election, and then lack signers.
    const cutOff = new Set(this.#origins.filter(({ reachesAll }) => !reachesAll).map(({ peer }) => peer));
    const able = this.#origins.filter(({ peer }) => !cutOff.has(peer) && isAdmitted(peer));
    const origin = able.find(({ peer }) => peer === this.#measured) ?? able.at(-1);
    if (origin === undefined || !log.hasAll(origin.peer)) return;
    // A leader waits for its own disk at each vote. So one with a slow disk must not lead.
    if (this.#measured !== origin.peer) {
      this.#measured = origin.peer;
      sessions.measureAnew(origin.peer);
      return;
    }
    const isQuick = sessions.isQuick(origin.peer);
    if (isQuick === undefined) return;
    this.#measured = undefined;
    this.#lastMs = nowMs;
    if (isQuick) log.transferLeadership(origin.peer);
  }
}

/**
 * Decides when a leader hands over to another cosigner, because the nodes are there (ADR 22).
 *
 * The vote of a node that the leader serves itself needs two hops less. A node chooses its
 * cosigner, so the leadership follows the node. If several cosigners serve nodes, their requests
 * come in turn, and the leadership stays where it is.
 */

import type { Sessions } from '../coordinator/sessions.js';
import type { SignStateReplicator } from '../replication/sign-state-replicator.js';
import type { Origin } from '../types.js';

/** Number of requests that must come from the same cosigner, with no other between. */
const IN_A_ROW = 8;
/** Minimum time from one leader to the next. Each of them needs the marks of the others first. */
const LEADS_MS_MIN = 10_000;
/**
 * The next hand-over of a leader comes after so many of these times. The other one may be unable to
 * lead after all. Then nothing is signed for a moment, and that must not happen often.
 */
const AGAIN = 60;

export interface HandOverDeps {
  /** Default {@link LEADS_MS_MIN}. */
  readonly leadsMsMin: number | undefined;
  readonly log: Pick<SignStateReplicator, 'isLeader' | 'hasAll' | 'transferLeadership'>;
  readonly sessions: Pick<Sessions, 'measureAnew' | 'isQuick'>;
  /** Whether a node waits for an answer. */
  isBusy(): boolean;
  /** Whether the others have admitted a peer's store. Otherwise it does not stand for election. */
  isAdmitted(peer: string): boolean;
}

export class HandOver {
  readonly #deps: HandOverDeps;
  readonly #leadsMsMin: number;
  #leadsSinceMs: number;
  #lastMs = Number.NEGATIVE_INFINITY;
  /** The cosigner through which the last request came; undefined: this one. */
  #origin: Origin | undefined;
  #inARow = 0;
  /** Whether its speed is being measured. */
  #isMeasured = false;

  constructor(deps: HandOverDeps, nowMs: number) {
    this.#deps = deps;
    this.#leadsMsMin = deps.leadsMsMin ?? LEADS_MS_MIN;
    this.#leadsSinceMs = nowMs;
  }

  /** Another term has begun, or this cosigner has another role. */
  restart(nowMs: number): void {
    this.#leadsSinceMs = nowMs;
    this.#inARow = 0;
    this.#isMeasured = false;
  }

  /** A node has asked. @param origin - undefined for a node of this cosigner */
  asked(origin: Origin | undefined): void {
    if (origin?.peer !== this.#origin?.peer) {
      this.#inARow = 0;
      this.#isMeasured = false;
    }
    this.#inARow++;
    this.#origin = origin;
  }

  /** Hands over, if it is time. */
  look(nowMs: number): void {
    const { log, sessions, isBusy, isAdmitted } = this.#deps;
    const origin = this.#origin;
    if (!log.isLeader || origin === undefined || this.#inARow < IN_A_ROW || isBusy()) return;
    if (nowMs - this.#leadsSinceMs < this.#leadsMsMin || nowMs - this.#lastMs < AGAIN * this.#leadsMsMin) return;
    // Without these connections it could win the election, and then lack signers.
    if (!isAdmitted(origin.peer) || !origin.reachesAll || !log.hasAll(origin.peer)) return;
    // A leader waits for its own disk at each vote. So one with a slow disk must not lead.
    if (!this.#isMeasured) {
      this.#isMeasured = true;
      sessions.measureAnew(origin.peer);
      return;
    }
    const isQuick = sessions.isQuick(origin.peer);
    if (isQuick === undefined) return;
    this.#isMeasured = false;
    this.#lastMs = nowMs;
    if (isQuick) log.transferLeadership(origin.peer);
  }
}

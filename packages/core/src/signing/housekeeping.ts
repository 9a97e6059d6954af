/**
 * Does the work that no signature waits for. It is done when frames leave anyway, or after a
 * short pause.
 */

import { Admission } from '../gen/cosigner/cosigner.js';
import type { Components } from './components.js';
import { Periodic } from './periodic.js';
import type { Connection, CoreChain, CoreDeps, CoreOptions } from './types.js';

const PAUSE_MS_MAX = 100;
/** Pause between two looks at requests that wait, and at commitments that are missing. */
const RETRY_MS = 50;
/** Pause between two reports of this store's position to peers that get no other frame. */
const TELL_MS = 100;
/** Pause between two events that tell the operator which peers a new store waits for. */
const WAITS_MS = 3000;
/** Pause between two reports of what is known of the stores of the others. */
const PASS_ON_MS = 1000;
const EXPIRE_MS = 10_000;
const NONCES_EXPIRE_MS = 600_000;
/**
 * Pause between two looks at the heights of the chains. A cosigner may rarely be asked itself.
 */
const FOLLOW_MS = 10_000;
/** Each look verifies a signature, and votes wait meanwhile. */
const FOLLOWED_AT_ONCE = 4;

export interface HousekeepingDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly components: Pick<
    Components,
    | 'outbox'
    | 'fence'
    | 'ownStore'
    | 'signer'
    | 'log'
    | 'results'
    | 'requests'
    | 'coordinator'
    | 'policy'
    | 'checkup'
    | 'passing'
    | 'signs'
    | 'state'
    | 'announcements'
  >;
  readonly chains: ReadonlyMap<string, CoreChain>;
  readonly connections: ReadonlyMap<string, Connection>;
}

export class Housekeeping {
  readonly #deps: HousekeepingDeps;
  readonly #retry: Periodic;
  readonly #all: Periodic;
  readonly #tell: Periodic;
  readonly #passOn: Periodic;
  readonly #waits: Periodic;
  readonly #expire: Periodic;
  readonly #follow: Periodic;
  /** The chains that this round of looks has not reached. */
  #toFollow: string[] = [];

  constructor(deps: HousekeepingDeps) {
    this.#deps = deps;
    const every = (pauseMs: number) => new Periodic(pauseMs, deps.deps.monotonicMs());
    this.#retry = every(RETRY_MS);
    this.#all = every(PAUSE_MS_MAX);
    this.#tell = every(TELL_MS);
    this.#passOn = every(PASS_ON_MS);
    this.#waits = every(WAITS_MS);
    this.#expire = every(EXPIRE_MS);
    this.#follow = every(FOLLOW_MS);
  }

  /** Time until there is something to do, ms. */
  leftMs(nowMs: number): number {
    const { outbox, results, log, ownStore } = this.#deps.components;
    const isQuiet = outbox.isEmpty && results.isEmpty && log.hasLeader && !ownStore.isJoining;
    const usualMs = (isQuiet ? this.#waits : this.#all).leftMs(nowMs);
    const leftMs = this.#toFollow.length === 0 ? usualMs : Math.min(usualMs, this.#retry.leftMs(nowMs));
    return this.#hasReported() ? leftMs : Math.min(leftMs, this.#tell.leftMs(nowMs));
  }

  /** A frame leaves now, with all that waited for it. So the next pause begins, unless another peer's waits. */
  join(nowMs: number): void {
    // So a follower's pulse leaves with its answer to a heartbeat.
    this.#lookAtCluster(nowMs);
    this.#deps.components.fence.tick([...this.#deps.connections.keys()], false);
    if (!this.#deps.components.outbox.hasWaiting) this.#all.restart(nowMs);
  }

  /** @returns whether it was time for it. All frames are to leave then */
  tick(nowMs: number): boolean {
    const { outbox, fence, signer, log, results, requests, coordinator } = this.#deps.components;
    this.#lookAtCluster(nowMs);
    if (this.#retry.isDue(nowMs)) {
      requests.advanceAll();
      coordinator.refill.keepReady();
      this.#lookAtHeights(nowMs);
    }
    const tells = !this.#hasReported() && this.#tell.isDue(nowMs);
    const waits = this.#waits.isDue(nowMs);
    if (!this.#all.isDue(nowMs, outbox.isUrgent || tells || waits)) return false;
    results.propose();
    fence.tick([...this.#deps.connections.keys()], tells);
    if (this.#passOn.isDue(nowMs)) fence.passOn([...this.#deps.connections.keys()]);
    log.compact();
    if (this.#expire.isDue(nowMs)) signer.nonces.pairs.expire(nowMs - NONCES_EXPIRE_MS);
    if (waits) this.#tellWaiting();
    return true;
  }

  #lookAtCluster(nowMs: number): void {
    const { checkup, policy, passing, announcements } = this.#deps.components;
    checkup.tick(nowMs);
    policy.tick();
    passing.tick(nowMs);
    announcements.tick(nowMs);
  }

  #lookAtHeights(nowMs: number): void {
    const { signer, signs, state } = this.#deps.components;
    const { chains } = this.#deps;
    if (this.#toFollow.length === 0 && this.#follow.isDue(nowMs)) this.#toFollow = [...chains.keys()];
    for (const chainId of this.#toFollow.splice(0, FOLLOWED_AT_ONCE)) {
      if (!chains.has(chainId)) continue;
      signer.heights.follow(chainId);
      signs.look({ chainId, height: state.highestResult(chainId)?.message.height ?? 0n });
    }
  }

  #hasReported(): boolean {
    return this.#deps.components.fence.hasReported(this.#deps.connections.keys());
  }

  #tellWaiting(): void {
    const { ownStore } = this.#deps.components;
    if (!ownStore.isJoining) return;
    const others = ownStore.waitsFor;
    const isRecovered = ownStore.admission === Admission.RECOVERED;
    if (others.length > 0) this.#deps.deps.emit({ kind: 'event', event: { kind: 'waits', others, isRecovered } });
  }
}

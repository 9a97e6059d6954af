/**
 * Checks whether the peer is still alive. Pings measure the round trip. A quiet peer gets one too, so that a
 * healthy connection is never silent. If a peer hangs with its socket open, its silence shows it. A
 * reset is noticed by the socket, not here.
 */

import type { Clock } from '@quorumsign/base';

/** Time between two pings while other packets arrive. */
const PING_INTERVAL_MS = 5000;
/** A peer that has been quiet for this part of `silenceMs` gets a ping. */
const QUIET_PART = 0.5;
export const SILENCE_MS_DEFAULT = 1500;
/** Weight of a new round trip in the smoothed one. Pings are rare, so a slow one must soon be forgotten. */
const RTT_WEIGHT = 1 / 2;

export interface LivenessEffects {
  sendPing(sequence: bigint): void;
  bytesRead(): number;
  /** Nothing came from the peer for `quietMs`. */
  silent(quietMs: number): void;
}

/** Create it when a connection opens, and call `stop` when it closes. */
export class Liveness {
  readonly #clock: Clock;
  readonly #silenceMs: number;
  readonly #effects: LivenessEffects;
  readonly #probes = new Map<bigint, (alive: boolean) => void>();
  #sequence = 0n;
  #pingSentMs = 0;
  #heardMs: number;
  #bytesHeard = 0;
  #rttMs: number | undefined;
  #cancelSilence: () => void = () => {};

  constructor(clock: Clock, silenceMs: number, effects: LivenessEffects) {
    this.#clock = clock;
    this.#silenceMs = silenceMs;
    this.#effects = effects;
    this.#heardMs = clock.nowMs();
    effects.sendPing(this.#nextPing());
    this.#watch(Math.min(PING_INTERVAL_MS, QUIET_PART * silenceMs));
  }

  /** Smoothed round trip; undefined before the first pong. */
  get rttMs(): number | undefined {
    return this.#rttMs;
  }

  /** A packet of any kind has arrived. */
  heard(): void {
    this.#heardMs = this.#clock.nowMs();
    this.#bytesHeard = this.#effects.bytesRead();
  }

  pong(sequence: bigint): void {
    this.#probes.get(sequence)?.(true);
    if (sequence !== this.#sequence) return;
    const rttMs = this.#clock.nowMs() - this.#pingSentMs;
    this.#rttMs = this.#rttMs === undefined ? rttMs : this.#rttMs + (rttMs - this.#rttMs) * RTT_WEIGHT;
  }

  /**
   * Asks the peer for a sign of life. Calls `answer(true)` when its pong arrives, and
   * `answer(false)` after `timeoutMs` or when the connection closes.
   */
  probe(timeoutMs: number, answer: (alive: boolean) => void): void {
    const sequence = this.#nextPing();
    const cancel = this.#clock.setTimer(timeoutMs, () => this.#probes.get(sequence)?.(false));
    this.#probes.set(sequence, (alive) => {
      this.#probes.delete(sequence);
      cancel();
      answer(alive);
    });
    this.#effects.sendPing(sequence);
  }

  stop(): void {
    this.#cancelSilence();
    for (const finish of [...this.#probes.values()]) finish(false);
  }

  #nextPing(): bigint {
    this.#pingSentMs = this.#clock.nowMs();
    return ++this.#sequence;
  }

  #watch(waitMs: number): void {
    const dueMs = this.#clock.nowMs() + waitMs;
    this.#cancelSilence = this.#clock.setTimer(waitMs, () => this.#checkSilence(dueMs));
  }

  #checkSilence(dueMs: number): void {
    const now = this.#clock.nowMs();
    const quietMs = now - this.#heardMs;
    if (quietMs < this.#silenceMs) {
      const patientMs = QUIET_PART * this.#silenceMs;
      const toPingMs = Math.min(this.#pingSentMs + PING_INTERVAL_MS - now, patientMs - quietMs);
      this.#watch(Math.ceil(toPingMs > 0 ? toPingMs : this.#silenceMs - Math.max(patientMs, quietMs)));
      if (toPingMs <= 0) this.#effects.sendPing(this.#nextPing());
      return;
    }
    const graceMs = Math.ceil(this.#silenceMs / 8);
    // Bytes have arrived, but no whole packet yet. This is a large frame on a slow line.
    const bytes = this.#effects.bytesRead();
    const arriving = bytes > this.#bytesHeard;
    this.#bytesHeard = bytes;
    // The timer is late, so this process itself hung. The data that the peer sent in that time is
    // still unread in the socket.
    const hung = now - dueMs > graceMs;
    if (arriving || hung) {
      this.#watch(graceMs);
      // Both ends may have hung together, and then neither has sent anything.
      if (hung) this.#effects.sendPing(this.#nextPing());
      return;
    }
    this.#effects.silent(quietMs);
  }
}

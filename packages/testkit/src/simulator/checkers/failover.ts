/**
 * Votes find a silent leader, and only that. While all sick members send nothing, no vote at a healthy member
 * waits for a timer of Raft. While all faults are harmless, no pre-vote succeeds.
 */

import type { Illness, Plan, SicknessPlan } from '../plan.js';
import { STEADY_NODE } from '../sick/steady-node.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

const HARMLESS: readonly Illness['kind'][] = ['hiccups', 'one-bad-link'];
const WAIT_MS_MAX = 120;
/** The probe, the election and the signature. A new leader may also have to fetch nonces. */
const ROUND_TRIPS_MAX = 8;
/** A pulse waits this long for its echo, so clocks of different rates measure a longer round trip. It counts twice. */
const ECHO_MS = 700;

export class Failover implements Checker {
  readonly #kinds: readonly Illness['kind'][];
  readonly #waitMsMax: number;
  readonly #roles = new Map<string, string>();
  #fromMs: number;
  #askedMs = 0;

  constructor({ network, clockRates }: Plan, { atMs, illnesses }: SicknessPlan) {
    this.#kinds = illnesses.map(({ kind }) => kind);
    const driftMs = 2 * ECHO_MS * (Math.max(...clockRates) - Math.min(...clockRates));
    this.#waitMsMax = WAIT_MS_MAX + driftMs + ROUND_TRIPS_MAX * 2 * (network.latencyMs + network.jitterMs);
    this.#fromMs = atMs;
  }

  observe(event: WorldEvent, nowMs: number): void {
    if (event.kind === 'healed') this.#fromMs = Number.POSITIVE_INFINITY;
    if (event.kind === 'asked' && event.node === STEADY_NODE) this.#askedMs = nowMs;
    if (nowMs < this.#fromMs) return;
    if (event.kind === 'answered' && event.node === STEADY_NODE && event.outcome.kind === 'signed') {
      const waitedMs = Math.round(nowMs - this.#askedMs);
      if (waitedMs > this.#waitMsMax && this.#kinds.length > 0 && this.#kinds.every((kind) => kind === 'sends-nothing'))
        throw new Violation('a vote finds a silent leader', `${event.cosigner} has waited ${waitedMs} ms`);
    }
    if (event.kind !== 'core' || event.core.kind !== 'role') return;
    const hasWon = this.#roles.get(event.cosigner) === 'pre-candidate' && event.core.role === 'candidate';
    this.#roles.set(event.cosigner, event.core.role);
    if (hasWon && this.#kinds.every((kind) => HARMLESS.includes(kind)))
      throw new Violation('a wrong doubt costs no term', `${event.cosigner} has begun term ${event.core.term}`);
  }
}

/**
 * While t members are healthy, votes are signed at their speed. Each sick member may cost a few blocks and elections,
 * and no more however long its fault lasts.
 */

import type { Illness, Plan, SicknessPlan } from '../plan.js';
import { readSignBytes } from '../read-sign-bytes.js';
import { isInTime, STEADY_NODE } from '../sick/steady-node.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

const MISSED_MAX = 2;
/** Loss is random, so it takes longer to tell from a hiccup. A bad link to the node shows only in the blocks. */
const MISSED_MAX_BY: Partial<Record<Illness['kind'], number>> = { lossy: 6, 'far-from-node': 6, hiccups: 0 };
const ELECTIONS_MAX = 2;

export class HealthySign implements Checker {
  readonly tally: Record<string, number> = {};
  readonly #plan: Plan;
  readonly #sickness: SicknessPlan;
  /** By height: the votes that were signed in time. */
  readonly #votes = new Map<number, number>();
  #elections = 0;

  constructor(plan: Plan, sickness: SicknessPlan) {
    this.#plan = plan;
    this.#sickness = sickness;
  }

  observe(event: WorldEvent, nowMs: number): void {
    if (nowMs < this.#sickness.atMs) return;
    if (event.kind === 'healed') this.#judge();
    if (event.kind === 'core' && event.core.kind === 'role' && event.core.role === 'leader') this.#elections++;
    if (event.kind !== 'answered' || event.node !== STEADY_NODE || event.outcome.kind !== 'signed') return;
    const height = Number(readSignBytes(event.message)?.height);
    if (isInTime(height, nowMs, this.#plan)) this.#votes.set(height, (this.#votes.get(height) ?? 0) + 1);
  }

  #judge(): void {
    const { blockMs, durationMs } = this.#plan;
    const { atMs, illnesses } = this.#sickness;
    let blocks = '';
    for (let height = Math.ceil(atMs / blockMs) + 1; height * blockMs <= durationMs; height++)
      blocks += this.#votes.get(height) === 2 ? '.' : 'X';
    const beside = `beside ${illnesses.map(({ kind, at }) => `${kind} (${at})`).join(' and ')}`;
    const missedMax = illnesses.reduce((sum, { kind }) => sum + (MISSED_MAX_BY[kind] ?? MISSED_MAX), 0);
    const missed = blocks.replaceAll('.', '').length;
    this.tally[`${illnesses.length === 1 ? illnesses[0]?.kind : `${illnesses.length} sick members`} cost ${missed}`] =
      1;
    if (missed > missedMax) throw new Violation('t healthy members sign at their speed', `${blocks} ${beside}`);
    // One more lets the leadership follow the node.
    if (this.#elections > ELECTIONS_MAX * illnesses.length + 1)
      throw new Violation('a sick member causes few elections', `${this.#elections} ${beside}`);
  }
}

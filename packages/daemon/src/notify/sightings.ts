/** Which of this cosigner's findings have lasted long enough for a message, and which are still there. Pure. */

import type { Finding } from '../status/status-schema.js';
import type { Incident } from './report.js';

/** By then the cause of a symptom has shown, and a restart or an election is over. */
const SETTLE_MS = { critical: 30_000, warning: 60_000 };
/** Misses have added up already. On a fast chain, they would be too old again after a warning's time. */
const MISSES_SETTLE_MS = 6000;
/** An outage with a message has taken its misses out of the rate by then. So these hide behind outages that have none. */
const MISSES_HIDDEN_MS_MAX = 120_000;
/** A finding that comes and goes adds up its time, unless it stays away for this long. */
const FORGET_MS = 30_000;
/** A process that was stalled has seen nothing meanwhile. */
const STEP_MS_MAX = 10_000;

export interface Notice extends Finding {
  /** Findings of one code are different incidents if this differs. */
  readonly apart?: string | undefined;
}

export interface Sighting extends Pick<Incident, 'topic' | 'severity' | 'wakes'> {
  readonly finding: Notice;
  /** Empty without a chain. */
  readonly chainId: string;
  readonly hasLasted: boolean;
}

export class Sightings {
  /** The findings that nothing hides, those that wake first. */
  shown: readonly Sighting[] = [];
  readonly #times = new Map<string, { readonly shownMs: number; readonly atMs: number }>();
  #byChain = new Map<string, Notice[]>();
  #lookedMs: number | undefined;

  /** @param low - the chains of low priority */
  look(findings: readonly Notice[], low: ReadonlySet<string>, nowMs: number): void {
    const shown = new Map<string, Sighting>();
    const faults = findings.filter(({ severity }) => severity !== 'note');
    this.#byChain = Map.groupBy(faults, ({ chainId = '' }) => chainId);
    for (const finding of findings) {
      const { severity, chainId = '' } = finding;
      if (severity !== 'critical' && severity !== 'warning') continue;
      const isHidden = finding.hiddenBy !== undefined || (severity === 'warning' && this.#hasOutage(chainId));
      const isRate = finding.code === 'miss-rate';
      const topic = topicOf(finding);
      const id = JSON.stringify([topic, chainId, severity]);
      if ((isHidden && !isRate) || shown.has(id)) continue;
      const last = this.#times.get(id);
      const stepMs = last !== undefined && last.atMs === this.#lookedMs ? nowMs - last.atMs : 0;
      const shownMs = (last?.shownMs ?? 0) + Math.min(STEP_MS_MAX, stepMs);
      this.#times.set(id, { shownMs, atMs: nowMs });
      if (isHidden && shownMs < MISSES_HIDDEN_MS_MAX) continue;
      const wakes = severity === 'critical' && !low.has(chainId);
      const settleMs = isRate ? MISSES_SETTLE_MS : SETTLE_MS[severity];
      shown.set(id, { finding, topic, chainId, severity, wakes, hasLasted: shownMs >= settleMs });
    }
    for (const [id, { atMs }] of this.#times) if (nowMs - atMs >= FORGET_MS) this.#times.delete(id);
    this.#lookedMs = nowMs;
    this.shown = [...shown.values()].sort((a, b) => urgencyOf(b) - urgencyOf(a));
  }

  /** Whether its own finding is there, hidden or not. */
  has({ topic }: Incident, chainId: string): boolean {
    return this.#of(chainId).some((each) => topicOf(each) === topic);
  }

  /** Whether this cosigner has shown its finding a moment ago, at least. */
  sawLately({ topic, severity }: Incident, chainId: string): boolean {
    return this.#times.has(JSON.stringify([topic, chainId, severity]));
  }

  /** It is not over while a cause would hide it, or while it has only turned into another outage, such as jail. */
  keepsOpen(incident: Incident, chainId: string): boolean {
    if (this.has(incident, chainId)) return true;
    if ([...this.#of(chainId), ...this.#of('')].some(({ hides }) => hides.includes(incident.code))) return true;
    return chainId !== '' && incident.severity === 'critical' && this.#of(chainId).some(isOutage);
  }

  /** The table cannot know all that follows from an outage: a node without its signer is a stuck RPC endpoint too. */
  #hasOutage(chainId: string): boolean {
    const isCause = (each: Notice): boolean => isOutage(each) && each.hiddenBy === undefined;
    return chainId !== '' && [...this.#of(chainId), ...this.#of('')].some(isCause);
  }

  #of(chainId: string): readonly Notice[] {
    return this.#byChain.get(chainId) ?? [];
  }
}

export function urgencyOf({ severity, wakes }: Pick<Incident, 'severity' | 'wakes'>): number {
  return Number(severity === 'critical') + Number(wakes);
}

/** Whatever keeps votes out of the blocks hides the miss rate. One cosigner's bad entry is critical, but does not. */
function isOutage({ severity, hides }: Notice): boolean {
  return severity === 'critical' && hides.includes('miss-rate');
}

/** A cosigner and its peers have different codes for its one trouble. So the subject counts there. */
function topicOf({ code, chainId, subject, apart }: Notice): string {
  if (apart !== undefined) return `${code} ${apart}`;
  return chainId === undefined && subject !== undefined ? `about ${subject}` : code;
}

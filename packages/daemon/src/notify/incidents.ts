/**
 * What one receiver was told by any cosigner, and which message is due. It reads no clock or network.
 *
 * An incident is one topic, on the chains that had it when it was announced. A record changes only
 * after a delivery. So a message stays due, at every cosigner that sees its reason, until one has sent it.
 */

import { createHash } from 'node:crypto';
import { cut, type Message } from './formats.js';
import { CAUSE_LENGTH_MAX, INCIDENTS_MAX, type Incident, type ReceiverReport } from './report.js';
import { type Sighting, type Sightings, urgencyOf } from './sightings.js';

/** An incident ends when no cosigner has seen it for this long. Each return makes it four times longer. */
const CALM_MS = 30_000;
const REPEATS_MAX = 3;
/** While its end waits, the operator sees a good status. So a fault that is back for this long wakes again. */
const BACK_MS = 120_000;
/** An open incident is announced again after this long. */
const REMIND_MS = 86_400_000;
/** So long an ended incident is remembered. */
const REMEMBER_MS = 3_600_000;
/** Slow chains show a common fault late. They are gathered for this long, and get one further message. */
const GATHER_MS = 120_000;

export type Origin = Pick<Message, 'cluster' | 'cosigner'>;

export interface Moment {
  /** Monotonic. */
  readonly nowMs: number;
  /** Since 1970. It only orders records. */
  readonly wallMs: number;
  readonly sightings: Sightings;
  /** The members that have not answered. */
  readonly unheard: readonly string[];
}

export interface Due {
  readonly message: Message;
  /** For {@link Incidents.record}, when the message is delivered. */
  readonly incident: Incident;
}

interface Known {
  incident: Incident;
  readonly learnedMs: number;
  /** By chain: when any cosigner saw it last. */
  readonly seenMs: Map<string, number>;
  /** When this cosigner saw it last, and when it came back after a calm. */
  hadMs?: number;
  backMs?: number;
}

export class Incidents {
  readonly #origin: Origin;
  readonly #known = new Map<string, Known>();
  #sees: ReceiverReport['sees'] = [];

  constructor(origin: Origin) {
    this.#origin = origin;
  }

  report(): Pick<ReceiverReport, 'incidents' | 'sees'> {
    return { incidents: [...this.#known.values()].map(({ incident }) => incident), sees: this.#sees };
  }

  record(incident: Incident, nowMs: number): void {
    const known = this.#known.get(incident.key);
    if (known !== undefined && incident.atMs <= known.incident.atMs) {
      if (incident.atMs === known.incident.atMs) known.incident = merged(known.incident, incident);
      return;
    }
    this.#known.set(incident.key, { incident, learnedMs: nowMs, seenMs: new Map() });
    if (this.#known.size <= INCIDENTS_MAX) return;
    const all = this.report().incidents;
    this.#known.delete((all.find(({ isOver }) => isOver) ?? all[0] ?? incident).key);
  }

  /** @returns the messages that are due, the most urgent first */
  look(moment: Moment, others: readonly ReceiverReport[]): Due[] {
    const { nowMs, wallMs, sightings } = moment;
    for (const incident of others.flatMap(({ incidents }) => incidents))
      if (this.#known.has(incident.key) || !isForgotten(incident, wallMs)) this.record(incident, nowMs);
    for (const [key, { incident, learnedMs }] of this.#known)
      if (isForgotten(incident, wallMs) && nowMs - learnedMs > REMEMBER_MS) this.#known.delete(key);
    const open = [...this.#known.values()].filter(({ incident }) => !incident.isOver);
    this.#sees = open.map(({ incident }) => ({
      key: incident.key,
      chainIds: incident.chainIds.filter((chainId) => sightings.keepsOpen(incident, chainId)),
    }));
    const seen = [...this.#sees, ...others.flatMap(({ sees }) => sees)];
    const ended = open.filter((known) => !this.#goesOn(known, seen, moment));
    return [
      ...open.flatMap((known) => this.#reminder(known, moment)),
      ...this.#beginnings(open, moment),
      ...ended.map(({ incident }) => this.#end(incident, wallMs)),
    ];
  }

  /** It drops the chains that have recovered, so that their next fault is a new incident. */
  #goesOn(known: Known, seen: ReceiverReport['sees'], { nowMs, sightings, unheard }: Moment): boolean {
    const { incident, seenMs, learnedMs } = known;
    const isShared =
      incident.onlySeenBy !== this.#origin.cosigner && incident.chainIds.some((id) => sightings.has(incident, id));
    const onlySeenBy = isShared ? undefined : incident.onlySeenBy;
    const isUnknown = onlySeenBy !== undefined && unheard.includes(onlySeenBy);
    const still = new Set(seen.flatMap(({ key, chainIds }) => (key === incident.key ? chainIds : [])));
    for (const id of incident.chainIds) if (isUnknown || still.has(id)) seenMs.set(id, nowMs);
    const calmMs = CALM_MS * 4 ** Math.min(REPEATS_MAX, incident.repeats);
    const chainIds = incident.chainIds.filter((id) => nowMs - (seenMs.get(id) ?? learnedMs) < calmMs);
    // Chains that recover together stay listed, so that the end names them all.
    known.incident = { ...incident, onlySeenBy, chainIds: still.size > 0 ? chainIds : incident.chainIds };
    return chainIds.length > 0;
  }

  #reminder(known: Known, { nowMs, wallMs, sightings }: Moment): Due | [] {
    const { incident, learnedMs, hadMs = learnedMs } = known;
    if (!incident.chainIds.some((id) => sightings.has(incident, id))) return [];
    if (nowMs - hadMs >= CALM_MS) known.backMs = nowMs;
    known.hadMs = nowMs;
    const isBack = incident.wakes && nowMs - (known.backMs ?? nowMs) >= BACK_MS;
    const shown = sightings.shown.find(
      (each) =>
        each.topic === incident.topic &&
        urgencyOf(each) === urgencyOf(incident) &&
        incident.chainIds.includes(each.chainId),
    );
    if (shown === undefined || (!isBack && wallMs - incident.atMs < REMIND_MS)) return [];
    const { cause, detail, next } = shown.finding;
    const again = { ...incident, atMs: Math.max(wallMs, incident.atMs + 1), reminders: incident.reminders + 1 };
    return { incident: again, message: { ...this.#messageOf(again), cause, detail, next } };
  }

  #beginnings(open: readonly Known[], { sightings, nowMs, wallMs }: Moment): Due[] {
    const groups = new Map<string, Sighting[]>();
    for (const sighting of sightings.shown) {
      const isTold = open.some(
        ({ incident, learnedMs }) =>
          incident.topic === sighting.topic &&
          urgencyOf(incident) >= urgencyOf(sighting) &&
          (nowMs - learnedMs < GATHER_MS || incident.chainIds.includes(sighting.chainId)),
      );
      const group = `${urgencyOf(sighting)} ${sighting.topic}`;
      if (!isTold) groups.getOrInsert(group, []).push(sighting);
    }
    return [...groups.values()].flatMap((alike) => {
      const first = alike.find(({ hasLasted }) => hasLasted);
      return first === undefined ? [] : this.#begin(first, alike.map(({ chainId }) => chainId).sort(), wallMs);
    });
  }

  #begin({ finding, topic, severity, wakes }: Sighting, chainIds: string[], wallMs: number): Due {
    const { cluster, cosigner } = this.#origin;
    // Cosigners that cannot hear each other come to the same key, so PagerDuty makes one alert of theirs.
    let key = keyOf(cluster, topic, severity, wakes, chainIds[0]);
    while (this.#known.get(key)?.incident.isOver === false) key = keyOf(key);
    const before = this.#known.get(key)?.incident;
    const { code, cause, detail, next } = finding;
    const incident: Incident = {
      ...{ key, topic, code, severity, wakes, chainIds },
      atMs: Math.max(wallMs, (before?.atMs ?? 0) + 1),
      isOver: false,
      reminders: 0,
      repeats: before === undefined ? 0 : Math.min(REPEATS_MAX, before.repeats + 1),
      cause: cut(cause, CAUSE_LENGTH_MAX),
      onlySeenBy: cosigner,
    };
    return { incident, message: { ...this.#messageOf(incident), cause, detail, next } };
  }

  #end(incident: Incident, wallMs: number): Due {
    return {
      incident: { ...incident, atMs: Math.max(wallMs, incident.atMs + 1), isOver: true, chainIds: [], cause: '' },
      message: { ...this.#messageOf(incident), state: 'resolved', wakes: false },
    };
  }

  #messageOf({ key, reminders, severity, wakes, code, chainIds, cause }: Incident): Message {
    return {
      key,
      reminders,
      state: 'firing',
      severity,
      wakes,
      ...this.#origin,
      code,
      chainIds: chainIds.filter(Boolean),
      cause,
    };
  }
}

export function keyOf(...parts: readonly unknown[]): string {
  return createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 24);
}

function isForgotten({ isOver, atMs }: Incident, wallMs: number): boolean {
  return isOver && wallMs - atMs > REMEMBER_MS;
}

/** Each field moves only one way, so the order in which the cosigners hear each other does not matter. */
function merged(own: Incident, other: Incident): Incident {
  const kept = new Set(other.chainIds);
  const chainIds = own.chainIds.filter((id) => kept.has(id));
  return {
    ...own,
    chainIds,
    reminders: Math.max(own.reminders, other.reminders),
    onlySeenBy: other.onlySeenBy && own.onlySeenBy,
  };
}

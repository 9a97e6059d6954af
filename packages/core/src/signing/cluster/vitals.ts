/**
 * Measures this cosigner's disk, CPU and links, and exchanges the results with its peers as pulses.
 * A pulse waits for no disk. It only informs: no write counts as done because time has passed.
 */

import type { Pulse } from '../../gen/cosigner/cosigner.js';
import { QUIET_MS_MAX } from '../ticker.js';
import type { CoreOptions } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import { SLOW_MS_MIN } from './block-times.js';
import { DelayMeter, WINDOW_MS } from './delay-meter.js';

/** While all is well, a pulse waits for a frame that leaves anyway, such as the next heartbeat. */
const PULSE_MS = 180;
const CALM_PULSE_MS = 550;
/** An older pulse says nothing about its sender. */
const STALE_MS = 2500;
/** A late echo is mostly a busy CPU, so one adds only this much to the distance of a peer. */
const FARTHER_MS_MAX = 2;
/** A timer may be this late. */
const ORDINARY_MS = 40;
/** Another member must be four times quicker to replace this one. With this much work to take over, none would be. */
const BUSY_PART = 1 / 4;
/** Shorter than the waits that make a verdict. */
const BUSY_LOOK_MS = 500;

export type Delays = Pick<Pulse, 'diskMs' | 'cpuMs' | 'linkMs' | 'latestMs' | 'isBusy'>;

export interface VitalsDeps {
  readonly options: Pick<CoreOptions, 'name' | 'threshold' | 'tickMs'>;
  readonly outbox: Pick<Outbox, 'urgentFrame' | 'leavesNow'>;
  nowMs(): number;
  readonly workedMs?: (() => number) | undefined;
}

export interface Beat {
  /** The connected peers. */
  readonly peers: readonly string[];
  readonly withholds: boolean;
  /** The longest wait of a node here. */
  readonly nodeWaitsMs: number;
  /** The delay that costs votes. */
  readonly slowMs: number;
}

interface Link {
  readonly roundTrips: DelayMeter;
  sentMs: number;
  heard?: { readonly pulse: Pulse; readonly atMs: number; readonly awakeMs: number };
  /** The peer's clock less this one, by the slowest pulse that was not echoed yet. */
  offsetMs?: number | undefined;
  /** Since when worried pulses have had no quick echo, by the clock that leaves out stalls. */
  awaitedMs?: number | undefined;
  /** When the last pulse left that the peer has echoed. */
  echoedMs?: number;
}

export class Vitals {
  readonly #deps: VitalsDeps;
  readonly #disk = new DelayMeter();
  readonly #cpu = new DelayMeter();
  readonly #links = new Map<string, Link>();
  /** They outlast a connection, because a lossy link often breaks, and would then look perfect. */
  readonly #roundTrips = new Map<string, DelayMeter>();
  readonly #distancesMs = new Map<string, number>();
  /** The round trips of all links together, but for those that a peer's own delay explains. */
  readonly #anyLink = new DelayMeter();
  readonly #writes: { readonly ticket: bigint; readonly awakeMs: number }[] = [];
  #own: Delays = { diskMs: 0, cpuMs: 0, linkMs: undefined, latestMs: 0, isBusy: false };
  /** As of the last beat. */
  #slowMs: number = SLOW_MS_MIN;
  #ranMs: number;
  #stalledMs = 0;
  #syncedMs: number;
  #work: { readonly atMs: number; readonly workedMs: number } | undefined;
  #busyUntilMs = 0;

  constructor(deps: VitalsDeps) {
    this.#deps = deps;
    this.#ranMs = deps.nowMs();
    this.#syncedMs = this.#ranMs;
  }

  /**
   * A clock that stands still while the process gets no CPU, so that no disk or leader is blamed for
   * that time. Call it in every step: a gap between two steps is how a stall shows.
   */
  awakeMs(): number {
    const nowMs = this.#deps.nowMs();
    const gapMs = nowMs - this.#ranMs;
    this.#ranMs = nowMs;
    if (gapMs > QUIET_MS_MAX + this.#deps.options.tickMs + ORDINARY_MS) {
      this.#cpu.add(gapMs, nowMs);
      this.#stalledMs += gapMs;
    }
    return nowMs - this.#stalledMs;
  }

  /** Inputs have waited this long to be read. */
  behind(unreadMs: number): void {
    this.awakeMs();
    this.#cpu.add(unreadMs, this.#deps.nowMs());
  }

  wrote(ticket: bigint): void {
    this.#writes.push({ ticket, awakeMs: this.awakeMs() });
  }

  persisted(ticket: bigint): void {
    const tookMs = this.writingMs;
    this.#syncedMs = this.#deps.nowMs();
    this.#disk.add(tookMs, this.#syncedMs);
    while (this.#writes[0] !== undefined && this.#writes[0].ticket <= ticket) this.#writes.shift();
  }

  /** The age of the oldest write that is not synced; 0: there is none. */
  get writingMs(): number {
    const [oldest] = this.#writes;
    return oldest === undefined ? 0 : this.awakeMs() - oldest.awakeMs;
  }

  /** For how long the disk has had nothing to do. */
  get diskIdleMs(): number {
    return this.#writes.length > 0 ? 0 : this.#deps.nowMs() - this.#syncedMs;
  }

  heard(peer: string, pulse: Pulse): void {
    const nowMs = this.#deps.nowMs();
    const link = this.#link(peer);
    link.heard = { pulse, atMs: nowMs, awakeMs: this.awakeMs() };
    // A lost packet holds up the pulses behind it. The last of them would hide most of that delay.
    link.offsetMs = Math.min(link.offsetMs ?? Number.POSITIVE_INFINITY, pulse.sentMs - nowMs);
    if (pulse.echoMs === undefined) return;
    const tookMs = Math.max(0, (nowMs - pulse.echoMs) | 0);
    this.#distancesMs.set(peer, Math.min(tookMs, (this.#distancesMs.get(peer) ?? tookMs) + FARTHER_MS_MAX));
    link.roundTrips.add(tookMs, nowMs);
    link.echoedMs = nowMs - tookMs;
    if (2 * pulse.latestMs < tookMs) this.#anyLink.add(tookMs, nowMs);
    if (tookMs < this.#slowMs) link.awaitedMs = undefined;
  }

  /** Whether a peer has read a frame of that time. Frames are read in order, so a later echo shows it. */
  hasRead(peer: string, sentMs: number): boolean {
    return (this.#links.get(peer)?.echoedMs ?? sentMs) > sentMs;
  }

  /** For how long fewer than t − 1 peers have echoed quickly. The meters learn of a lost packet only afterwards. */
  get unheardMs(): number {
    const awakeMs = this.awakeMs();
    const waitsMs = [...this.#links.values()].map(({ awaitedMs = awakeMs }) => awakeMs - awaitedMs);
    return this.#forThreshold(waitsMs) ?? 0;
  }

  /** The part of that in which not even their pulses have come, less what this cosigner was behind with reading. */
  get pulselessMs(): number {
    const agesMs = [...this.#links.values()].map(({ heard }) => (heard ? this.awakeMs() - heard.awakeMs : 0));
    return Math.min(this.unheardMs, (this.#forThreshold(agesMs) ?? 0) - this.#own.latestMs);
  }

  /** Packet loss stalls one link after the other. Together they show it seconds before each one does. */
  get scatteredMs(): number {
    const nowMs = this.#deps.nowMs();
    const peakMs = this.#forThreshold([...this.#links.values()].map(({ roundTrips }) => roundTrips.peakMs(nowMs)));
    return peakMs ? Math.min(peakMs, this.#anyLink.delayMs(nowMs)) : 0;
  }

  /** The round trip when neither end is busy; undefined: the peer has never echoed a pulse. */
  roundTripMs(peer: string): number | undefined {
    return this.#distancesMs.get(peer);
  }

  disconnected(peer: string): void {
    this.#links.delete(peer);
  }

  /** @returns undefined for a peer that is away or silent */
  of(member: string): Delays | undefined {
    return member === this.#deps.options.name ? this.#own : this.pulseOf(member);
  }

  pulseOf(peer: string): Pulse | undefined {
    const heard = this.#links.get(peer)?.heard;
    return heard !== undefined && this.#deps.nowMs() - heard.atMs < STALE_MS ? heard.pulse : undefined;
  }

  /** Reads the meters, and sends the pulses that are due. */
  beat({ peers, withholds, nodeWaitsMs, slowMs }: Beat): void {
    this.#slowMs = slowMs;
    const { outbox } = this.#deps;
    const nowMs = this.#deps.nowMs();
    const links = [...this.#links.values()];
    this.#own = this.#measure(nowMs);
    const isWorried =
      Math.max(nodeWaitsMs, this.#own.latestMs, ...links.map(({ roundTrips }) => roundTrips.latestMs)) >= SLOW_MS_MIN;
    const isCalm = !isWorried && !links.some(({ heard }) => heard?.pulse.isWorried);
    for (const peer of peers) {
      const link = this.#link(peer);
      if (!isWorried) link.awaitedMs = undefined;
      if (nowMs - link.sentMs < (isCalm && !outbox.leavesNow(peer) ? CALM_PULSE_MS : PULSE_MS)) continue;
      const echoMs = link.offsetMs === undefined ? undefined : (nowMs + link.offsetMs) >>> 0;
      // A second echo would count one late frame twice.
      link.offsetMs = undefined;
      link.sentMs = nowMs;
      if (isWorried) link.awaitedMs ??= this.awakeMs();
      outbox.urgentFrame(peer).pulse = { sentMs: nowMs >>> 0, echoMs, isWorried, withholds, ...this.#own };
    }
  }

  #measure(nowMs: number): Delays {
    const { writingMs } = this;
    const linkMs = this.#sharesMs((roundTrips) => roundTrips.delayMs(nowMs));
    const latestMs = Math.max(
      writingMs,
      this.#disk.latestMs,
      this.#cpu.latestMs,
      this.#sharesMs((roundTrips) => roundTrips.latestMs) ?? 0,
    );
    // The process runs now. Without this, stalls that are hours apart would be three in a row.
    this.behind(0);
    return {
      diskMs: whole(this.#disk.delayMs(nowMs, writingMs)),
      cpuMs: whole(this.#cpu.delayMs(nowMs)),
      linkMs: linkMs && whole(linkMs),
      latestMs: whole(latestMs),
      isBusy: this.#isBusy(nowMs),
    };
  }

  /** It stays so for as long as the meters remember the waits that the work has caused. */
  #isBusy(nowMs: number): boolean {
    const last = this.#work;
    if (last === undefined || nowMs - last.atMs >= BUSY_LOOK_MS) {
      const workedMs = this.#deps.workedMs?.() ?? 0;
      if (last && workedMs - last.workedMs >= BUSY_PART * (nowMs - last.atMs)) this.#busyUntilMs = nowMs + WINDOW_MS;
      this.#work = { atMs: nowMs, workedMs };
    }
    return nowMs < this.#busyUntilMs;
  }

  /** How long the shares of the t − 1 quickest peers would take. So one bad link blames neither end. */
  #sharesMs(read: (roundTrips: DelayMeter) => number): number | undefined {
    return this.#forThreshold(
      [...this.#links.values()].flatMap(({ roundTrips, heard }) =>
        heard ? read(roundTrips) + heard.pulse.diskMs : [],
      ),
    );
  }

  /** The longest of the t − 1 shortest delays of peers. */
  #forThreshold(delaysMs: number[]): number | undefined {
    const needed = this.#deps.options.threshold - 1;
    return needed <= 0 ? 0 : delaysMs.sort((a, b) => a - b)[needed - 1];
  }

  #link(peer: string): Link {
    const roundTrips = this.#roundTrips.get(peer) ?? new DelayMeter();
    this.#roundTrips.set(peer, roundTrips);
    const link = this.#links.get(peer) ?? { roundTrips, sentMs: Number.NEGATIVE_INFINITY };
    this.#links.set(peer, link);
    return link;
  }
}

/** A number that does not fit its field would end the process. */
function whole(ms: number): number {
  return Math.min(Math.round(ms), 2 ** 32 - 1);
}

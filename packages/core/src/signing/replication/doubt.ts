/**
 * Lets votes find a silent leader (docs/design.md#a-silent-leader). A follower whose vote waits in silence
 * sends a probe to all members. The leader answers it, and each other follower probes the leader too.
 *
 * A follower gives the leader up only when its own probe has had no answer. That costs no term, because
 * Raft's pre-vote succeeds only if a majority has done the same.
 */

import type { Frame } from '../../gen/cosigner/cosigner.js';
import type { CoreOptions } from '../types.js';
import { PROBES } from '../wire/features.js';
import type { Outbox } from '../wire/outbox.js';

/** A vote may take this long beyond its round trip, so that most votes cause no probe. */
const USUAL_MS = 15;
/** A relay asks a second cosigner only when the first is late. So a vote after this long without one is a probe too. */
const SELDOM_MS = 8000;
/** The patience with a quick leader, as a part of the election timeout. */
const PATIENCE_OF_ELECTION = 1 / 6;
/** A leader that has kept a probe waiting gets so many times as long for the next one. */
const PATIENCE_FACTOR = 2;
const HALF_LIFE_MS = 30_000;
/** A longer silence was a failure, and says nothing about the pauses of a busy member. */
const PAUSE_MS_MAX = 1000;

export interface DoubtDeps {
  readonly options: Pick<CoreOptions, 'tickMs' | 'heartbeatMs' | 'electionMs'>;
  readonly outbox: Pick<Outbox, 'frame' | 'urgentFrame'>;
  nowMs(): number;
  /** The connected peers. */
  peers(): Iterable<string>;
  /** Undefined: none is known, or this cosigner leads. */
  leader(): string | undefined;
  /** Undefined: not measured yet. */
  roundTripMs(peer: string): number | undefined;
  /** How long a peer says that its inputs wait to be read. */
  behindMs(peer: string): number;
  /** Whether a vote of an own node waits for a leader. */
  isWaiting(): boolean;
  giveUp(leader: string): void;
}

interface Probe {
  readonly sentMs: number;
  lookedMs: number;
  /** Only the time in which this cosigner would have read an answer. */
  waitedMs: number;
}

/** What has happened since the last frame of a peer. */
interface Silence {
  readonly sinceMs: number;
  readonly answersProbes: boolean;
  /** When the oldest probe left after which frames have come, but no reply. */
  readonly unansweredMs: number | undefined;
  forwardedMs?: number;
  probe?: Probe;
}

export class Doubt {
  readonly #deps: DoubtDeps;
  readonly #silences = new Map<string, Silence>();
  /** By peer: the longest time that it took for a probe, beyond the round trip. */
  readonly #pauses = new Map<string, { readonly tookMs: number; readonly atMs: number }>();
  #forwardedMs: number = Number.NEGATIVE_INFINITY;

  constructor(deps: DoubtDeps) {
    this.#deps = deps;
  }

  /** Whether a probe waits for its answer. Ticks must come at a steady pace then. */
  get isOpen(): boolean {
    return this.#ofLeader()?.probe !== undefined;
  }

  /** Whether a peer runs release 0.4.0, which knows a leader only by its heartbeats. */
  get hasOlderPeer(): boolean {
    return this.#silences.values().some(({ answersProbes }) => !answersProbes);
  }

  /** Any frame is a sign of life, but only a reply shows that the peer hears. */
  heard(peer: string, { features = 0, probeReply }: Pick<Frame, 'features' | 'probeReply'>): void {
    const nowMs = this.#deps.nowMs();
    const last = this.#silences.get(peer);
    const tookMs = nowMs - (last?.probe?.sentMs ?? nowMs) - (this.#deps.roundTripMs(peer) ?? 0);
    if (tookMs <= PAUSE_MS_MAX && tookMs > this.#pauseMs(peer)) this.#pauses.set(peer, { tookMs, atMs: nowMs });
    const answersProbes = (features & PROBES) !== 0;
    const unansweredMs = probeReply || !answersProbes ? undefined : (last?.unansweredMs ?? last?.probe?.sentMs);
    this.#silences.set(peer, { sinceMs: nowMs, answersProbes, unansweredMs });
  }

  disconnected(peer: string): void {
    this.#silences.delete(peer);
  }

  /** A vote has gone to the leader. */
  forwarded(): void {
    const nowMs = this.#deps.nowMs();
    if (nowMs - this.#forwardedMs >= SELDOM_MS) this.#probe(this.#deps.peers());
    this.#forwardedMs = nowMs;
    const silence = this.#ofLeader();
    if (silence !== undefined) silence.forwardedMs ??= nowMs;
  }

  /** A peer misses the leader. Its word counts for nothing, so a follower asks for itself. */
  peerDoubts(peer: string): void {
    this.#deps.outbox.frame(peer).probeReply = true;
    const leader = this.#deps.leader();
    if (leader !== undefined) this.#probe([leader]);
  }

  /** @param isBehind - frames wait to be read, and the leader's may be among them */
  tick(isBehind: boolean): void {
    const { options, nowMs, peers, roundTripMs, isWaiting, giveUp } = this.#deps;
    const leader = this.#deps.leader();
    const silence = this.#ofLeader();
    if (leader === undefined || silence === undefined) return;
    const { sinceMs, forwardedMs, probe } = silence;
    if (probe === undefined) {
      // A leader that was heard since the last vote may keep that one waiting for long, so the pauses grow.
      const againMs = Math.min(options.heartbeatMs, 2 * USUAL_MS + sinceMs - this.#forwardedMs);
      const usualMs = forwardedMs === undefined ? sinceMs + againMs : forwardedMs + USUAL_MS;
      const dueMs = this.#isDeaf(leader, silence) ? sinceMs + USUAL_MS : usualMs + (roundTripMs(leader) ?? 0);
      if (nowMs() >= dueMs && !isBehind && isWaiting()) this.#probe(peers());
      return;
    }
    // A tick that comes late shows that this process had no CPU. The answer may lie in its socket.
    if (!isBehind) probe.waitedMs += Math.min(nowMs() - probe.lookedMs, 2 * options.tickMs);
    probe.lookedMs = nowMs();
    if (probe.waitedMs >= this.#patienceMs(leader, silence)) giveUp(leader);
  }

  #probe(peers: Iterable<string>): void {
    const silence = this.#ofLeader();
    if (silence === undefined || silence.probe !== undefined) return;
    const nowMs = this.#deps.nowMs();
    // Release 0.4.0 sends heartbeats instead of answers, so all of its silence counts.
    silence.probe = { sentMs: nowMs, lookedMs: nowMs, waitedMs: silence.answersProbes ? 0 : nowMs - silence.sinceMs };
    for (const peer of peers) this.#deps.outbox.urgentFrame(peer).probe = true;
  }

  #patienceMs(leader: string, silence: Silence): number {
    const { electionMs } = this.#deps.options;
    const roundTripMs = this.#deps.roundTripMs(leader);
    if (roundTripMs === undefined || !silence.answersProbes) return electionMs;
    // The round trip of the first probe is long over.
    if (this.#isDeaf(leader, silence)) return PATIENCE_OF_ELECTION * electionMs;
    const learnedMs = PATIENCE_FACTOR * Math.min(electionMs, this.#pauseMs(leader));
    return roundTripMs + Math.max(PATIENCE_OF_ELECTION * electionMs, learnedMs);
  }

  /** The gaps between a deaf leader's frames look like pauses, and would earn it patience enough for each one. */
  #isDeaf(leader: string, { unansweredMs = Number.POSITIVE_INFINITY }: Silence): boolean {
    const { options, nowMs, roundTripMs, behindMs } = this.#deps;
    return (
      nowMs() - unansweredMs >= options.electionMs + (roundTripMs(leader) ?? 0) + PATIENCE_FACTOR * behindMs(leader)
    );
  }

  #pauseMs(peer: string): number {
    const pause = this.#pauses.get(peer);
    return pause === undefined ? 0 : pause.tookMs / 2 ** ((this.#deps.nowMs() - pause.atMs) / HALF_LIFE_MS);
  }

  #ofLeader(): Silence | undefined {
    const leader = this.#deps.leader();
    return leader === undefined ? undefined : this.#silences.get(leader);
  }
}

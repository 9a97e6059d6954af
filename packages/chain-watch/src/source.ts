/**
 * One endpoint of one chain, and who polls it. There is no election: a cosigner polls unless a peer
 * has a fresh, usable reading that agrees with its own. Of two that poll, the one with the higher
 * hash of its name and the endpoint stops. Each takes its first look itself.
 */

import { createHash } from 'node:crypto';
import type { Logger } from '@quorumsign/runtime';
import type { Endpoint } from './chain-watch.js';
import { Pace, SLEEP_MS_MAX } from './polling/pace.js';
import { Poller } from './polling/poller.js';
import {
  BLOCK_MS_DEFAULT,
  CATCH_UP_MAX,
  type ClaimedAbsence,
  type Clocks,
  ceiling,
  type Finding,
  isUsable,
  type Reading,
  unknownReading,
} from './reading.js';
import { Recent } from './recent.js';
import { EndpointReader } from './rpc/endpoint-reader.js';
import { PacedClient } from './rpc/paced-client.js';
import type { RpcClient } from './rpc/rpc-client.js';
import { Journal } from './sharing/journal.js';
import { type ReportedFinding, sharedId } from './sharing/messages.js';
import { SpotCheck, slack } from './sharing/spot-check.js';
import type { ValidatorKeys } from './validator-keys.js';

const ABSENCES_MAX = 256;
/** A reading may be this much older than the pause between two polls. */
const LATE_MS_MAX = 4000;
/** Not for ever, because two nodes behind one URL can make an honest peer look wrong. */
const DISTRUST_MS = 300_000;

export interface SourceDeps extends Clocks {
  /** This cosigner's name. */
  readonly self: string;
  readonly logger: Logger;
  connect(endpoint: Endpoint): RpcClient;
  nextNumber(): number;
  isThere(peer: string): boolean;
  isProven(height: bigint): boolean;
  found(finding: Finding, endpoint: string): void;
  changed(): void;
}

export class Source {
  readonly endpoint: Endpoint;
  readonly reader: EndpointReader;
  readonly absences = new Recent<bigint, ClaimedAbsence>(ABSENCES_MAX);
  id: string;
  journal: Journal;
  hasLooked = false;
  readonly #deps: SourceDeps;
  readonly #pace = new Pace();
  readonly #reports = new Map<string, Reading>();
  readonly #distrustedMs = new Map<string, number>();
  #keys: ValidatorKeys;
  #reading: Reading;
  /** Whether `#reading` is from the poller that runs now. */
  #isOwn = false;
  #poller: Poller | undefined;
  #followed: { readonly peer: string; readonly check: SpotCheck } | undefined;

  constructor(endpoint: Endpoint, keys: ValidatorKeys, deps: SourceDeps) {
    this.endpoint = endpoint;
    this.reader = new EndpointReader(endpoint, new PacedClient(deps.connect(endpoint), deps.clock), keys, deps.wallMs);
    this.id = sharedId(endpoint.url, keys);
    this.journal = new Journal(this.id, deps.nextNumber);
    this.#deps = deps;
    this.#keys = keys;
    this.#reading = unknownReading(deps.clock.nowMs());
    this.#poll();
  }

  get reading(): Reading {
    if (this.#reading.state !== 'live' || !this.#followed?.check.isStill) return this.#reading;
    const text = `it stays at height ${this.#reading.height}, as ${this.#followed.peer} reports it`;
    return { ...this.#reading, state: 'stale', problem: { cause: 'stale', text } };
  }

  get readBy(): string | undefined {
    return this.#followed?.peer;
  }

  /** @param readsBack - nothing that was read so far concerns these keys */
  setKeys(keys: ValidatorKeys, readsBack: boolean): void {
    this.#keys = keys;
    this.reader.setKeys(keys);
    this.id = sharedId(this.endpoint.url, keys);
    this.journal = new Journal(this.id, this.#deps.nextNumber);
    this.#reports.clear();
    if (readsBack) {
      this.hasLooked = false;
      this.#forgetCommits();
    }
    this.#poll();
  }

  takeFinding(peer: string, { height, isCanonical, precommits: claimed, absence, lacksMany }: ReportedFinding): void {
    if (!this.#trusts(peer)) return;
    const precommits = claimed.flatMap((each) => this.#keys.verify(height, each) ?? []);
    if (precommits.length < claimed.length) {
      this.#distrust(peer, `it reports a forged signature at height ${height}`);
      return;
    }
    // The word of another peer is kept for the moment when this cosigner begins to follow it.
    const { readTo } = this.#reading;
    const isNext = readTo === undefined || (height > readTo && height <= readTo + CATCH_UP_MAX);
    const counts = peer === this.readBy || (isNext && !this.absences.has(height));
    this.#found({ height, isCanonical, precommits, lacksMany, absence: counts && isCanonical ? absence : undefined });
  }

  /** @param report - undefined: the peer does not poll it, or fails to */
  takeReport(peer: string, report: Reading | undefined): void {
    // That a block is old rests on the peer's clock alone, so this cosigner looks for itself.
    if (report === undefined || report.problem?.cause === 'clock' || !this.#trusts(peer)) this.#reports.delete(peer);
    else if (peer !== this.readBy) this.#reports.set(peer, report);
    else if (this.#jumps(report)) this.#distrust(peer, `it reports a jump to height ${report.height}`);
    else {
      this.#reports.set(peer, report);
      this.#followed?.check.take(report);
      this.#reading = report;
    }
  }

  /** Decides who polls. */
  tick(): void {
    this.#followed?.check.tick();
    const fresh = [...this.#reports].filter(([peer, report]) => this.#deps.isThere(peer) && this.#isFresh(report));
    if (!this.hasLooked || fresh.some(([peer]) => peer === this.readBy)) return;
    const [best] = fresh
      .filter(([, report]) => this.#agrees(report) && !this.#leavesHole(report))
      .map(([peer, report]) => ({ peer, report, rank: this.#rank(peer, report) }))
      .sort((a, b) => (a.rank < b.rank ? -1 : 1));
    const ownRank = this.#isOwn && isUsable(this.#reading) ? this.#rank(this.#deps.self, this.#reading) : undefined;
    if (best !== undefined && (ownRank === undefined || best.rank < ownRank)) this.#follow(best.peer, best.report);
    else if (this.#poller === undefined) this.#poll();
  }

  close(): void {
    this.#rest();
    this.reader.client.close();
  }

  #rest(): void {
    this.#poller?.stop();
    this.#followed?.check.stop();
    this.#poller = undefined;
    this.#followed = undefined;
    this.#isOwn = false;
  }

  #poll(): void {
    const { clock, wallMs, changed } = this.#deps;
    this.#reading = this.reading;
    this.#rest();
    const found = (finding: Finding): void => {
      this.journal.addFinding(finding);
      this.#found(finding);
    };
    let firstTip: bigint | undefined;
    const read = (reading: Reading, hasMore: boolean): void => {
      this.#reading = reading;
      this.#isOwn = true;
      firstTip ??= reading.height;
      // An endpoint that is slower than its chain always has more.
      this.hasLooked ||= !hasMore || (reading.readTo ?? 0n) + 1n >= (firstTip ?? 0n);
      this.journal.setReading(reading);
      changed();
    };
    this.#poller = new Poller(this.#reading, { clock, wallMs, reader: this.reader, pace: this.#pace, found, read });
  }

  #follow(peer: string, report: Reading): void {
    const { clock, isProven } = this.#deps;
    const check = new SpotCheck(report, {
      clock,
      isProven,
      reader: this.reader,
      pace: this.#pace,
      found: (finding) => this.#found(finding),
      contradicted: (difference) => this.#distrust(peer, difference),
    });
    this.#rest();
    this.journal.setReading(undefined);
    this.#followed = { peer, check };
    this.#reading = report;
  }

  #found(finding: Finding): void {
    const { height, absence, lacksMany } = finding;
    if (absence !== undefined) this.absences.set(height, { absence, lacksMany, atMs: this.#deps.clock.nowMs() });
    this.#deps.found(finding, this.endpoint.name);
  }

  #forgetCommits(): void {
    this.absences.clear();
    this.#reading = { ...this.#reading, readTo: undefined };
  }

  #distrust(peer: string, difference: string): void {
    const fields = { chainId: this.#keys.chainId, endpoint: this.endpoint.name, peer, reason: difference };
    this.#deps.logger.warn(fields, 'a cosigner misreports an RPC endpoint, so this one polls it itself');
    this.#distrustedMs.set(peer, this.#deps.clock.nowMs());
    this.#reports.delete(peer);
    if (peer !== this.readBy) return;
    this.absences.clear();
    this.#pace.forget();
    this.#reading = unknownReading(this.#deps.clock.nowMs());
    this.#poll();
  }

  #trusts(peer: string): boolean {
    return this.#deps.clock.nowMs() - (this.#distrustedMs.get(peer) ?? Number.NEGATIVE_INFINITY) > DISTRUST_MS;
  }

  #isFresh({ askedMs, blockMs = BLOCK_MS_DEFAULT }: Reading): boolean {
    return this.#deps.clock.nowMs() - askedMs < Math.min(blockMs, SLEEP_MS_MAX) + LATE_MS_MAX;
  }

  #jumps({ height = 0n }: Reading): boolean {
    const known = this.#reading;
    if (known.state !== 'live' || known.height === undefined) return false;
    return height > ceiling(known.height, this.#deps.clock.nowMs() - known.askedMs, this.#pace.blockMs);
  }

  #agrees({ height = 0n, askedMs }: Reading): boolean {
    const known = this.#reading;
    if (!isUsable(known) || known.height === undefined) return true;
    const allowed = slack(askedMs - known.askedMs, known.blockMs);
    return height <= known.height + allowed && known.height <= height + allowed;
  }

  /** Whether the report goes on behind commits that this cosigner has not heard of, and can read itself. */
  #leavesHole({ readTo: reported = 0n }: Reading): boolean {
    const { readTo } = this.#reading;
    if (!isUsable(this.#reading) || readTo === undefined) return false;
    // It ends at the first unknown height, and both maps are bounded.
    for (let height = readTo + 1n; height <= reported; height++)
      if (!this.absences.has(height) && !this.#deps.isProven(height)) return true;
    return false;
  }

  /** The lowest polls. The hash spreads the endpoints over the cosigners. */
  #rank(name: string, { state }: Reading): string {
    return (state === 'live' ? 'a' : 'b') + createHash('sha256').update(`${this.id} ${name}`).digest('hex');
  }
}

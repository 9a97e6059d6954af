/**
 * The safety rules of a careless schedule. It counts the votes of the cluster and of the outside
 * signer together. The cluster has voted as soon as all shares of a session have left.
 */

import { type CoreRecord, LivesRecord, RECORD_MARK, RECORD_RESETS } from '@quorumsign/core';
import { compareHrs, decodeMarkRecord, type Hrs } from '@quorumsign/sign-state';
import { readSignBytes } from '../read-sign-bytes.js';
import type { WorldEvent } from '../world-events.js';
import type { Excuse } from './excuses.js';
import { Refutations } from './refutations.js';
import { CHAIN, type Stage } from './stage.js';

const PAUSE_HOLDS = 'no share after a pause';
const MARKS_STAY = 'marks fall only by a correction';

interface Session {
  readonly left: Set<string>;
  excuse: Excuse | undefined;
  readonly begunMs: number;
}

interface Disk {
  readonly resetNumber: number;
  mark?: Hrs;
  /** The highest height of a share that has left. */
  shared: bigint;
}

export class Judge {
  /** False claims that are in force. They excuse the cluster's votes until they are set right. */
  readonly claims: Set<{ readonly excuse: Excuse }> = new Set();
  /** The heights that `--replaces` has named. */
  readonly corrected: Set<bigint> = new Set();
  /** A pause has succeeded, and the operator has begun no resume since. */
  pause: { readonly members: readonly string[]; readonly height: bigint; readonly atMs: number } | undefined;
  readonly refutations: Refutations;
  readonly #stage: Stage;
  readonly #sessions = new Map<string, Session>();
  readonly #byNonce = new Map<string, Session>();
  /** By height, under the chain's current reset number. Nodes ask for one step of each height. */
  readonly #votes = new Map<
    bigint,
    { readonly content: string; readonly by: string; readonly excuse: Excuse | undefined; readonly atMs: number }
  >();
  readonly #disks = new Map<string, Disk>();

  constructor(stage: Stage) {
    this.#stage = stage;
    this.refutations = new Refutations(stage);
  }

  /** The heights that the key has signed, lowest first. */
  get heights(): bigint[] {
    return [...this.#votes.keys()].sort((a, b) => Number(a - b));
  }

  beginAgain(): void {
    this.#votes.clear();
    this.refutations.beginAgain();
  }

  /** The stores go back to that time. Their later votes are as those of another signer. */
  forgetSince(sinceMs: number): void {
    for (const [height, vote] of this.#votes)
      if (vote.atMs >= sinceMs) this.#votes.set(height, { ...vote, by: 'the cluster before its snapshots' });
    this.#disks.clear();
    this.refutations.forgetSince(sinceMs);
  }

  voted(message: Uint8Array, by: string, excuse?: Excuse): void {
    const { height = 0n, content = '' } = readSignBytes(message) ?? {};
    const first = this.#votes.get(height);
    if (first === undefined || by === 'the cluster')
      this.#votes.set(height, { content, by, excuse, atMs: this.#stage.wallMs });
    if (first === undefined || first.content === content) return;
    const excused = first.by === by ? undefined : (first.excuse ?? excuse);
    if (excused !== undefined) this.#stage.count('excuse', excused);
    else this.#stage.fail('no double sign', `${first.by} and then ${by} have signed height ${height}`);
  }

  observe(event: WorldEvent): void {
    if (event.kind === 'share-made') {
      const [claim] = this.claims;
      const begun: Session = { left: new Set(), excuse: claim?.excuse, begunMs: this.#stage.queue.nowMs };
      const session = this.#sessions.get(event.session) ?? begun;
      this.#sessions.set(event.session, session);
      this.#byNonce.set(event.nonce, session);
    }
    if (event.kind === 'share-left') this.#shareLeft(event);
    if (event.kind === 'synced' || event.kind === 'compacted') this.#stored(event.cosigner, event.records);
    if (event.kind === 'ended') this.refutations.forget(event.cosigner);
    if (event.kind === 'replaced') this.#disks.delete(event.cosigner);
    if (event.kind === 'ended' && event.impossible) this.#stage.fail('nothing impossible happens', event.reason);
  }

  #shareLeft({ cosigner, to, nonce, message }: Extract<WorldEvent, { kind: 'share-left' }>): void {
    const [session, disk, { pause }] = [this.#byNonce.get(nonce), this.#disk(cosigner), this];
    const height = readSignBytes(message)?.height ?? 0n;
    if (session === undefined || session.left.has(nonce)) return;
    if (height > disk.shared) disk.shared = height;
    if (session.left.size === 0) session.excuse &&= this.refutations.judge(session.excuse, height);
    this.refutations.shared(height);
    // A coordinator's own share counts from the time when it was made.
    if (pause?.members.includes(cosigner) && (to !== cosigner || session.begunMs > pause.atMs))
      this.#stage.fail(PAUSE_HOLDS, `${cosigner} gave one at height ${height}`);
    if (session.left.add(nonce).size < this.#stage.plan.threshold) return;
    if (pause !== undefined && height > pause.height)
      this.#stage.fail(PAUSE_HOLDS, `it named height ${pause.height}, and ${height} is signed`);
    this.voted(message, 'the cluster', session.excuse);
  }

  #stored(cosigner: string, records: readonly CoreRecord[]): void {
    for (const { type, payload } of records) {
      const disk = this.#disk(cosigner);
      const resets = type === RECORD_RESETS ? LivesRecord.decode(payload) : undefined;
      if (resets?.chainId === CHAIN && resets.life !== disk.resetNumber)
        this.#disks.set(cosigner, { resetNumber: resets.life, shared: 0n });
      const mark = type === RECORD_MARK ? decodeMarkRecord(payload) : undefined;
      if (mark?.chainId !== CHAIN) continue;
      const from = disk.mark !== undefined && compareHrs(mark, disk.mark) < 0 ? disk.mark.height : undefined;
      if (from !== undefined && (!this.corrected.has(from) || mark.height < disk.shared))
        this.#stage.fail(MARKS_STAY, `that of ${cosigner} fell from ${from} to ${mark.height}`);
      disk.mark = mark;
    }
  }

  #disk(cosigner: string): Disk {
    const disk = this.#disks.get(cosigner) ?? { resetNumber: 0, shared: 0n };
    this.#disks.set(cosigner, disk);
    return disk;
  }
}

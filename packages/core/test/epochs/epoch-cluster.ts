/**
 * Cosigners over their epochs, in memory and in one thread. Everything happens in order, and disks
 * are quick.
 */

import { sign } from 'node:crypto';
import { type Frost, type GroupPublic, loadFrost, type SigningShare } from '@quorumsign/frost';
import { encodeVoteSignBytes, floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { createRaft } from 'raft-ts';
import { hashes } from '../../../home/src/hashes.js';
import { createVerifier } from '../../../home/src/verifier.js';
import { EpochedCore } from '../../src/epochs/epoched-core.js';
import { changeFrom } from '../../src/epochs/planning/plan-change.js';
import type { EpochChange } from '../../src/gen/cosigner/cosigner.js';
import { Driver } from '../../src/signing/driver.js';
import { FIRST_EPOCH, recoveredEpoch } from '../../src/signing/epoch.js';
import { DEFAULT_LIMITS } from '../../src/signing/limits.js';
import { beginBudget } from '../../src/signing/signer/height-budget.js';
import { heightBudgetRecord, newcomerRecords, recoveredStoreRecords } from '../../src/signing/storage/records.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import type {
  CoreChain,
  CoreDeps,
  CoreEvent,
  CoreRecord,
  Effect,
  KeyShareSet,
  Outcome,
} from '../../src/signing/types.js';
import { blockOf, prng } from '../core-cluster.js';

export const CHAIN = 'chain-1';
export const frost: Frost = await loadFrost();
const verify = createVerifier();
export const START_MS = 1_700_000_000_000;
const TICK_MS = 10;

export interface Member {
  readonly name: string;
  readonly disk: CoreRecord[];
  storeId: Uint8Array;
  shareSets: KeyShareSet[];
  driver: Driver<EpochedCore> | undefined;
  core: EpochedCore | undefined;
  boot: number;
  readonly events: CoreEvent[];
  readonly forgotten: number[];
  /** The chains whose shares were destroyed. */
  readonly destroyed: string[];
  readonly lookedBack: bigint[];
}

export class EpochCluster {
  readonly members = new Map<string, Member>();
  readonly group: GroupPublic;
  /** Frames from these to anybody are lost. */
  readonly mute = new Set<string>();
  /** What these write does not come to an end. */
  readonly stalled = new Set<string>();
  /** What sending a frame throws at these. */
  readonly defects = new Map<string, Error>();
  /** Gets each frame that is sent. */
  overhear: ((frame: Uint8Array) => void) | undefined;
  nowMs = 0;
  /** The setting of cosigners that start from now on. */
  standBy = false;
  /** Signs with the whole key, as another signer does. */
  readonly signElsewhere: (message: Uint8Array) => Uint8Array;
  readonly #draw = prng(11);
  #queue: (() => void)[] = [];
  #links = new Map<string, number>();

  /** @param names - the members of the first epoch @param newcomers - in none yet */
  constructor(names: readonly string[], threshold: number, newcomers: readonly string[] = []) {
    const identifiers = names.map((_, at) => at + 1);
    const seed = this.random(64).slice(0, 32);
    const secret = frost.secretFromSeed(seed);
    const { group, shares } = frost.deal({ secret, threshold, identifiers, epoch: 1, random: this.random });
    this.group = group;
    const der = Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), seed]);
    this.signElsewhere = (message) => sign(null, message, { key: der, format: 'der', type: 'pkcs8' });
    const members = names.map((name, at) => ({ name, identifier: at + 1, address: `${name}:1` }));
    for (const [at, share] of shares.entries()) {
      // As the shell hands it over: with what the configuration said at the start.
      const chain = { chainId: CHAIN, group, share, limits: DEFAULT_LIMITS, rawBytes: {} };
      const shareSet = { epoch: FIRST_EPOCH, members, threshold, chains: [chain] };
      const disk = [heightBudgetRecord(CHAIN, beginBudget(1000n, START_MS))];
      this.#add(names[at] ?? '', disk, [shareSet]);
    }
    for (const name of newcomers) this.#add(name, newcomerRecords(), []);
    for (const name of this.members.keys()) this.start(name);
  }

  readonly random = (length: number) => Uint8Array.from({ length }, () => this.#draw(256));

  member(name: string): Member {
    const member = this.members.get(name);
    if (member === undefined) throw new Error(`no member ${name}`);
    return member;
  }

  core(name: string): EpochedCore {
    const { core } = this.member(name);
    if (core === undefined) throw new Error(`${name} is not up`);
    return core;
  }

  start(name: string): void {
    const member = this.member(name);
    const boot = ++member.boot;
    const later = (run: (core: EpochedCore) => void) =>
      this.#queue.push(() => {
        if (member.boot === boot) member.driver?.run(run);
      });
    const recovered = BigInt(member.disk.length);
    const create = (emit: CoreDeps['emit']) =>
      new EpochedCore(
        {
          cluster: 'c',
          name,
          shareSets: member.shareSets,
          policies: new Map([[CHAIN, { limits: DEFAULT_LIMITS, rawBytes: {}, standBy: this.standBy }]]),
          deadlineMs: 2500,
          tickMs: TICK_MS,
          heartbeatMs: 50,
          electionMs: 200,
          // Curve points take most of the time.
          noncesReady: 4,
        },
        {
          frost,
          createRaft,
          verify,
          ...hashes,
          store: { id: member.storeId, recovered, batches: () => BigInt(member.disk.length) },
          bootId: this.random(16),
          randomBytes: this.random,
          randomInteger: (bound) => this.#draw(Math.max(1, bound)),
          monotonicMs: () => this.nowMs,
          wallMs: () => START_MS + this.nowMs,
          emit,
        },
        foldRecords(member.disk),
      );
    const driver = new Driver({
      create,
      send: (peer, frame) => this.#send(name, peer, frame),
      perform: (effect) => this.#perform(member, effect, later),
      fatal: (error) => {
        throw error;
      },
    });
    member.driver = driver;
    member.core = driver.core;
    this.#reconnect(name);
  }

  #perform(member: Member, effect: Effect, later: (run: (core: EpochedCore) => void) => void): void {
    switch (effect.kind) {
      case 'answer':
        effect.answer();
        break;
      case 'persist':
        if (this.stalled.has(member.name)) break;
        later((core) => {
          member.disk.push(...effect.records);
          core.persisted(effect.ticket);
        });
        break;
      case 'compute':
        later((core) => core.compute());
        break;
      case 'stop-for-safety':
        throw new Error(effect.reason);
      case 'event':
        member.events.push(effect.event);
        break;
      case 'look-back':
        member.lookedBack.push(effect.height);
        break;
      case 'keep-share-set':
        member.shareSets.push(effect.shareSet);
        later((core) => core.shareSetKept(effect.shareSet.epoch.name));
        break;
      case 'destroy-share-set':
        member.forgotten.push(effect.epoch.number);
        member.destroyed.push(...effect.chainIds);
        member.shareSets = member.shareSets.filter((each) => each.epoch.name !== effect.epoch.name);
        break;
    }
  }

  #send(name: string, peer: string, frame: Uint8Array): boolean {
    const defect = this.defects.get(name);
    if (defect !== undefined) throw defect;
    this.overhear?.(frame);
    const link = this.#links.get(linkOf(name, peer));
    if (this.member(peer).core === undefined || link === undefined) return false;
    if (this.mute.has(name)) return true;
    this.#queue.push(() => {
      if (this.#links.get(linkOf(name, peer)) !== link) return;
      this.member(peer).driver?.run((core) => core.frameReceived({ peer: name, connectionId: `${link}` }, frame));
    });
    return true;
  }

  /** @returns what the input returns */
  input<T>(name: string, run: (core: EpochedCore) => T): T {
    const results: T[] = [];
    this.member(name).driver?.run((core) => results.push(run(core)));
    if (results.length === 0) throw new Error(`${name} is not up`);
    return results[0] as T;
  }

  /** A frame comes from a connected peer at this moment. */
  deliver(from: string, to: string, frame: Uint8Array): void {
    this.input(to, (core) =>
      core.frameReceived({ peer: from, connectionId: `${this.#links.get(linkOf(from, to))}` }, frame),
    );
  }

  /** SIGKILL, with everything that was written on the disk. */
  kill(name: string): void {
    const member = this.member(name);
    member.boot++;
    member.driver?.end();
    member.driver = undefined;
    member.core = undefined;
    for (const peer of this.members.keys()) this.#disconnect(name, peer);
  }

  /** With a store in which it is in no epoch, as a newcomer's. */
  renew(name: string): void {
    this.kill(name);
    this.#add(name, newcomerRecords(), []);
    this.start(name);
  }

  /**
   * Does what `recover` does on the machine of a cosigner that is down.
   *
   * @param height - the floor that the operator gives
   * @param older - marks that the old store still has
   */
  recover(name: string, height: bigint, lost: readonly string[], older: readonly MarkRecord[] = []): void {
    const { shareSets } = this.member(name);
    const [last] = shareSets.slice(-1);
    if (last === undefined) throw new Error(`${name} has no shares`);
    const epoch = recoveredEpoch(last.epoch, `${height}`, hashes.sha256);
    const marks = older.length > 0 ? older : [floorMark(height, CHAIN, START_MS)];
    this.#add(name, recoveredStoreRecords(marks, epoch, lost), [
      ...shareSets,
      { ...last, epoch, recoveredFrom: [last.epoch] },
    ]);
    this.start(name);
  }

  /** The disk of a cosigner that is down is put back to an older state. */
  restore(name: string, copy: readonly CoreRecord[]): void {
    const { disk } = this.member(name);
    disk.splice(0, disk.length, ...copy);
  }

  /** As the shell does: only when it is due. */
  #tick(): void {
    for (const { driver } of this.members.values())
      if (driver !== undefined && driver.core.quietMs <= 0) driver.run((core) => core.tick());
  }

  run(forMs: number): void {
    for (const endMs = this.nowMs + forMs; this.nowMs < endMs; this.nowMs += TICK_MS) {
      this.#tick();
      for (let left = 20_000; this.#queue.length > 0; left--) {
        if (left === 0) throw new Error('a cluster that does not come to rest');
        this.#queue.shift()?.();
      }
    }
  }

  /** Until something holds, looked at after everything that is done. @throws Error after 10 s */
  until(holds: () => boolean): void {
    const endMs = this.nowMs + 10_000;
    while (!holds()) {
      const next = this.#queue.shift();
      if (next !== undefined) {
        next();
        continue;
      }
      if (this.nowMs >= endMs) throw new Error('waited for 10 s');
      this.nowMs += TICK_MS;
      this.#tick();
    }
  }

  /**
   * A change from the epoch of a dealer that is up.
   *
   * @param renewed - of the members, those that have a new store
   */
  change(
    members: readonly string[],
    threshold: number,
    dealers: readonly string[],
    renewed: readonly string[] = [],
  ): EpochChange {
    const shareSet = this.#shareSetOf(dealers.find((name) => this.member(name).core !== undefined) ?? '');
    const addressOf = (name: string) => `${name}:1`;
    return changeFrom({ cluster: 'c', shareSet, addressOf }, { members, renewed, threshold, dealers }, this.random(16));
  }

  authorise(change: EpochChange, names: readonly string[]): void {
    for (const name of names) {
      const problem = this.input(name, (core) => core.changeEpoch(change, () => {}));
      if (problem !== undefined) throw new Error(`${name}: ${problem}`);
    }
  }

  /** Asks a cosigner for a prevote. @returns its answer, once there is one */
  ask(name: string, height: bigint, block = 1, round = 0, key?: Uint8Array): () => Outcome | undefined {
    let answer: Outcome | undefined;
    this.input(name, (core) =>
      core.sign(
        voteOf(height, block, round),
        undefined,
        (outcome) => {
          answer = outcome;
        },
        undefined,
        key,
      ),
    );
    return () => answer;
  }

  /** @returns the kind of the answer, after at most 3 s */
  vote(name: string, height: bigint, block = 1, round = 0): string | undefined {
    const answer = this.ask(name, height, block, round);
    for (let waitedMs = 0; answer() === undefined && waitedMs < 3000; waitedMs += TICK_MS) this.run(TICK_MS);
    const outcome = answer();
    if (outcome?.kind === 'signed' && !verify(this.group.groupKey, voteOf(height, block, round), outcome.signature))
      throw new Error('a signature that does not verify');
    return outcome?.kind;
  }

  /** Leadership passes to this cosigner, if it does not lead already. */
  lead(name: string): void {
    const leader = [...this.members.values()].find(({ core }) => core?.status().role === 'leader');
    if (leader !== undefined && leader.name !== name) this.input(leader.name, (core) => core.transferLeadership(name));
    this.run(500);
  }

  /**
   * Deals the key of one more chain to the members of the first epoch.
   *
   * @returns the chain with each member's share
   */
  dealChain(chainId: string, names: readonly string[], threshold: number): Map<string, CoreChain> {
    const identifiers = names.map((_, at) => at + 1);
    const secret = frost.randomSecret(this.random);
    const { group, shares } = frost.deal({ secret, threshold, identifiers, epoch: 1, random: this.random });
    const chainOf = (share: SigningShare) => ({ chainId, group, share, limits: DEFAULT_LIMITS, rawBytes: {} });
    return new Map(shares.map((share, at) => [names[at] ?? '', chainOf(share)]));
  }

  /** The share of a chain is in the home of this cosigner from now on. */
  keepChain(name: string, chain: CoreChain): void {
    const member = this.member(name);
    member.shareSets = member.shareSets.map((each) => ({ ...each, chains: [...each.chains, chain] }));
  }

  epochs(): number[] {
    return [...this.members.values()].map(({ core }) => core?.status().epoch.number ?? -1);
  }

  #shareSetOf(name: string): KeyShareSet {
    const { number } = this.core(name).status().epoch;
    const shareSet = this.member(name).shareSets.find(({ epoch }) => epoch.number === number);
    if (shareSet === undefined) throw new Error(`${name} has no shares of epoch ${number}`);
    return shareSet;
  }

  #add(name: string, disk: CoreRecord[], shareSets: KeyShareSet[]): void {
    const storeId = this.random(16);
    const boot = this.members.get(name)?.boot ?? 0;
    const empty = { events: [], forgotten: [], destroyed: [], lookedBack: [] };
    this.members.set(name, { name, disk, storeId, shareSets, driver: undefined, core: undefined, boot, ...empty });
  }

  #reconnect(name: string): void {
    for (const peer of this.members.keys()) {
      if (peer === name) continue;
      this.#disconnect(name, peer);
      this.#queue.push(() => this.#connect(name, peer));
    }
  }

  /** All connections break, with what is under way on them. New ones follow at once. */
  cut(): void {
    const names = [...this.members.keys()];
    const pairs = names.flatMap((a) => names.filter((b) => a < b).map((b) => [a, b] as const));
    for (const [a, b] of pairs) this.#disconnect(a, b);
    for (const [a, b] of pairs) this.#queue.push(() => this.#connect(a, b));
  }

  #connect(a: string, b: string): void {
    const key = linkOf(a, b);
    if (this.#links.has(key) || this.member(a).core === undefined || this.member(b).core === undefined) return;
    const link = this.#draw(2 ** 30);
    this.#links.set(key, link);
    this.member(a).driver?.run((core) => core.peerConnected({ peer: b, connectionId: `${link}` }));
    this.member(b).driver?.run((core) => core.peerConnected({ peer: a, connectionId: `${link}` }));
  }

  #disconnect(a: string, b: string): void {
    const link = this.#links.get(linkOf(a, b));
    if (link === undefined) return;
    this.#links.delete(linkOf(a, b));
    this.#queue.push(() =>
      this.member(a).driver?.run((core) => core.peerDisconnected({ peer: b, connectionId: `${link}` })),
    );
    this.#queue.push(() =>
      this.member(b).driver?.run((core) => core.peerDisconnected({ peer: a, connectionId: `${link}` })),
    );
  }
}

export function voteOf(height: bigint, block = 1, round = 0): Uint8Array {
  const timestamp = { seconds: 1n, nanos: 0 };
  return encodeVoteSignBytes({ type: 'prevote', height, round, blockId: blockOf(block), timestamp, chainId: CHAIN });
}

function linkOf(a: string, b: string): string {
  return [a, b].sort().join('-');
}

/**
 * The ceremony that passes the keys from one epoch to the next (`core/src/epochs/README.md`).
 * Dealers deal new shares while the old epoch signs. When enough new members hold theirs, the old
 * members agree to end the old epoch, and close it. With t closings, a new member begins the next
 * epoch.
 *
 * A peer can cause none of this. This cosigner's operator authorises a change, and withdraws from
 * it. Only when t others have passed the key on, this cosigner follows them.
 */

import { isProblem, type Problem } from '@quorumsign/base';
import { equalBytes } from '@quorumsign/sign-state';
import type {
  Ceremony as CeremonyMessage,
  ChangeRecord,
  EpochChange,
  KnownChange,
} from '../../gen/cosigner/cosigner.js';
import { NOTHING } from '../../signing/bytes.js';
import { badInput, droppedFor } from '../../signing/errors.js';
import { believedTogether } from '../../signing/fence/fence-rule.js';
import { Periodic } from '../../signing/periodic.js';
import { isGivenUp, withCurrent, withoutChange, withStart } from '../planning/change-record.js';
import { epochOf, isRenewed, type NamedChange, nameChange } from '../planning/epoch-change.js';
import { Agreements } from '../proofs/agreements.js';
import { Closings } from '../proofs/closings.js';
import { KnownHolders } from '../proofs/known-holders.js';
import { isParty, problemOfAuthorisation } from './authorisation.js';
import type { CeremonyDeps, NextEpoch } from './ceremony-deps.js';
import { isComplete } from './ceremony-rules.js';
import { type CeremonyContext, PeerStates } from './ceremony-state.js';
import { Follower, isDecided, isEnding } from './follower.js';
import { FormerChanges } from './former-changes.js';
import { type PartyProgress, progressOf } from './progress.js';
import { dealToSelf, type UnderWay, withRoles, workerOf } from './roles.js';
import { StartProof } from './start-proof.js';

/** Pause between two reports of this cosigner's state, if nothing changes. */
const TELL_MS = 100;
/**
 * To verify a deal takes milliseconds. After an invalid one, a peer is not listened to for a while.
 */
const REFUSED_MS = 1000;
const BEGINNING = 'the next epoch begins here at this moment; try again';

export class Ceremony {
  readonly #deps: CeremonyDeps;
  #record: ChangeRecord;
  #durable: ChangeRecord;
  #underWay: UnderWay | undefined;
  /** When each peer last sent something invalid. */
  readonly #refusedMs = new Map<string, number>();
  readonly #startProof: StartProof;
  readonly #former: FormerChanges;
  readonly #follower: Follower;
  readonly #tell: Periodic;
  /** The next epoch is on its way to the disk. */
  #isBeginning = false;
  /** Members that say that this epoch is over, because they were recovered. */
  readonly #recoveredBy = new Set<string>();

  constructor(deps: CeremonyDeps, restored: ChangeRecord) {
    this.#deps = deps;
    this.#tell = new Periodic(TELL_MS, deps.monotonicMs());
    this.#record = restored;
    this.#durable = restored;
    this.#startProof = new StartProof(deps, () => this.#durable);
    this.#former = new FormerChanges(deps, () => this.#durable);
    this.#follower = new Follower(deps, {
      record: () => this.#record,
      underWay: () => this.#underWay,
      follow: (named, holders) => this.#makeCurrent(named, { holders }),
    });
    this.#underWay = this.#takeCurrent();
  }

  /** The current change. */
  get named(): NamedChange | undefined {
    return this.#underWay?.named;
  }

  get record(): ChangeRecord {
    return this.#record;
  }

  /** Whether an operator has withdrawn this cosigner from the current change. That is on disk. */
  get isWithdrawn(): boolean {
    const underWay = this.#underWay;
    return this.#isOnDisk() && underWay?.record().authorised === false && !underWay.durable().authorised;
  }

  /** Members of the next epoch that are known to be in it. */
  get begun(): readonly string[] {
    const underWay = this.#underWay;
    if (underWay === undefined) return [];
    const begun = this.#begun(underWay);
    return underWay.named.change.members.map(({ name }) => name).filter((name) => begun.has(name));
  }

  /** How far each party of the current change is. */
  get progress(): PartyProgress[] {
    const self = { name: this.#deps.name, holds: this.#underWay?.receiver?.held !== undefined };
    return this.#underWay === undefined ? [] : progressOf(this.#underWay, self);
  }

  /**
   * Whether another change may follow: this one is withdrawn from, or its epoch has begun at t′
   * members.
   */
  get isSettled(): boolean {
    const underWay = this.#underWay;
    if (underWay === undefined) return true;
    if (underWay.isBegun()) return this.begun.length >= underWay.named.change.threshold;
    return !underWay.record().authorised && !isEnding(underWay, this.#record, this.#deps.closedFor());
  }

  /**
   * An operator authorises this change.
   *
   * @param durable - called when that is on disk
   * @returns why it cannot be authorised
   */
  authorise(change: EpochChange, durable: () => void): string | undefined {
    const named = nameChange(change, this.#deps.sha256);
    const isCurrent = this.named?.id === named.id;
    if (this.#isBeginning) return BEGINNING;
    if (this.#deps.shareSet()?.epoch.name === epochOf(change, named.id).name) {
      // The other members have begun it, and this cosigner has followed them.
      durable();
      return undefined;
    }
    if (!isCurrent || this.#underWay?.record().authorised === false) {
      const problem = problemOfAuthorisation(named, {
        name: this.#deps.name,
        cluster: this.#deps.cluster,
        frost: this.#deps.frost,
        shareSet: this.#deps.shareSet(),
        endsWith: this.#record.agreed.toHex() || this.#deps.closedFor(),
        left: this.#record.left,
        isGivenUp: isGivenUp(this.#record, named),
        underWay: this.isSettled || isCurrent ? undefined : this.named,
      });
      if (problem !== undefined) return problem;
    }
    this.#makeCurrent(named, { authorised: true }, durable);
    return undefined;
  }

  /**
   * An operator withdraws this cosigner from the change: it does nothing more for it. If the
   * members agree on the change at this moment all the same, this cosigner follows them.
   *
   * @param durable - called when that is on disk
   * @returns why it must not withdraw
   */
  withdraw(durable: () => void): string | undefined {
    const underWay = this.#underWay;
    if (underWay === undefined) return 'no change of epoch is under way';
    const { epoch } = underWay.named.change;
    if (this.#isBeginning) return BEGINNING;
    if (underWay.isBegun()) return `epoch ${epoch} has begun here: there is no way back; make a change from it`;
    if (isEnding(underWay, this.#record, this.#deps.closedFor()))
      return `epoch ${epoch - 1} ends, and epoch ${epoch} begins by itself; make a change from it`;
    underWay.write({ ...underWay.record(), authorised: false }, durable);
    return undefined;
  }

  connected(peer: string): void {
    this.#startProof.connected(peer);
    if (this.#isOnDisk()) this.#underWay?.reporter.tell(peer);
  }

  disconnected(peer: string): void {
    this.#underWay?.peers.disconnected(peer);
    this.#underWay?.dealer?.disconnected(peer);
    this.#underWay?.reporter.disconnected(peer);
  }

  /** A peer reports its state, deals, or passes something on. @throws Problem `peer-input` */
  take(peer: string, message: CeremonyMessage): void {
    const nowMs = this.#deps.monotonicMs();
    if (nowMs - (this.#refusedMs.get(peer) ?? Number.NEGATIVE_INFINITY) < REFUSED_MS) return;
    if (message.recovered !== undefined) this.#hearRecovered(peer, message.recovered.name.toHex());
    try {
      if (message.end !== undefined) this.#follower.learnEnd(message.end, message);
      const underWay = this.#underWay;
      if (underWay === undefined || !equalBytes(underWay.named.idBytes, message.change)) {
        if (message.state?.over !== false) return;
        this.#startProof.askedFor(peer, message.change, message.state.begun);
        this.#former.askedFor(peer, message.change);
        return;
      }
      if (!isParty(underWay.named, peer)) return;
      this.#hear(underWay, peer, message);
    } catch (error) {
      if (isProblem(error, 'peer-input')) this.#refuse(peer, error);
      throw error;
    }
    this.advance();
  }

  #refuse(peer: string, { message }: Problem): void {
    this.#refusedMs.set(peer, this.#deps.monotonicMs());
    this.#underWay?.peers.refuse(peer, message);
  }

  /** Whether {@link work} has something to do. */
  get hasWork(): boolean {
    return this.#underWay !== undefined && workerOf(this.#underWay) !== undefined;
  }

  /** Does the curve work for one key (`sliced.ts`). */
  work(): void {
    const underWay = this.#underWay;
    const worker = underWay && workerOf(underWay);
    if (worker === undefined) return;
    const peer = underWay?.receiver?.verifies;
    try {
      worker.work();
    } catch (error) {
      if (!isProblem(error, 'peer-input') || peer === undefined || peer === this.#deps.name) throw error;
      this.#refuse(peer, error);
      this.#deps.event({ kind: 'bad-ceremony', peer, ...droppedFor(error) });
    }
    this.advance();
  }

  /** The peer says that this epoch was recovered. A liar may say so, too. */
  #hearRecovered(peer: string, epochName: string): void {
    const { epoch, members, threshold } = this.#deps.shareSet() ?? { members: [], threshold: 0 };
    if (epoch?.name !== epochName || !members.some(({ name }) => name === peer)) return;
    this.#recoveredBy.add(peer);
    if (this.#recoveredBy.size >= believedTogether(members.length, threshold))
      this.#deps.stop(`${[...this.#recoveredBy].join(' and ')} were recovered without this store`);
  }

  /** A peer is still in another epoch. */
  heardFromElsewhere(peer: string, epochName: string): void {
    if (!this.#underWay?.reporter.hasJustTold(peer, epochName)) this.#startProof.heardFrom(peer, epochName);
  }

  /** Time until its next tick does something, ms. */
  get quietMs(): number {
    return this.#tell.leftMs(this.#deps.monotonicMs());
  }

  tick(): void {
    if (!this.#tell.isDue(this.#deps.monotonicMs()) || this.#underWay === undefined) return;
    this.#tellAll();
    this.advance();
  }

  /** The shares of an epoch are on disk. */
  kept(epochName: string): void {
    this.#underWay?.receiver?.kept(epochName);
  }

  /** Does everything that can be done now. */
  advance(): void {
    this.#follower.followLog();
    const underWay = this.#underWay;
    if (underWay === undefined || !this.#isOnDisk()) return;
    const { dealer, receiver, closer, beginning, named, record, isBegun } = underWay;
    if (record().authorised || isBegun()) {
      dealer?.advance();
      dealToSelf(underWay, this.#deps.name);
      receiver?.advance();
    }
    closer?.advance();
    beginning?.advance();
    // New members can claim anything. Only t old members can prove that their epoch ends.
    if (!isBegun() && !isDecided(underWay)) return;
    if (isComplete(named.change, this.#begun(underWay)) || this.#isReplaced(underWay)) this.#complete(underWay);
    else if (this.#isForgetful(underWay))
      this.#deps.stop(
        `the others are done with the change to epoch ${named.change.epoch}, and this store has missed it`,
      );
  }

  /**
   * The others have heard that this cosigner had begun the epoch too. So its disk was emptied or
   * put back.
   */
  #isForgetful({ named: { change }, peers, isBegun, receiver }: UnderWay): boolean {
    const { name } = this.#deps;
    if (isBegun() || receiver === undefined || receiver.statement !== undefined) return false;
    const others = change.members.filter((member) => member.name !== name && peers.of(member.name)?.complete === true);
    return others.length >= believedTogether(change.members.length, change.threshold);
  }

  #hear(underWay: UnderWay, peer: string, { state, deal, agreements, closings }: CeremonyMessage): void {
    const { named, peers, receiver } = underWay;
    for (const agreement of agreements) underWay.agreements.add(agreement);
    for (const closing of closings) underWay.closings.add(closing);
    if (state !== undefined) {
      const known = this.#deps.peerStores().get(peer);
      // In the next epoch, the fence knows only the new store.
      const isNew = isRenewed(named.change, peer) && !underWay.isBegun();
      if (isNew && known !== undefined && equalBytes(known.store, state.position?.store ?? NOTHING))
        throw badInput('STATE_REFUSED', 'expected its new store, found the old one');
      const member = named.change.members.find(({ name }) => name === peer);
      if (state.holds !== undefined && member !== undefined) underWay.holders.hear(member.identifier, state.holds);
      peers.heard(peer, state, isNew ? undefined : known);
    }
    if (deal !== undefined && underWay.record().authorised) receiver?.receive(peer, deal);
  }

  /** This is the old store of a member that has got a new one, and the next epoch can sign. */
  #isReplaced({ named: { change }, peers, isBegun }: UnderWay): boolean {
    const isOld = this.#deps.shareSet() !== undefined && !isBegun() && isRenewed(change, this.#deps.name);
    return isOld && peers.begun.size >= change.threshold;
  }

  #begun({ peers, isBegun }: UnderWay): ReadonlySet<string> {
    return isBegun() ? new Set([...peers.begun, this.#deps.name]) : peers.begun;
  }

  /** Takes part in a change from now on. */
  #makeCurrent(named: NamedChange, part: Partial<KnownChange>, durable?: () => void): void {
    this.#record = withCurrent(this.#record, named, part, this.#deps.sha256);
    if (this.named?.id !== named.id) this.#underWay = this.#takeCurrent();
    this.#write(this.#record, durable);
  }

  /** Creates this cosigner's roles in the current change. */
  #takeCurrent(): UnderWay | undefined {
    const current = this.#record.changes.at(-1);
    if (current?.change === undefined) return undefined;
    const named = nameChange(current.change, this.#deps.sha256);
    const { change, idBytes } = named;
    const { start } = this.#record;
    const isStart = start?.end?.change !== undefined && nameChange(start.end.change, this.#deps.sha256).id === named.id;
    const context: CeremonyContext = {
      named,
      peers: new PeerStates(),
      holders: new KnownHolders(named, this.#deps, isStart ? start.end?.holders : current.holders),
      agreements: new Agreements(named, this.#deps, current.agreements),
      closings: new Closings(named, this.#deps, isStart ? start.closings : []),
      record: () => this.#record.changes.at(-1) ?? current,
      durable: () => this.#durable.changes.at(-1) ?? current,
      write: (record, durable) =>
        this.#write({ ...this.#record, changes: [...this.#record.changes.slice(0, -1), record] }, durable),
      isBegun: () => this.#deps.shareSet()?.epoch.name === epochOf(change, named.id).name,
      hasAgreed: () => equalBytes(this.#durable.agreed, idBytes),
      agree: () => {
        if (this.#record.agreed.length > 0) return;
        this.#write({ ...this.#record, agreed: idBytes });
      },
      changed: () => {
        if (this.named?.id !== named.id) return;
        this.#tellAll();
        this.advance();
      },
    };
    return withRoles(this.#deps, context, (next, written) => this.#begin(next, written));
  }

  /** The next epoch begins here. */
  #begin(next: Omit<NextEpoch, 'record'>, durable: () => void): void {
    const record = withStart(this.#record, next.start);
    this.#record = record;
    this.#isBeginning = true;
    this.#deps.begin({ ...next, record }, () => {
      this.#isBeginning = false;
      durable();
      this.#written(record);
    });
  }

  /** Nobody needs anything from this cosigner any more. */
  #complete({ named, isBegun, reporter }: UnderWay): void {
    const hasBegun = isBegun();
    const record = withoutChange(this.#record, named, hasBegun);
    this.#deps.event({ kind: 'epoch', what: 'complete', epoch: named.change.epoch });
    reporter.tellAll();
    this.#record = record;
    this.#underWay = undefined;
    this.#deps.leaveOldEpoch(named.change, record, hasBegun, () => this.#written(record));
  }

  #tellAll(): void {
    if (this.#isOnDisk()) this.#underWay?.reporter.tellAll();
  }

  #write(record: ChangeRecord, durable: () => void = () => {}): void {
    this.#record = record;
    this.#deps.write(record, () => {
      this.#durable = record;
      durable();
      this.#written(record);
    });
  }

  #written(record: ChangeRecord): void {
    this.#durable = record;
    this.#tellAll();
    this.advance();
  }

  /** Whether the current change is on disk. There may still be the record of the one before. */
  #isOnDisk(): boolean {
    return this.#underWay !== undefined && this.#durable.changes.at(-1)?.change === this.#underWay.named.change;
  }
}

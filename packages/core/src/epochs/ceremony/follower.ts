/**
 * Follows the other members when they end the epoch, also without this cosigner's operator. The log
 * says with which change, and t members that agree on one say it, too.
 */

import { equalBytes } from '@quorumsign/sign-state';
import type {
  Ceremony as CeremonyMessage,
  ChangeRecord,
  EpochChange,
  EpochEnd,
  Holders,
} from '../../gen/cosigner/cosigner.js';
import type { KeyShareSet } from '../../signing/types.js';
import { findChange, isGivenUp } from '../planning/change-record.js';
import { type NamedChange, nameChange, problemOfChains } from '../planning/epoch-change.js';
import { Agreements } from '../proofs/agreements.js';
import { Closings } from '../proofs/closings.js';
import { KnownHolders, readEnd } from '../proofs/known-holders.js';
import type { CeremonyDeps } from './ceremony-deps.js';
import type { CeremonyContext } from './ceremony-state.js';

interface Followed {
  record(): ChangeRecord;
  /** The current change. */
  underWay(): CeremonyContext | undefined;
  /** This cosigner takes part in a change from now on. */
  follow(named: NamedChange, holders: Holders): void;
}

export class Follower {
  readonly #deps: CeremonyDeps;
  readonly #followed: Followed;
  /** The change that the log ends with. It is looked at after every frame, but hashed only once. */
  #inLog: NamedChange | undefined;
  /** The last change of which the operator was told that it has other keys. */
  #toldOf = '';

  constructor(deps: CeremonyDeps, followed: Followed) {
    this.#deps = deps;
    this.#followed = followed;
  }

  /** The log says how this epoch ends. */
  followLog(): void {
    const end = this.#deps.end();
    if (end?.change === undefined || end.holders === undefined || this.#deps.closedFor() !== '') return;
    const underWay = this.#followed.underWay();
    // The agreement of t members counts more than this log. A lying leader may have altered it.
    if (underWay !== undefined && !underWay.isBegun() && isDecided(underWay)) return;
    if (this.#inLog?.change !== end.change) this.#inLog = nameChange(end.change, this.#deps.sha256);
    const named = this.#inLog;
    const { agreed } = this.#followed.record();
    if (agreed.length > 0 && !equalBytes(agreed, named.idBytes)) return;
    if (underWay?.named.id !== named.id) this.#followed.follow(named, end.holders);
    else underWay.holders.learn(end.holders);
  }

  /**
   * A peer says how an epoch ends. If t of its members agree on another change than the current
   * one, this cosigner follows them.
   *
   * @throws Problem `peer-input`
   */
  learnEnd(end: EpochEnd, { change: id, agreements, closings }: CeremonyMessage): void {
    const { change, holders } = end;
    const underWay = this.#followed.underWay();
    if (underWay?.named.id === id.toHex()) {
      if (holders !== undefined) underWay.holders.learn(holders);
      if (!underWay.isBegun()) this.#deps.proposeEnd(end);
      return;
    }
    if (change === undefined || holders === undefined || this.#deps.closedFor() !== '') return;
    const named = nameChange(change, this.#deps.sha256);
    // The end of an epoch that this cosigner has already left is no news.
    if (named.id !== id.toHex() || change.epoch <= this.#followed.record().left + 1) return;
    const shareSet = this.#deps.shareSet();
    const record = this.#followed.record();
    const isKnown = findChange(record, named, this.#deps.sha256) !== undefined || isGivenUp(record, named);
    if (!isKnown) this.#tellOtherKeys(shareSet, named);
    if (!isKnown && readEnd(end, commonOf(shareSet, named), this.#deps) === undefined) return;
    new KnownHolders(named, this.#deps, undefined).learn(holders);
    const agreed = new Agreements(named, this.#deps, agreements);
    const closed = new Closings(named, this.#deps, closings);
    if (isDecided({ named, agreements: agreed, closings: closed })) this.#followed.follow(named, holders);
    // A member asks the leader to end the epoch.
    else if (isKnown || commonOf(shareSet, named)?.chains.length === shareSet?.chains.length)
      this.#deps.proposeEnd(end);
  }

  /** Only the leader can end the epoch, and it does not if it has other keys than the change. */
  #tellOtherKeys(shareSet: KeyShareSet | undefined, { change, id }: NamedChange): void {
    const { name } = this.#deps;
    if (shareSet?.epoch.name !== change.from.toHex() || this.#deps.leader() !== name || this.#toldOf === id) return;
    const idsOf = ({ chains }: KeyShareSet | EpochChange) => chains.map(({ chainId }) => chainId);
    const problem = problemOfChains(idsOf(shareSet), idsOf(change));
    if (problem === undefined) return;
    this.#toldOf = id;
    const reason = `the change waits while this cosigner leads (quorumsign leader transfer lets it go on), because ${problem}`;
    this.#deps.event({ kind: 'bad-ceremony', peer: name, reason });
  }
}

/**
 * Whether the old members are about to end their epoch with this change, as far as this cosigner
 * knows.
 */
export function isEnding(underWay: CeremonyContext, { agreed }: ChangeRecord, closedFor: string): boolean {
  const { named } = underWay;
  return equalBytes(agreed, named.idBytes) || closedFor === named.id || isDecided(underWay);
}

/** Whether t old members agree on a change, or have closed their epoch for it. */
export function isDecided({
  named: { change },
  agreements,
  closings,
}: Pick<CeremonyContext, 'named' | 'agreements' | 'closings'>): boolean {
  return agreements.areEnough || closings.size >= change.fromThreshold;
}

/**
 * Without chains that were added on this cosigner alone. They must not keep it from following t
 * others.
 */
function commonOf(shareSet: KeyShareSet | undefined, { change }: NamedChange): KeyShareSet | undefined {
  if (shareSet === undefined) return undefined;
  const isCommon = (chainId: string) => change.chains.some((each) => each.chainId === chainId);
  return { ...shareSet, chains: shareSet.chains.filter(({ chainId }) => isCommon(chainId)) };
}

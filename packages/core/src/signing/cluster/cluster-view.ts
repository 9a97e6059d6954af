/**
 * Who can sign what, and how fast, as far as this cosigner knows. There is one record for each
 * member. Requests, signer sets, the leader policy and the status all read it here.
 *
 * A member announces only facts about itself. They decide whether it is asked and who leads. They
 * never release a share, hold a chain or move this cosigner to another reset number.
 */

import type { CurrentLife, CurrentLives, Frame, ServedChainIds } from '../../gen/cosigner/cosigner.js';
import type { OwnResets } from '../resets/chain-resets.js';
import type { Ailment, ResetMismatch, SickMember, Signers } from '../status-types.js';
import type { CoreChain, CoreOptions, Priority } from '../types.js';
import { Ailments, type Circumstances, HUNG_MS } from './ailments.js';
import type { Delays } from './vitals.js';

/** A member is near the nodes for this long after one of its nodes has asked. */
const NEAR_MS = 10_000;
/** An honest leader gives useless answers too at times, so distrust has to end. */
const DISTRUST_MS = 600_000;
/** A difference in speed that may be chance. */
const SLOWER_MS_MAX = 10;
/** No distance on Earth explains a longer round trip. */
const FAR_MS_MAX = 1000;
/** A list has at most 2^12 chains. So one chain outweighs all those of a lower priority. */
const WORTH: Readonly<Record<Priority, number>> = { low: 1, normal: 2 ** 13, high: 2 ** 26 };

export type CanSign =
  | { readonly ok: true }
  | { readonly ok: false; readonly reason: 'AWAY' | 'NOT_ADMITTED' | 'NOT_SERVED' | 'OTHER_RESET_NUMBER' | 'HELD' };

const CAUSES: Partial<Record<Extract<CanSign, { ok: false }>['reason'], string>> = {
  NOT_SERVED: 'does not serve it: give that cosigner its entry and key share',
  OTHER_RESET_NUMBER: 'has another reset number than the cosigners that can sign it',
  HELD: 'holds it: quorumsign status on that cosigner says why',
};

/** A connected and admitted member, as the leader policy compares it. */
export interface Member {
  readonly name: string;
  readonly isTrusted: boolean;
  /** The chains that would be signed if it led, each weighted by its priority. */
  readonly worth: number;
  /** The same for the chains that would wait for no sidelined member. */
  readonly healthyWorth: number;
  readonly isSidelined: boolean;
  /** Its delay is known, and about as short as any. */
  readonly isQuick: boolean;
  /** Nodes ask through it, and it is not known to lack a connection. */
  readonly isNear: boolean;
}

/** What other parts of this cosigner know first hand. The view reads it there, and keeps no copy. */
export interface ClusterViewDeps {
  readonly options: Pick<CoreOptions, 'name' | 'members' | 'threshold'>;
  readonly chains: ReadonlyMap<string, Pick<CoreChain, 'priority'>>;
  readonly resets: OwnResets;
  nowMs(): number;
  isHeld(chainId: string): boolean;
  isConnected(peer: string): boolean;
  /** Whether the others have admitted a member's store. Until then it neither signs nor leads. */
  isAdmitted(member: string): boolean;
  delays(member: string): Delays | undefined;
}

interface MemberRecord {
  /** Undefined: it is away. It may then serve any chain. */
  served: Pick<ReadonlySet<string>, 'has' | 'keys'> | undefined;
  /** Those that are not normal. Undefined: it is away. */
  priorities?: ReadonlyMap<string | undefined, Priority> | undefined;
  /** Only the chains that it has reset. */
  resets: ReadonlyMap<string, CurrentLife>;
  /** What its last note of each served chain said. */
  readonly held: Map<string, boolean>;
  askedMs: number;
  reachesAll: boolean;
}

export class ClusterView {
  readonly #deps: ClusterViewDeps;
  readonly #self: string;
  readonly #names: readonly string[];
  readonly #records = new Map<string, MemberRecord>();
  readonly #ailments: Ailments;
  #distrusted: { readonly name: string; readonly untilMs: number } | undefined;

  constructor(deps: ClusterViewDeps) {
    const { options, chains, resets } = deps;
    this.#deps = deps;
    this.#self = options.name;
    this.#names = options.members.map(({ name }) => name);
    this.#ailments = new Ailments({
      ...deps,
      delays: (name) => (this.#takesPart(name) ? deps.delays(name) : undefined),
    });
    for (const { name } of options.members) {
      const isSelf = name === options.name;
      this.#records.set(name, {
        served: isSelf ? chains : undefined,
        resets: byChain(isSelf ? resets.sent : undefined),
        held: new Map(),
        askedMs: Number.NEGATIVE_INFINITY,
        reachesAll: true,
      });
    }
  }

  /** Reads what a peer announces in a frame. */
  heard(peer: string, { served, pauses }: Pick<Frame, 'served' | 'pauses'>): void {
    const record = this.#records.get(peer);
    if (record === undefined) return;
    if (served !== undefined) {
      record.served = new Set(served.chainIds);
      record.priorities = prioritiesOf(served);
      for (const chainId of record.held.keys()) if (!record.served.has(chainId)) record.held.delete(chainId);
    }
    // Notes of other chains are dropped, so that a Byzantine peer cannot fill the memory.
    for (const { pause, holdsBack } of pauses?.notes ?? [])
      if (pause !== undefined && record.served?.has(pause.chainId)) record.held.set(pause.chainId, holdsBack);
  }

  /**
   * A peer has sent the position of its store, and its resets with it.
   *
   * @returns the chains that it has reset since it was last heard
   */
  heardResets(peer: string, resets: CurrentLives | undefined): string[] {
    const record = this.#records.get(peer);
    if (record === undefined) return [];
    const before = record.resets;
    record.resets = byChain(resets);
    return (resets?.chains ?? []).flatMap(({ chainId, resets: count }) =>
      (before.get(chainId)?.resets ?? 0) === count ? [] : chainId,
    );
  }

  /** A node has asked through a member. @param reachesAll - as in `Origin`; undefined: not said */
  nodeAsked(member: string, reachesAll?: boolean): void {
    const record = this.#records.get(member);
    if (record === undefined) return;
    record.askedMs = this.#deps.nowMs();
    record.reachesAll = reachesAll ?? record.reachesAll;
  }

  /** Only one member is distrusted at a time. So one of a chain's t signers can always be made leader. */
  distrust(name: string): void {
    this.#distrusted = { name, untilMs: this.#deps.nowMs() + DISTRUST_MS };
  }

  /** The peer may come back with other chains. Its resets stay, to show a reset in between. */
  disconnected(peer: string): void {
    const record = this.#records.get(peer);
    if (record === undefined) return;
    record.served = undefined;
    record.held.clear();
    record.priorities = undefined;
    this.#ailments.forget(peer);
    record.askedMs = Number.NEGATIVE_INFINITY;
  }

  /** Decides anew which members are sick. */
  judge(circumstances: Circumstances): void {
    this.#ailments.judge(circumstances);
  }

  ailment(member: string): Ailment | undefined {
    return this.#ailments.of(member);
  }

  /** Whether a member is sick, and t much quicker ones can do its work; with a chain, sign that chain. */
  isSidelined(member: string, chainId?: string): boolean {
    return this.#canReplace(this.#ailments.standIns(member), member, chainId);
  }

  /** Whether this cosigner's links stall at this moment, and t others could sign. It is no verdict yet. */
  isOutOfReach(chainId: string): boolean {
    return this.#canReplace(this.#ailments.beyondReach(this.#self), this.#self, chainId);
  }

  /** It looks at every chain, so it is too slow for a single request. */
  sick(): SickMember[] {
    return this.#ailments.all().map((each) => {
      const { name } = each;
      const standIns = this.#ailments.standIns(name);
      const isNeeded =
        !this.#canReplace(standIns, name) ||
        this.#signable(name).some((chainId) => !this.#canReplace(standIns, name, chainId));
      return { ...each, needed: isNeeded };
    });
  }

  /** A member whose disk hangs gives no share, so it is nobody's signer. */
  signers(chainIds: Iterable<string> = this.#deps.chains.keys()): Signers {
    const members = this.#names.filter((name) => this.#takesPart(name));
    const healthy = members.filter((name) => {
      const ailment = this.ailment(name);
      return ailment === undefined || (ailment.cause === 'link' && ailment.delayMs <= FAR_MS_MAX);
    });
    const writing = members.filter((name) => (this.#deps.delays(name)?.diskMs ?? 0) < HUNG_MS);
    const groups = new Map<string, { members: string[]; chainIds: string[] }>();
    for (const chainId of chainIds) {
      const able = writing.filter((name) => this.canSign(name, chainId).ok);
      const key = able.join();
      const group = groups.get(key) ?? { members: able, chainIds: [] };
      group.chainIds.push(chainId);
      groups.set(key, group);
    }
    return { healthy, groups: [...groups.values()] };
  }

  /** What a vote would wait for if this member led; undefined: not known. */
  delayMs(member: string): number | undefined {
    return this.#ailments.delayMs(member);
  }

  /** Whether a member would give a share of a chain to a leader; by default, to this cosigner. */
  canSign(member: string, chainId: string, leader: string = this.#self): CanSign {
    if (!this.#isPresent(member)) return { ok: false, reason: 'AWAY' };
    if (!this.#deps.isAdmitted(member)) return { ok: false, reason: 'NOT_ADMITTED' };
    if (!this.mayServe(member, chainId)) return { ok: false, reason: 'NOT_SERVED' };
    if (this.#resetNumber(member, chainId) !== this.#resetNumber(leader, chainId))
      return { ok: false, reason: 'OTHER_RESET_NUMBER' };
    return this.#holds(member, chainId) ? { ok: false, reason: 'HELD' } : { ok: true };
  }

  /** Whether a healthy peer could serve a node of this chain. */
  hasStandIn(chainId: string): boolean {
    return this.#names.some((name) => name !== this.#self && !this.ailment(name) && this.canSign(name, chainId).ok);
  }

  /** Whether a chain would be signed if this member led: it can sign, and so can t − 1 others. */
  isSignable(leader: string, chainId: string, among: readonly string[] = this.#names): boolean {
    if (!among.includes(leader) || !this.canSign(leader, chainId, leader).ok) return false;
    let missing = this.#deps.options.threshold - 1;
    for (const name of among) if (missing > 0 && name !== leader && this.canSign(name, chainId, leader).ok) missing--;
    return missing === 0;
  }

  /** Whether a leader cannot sign a chain that would be signed under another one. */
  needsOtherLeader(leader: string, chainId: string): boolean {
    return !this.isSignable(leader, chainId) && this.#names.some((name) => this.isSignable(name, chainId));
  }

  /** Whether that is so for any chain. It is much cheaper than {@link candidates}. */
  leavesChainsOut(leader: string): boolean {
    return [...this.#chainIds()].some((chainId) => this.needsOtherLeader(leader, chainId));
  }

  /** The members that could lead, in the order of the configuration. */
  candidates(): Member[] {
    const nowMs = this.#deps.nowMs();
    const healthy = this.#names.filter((name) => !this.isSidelined(name));
    const delayOf = (name: string): number =>
      Math.max(this.delayMs(name) ?? Number.POSITIVE_INFINITY, this.#deps.delays(name)?.latestMs ?? 0);
    const quickMs = 2 * Math.min(...this.#names.map(delayOf)) + SLOWER_MS_MAX;
    const worthOf = this.#scale();
    return [...this.#records]
      .filter(([name]) => this.#takesPart(name))
      .map(([name, { askedMs, reachesAll }]) => ({
        name,
        isTrusted: this.#distrusted?.name !== name || nowMs >= this.#distrusted.untilMs,
        worth: worthOf(this.#signable(name)),
        healthyWorth: worthOf(this.#signable(name, healthy)),
        isSidelined: !healthy.includes(name),
        isQuick: delayOf(name) < quickMs,
        isNear: reachesAll && nowMs - askedMs < NEAR_MS,
      }));
  }

  mayServe(member: string, chainId: string): boolean {
    return this.#records.get(member)?.served?.has(chainId) ?? true;
  }

  /** @returns why a chain is not signed under this leader; undefined: the leader is not the cause */
  leaderProblem(leader: string | undefined, chainId: string): string | undefined {
    if (leader === undefined || !this.needsOtherLeader(leader, chainId)) return undefined;
    const verdict = this.canSign(leader, chainId, leader);
    // If it could give its own share, the chain's signers have another reset number.
    const cause = CAUSES[verdict.ok ? 'OTHER_RESET_NUMBER' : verdict.reason];
    return cause && `${chainId} is not signed, because the leader ${leader} ${cause}`;
  }

  /** @returns why no leader could have the chain signed; undefined: t members may serve it */
  shortage(chainId: string): string | undefined {
    const { threshold } = this.#deps.options;
    const lacking = this.#names.filter((name) => !this.mayServe(name, chainId));
    if (this.#names.length - lacking.length >= threshold) return undefined;
    return `${chainId} needs ${threshold} cosigners, and is not served by ${lacking.join(' and ')}: give them its entry and key share, or remove it here`;
  }

  /** Whether a member has this cosigner's reset number of a chain. */
  hasSameResetNumber(member: string, chainId: string): boolean {
    return this.#resetNumber(member, chainId) === this.#resetNumber(this.#self, chainId);
  }

  /** @returns undefined if all connected peers have this cosigner's reset number of the chain */
  mismatch(chainId: string): ResetMismatch | undefined {
    if (this.#names.every((name) => this.hasSameResetNumber(name, chainId) || !this.#isPresent(name))) return undefined;
    const { threshold } = this.#deps.options;
    const present = this.#names.filter((name) => this.#isPresent(name)).sort();
    const resets = present.map((cosigner) => ({ cosigner, resetNumber: this.#resetNumber(cosigner, chainId) }));
    const signsHere = present.filter((name) => this.hasSameResetNumber(name, chainId)).length >= threshold;
    return { chainId, threshold, resets, signsHere };
  }

  #canReplace(standIns: readonly string[], member: string, chainId?: string): boolean {
    const able = chainId === undefined ? standIns : standIns.filter((name) => this.canSign(name, chainId, member).ok);
    return able.length >= this.#deps.options.threshold;
  }

  #signable(leader: string, among?: readonly string[]): string[] {
    const chainIds = this.#records.get(leader)?.served?.keys() ?? this.#chainIds();
    return [...chainIds].filter((chainId) => this.isSignable(leader, chainId, among));
  }

  /**
   * Weighs chains. All members must agree on that, or the leadership would go back and forth. So a chain
   * has the highest priority that any member gives it.
   */
  #scale(): (chainIds: readonly string[]) => number {
    const worths = new Map(
      [...this.#deps.chains].map(([chainId, { priority = 'normal' }]) => [chainId, WORTH[priority]]),
    );
    for (const [name, { served, priorities }] of this.#records) {
      if (name === this.#self || !this.#takesPart(name)) continue;
      for (const chainId of served?.keys() ?? [])
        worths.set(chainId, Math.max(worths.get(chainId) ?? 0, WORTH[priorities?.get(chainId) ?? 'normal']));
    }
    return (chainIds) => chainIds.reduce((sum, chainId) => sum + (worths.get(chainId) ?? 0), 0);
  }

  #takesPart(member: string): boolean {
    return this.#isPresent(member) && this.#deps.isAdmitted(member);
  }

  #isPresent(member: string): boolean {
    return member === this.#self || this.#deps.isConnected(member);
  }

  #resetNumber(member: string, chainId: string): number {
    return this.#records.get(member)?.resets.get(chainId)?.life ?? 0;
  }

  /** A hold is meant for the whole cluster. So a peer shares this cosigner's hold until it says otherwise. */
  #holds(member: string, chainId: string): boolean {
    const { chains, isHeld } = this.#deps;
    const said = this.#records.get(member)?.held.get(chainId);
    return said ?? (chains.has(chainId) && isHeld(chainId) && this.hasSameResetNumber(member, chainId));
  }

  #chainIds(): Set<string> {
    const chainIds = new Set<string>();
    for (const { served } of this.#records.values()) for (const chainId of served?.keys() ?? []) chainIds.add(chainId);
    return chainIds;
  }
}

function prioritiesOf({ chainIds, priorities }: ServedChainIds): MemberRecord['priorities'] {
  const levels = ['low', 'high'] as const;
  return new Map(levels.flatMap((level) => (priorities?.[level] ?? []).map((at) => [chainIds[at], level] as const)));
}

function byChain(resets: CurrentLives | undefined): Map<string, CurrentLife> {
  return new Map(resets?.chains.map((each) => [each.chainId, each]));
}

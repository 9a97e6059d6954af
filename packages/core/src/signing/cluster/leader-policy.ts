/**
 * Decides who should lead. Raft replaces a leader that is gone. A living leader is moved
 * only here, by one ranking and under one cooldown, or on an operator's word.
 *
 * A leader hands over by itself, which costs no vote. A Byzantine leader may not. A follower then
 * stands for election.
 */

import { Periodic } from '../periodic.js';
import type { CoreOptions, Origin } from '../types.js';
import type { ClusterView, Member } from './cluster-view.js';

/** A cosigner moves the leadership to the same member, or to itself, at most once in this time. */
const COOLDOWN_MS = 10_000;
/** A move that only saves milliseconds is not worth a failed election, so it is this much rarer. */
const COOLDOWN_FACTOR = 60;
const LOOK_MS = 100;
/** A pause or a reload reaches the members one after the other. A shorter advantage moves no leader. */
const SETTLE_MS = 250;
/** A follower leaves the leader this long to hand over, and each further follower a little longer. */
const PATIENCE_MS = 1500;
/** A sick leader costs every vote, and may be too slow to hand over. */
const SICK_PATIENCE_MS = 200;
const STAGGER_MS = 300;
/** A leader has lost its nodes when this many requests in a row came through other members. */
const FORWARDED_MIN = 8;
/** So many answers that prove nothing end the trust in a leader. */
const USELESS_ANSWERS_MAX = 3;

/**
 * The members that may be given the leadership, the best first: by the chains that healthy members would
 * sign, then all signable chains, then health, then speed, then nearness to the nodes.
 * The leader wins a tie.
 */
export function rank(view: Pick<ClusterView, 'candidates'>, leader?: string): Member[] {
  return view
    .candidates()
    .filter(({ isTrusted }) => isTrusted)
    .sort(
      (a, b) =>
        byService(a, b) ||
        Number(b.isQuick) - Number(a.isQuick) ||
        Number(b.isNear) - Number(a.isNear) ||
        Number(b.name === leader) - Number(a.name === leader),
    );
}

/** The part of `ReplicatedLog` that concerns the leader. */
export interface Leadership {
  readonly leader: string | undefined;
  readonly hasLeader: boolean;
  hasAll(peer: string): boolean;
  transferLeadership(to: string | undefined, among?: readonly string[]): string | undefined;
  takeOver(): void;
}

export interface LeaderPolicyDeps {
  readonly options: Pick<CoreOptions, 'name' | 'leadsMsMin'>;
  readonly view: ClusterView;
  readonly log: Leadership;
  nowMs(): number;
  /** Whether a node waits for an answer, or a signature for its entry in the log. */
  isBusy(): boolean;
  owesShare(member: string): boolean;
  beforeHandOver(): void;
}

export class LeaderPolicy {
  readonly #deps: LeaderPolicyDeps;
  readonly #look: Periodic;
  /** By member: when its cooldown began. */
  readonly #triedMs = new Map<string, number>();
  /** Since when a move would have more chains signed, or signed faster. */
  #outrankedMs: number | undefined;
  #isUrgent = false;
  #hasHandedOver = false;
  #uselessAnswers = 0;
  /** The requests since the last one of an own node. */
  #forwarded: { readonly sinceMs: number; count: number };

  constructor(deps: LeaderPolicyDeps) {
    this.#deps = deps;
    this.#look = new Periodic(LOOK_MS, deps.nowMs());
    this.#forwarded = { sinceMs: deps.nowMs(), count: 0 };
  }

  /** Whether a vote waits for the next {@link tick}. */
  get isUrgent(): boolean {
    return this.#isUrgent;
  }

  /** The term, the leader or this cosigner's role has changed. */
  roleChanged(isNewTerm: boolean): void {
    this.#outrankedMs = undefined;
    this.#hasHandedOver = false;
    this.#forwarded = { sinceMs: this.#deps.nowMs(), count: 0 };
    if (isNewTerm) this.#uselessAnswers = 0;
  }

  /**
   * A leader that restarts has not passed the leadership on, so it may lead again for the sake of a
   * chain. A Byzantine leader gains nothing by that, because it could have stayed.
   */
  disconnected(peer: string): void {
    if (this.#deps.log.leader === peer && this.#isCooling(peer)) this.#coolForNearnessOnly(peer);
  }

  /** A node has asked. @param origin - undefined for a node of this cosigner */
  asked(chainId: string, origin: Origin | undefined): void {
    const { options, view, log, nowMs } = this.#deps;
    view.nodeAsked(origin?.peer ?? options.name, origin?.reachesAll);
    if (origin === undefined) this.#forwarded = { sinceMs: nowMs(), count: 0 };
    else this.#forwarded.count++;
    if (log.leader === options.name && !this.#hasHandedOver)
      this.#isUrgent ||= view.needsOtherLeader(options.name, chainId);
  }

  /** A peer's answer to a forwarded request has proved nothing. */
  uselessAnswer(peer: string, chainId: string): void {
    const { options, view, log } = this.#deps;
    // A leader that has announced that it cannot sign the chain loses rank for that, but no trust.
    if (log.leader !== peer || !view.canSign(peer, chainId).ok) return;
    this.#uselessAnswers++;
    if (this.#uselessAnswers < USELESS_ANSWERS_MAX || this.#isCooling(options.name)) return;
    view.distrust(peer);
    this.#moveTo(options.name);
  }

  /**
   * An operator moves the leadership, stops this cosigner, or gives it slow work.
   *
   * @param to - undefined: of the best peers, the one with the longest log
   * @returns undefined if the hand-over has begun, else the reason why not
   */
  handOver(to: string | undefined): string | undefined {
    const { options, view, log, beforeHandOver } = this.#deps;
    if (to !== undefined && view.sick().some(({ name, lasting, needed }) => name === to && lasting && !needed))
      return `${to} is sick (${view.ailment(to)?.cause}), and would give the lead back. See quorumsign status`;
    const best = bestOf(rank(view).filter(({ name }) => name !== options.name)).map(({ name }) => name);
    beforeHandOver();
    const problem = log.transferLeadership(to, best.length === 0 ? undefined : best);
    if (problem !== undefined) return problem;
    this.#hasHandedOver = true;
    this.#outrankedMs = undefined;
    return undefined;
  }

  tick(): void {
    const { options, view, log, nowMs } = this.#deps;
    const isUrgent = this.#isUrgent;
    this.#isUrgent = false;
    if (!this.#look.isDue(nowMs(), isUrgent) || !log.hasLeader || log.leader === undefined) return;
    const isFailing = view.isSidelined(log.leader) || view.leavesChainsOut(log.leader);
    const move = isFailing ? this.#moveForChains(log.leader, isUrgent) : undefined;
    if (move === undefined) {
      this.#outrankedMs = undefined;
      if (log.leader === options.name) this.#followNodes();
      return;
    }
    this.#outrankedMs ??= nowMs();
    const to = move.to.find((name) => !this.#isCooling(name));
    if (to === undefined || nowMs() - this.#outrankedMs < move.afterMs) return;
    // Nothing shows whether it has recovered, unless it leads again.
    if (view.ailment(log.leader)?.cause === 'silent') this.#coolForNearnessOnly(log.leader);
    this.#moveTo(to);
  }

  /** @returns undefined if no move that this cosigner can make would serve the chains better */
  #moveForChains(leader: string, isUrgent: boolean): { readonly to: string[]; readonly afterMs: number } | undefined {
    const { options, view } = this.#deps;
    const candidates = view.candidates();
    const current = candidates.find(({ name }) => name === leader) ?? { worth: 0, healthyWorth: 0, isSidelined: false };
    const isBetter = (member: Member): boolean => byService(member, current) < 0;
    if (leader === options.name) {
      const to = bestOf(rank(view).filter(isBetter)).map(({ name }) => name);
      // A hand-over that is under way gets its time.
      const afterMs = this.#hasHandedOver ? PATIENCE_MS / 2 : isUrgent || current.isSidelined ? 0 : SETTLE_MS;
      return to.length === 0 ? undefined : { to, afterMs };
    }
    // Followers must agree on their turns, so trust and nearness do not count. Only those whose nodes
    // wait know that a leader is silent, so they wait for no other.
    const turn = candidates
      .filter(isBetter)
      .filter(({ name, isNear }) => isNear || name === options.name || view.ailment(leader)?.cause !== 'silent')
      .sort(byService)
      .findIndex(({ name }) => name === options.name);
    const patienceMs = current.isSidelined ? SICK_PATIENCE_MS : PATIENCE_MS;
    return turn < 0 ? undefined : { to: [options.name], afterMs: patienceMs + turn * STAGGER_MS };
  }

  /** A vote needs two hops less if the leader serves its node. That can wait for a quiet moment. */
  #followNodes(): void {
    const { options, view, log, nowMs, isBusy, owesShare } = this.#deps;
    const { leadsMsMin = COOLDOWN_MS } = options;
    const forwarded = this.#forwarded;
    if (forwarded.count < FORWARDED_MIN || nowMs() - forwarded.sinceMs < leadsMsMin || isBusy()) return;
    const near = bestOf(rank(view, options.name)).filter(
      ({ name, isNear }) => isNear && name !== options.name && !this.#isCooling(name, COOLDOWN_FACTOR * leadsMsMin),
    );
    // Every vote waits for the leader's disk and links. Pulses show those, but not whether it answers.
    const next = near.find(({ name, isQuick }) => isQuick && !owesShare(name));
    if (next === undefined) forwarded.count = 0;
    if (next === undefined || !log.hasAll(next.name)) return;
    this.#forwarded = { sinceMs: nowMs(), count: 0 };
    this.#moveTo(next.name);
  }

  #coolForNearnessOnly(member: string): void {
    this.#triedMs.set(member, this.#deps.nowMs() - COOLDOWN_MS);
  }

  #isCooling(member: string, forMs: number = COOLDOWN_MS): boolean {
    return this.#deps.nowMs() - (this.#triedMs.get(member) ?? Number.NEGATIVE_INFINITY) < forMs;
  }

  #moveTo(member: string): void {
    const { options, log, nowMs } = this.#deps;
    this.#triedMs.set(member, nowMs());
    if (member === options.name) log.takeOver();
    else this.handOver(member);
  }
}

type Service = Pick<Member, 'worth' | 'healthyWorth' | 'isSidelined'>;

/** Negative if `a` would serve the chains better. */
function byService(a: Service, b: Service): number {
  return b.healthyWorth - a.healthyWorth || b.worth - a.worth || Number(a.isSidelined) - Number(b.isSidelined);
}

function bestOf(ranked: readonly Member[]): Member[] {
  return ranked.filter((member) => byService(member, ranked[0] ?? member) === 0);
}

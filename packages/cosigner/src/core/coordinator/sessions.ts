/**
 * Runs the signing sessions of tasks. A session picks a signer set with nonces, collects the
 * shares, aggregates them, and verifies the signature natively.
 *
 * A signature counts only when it verifies and its task may finish. A bad share identifies its
 * sender, and the next session leaves that member out. If a signer set is slow, a second one is
 * asked as well. Nonces of a failed session are never used again.
 */

import type { BoundSession } from '@quorumsign/frost';
import { Refusal, type ShareReply } from '../../gen/cosigner/cosigner.js';
import { isFrostErrorByPeer } from '../errors.js';
import type { CoreDeps, CoreMember, CoreOptions } from '../types.js';
import type { CommitmentPool } from './commitment-pool.js';
import { Ranking } from './signer-ranking.js';
import { signerSets } from './signer-sets.js';
import { SESSIONS_PER_TASK_MAX, type SigningSession, type SigningTask } from './signing-task.js';

/**
 * If a session takes this many times the usual time, a second set is asked, within the limits
 * below.
 */
const HEDGE_FACTOR = 4;
const HEDGE_MS_MIN = 25;
const HEDGE_MS_MAX = 250;

export interface SessionsDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly pool: CommitmentPool;
  isConnected(member: string): boolean;
  /** Asks the members of a set, including this cosigner, to publish commitments for it. */
  refill(chainId: string, signerSet: readonly number[], urgent: boolean): void;
}

export class Sessions {
  readonly #deps: SessionsDeps;
  readonly #tasks = new Map<string, SigningTask>();
  readonly #taskOfSession = new Map<bigint, SigningTask>();
  readonly #ranking: Ranking;
  #nextSession = 1n;

  constructor(deps: SessionsDeps) {
    this.#deps = deps;
    this.#ranking = new Ranking(deps.options.name);
  }

  has(key: string): boolean {
    return this.#tasks.has(key);
  }

  start(task: SigningTask): void {
    this.#tasks.set(task.key, task);
    this.#startSession(task);
  }

  /** Drops a task and what it has running; without effect on one that has ended. */
  end(task: SigningTask): void {
    for (const session of [...task.sessions.values()]) this.#drop(task, session);
    this.#tasks.delete(task.key);
  }

  /** A share arrived, or its refusal. */
  shareReplied(member: CoreMember, reply: ShareReply): void {
    const task = this.#taskOfSession.get(reply.session);
    const session = task?.sessions.get(reply.session);
    if (task === undefined || session === undefined || !session.signerSet.includes(member.identifier)) return;
    if (reply.refused !== '') {
      this.#refused(task, session, member, reply);
      return;
    }
    if (reply.shares.length !== session.messages.length || reply.shares.some((share) => share.length !== 32)) {
      this.#bad(task, session, [member.name]);
      return;
    }
    this.#ranking.replied(member.name, this.#deps.deps.monotonicMs() - session.startedMs);
    session.shares.set(member.identifier, reply.shares);
    this.#tryFinish(task, session);
  }

  /** Tries to finish all tasks again. Something that `mayFinish` waited for may have happened. */
  tryFinishAll(): void {
    for (const task of [...this.#tasks.values()]) {
      for (const session of [...task.sessions.values()]) this.#tryFinish(task, session);
    }
  }

  /** Whether some task has no commitments left. */
  waitsForNonces(): boolean {
    return [...this.#tasks.values()].some((task) => task.waitsForNonces);
  }

  /** A batch of commitments arrived for a chain. */
  nonces(chainId: string): void {
    for (const task of [...this.#tasks.values()]) {
      if (task.waitsForNonces && task.chain.chainId === chainId) this.#startSession(task);
    }
  }

  peerLost(member: CoreMember): void {
    this.#deps.pool.drop(member.identifier);
    this.#ranking.forget(member.name); // The member comes back as a new process, or over another route.
    for (const task of [...this.#tasks.values()]) {
      for (const session of [...task.sessions.values()]) {
        if (session.signerSet.includes(member.identifier)) this.#drop(task, session);
      }
      if (task.sessions.size === 0) this.#startSession(task);
    }
  }

  /**
   * Hedges slow sessions, and starts a new session for each task that has none.
   *
   * @param hasWaiters - whether someone still waits for the task
   */
  tick(hasWaiters: (task: SigningTask) => boolean): void {
    const now = this.#deps.deps.monotonicMs();
    for (const task of [...this.#tasks.values()]) {
      if (!hasWaiters(task)) continue;
      if (now - task.lastSessionMs < this.#patienceMs(task)) continue;
      if (task.sessions.size === 0) {
        task.excluded.clear();
        this.#blameForNonces(task, now);
      } else this.#hedge(task, now);
      this.#startSession(task);
    }
  }

  /**
   * A signature waits for the commitments of some members. Moves these members down in the ranking.
   */
  #blameForNonces(task: SigningTask, now: number): void {
    const { options, pool } = this.#deps;
    const lacking = task.waitsForNonces ? pool.lacking(task.chain.chainId, task.waitsForSet) : [];
    for (const { name } of options.members.filter(({ identifier }) => lacking.includes(identifier))) {
      if (name === options.name) continue;
      // Perhaps nobody wanted this task for a long time. The members are not to blame for that
      // time.
      this.#ranking.waitedFor(name, Math.min(HEDGE_MS_MAX, now - task.lastSessionMs));
    }
  }

  /**
   * Moves the silent members of slow sessions down in the ranking. They stay there until they
   * answer faster or reconnect.
   */
  #hedge(task: SigningTask, now: number): void {
    this.#deps.deps.emit({ kind: 'event', event: { kind: 'hedged', chainId: task.chain.chainId, label: task.label } });
    for (const session of task.sessions.values()) {
      for (const name of this.#silent(session)) this.#ranking.tookAtLeast(name, now - session.startedMs);
    }
  }

  /** Forgets how fast a member was. The next signature asks it, and measures that anew. */
  measureAnew(name: string): void {
    this.#ranking.forget(name);
  }

  /** See {@link Ranking.isQuick}. */
  isQuick(name: string): boolean | undefined {
    const { options, isConnected } = this.#deps;
    const others = options.members.flatMap((each) => (each.name !== name && isConnected(each.name) ? [each.name] : []));
    return this.#ranking.isQuick(name, others);
  }

  /** Candidates for a signer set, the preferred first: itself, then the quickest. */
  preferred(names: readonly string[]): CoreMember[] {
    const { members, name } = this.#deps.options;
    const isThere = (member: CoreMember) => member.name === name || this.#deps.isConnected(member.name);
    return this.#ranking.sorted(members.filter((member) => names.includes(member.name) && isThere(member)));
  }

  #startSession(task: SigningTask): void {
    const { pool, options, deps } = this.#deps;
    if (task.sessionsStarted >= SESSIONS_PER_TASK_MAX && deps.monotonicMs() - task.lastSessionMs < HEDGE_MS_MAX) return;
    const willing = task.rules.willing().filter((name) => !task.excluded.has(name));
    const candidates = this.preferred(willing).map((member) => member.identifier);
    const running = [...task.sessions.values()].map((session) => session.signerSet.join());
    const all = signerSets(candidates, options.threshold);
    const sets = running.length === 0 ? all : all.filter((set) => !running.includes(set.join()));
    const best = sets[0];
    task.lastSessionMs = deps.monotonicMs();
    if (best === undefined) {
      // Nobody is left to ask. So ask again: the reason for a refusal may be gone by now.
      task.excluded.clear();
      return;
    }
    const { chainId } = task.chain;
    const { length } = task.messages;
    const ready = sets.find((set) => pool.available(chainId, set) >= length);
    task.waitsForNonces = ready === undefined;
    if (ready === undefined) {
      task.waitsForSet = best;
      this.#deps.refill(chainId, best, true);
      // This cosigner makes its own commitments at once. If the peers' are there too, go on now.
      if (pool.available(chainId, best) < length) return;
      task.waitsForNonces = false;
    }
    this.#openSession(task, ready ?? best);
  }

  #openSession(task: SigningTask, signerSet: readonly number[]): void {
    const { deps, options, pool } = this.#deps;
    const { chainId, group } = task.chain;
    const messages: SigningSession['messages'][number][] = [];
    for (const message of task.messages) {
      const taken = pool.take(chainId, signerSet);
      if (taken === undefined) return;
      const list = [...taken];
      const points = list.map(([identifier, { points }]) => ({ identifier, commitment: points }));
      messages.push({
        bound: lazily(() => deps.frost.openSession(group, points).bind(message)),
        commitments: list.map(([identifier, { number, bytes }]) => ({ identifier, number, commitment: bytes })),
      });
    }
    const id = this.#nextSession++;
    const session: SigningSession = { id, signerSet, startedMs: deps.monotonicMs(), messages, shares: new Map() };
    task.sessions.set(id, session);
    task.sessionsStarted++;
    this.#taskOfSession.set(id, task);
    this.#deps.refill(chainId, signerSet, false);
    task.rules.opened(session);
    for (const member of options.members) {
      if (signerSet.includes(member.identifier)) task.rules.request(member, session);
    }
  }

  #refused(task: SigningTask, session: SigningSession, member: CoreMember, { refusal, refused }: ShareReply): void {
    this.#drop(task, session);
    task.rules.refused?.(member, refusal);
    // A peer of an older version does not say whether it still has its nonces. So ask it for fresh
    // ones.
    if (refusal !== Refusal.BY_RULE) this.#deps.pool.drop(member.identifier, task.chain.chainId, session.signerSet);
    if (refusal === Refusal.UNKNOWN_NONCES) {
      this.#ranking.tookAtLeast(member.name, HEDGE_MS_MIN);
    } else {
      task.excluded.add(member.name);
      this.#deps.deps.emit({
        kind: 'event',
        event: { kind: 'share-refused', peer: member.name, label: task.label, reason: refused },
      });
    }
    if (task.sessions.size === 0) this.#startSession(task);
  }

  #bad(task: SigningTask, session: SigningSession, culprits: readonly string[]): void {
    this.#drop(task, session);
    for (const culprit of culprits) task.excluded.add(culprit);
    const { chainId } = task.chain;
    this.#deps.deps.emit({ kind: 'event', event: { kind: 'bad-share', chainId, label: task.label, culprits } });
    if (task.sessions.size === 0) this.#startSession(task);
  }

  #tryFinish(task: SigningTask, session: SigningSession): void {
    // Another session may have ended the task since this one was looked up.
    if (task.sessions.get(session.id) !== session) return;
    if (session.shares.size < session.signerSet.length || !task.rules.mayFinish()) return;
    const signatures: Uint8Array[] = [];
    for (const [at, { bound: bind }] of session.messages.entries()) {
      const bound = bind();
      const shares = new Map(
        [...session.shares].map(([identifier, each]) => [identifier, each[at] ?? new Uint8Array()]),
      );
      const signature = this.#aggregate(bound, shares, task, task.messages[at] ?? new Uint8Array());
      if (signature === undefined) {
        const culprits = new Set(bound.culprits(shares));
        const named = this.#deps.options.members.filter(({ identifier }) => culprits.has(identifier));
        this.#bad(
          task,
          session,
          named.map(({ name }) => name),
        );
        return;
      }
      signatures.push(signature);
    }
    this.end(task);
    task.rules.finished(signatures);
  }

  #aggregate(
    bound: BoundSession,
    shares: ReadonlyMap<number, Uint8Array>,
    task: SigningTask,
    message: Uint8Array,
  ): Uint8Array | undefined {
    try {
      const signature = bound.aggregate(shares);
      return this.#deps.deps.verify(task.chain.group.groupKey, message, signature) ? signature : undefined;
    } catch (error) {
      if (isFrostErrorByPeer(error)) return undefined; // A share that is no scalar; `culprits` names its sender.
      throw error;
    }
  }

  /** Time from one session of a task to the next. */
  #patienceMs(task: SigningTask): number {
    if (task.sessions.size === 0) return HEDGE_MS_MIN;
    const silent = [...task.sessions.values()].flatMap((each) => this.#silent(each));
    // Only this cosigner's own share is missing. The other members cannot give it.
    if (silent.length === 0) return HEDGE_MS_MAX;
    const usualMs = Math.max(...silent.map((name) => this.#ranking.usualMs(name)));
    return Math.min(HEDGE_MS_MAX, Math.max(HEDGE_MS_MIN, HEDGE_FACTOR * usualMs));
  }

  /**
   * Peers whose shares are missing in a session. This cosigner is not in the list: its own share
   * waits for its disk, and says nothing about the peers.
   */
  #silent(session: SigningSession): string[] {
    const { members, name: own } = this.#deps.options;
    return members
      .filter(({ identifier }) => session.signerSet.includes(identifier) && !session.shares.has(identifier))
      .map(({ name }) => name)
      .filter((name) => name !== own);
  }

  #drop(task: SigningTask, session: SigningSession): void {
    task.sessions.delete(session.id);
    this.#taskOfSession.delete(session.id);
  }
}

/**
 * Computes a value when it is first needed. So the requests to the peers leave before the curve
 * work.
 */
function lazily<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}

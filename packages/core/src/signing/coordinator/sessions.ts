/**
 * Runs the signing sessions of tasks. A session picks a signer set with nonces, collects the
 * shares, aggregates them, and verifies the signature natively.
 *
 * A signature counts only when it verifies and its task may finish. A bad share identifies its
 * sender, and the next session leaves that member out. If a signer set is slow, a second one is
 * asked as well. Nonces of a failed session are never used again.
 */

import { Refusal, type ShareReply } from '../../gen/cosigner/cosigner.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { ROLL_CALL_SESSION } from '../cluster/roll-call.js';
import { lazily } from '../lazily.js';
import type { CoreDeps, CoreMember, CoreOptions, RefusalCode } from '../types.js';
import { verifiedAggregate } from './aggregate.js';
import type { CommitmentPool } from './commitment-pool.js';
import { HEDGE_MS_MAX, HEDGE_MS_MIN, Patience } from './patience.js';
import { Ranking } from './signer-ranking.js';
import { signerSets } from './signer-sets.js';
import { SESSIONS_PER_TASK_MAX, type SigningSession, type SigningTask } from './signing-task.js';

const CODES: ReadonlyMap<Refusal, RefusalCode> = new Map([
  [Refusal.HEIGHT_LEFT_OUT, 'HEIGHT_LEFT_OUT'],
  [Refusal.HEIGHT_TOO_HIGH, 'HEIGHT_TOO_HIGH'],
  [Refusal.UNKNOWN_CHAIN, 'NOT_SERVED'],
]);

export interface SessionsDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly pool: CommitmentPool;
  /** Without it, every member is healthy and serves every chain. */
  readonly view?: Pick<ClusterView, 'mayServe' | 'isSidelined'>;
  isConnected(member: string): boolean;
  /** Asks the members of a set, including this cosigner, to publish commitments for it. */
  refill(signerSet: readonly number[], urgent: boolean): void;
}

export class Sessions {
  readonly #deps: SessionsDeps;
  readonly #tasks = new Map<string, SigningTask>();
  readonly #taskOfSession = new Map<bigint, SigningTask>();
  readonly #ranking: Ranking;
  readonly #patience: Patience;
  /** Tasks that have all shares of a session, and may not finish yet. */
  readonly #complete = new Set<SigningTask>();
  /** By member and signer set: the first session after its commitments were last dropped. */
  readonly #droppedBefore = new Map<string, bigint>();
  readonly #owing = new Set<string>();
  #nextSession = 1n;

  constructor(deps: SessionsDeps) {
    this.#deps = deps;
    this.#ranking = new Ranking(deps.options.name);
    this.#patience = new Patience(deps.options, this.#ranking);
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
    this.#complete.delete(task);
  }

  /** Whether a member has sent no reply since it was last asked for a share. A late one counts too. */
  owesShare(member: string): boolean {
    return this.#owing.has(member);
  }

  /** A share arrived, or its refusal. */
  shareReplied(member: CoreMember, reply: ShareReply): void {
    if (reply.session === ROLL_CALL_SESSION) return;
    this.#owing.delete(member.name);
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
    const now = this.#deps.deps.monotonicMs();
    this.#ranking.replied(member.name, now - session.startedMs);
    this.#patience.answered(member.name, session.id, now);
    session.shares.set(member.identifier, reply.shares);
    this.#tryFinish(task, session);
    if (task.lacksMembers && task.sessions.has(session.id)) this.#startSession(task);
  }

  /** Tries to finish all tasks again. Something that `mayFinish` waited for may have happened. */
  tryFinishAll(): void {
    for (const task of [...this.#complete]) {
      for (const session of [...task.sessions.values()]) this.#tryFinish(task, session);
    }
  }

  /** Whether some task has no commitments left. */
  waitsForNonces(): boolean {
    for (const task of this.#tasks.values()) if (task.waitsForNonces) return true;
    return false;
  }

  /** A batch of commitments has arrived. The tasks that have waited longest get them. */
  nonces(): void {
    const usedUp = new Set<string>();
    for (const task of [...this.#tasks.values()]) {
      if (!task.waitsForNonces || usedUp.has(task.waitsForSet.join())) continue;
      this.#startSession(task);
      if (task.waitsForNonces) usedUp.add(task.waitsForSet.join());
    }
  }

  peerLost(member: CoreMember): void {
    this.#owing.delete(member.name);
    this.#deps.pool.drop(member.identifier);
    this.#ranking.lost(member.name); // The member comes back as a new process, or over another route.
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
   * @param lateMs - for so long this cosigner has not read its frames. The shares may be among them
   */
  tick(hasWaiters: (task: SigningTask) => boolean, lateMs = 0): void {
    const now = this.#deps.deps.monotonicMs();
    for (const task of [...this.#tasks.values()]) {
      task.isAbandoned = !hasWaiters(task);
      if (task.isAbandoned || !this.#patience.isOver(task, now - lateMs)) continue;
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
    const lacking = task.waitsForNonces ? pool.lacking(task.waitsForSet) : [];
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
      for (const name of this.#patience.silent(session)) this.#ranking.tookAtLeast(name, now - session.startedMs);
    }
  }

  /** What the shares of a signature take at best; 0: not measured yet. */
  roundTripMs(): number {
    return this.#ranking.quickestMs(this.#deps.options.threshold);
  }

  /** Candidates for a signer set, the preferred first: itself, then the quickest, and sick ones last. */
  preferred(names: readonly string[]): CoreMember[] {
    const { members, name } = this.#deps.options;
    const isThere = (member: CoreMember) => member.name === name || this.#deps.isConnected(member.name);
    return this.#ranking
      .sorted(members.filter((member) => names.includes(member.name) && isThere(member)))
      .sort((a, b) => Number(this.#isAvoided(a.name)) - Number(this.#isAvoided(b.name)));
  }

  /** A leader waits for its own disk anyway. */
  #isAvoided(member: string): boolean {
    return member !== this.#deps.options.name && this.#deps.view?.isSidelined(member) === true;
  }

  #startSession(task: SigningTask): void {
    const { pool, options, deps } = this.#deps;
    // A task that lacks something else must not keep the commitments from the tasks behind it.
    task.waitsForNonces = false;
    if (task.isAbandoned || this.#isComplete(task)) return;
    if (task.sessionsStarted >= SESSIONS_PER_TASK_MAX && deps.monotonicMs() - task.lastSessionMs < HEDGE_MS_MAX) return;
    const willing = task.rules
      .willing()
      .filter((name) => !task.excluded.has(name) && this.#deps.view?.mayServe(name, task.chain.chainId) !== false);
    // If the first session has failed, the asker may be why.
    const asker = task.sessionsStarted === 0 ? task.rules.asker : undefined;
    const ordered = this.#ranking.withAsker(this.preferred(willing), asker, deps.monotonicMs());
    const awaited = this.#patience.awaited(task, deps.monotonicMs());
    const candidates = ordered.filter(({ name }) => !awaited.includes(name)).map(({ identifier }) => identifier);
    const sets = signerSets(candidates, options.threshold);
    const best = sets[0];
    task.lastSessionMs = deps.monotonicMs();
    task.lacksMembers = best === undefined;
    if (best === undefined) {
      // Nobody is left to ask. So ask again: the reason for a refusal may be gone by now.
      task.excluded.clear();
      return;
    }
    const isReady = (set: readonly number[]): boolean => pool.available(set) >= task.messages.length;
    const ready = sets.find(isReady);
    // Only a few sets are kept ready. One that is wanted is ready the next time.
    if (ready !== undefined && ready !== best) this.#deps.refill(best, false);
    task.waitsForNonces = ready === undefined;
    if (ready === undefined) {
      task.waitsForSet = best;
      this.#deps.refill(best, true);
      // This cosigner makes its own commitments at once. If the peers' are there too, go on now.
      if (!isReady(best)) return;
      task.waitsForNonces = false;
    }
    this.#openSession(task, ready ?? best);
  }

  /** All shares of a session are there, and it waits only for `mayFinish`. */
  #isComplete({ sessions }: SigningTask): boolean {
    return [...sessions.values()].some(({ shares, signerSet }) => shares.size === signerSet.length);
  }

  #openSession(task: SigningTask, signerSet: readonly number[]): void {
    const { deps, options, pool } = this.#deps;
    const { group } = task.chain;
    const messages: SigningSession['messages'][number][] = [];
    for (const message of task.messages) {
      const taken = pool.take(signerSet);
      if (taken === undefined) return;
      const list = [...taken];
      const points = list.map(([identifier, { points }]) => ({ identifier, commitment: points }));
      messages.push({
        bound: lazily(() => deps.frost.openSession(group, points).bind(message)),
        commitments: list.map(([identifier, { number, bytes }]) => ({ identifier, number, commitment: bytes })),
      });
    }
    const id = this.#nextSession++;
    const session: SigningSession = {
      id,
      signerSet,
      startedMs: deps.monotonicMs(),
      messages,
      shares: new Map(),
    };
    task.sessions.set(id, session);
    task.sessionsStarted++;
    this.#taskOfSession.set(id, task);
    this.#deps.refill(signerSet, false);
    task.rules.opened(session);
    for (const member of options.members) {
      if (!signerSet.includes(member.identifier)) continue;
      this.#owing.add(member.name);
      task.rules.request(member, session);
    }
  }

  #refused(task: SigningTask, session: SigningSession, member: CoreMember, { refusal, refused }: ShareReply): void {
    this.#drop(task, session);
    task.rules.refused?.(member, refusal);
    if (refusal === Refusal.UNKNOWN_NONCES) {
      this.#dropCommitments(member, session);
      this.#ranking.tookAtLeast(member.name, HEDGE_MS_MIN);
    } else {
      task.excluded.add(member.name);
      const [{ chainId }, code] = [task.chain, CODES.get(refusal)];
      this.#deps.deps.emit({
        kind: 'event',
        event: { kind: 'share-refused', peer: member.name, chainId, label: task.label, reason: refused, code },
      });
    }
    if (task.sessions.size === 0) this.#startSession(task);
  }

  /** A member has lost its nonces for the signer set of a session. */
  #dropCommitments(member: CoreMember, { id, signerSet }: SigningSession): void {
    const queue = `${member.name} ${signerSet.join()}`;
    // The sessions that were under way at the last drop fail too. They say nothing of the new nonces.
    if (id < (this.#droppedBefore.get(queue) ?? 0n)) return;
    this.#droppedBefore.set(queue, this.#nextSession);
    this.#deps.pool.drop(member.identifier, signerSet);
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
    if (session.shares.size < session.signerSet.length) return;
    this.#complete.add(task);
    if (!task.rules.mayFinish()) return;
    const signatures: Uint8Array[] = [];
    for (const [at, { bound: bind }] of session.messages.entries()) {
      const bound = bind();
      const shares = new Map(
        [...session.shares].map(([identifier, each]) => [identifier, each[at] ?? new Uint8Array()]),
      );
      const message = task.messages[at] ?? new Uint8Array();
      const signature = verifiedAggregate(bound, shares, { key: task.chain.group.groupKey, message }, this.#deps.deps);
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
    task.rules.finished(signatures, session);
  }

  #drop(task: SigningTask, session: SigningSession): void {
    task.sessions.delete(session.id);
    this.#taskOfSession.delete(session.id);
  }
}

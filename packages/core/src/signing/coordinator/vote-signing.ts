/**
 * The leader's side of a vote or proposal. The leader first puts the bytes for an HRS into a log
 * entry, the intent. Then it gets them signed.
 *
 * The leader proposes bytes only when t cosigners have reported, in this term, a mark that allows
 * exactly these bytes. It proposes only one message for each HRS and term. A signature leaves only
 * when this cosigner's own log entry is on disk.
 */

import { equalBytes, formatHrs, hrsKey, type ParsedSignBytes } from '@quorumsign/sign-state';
import { Refusal, type ShareRequest } from '../../gen/cosigner/cosigner.js';
import { impossible } from '../errors.js';
import { sentKey } from '../keys/chain-keys.js';
import type { CoreChain, CoreDeps, CoreMember, CoreOptions, Origin } from '../types.js';
import type { MarkReports } from './mark-reports.js';
import type { Sessions } from './sessions.js';
import { newTask, type SigningSession, type SigningTask } from './signing-task.js';

export interface VoteSigningDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly reports: MarkReports;
  readonly sessions: Sessions;
  term(): bigint;
  /**
   * Log index of the intent for these bytes in the current term. Appends the intent if it is
   * missing. Undefined if the log takes no entry now.
   */
  ensureIntent(message: ParsedSignBytes): bigint | undefined;
  /** Whether this cosigner's own entry at the index is synced. */
  isDurable(index: bigint): boolean;
  /** Sends a share request, or hands it to this cosigner's own release when `member` is itself. */
  requestShare(member: CoreMember, request: ShareRequest, session: SigningSession): void;
  finished(signed: SignedVote): void;
}

export interface Extension {
  readonly bytes: Uint8Array;
  /** SHA-256 of `bytes`, hexadecimal. */
  readonly hash: string;
}

/** The message for one HRS in this term, and which signatures are wanted for it. */
export interface VoteTask {
  readonly message: ParsedSignBytes;
  /** Signed together with the vote, or alone if the vote already has its signature. */
  readonly extension: Extension | undefined;
  readonly wantsVote: boolean;
  /** The follower whose request began the task. */
  readonly origin?: Origin | undefined;
}

export interface SignedVote extends VoteTask {
  readonly startedMs: number;
  /** Whether the origin has all shares: its own, and a copy from this cosigner. */
  readonly isKnownAtOrigin: boolean;
  readonly signature: Uint8Array | undefined;
  readonly extensionSignature: Uint8Array | undefined;
}

export class VoteSigning {
  readonly #deps: VoteSigningDeps;
  readonly #tasks = new Map<SigningTask, VoteTask>();
  /** By chain and HRS: the one message of this term, also when its task is done. */
  readonly #proposed = new Map<string, Map<string, ParsedSignBytes>>();
  /** By proposed message: when each member last refused its height because its store is new. */
  readonly #leftOutBy = new Map<ParsedSignBytes, Map<string, number>>();
  /** By chain: the height that was signed last. */
  readonly #signedHeights = new Map<string, bigint>();

  constructor(deps: VoteSigningDeps) {
    this.#deps = deps;
  }

  /** Drops all tasks and proposals, because the term or this cosigner's role has changed. */
  reset(): void {
    for (const task of [...this.#tasks.keys()]) this.#end(task);
    this.#proposed.clear();
    this.#leftOutBy.clear();
  }

  /**
   * Whether fewer than t members can still sign the proposed message, because some have refused its
   * height with a new store (`chain-heights.ts`), and others have marks that rule it out. False if
   * nobody has refused the height.
   *
   * @param sinceMs - earlier refusals do not count, because an operator may have allowed the height
   */
  isLeftOut(proposed: ParsedSignBytes, sinceMs: number): boolean {
    const { members, threshold } = this.#deps.options;
    const leftOutBy = [...(this.#leftOutBy.get(proposed) ?? [])].flatMap(([name, atMs]) =>
      atMs < sinceMs ? [] : name,
    );
    if (leftOutBy.length === 0) return false;
    return new Set([...leftOutBy, ...this.#deps.reports.blocked(proposed)]).size > members.length - threshold;
  }

  /** The message that this leader has proposed for an HRS in its term. */
  proposedAt(message: ParsedSignBytes): ParsedSignBytes | undefined {
    return this.#proposed.get(message.chainId)?.get(hrsKey(message));
  }

  hasTask(message: ParsedSignBytes, extensionHash: string | undefined): boolean {
    return this.#deps.sessions.has(taskKey(message, extensionHash));
  }

  /** What a task signs; undefined for a task that is not of votes. */
  voteOf(task: SigningTask): VoteTask | undefined {
    return this.#tasks.get(task);
  }

  /**
   * Starts a task. Before the first one for a message, the caller checks that t members are
   * willing.
   *
   * @returns false when the log takes no entry now
   */
  start(chain: CoreChain, vote: VoteTask): boolean {
    const { message, extension, wantsVote } = vote;
    const before = this.proposedAt(message);
    if (before !== undefined && !equalBytes(before.bytes, message.bytes)) {
      throw impossible(`two messages proposed at ${formatHrs(message)} in one term`);
    }
    let index = this.#deps.ensureIntent(message);
    if (index === undefined) return false;
    const ofChain = this.#proposed.get(message.chainId) ?? new Map<string, ParsedSignBytes>();
    this.#proposed.set(message.chainId, ofChain.set(hrsKey(message), message));
    const messages: Uint8Array[] = [];
    if (wantsVote) messages.push(message.bytes);
    if (extension !== undefined) messages.push(extension.bytes);
    const startedMs = this.#deps.deps.monotonicMs();
    const asker = this.#askerOf(vote);
    const task = newTask({
      key: taskKey(message, wantsVote ? undefined : extension?.hash),
      chain,
      label: formatHrs(message),
      messages,
      startedMs,
      rules: {
        asker: asker?.name,
        willing: () => this.#deps.reports.willing(message),
        mayFinish: () => index !== undefined && this.#deps.isDurable(index),
        opened: () => {
          // The log may have been compacted since the task began. Nobody signs for an entry that is
          // gone, so append the intent again if needed.
          index = this.#deps.ensureIntent(message) ?? index;
        },
        request: (member, session) => {
          if (index === undefined) return;
          const more = { key: sentKey(chain), copyTo: this.#copyTo(asker, session) };
          this.#deps.requestShare(member, Object.assign(this.#requestOf(vote, index, session), more), session);
        },
        refused: ({ name }, refusal) => {
          if (refusal !== Refusal.HEIGHT_LEFT_OUT) return;
          const by = this.#leftOutBy.get(message) ?? new Map<string, number>();
          this.#leftOutBy.set(message, by.set(name, this.#deps.deps.monotonicMs()));
        },
        finished: (signatures, session) => {
          this.#tasks.delete(task);
          const signature = wantsVote ? signatures[0] : undefined;
          const extensionSignature = signatures[wantsVote ? 1 : 0];
          const isKnownAtOrigin = session.signerSet.length === 2 && this.#copyTo(asker, session) !== undefined;
          this.#deps.finished({ startedMs, signature, extensionSignature, isKnownAtOrigin, ...vote });
        },
      },
    });
    this.#tasks.set(task, vote);
    this.#deps.sessions.start(task);
    return true;
  }

  /** Forgets proposals and tasks that are more than two heights below a signed message. */
  forget(message: ParsedSignBytes): void {
    // A height has many proposals if its rounds fail. They are looked through only once.
    if (message.height === this.#signedHeights.get(message.chainId)) return;
    this.#signedHeights.set(message.chainId, message.height);
    const ofChain = this.#proposed.get(message.chainId);
    for (const [key, proposed] of ofChain ?? []) {
      if (proposed.height + 2n >= message.height) continue;
      ofChain?.delete(key);
      this.#leftOutBy.delete(proposed);
    }
    for (const [task, vote] of this.#tasks) {
      const sameChain = task.chain.chainId === message.chainId;
      if (sameChain && vote.message.height + 2n < message.height) this.#end(task);
    }
  }

  /** The follower that could put the signature together itself. */
  #askerOf({ origin, wantsVote }: VoteTask): CoreMember | undefined {
    return wantsVote ? this.#deps.options.members.find(({ name }) => name === origin?.peer) : undefined;
  }

  /**
   * Copies help only if the asker signs, and all others send one. This cosigner must sign too. Its
   * share leaves after its entry is on disk, so no node has an answer before that.
   */
  #copyTo(asker: CoreMember | undefined, { signerSet }: SigningSession): number | undefined {
    const { options } = this.#deps;
    if (asker === undefined || !signerSet.includes(asker.identifier)) return undefined;
    const signsToo = options.members.some(
      ({ name, identifier }) => name === options.name && signerSet.includes(identifier),
    );
    return signsToo ? asker.identifier : undefined;
  }

  #requestOf({ wantsVote, extension }: VoteTask, index: bigint, session: SigningSession): ShareRequest {
    const messages = session.messages.map(({ commitments }, at) => ({
      extensionSignBytes: at === 0 && wantsVote ? new Uint8Array() : (extension?.bytes ?? new Uint8Array()),
      commitments: [...commitments],
    }));
    return { session: session.id, index, term: this.#deps.term(), messages, anyChain: true };
  }

  #end(task: SigningTask): void {
    this.#tasks.delete(task);
    this.#deps.sessions.end(task);
  }
}

function taskKey(message: ParsedSignBytes, extensionHash: string | undefined): string {
  return `${message.chainId}|${hrsKey(message)}|${extensionHash ?? 'vote'}`;
}

/**
 * Signs raw bytes, which have no height, round and step. Each cosigner coordinates the requests of
 * its own nodes.
 *
 * Nothing is replicated and nothing is written, because two such signatures cannot contradict each
 * other. The rule is `raw-bytes.ts` in `sign-state`. This cosigner checks it first, and each
 * cosigner that gives a share checks it again. The signature is remembered for a while. A repeated
 * request gets the same signature, so that several sentries get the same answer.
 */

import { checkRawBytes, type RawBytesKind } from '@quorumsign/sign-state';
import type { RawShareRequest } from '../../gen/cosigner/cosigner.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { impossible } from '../errors.js';
import { noSuchKey, sentKey, withKey } from '../keys/chain-keys.js';
import type { CoreChain, CoreDeps, CoreMember, CoreOptions, RawOutcome, RawRequest } from '../types.js';
import type { Sessions } from './sessions.js';
import { newTask, type SigningSession, type SigningTask } from './signing-task.js';

/** Raw requests held at once. */
export const RAW_REQUESTS_MAX = 256;
/** Signatures remembered, for all chains together. */
const REMEMBERED_MAX = 1024;

export interface RawSigningDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly sessions: Sessions;
  readonly view: Pick<ClusterView, 'shortage'>;
  chain(chainId: string): CoreChain | undefined;
  connected(): readonly string[];
  requestShare(member: CoreMember, request: RawShareRequest, session: SigningSession): void;
}

interface HeldRaw {
  readonly task: SigningTask;
  readonly deadlineMs: number;
  answer(outcome: RawOutcome): void;
}

export class RawSigning {
  readonly #deps: RawSigningDeps;
  readonly #held = new Map<number, HeldRaw>();
  readonly #signed = new Map<string, Uint8Array>();
  readonly #tasks = new Map<string, SigningTask>();

  constructor(deps: RawSigningDeps) {
    this.#deps = deps;
  }

  sign(id: number, request: RawRequest, answer: (outcome: RawOutcome) => void): void {
    const { options, deps } = this.#deps;
    const { chainId, kind } = request;
    const known = this.#deps.chain(chainId);
    const chain = known && withKey(known, request.key, 0n);
    const reason =
      known === undefined
        ? `this signer has no key for chain ${chainId}`
        : checkRawBytes(kind, request.bytes, { chainId, policy: known.rawBytes });
    if (chain === undefined || reason !== undefined) {
      answer({ kind: 'denied', message: reason ?? noSuchKey(chainId) });
      return;
    }
    // A copy: the caller may use its buffer again.
    const bytes = request.bytes.slice();
    const key = `raw|${chainId}|${chain.group.groupKey.toHex()}|${kind}|${deps.sha256(bytes).toHex()}`;
    const signed = this.#signed.get(key);
    if (signed !== undefined) {
      answer({ kind: 'signed', signature: signed });
      return;
    }
    if (this.#held.size >= RAW_REQUESTS_MAX) {
      answer({ kind: 'gave-up', reason: `more than ${RAW_REQUESTS_MAX} raw requests are waiting` });
      return;
    }
    const running = this.#tasks.get(key);
    const task = running ?? this.#newTask(key, chain, kind, bytes);
    this.#held.set(id, { task, deadlineMs: deps.monotonicMs() + options.deadlineMs, answer });
    if (running !== undefined) return;
    this.#tasks.set(key, task);
    this.#deps.sessions.start(task);
  }

  /** Whether a node waits. */
  get isBusy(): boolean {
    return this.#held.size > 0;
  }

  /** The node has gone. @returns false for an id that is not of a raw request */
  withdraw(id: number): boolean {
    const held = this.#held.get(id);
    if (held === undefined) return false;
    this.#held.delete(id);
    if (!this.hasWaiters(held.task)) this.#end(held.task);
    return true;
  }

  hasWaiters(task: SigningTask): boolean {
    for (const held of this.#held.values()) if (held.task === task) return true;
    return false;
  }

  expire(nowMs: number): void {
    for (const [id, { task, deadlineMs }] of [...this.#held]) {
      if (nowMs < deadlineMs) continue;
      const { threshold, deadlineMs: limitMs } = this.#deps.options;
      const seen = this.#deps.connected().join(', ');
      this.#settle(id, {
        kind: 'gave-up',
        reason:
          this.#deps.view.shortage(task.chain.chainId) ??
          `no ${threshold} cosigners signed raw bytes within ${limitMs} ms; connected: ${seen}`,
      });
      if (!this.hasWaiters(task)) this.#end(task);
    }
  }

  #newTask(key: string, chain: CoreChain, kind: RawBytesKind, bytes: Uint8Array): SigningTask {
    const { deps, options } = this.#deps;
    const task = newTask({
      key,
      chain,
      label: `raw bytes (${kind})`,
      messages: [bytes],
      startedMs: deps.monotonicMs(),
      rules: {
        willing: () => [options.name, ...this.#deps.connected()],
        mayFinish: () => true,
        opened: () => {},
        request: (member, session) => {
          const [message] = session.messages;
          const { chainId } = chain;
          const commitments = [...(message?.commitments ?? [])];
          this.#deps.requestShare(
            member,
            { session: session.id, chainId, kind, rawBytes: bytes, commitments, key: sentKey(chain), anyChain: true },
            session,
          );
        },
        finished: ([signature]) => {
          if (signature === undefined) throw impossible('a finished task without a signature');
          this.#finished(task, signature);
        },
      },
    });
    return task;
  }

  #finished(task: SigningTask, signature: Uint8Array): void {
    this.#tasks.delete(task.key);
    this.#signed.set(task.key, signature);
    for (const oldest of this.#signed.keys()) {
      if (this.#signed.size <= REMEMBERED_MAX) break;
      this.#signed.delete(oldest);
    }
    for (const [id, held] of [...this.#held]) if (held.task === task) this.#settle(id, { kind: 'signed', signature });
  }

  #settle(id: number, outcome: RawOutcome): void {
    const held = this.#held.get(id);
    this.#held.delete(id);
    held?.answer(outcome);
  }

  #end(task: SigningTask): void {
    this.#tasks.delete(task.key);
    this.#deps.sessions.end(task);
  }
}

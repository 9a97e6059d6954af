/**
 * Ends a step of the core. First everything for one peer leaves in one frame. Then one batch goes
 * to disk. The curve work comes last, while the peers and the disk are busy.
 *
 * Messages that promise something about this disk wait in `Batches`. So the frames that leave here
 * need no sync. They go first because the peers' work takes longer.
 */

import type { Components } from './components.js';
import { impossible } from './errors.js';
import type { PeerFrames } from './peer-frames.js';
import type { Closed, Waiting } from './storage/batches.js';
import type { CoreDeps, Sent } from './types.js';

/** For this long after a new leader or a new connection, every frame leaves at once. */
const EAGER_MS = 250;
/** Each round leaves less to do. A step that needs more rounds would never end. */
const ROUNDS_MAX = 100;

type StepComponents = Pick<
  Components,
  'state' | 'log' | 'batches' | 'outbox' | 'idle' | 'signer' | 'coordinator' | 'requests' | 'announcements' | 'vitals'
>;

export class Step {
  readonly #components: StepComponents;
  readonly #frames: PeerFrames;
  readonly #deps: CoreDeps;
  #eagerUntilMs = 0;
  /** The chains whose requests are looked at again before this step ends. */
  #woken: Set<string> | 'all' | undefined;

  constructor(components: StepComponents, frames: PeerFrames, deps: CoreDeps) {
    this.#components = components;
    this.#frames = frames;
    this.#deps = deps;
  }

  /** The requests of these chains, or of all, are looked at again before this step ends. */
  wake(chainIds?: readonly string[]): void {
    this.#woken =
      chainIds === undefined || this.#woken === 'all' ? 'all' : new Set([...(this.#woken ?? []), ...chainIds]);
  }

  /** For a short time, every frame leaves at the end of its step. */
  flushNow(): void {
    this.#eagerUntilMs = this.#deps.monotonicMs() + EAGER_MS;
  }

  /** @param all - also sends the frames that could wait for more content */
  end(all = false): void {
    const { emit } = this.#deps;
    const closed = this.#settle();
    const { state, outbox, announcements, vitals } = this.#components;
    vitals.awakeMs();
    if (closed.kind === 'batch') vitals.wrote(closed.ticket);
    announcements.addReminders();
    // The next epoch waits for what ends this one.
    const isEager = all || state.hasEnd || this.#deps.monotonicMs() < this.#eagerUntilMs;
    const cut = outbox.flush(isEager, (peer, frame) => emit({ kind: 'send', peer, frame }));
    for (const peer of cut) this.#notReached(peer);
    if (closed.kind === 'batch') emit({ kind: 'persist', ticket: closed.ticket, records: closed.records });
  }

  /** The effects of a step are under way. */
  advance({ any, away }: Sent): void {
    const { answers } = this.#components.signer;
    for (const peer of away) this.#notReached(peer);
    // If nothing was sent, the processor is free while the disk works. So compute the shares now.
    if (!any) answers.compute();
    if (this.#frames.hasRest || answers.hasWork || this.#components.requests.wantsTurn || this.#wantsIdleWork())
      this.#deps.emit({ kind: 'compute' });
  }

  /** A peer never got its frame, or only a part. So report the contents again from the start. */
  #notReached(peer: string): void {
    this.#components.signer.reporter.forget(peer);
    this.#components.announcements.frameLost(peer);
    this.#components.log.peerUnreachable(peer);
  }

  /** Batches up to `ticket` are on disk. */
  persisted(ticket: bigint): void {
    this.#components.vitals.persisted(ticket);
    for (const waiting of this.#components.batches.persisted(ticket)) this.#setFree(waiting);
  }

  /**
   * Repeats until no work is left in this step.
   *
   * @throws Error for a step that does not end
   */
  #settle(): Closed {
    const { log, requests, batches } = this.#components;
    for (let round = 0; round <= ROUNDS_MAX; round++) {
      log.drain();
      const woken = this.#woken;
      if (woken !== undefined) {
        this.#woken = undefined;
        if (woken === 'all') requests.advanceAll();
        else for (const chainId of woken) requests.advanceChain(chainId);
        continue;
      }
      const closed = batches.close();
      if (closed.kind !== 'free') return closed;
      this.#setFree(closed.waiting);
    }
    throw impossible('a step that does not end');
  }

  #setFree({ marks, raftTickets, messages, releases, callbacks }: Waiting): void {
    const { signer, log, coordinator } = this.#components;
    for (const mark of marks) signer.markPersisted(mark);
    for (const ticket of raftTickets) log.persisted(ticket);
    for (const message of messages) this.#frames.post(message);
    for (const release of releases) release();
    for (const callback of callbacks) callback();
    log.drain();
    coordinator.sessions.tryFinishAll();
  }

  /**
   * Whether to do idle work now. Idle work waits while any signature is under way, unless too much
   * has piled up. But if a signature waits for commitments, they may be in the idle work. Then it
   * is done too.
   */
  #wantsIdleWork(): boolean {
    const { idle, requests, signer, coordinator } = this.#components;
    if (idle.isPressing()) return true;
    return idle.hasWork() && !signer.answers.isBusy && (requests.isEmpty() || coordinator.sessions.waitsForNonces());
  }
}

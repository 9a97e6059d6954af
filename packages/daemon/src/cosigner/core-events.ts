/** Logs the events of the core, and passes them to the observer. */

import { type Logger, Throttle, ThrottledLog } from '@quorumsign/base';
import type { CoreEvent } from '@quorumsign/core';
import type { CosignerObserver } from './config.js';

const NEWER_PEER = 'a peer runs a newer release, and its frames are ignored';

export interface CoreEventsDeps {
  readonly logger: Logger;
  readonly observer: CosignerObserver;
  /** Reads a monotonic clock. */
  nowMs(): number;
}

export class CoreEvents {
  readonly #logger: Logger;
  readonly #observer: CosignerObserver;
  /** Limits repeated log lines, because a peer can cause some events with every frame. */
  readonly #fromPeers: ThrottledLog;

  constructor({ logger, observer, nowMs }: CoreEventsDeps) {
    this.#logger = logger;
    this.#observer = observer;
    this.#fromPeers = new ThrottledLog(logger, new Throttle(nowMs));
  }

  peerConnected(peer: string): void {
    this.#observer.peerChanged({ peer, state: 'connected', reason: '' });
  }

  /** Informs only the observer. The transport has already logged the loss. */
  peerLost(peer: string, reason: string): void {
    this.#observer.peerChanged({ peer, state: 'lost', reason });
  }

  tell(event: CoreEvent): void {
    const logger = this.#logger;
    switch (event.kind) {
      case 'role':
        this.#observer.roleChanged(event);
        logger.info({ role: event.role, term: String(event.term), leader: event.leader }, 'role');
        return;
      case 'bad-share':
        this.#observer.badShare(event);
        logger.error({ chainId: event.chainId, hrs: event.label, culprits: event.culprits }, 'bad share');
        return;
      case 'paused':
        logger.error({ chainId: event.chainId, height: String(event.height), reason: event.text }, 'a second signer');
        return;
      case 'held':
        logger.warn({ chainId: event.chainId, reason: event.text }, 'the chain is held');
        return;
      case 'entry-ignored':
        logger.warn({ chainId: event.chainId, reason: event.text }, 'a setting of the chain has no effect');
        return;
      case 'resumed':
        logger.info({ chainId: event.chainId, floor: String(event.height) }, 'signing resumes');
        return;
      case 'signed-before':
        this.#fromPeers.say(
          'info',
          event.chainId,
          { chainId: event.chainId, height: String(event.height) },
          'the chain shows a later signature than the store of this cosigner; nothing below it is signed here',
        );
        return;
      case 'hedged':
        this.#observer.hedged(event);
        return;
      case 'share-refused':
        this.#fromPeers.say(
          'info',
          event.peer,
          { peer: event.peer, hrs: event.label, reason: event.reason },
          'share refused',
        );
        return;
      case 'fenced':
        this.#observer.peerChanged({ peer: event.peer, state: 'fenced', reason: event.reason });
        logger.error({ peer: event.peer, reason: event.reason }, 'peer refused');
        return;
      case 'bad-frame':
      case 'bad-ceremony': {
        const what = event.kind === 'bad-frame' ? 'bad frame' : 'bad message in the change of epoch';
        const { peer, reason, isNewer } = event;
        this.#fromPeers.say('error', peer, { peer, reason }, isNewer ? NEWER_PEER : what);
        return;
      }
      case 'waits':
        this.#fromPeers.say(
          'warn',
          'self',
          { others: event.others },
          `this cosigner has a new store, and waits to hear from these cosigners before it takes part${event.isRecovered ? '; if one of them is gone for good, stop all, and run recover again with --lost; if one is in another epoch, compare the names that recover printed' : ''}`,
        );
        return;
      case 'epoch':
        this.#observer.epochChanged(event);
        logger.info({ epoch: event.epoch }, `epoch ${event.what}`);
        return;
      case 'elsewhere':
        this.#fromPeers.say(
          'warn',
          event.peer,
          { peer: event.peer, epoch: event.epoch || 'the first' },
          'peer is in another epoch',
        );
        return;
      case 'signed':
        logger.debug({ chainId: event.chainId, hrs: event.hrs, latencyMs: event.latencyMs }, 'signed');
        return;
    }
  }
}

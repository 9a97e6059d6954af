/**
 * Reports which message each share is over, and when it leaves its cosigner. It watches the
 * arithmetic and the wire, not the code between them.
 */

import { Frame, isCeremony } from '@quorumsign/core';
import { hex, type ShareWatcher } from './watched-frost.js';
import type { Tell } from './world-events.js';

export class ShareLog {
  readonly #tell: Tell;

  constructor(tell: Tell) {
    this.#tell = tell;
  }

  /** The watcher for one process. */
  of(cosigner: string): ShareWatcher & { sent(peer: string, frame: Uint8Array): void } {
    /** Shares that were made and have not left yet. */
    const waiting = new Map<string, { readonly message: Uint8Array; readonly nonce: string; readonly epoch: number }>();
    const leaves = (to: string, share: Uint8Array, isCopy = false) => {
      const key = hex(share);
      const made = waiting.get(key);
      if (made === undefined) return;
      if (!isCopy) waiting.delete(key);
      this.#tell({ kind: 'share-left', cosigner, to, isCopy, ...made });
    };
    return {
      drawn: (nonce) => this.#tell({ kind: 'nonce-drawn', cosigner, nonce }),
      made: (share, { message, nonce, session, epoch }) => {
        waiting.set(hex(share), { message, nonce, epoch });
        this.#tell({ kind: 'share-made', cosigner, nonce, session });
      },
      aggregated: (shares) => {
        for (const share of shares) leaves(cosigner, share);
      },
      sent: (peer, frame) => {
        if (waiting.size === 0 || isCeremony(frame)) return;
        const { shareReplies, shareCopies } = Frame.decode(frame);
        for (const { shares } of shareReplies) for (const share of shares) leaves(peer, share);
        for (const { shares } of shareCopies?.copies ?? []) for (const share of shares) leaves(peer, share, true);
      },
    };
  }
}

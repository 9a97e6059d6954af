/**
 * Collects what goes to the other cosigners. Each of them has one frame. It is filled during a step
 * and sent at its end.
 *
 * A frame leaves at the end of the step if a signature waits for something in it. Acknowledgements,
 * commit indexes and entries that only complete the other logs can wait for such a frame, or for
 * the next housekeeping. So they do not wake up any process by themselves.
 */

import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { FORMATS } from '@quorumsign/base';
import { Frame } from '../../gen/cosigner/cosigner.js';
import { ALL_FEATURES } from './features.js';
import { NUMBERS_MAX } from './peer-decoding.js';
import { emptyFrame, splitFrame } from './split-frame.js';

/** Maximum length of an encoded frame, in bytes. The transport accepts no longer ones. */
export const FRAME_BYTES_MAX = 4 * 1024 * 1024;
/**
 * A longer frame is split into its items, because it could have too many fields for its receiver.
 */
const FRAGMENT_BYTES = NUMBERS_MAX;

export class Outbox {
  readonly #frames = new Map<string, Frame>();
  readonly #urgent = new Set<string>();
  /**
   * One writer for all frames. Each finished frame is a copy, so the writer can use its memory
   * again.
   */
  readonly #writer = new BinaryWriter();
  readonly #epoch: Uint8Array;

  /** @param epoch - name of the epoch, for every frame; empty: the first */
  constructor(epoch: Uint8Array) {
    this.#epoch = epoch;
  }

  /** The frame that is being filled for a peer. */
  frame(peer: string): Frame {
    let frame = this.#frames.get(peer);
    if (frame === undefined) {
      frame = emptyFrame();
      this.#frames.set(peer, frame);
    }
    return frame;
  }

  get isEmpty(): boolean {
    return this.#frames.size === 0;
  }

  /** Whether a frame leaves at the end of this step. */
  get isUrgent(): boolean {
    return this.#urgent.size > 0;
  }

  /** Whether a frame stays behind when the urgent ones leave. */
  get hasWaiting(): boolean {
    for (const peer of this.#frames.keys()) if (!this.#urgent.has(peer)) return true;
    return false;
  }

  /** Whether there is a frame for a peer that was not sent yet. */
  has(peer: string): boolean {
    return this.#frames.has(peer);
  }

  /** Whether a frame for a peer leaves at the end of this step. */
  leavesNow(peer: string): boolean {
    return this.#urgent.has(peer);
  }

  /** The frame that is being filled for a peer. It leaves at the end of this step. */
  urgentFrame(peer: string): Frame {
    this.#urgent.add(peer);
    return this.frame(peer);
  }

  /** The connection to a peer is gone. Drops its frame. */
  drop(peer: string): void {
    this.#frames.delete(peer);
  }

  /**
   * Sends the urgent frames, or all frames.
   *
   * @returns the peers whose frame was cut, because an item in it is too large
   */
  flush(all: boolean, send: (peer: string, bytes: Uint8Array) => void): string[] {
    const cut: string[] = [];
    if (!all && !this.isUrgent) return cut;
    for (const [peer, frame] of this.#frames) {
      if (!all && !this.#urgent.has(peer)) continue;
      this.#frames.delete(peer);
      const bytes = this.#encode(frame);
      const fragments = bytes.length <= FRAGMENT_BYTES ? [bytes] : this.#encodeFragments(frame);
      // An item may be too large even for a frame of its own. No honest peer asks for such an item.
      // So it is not sent.
      const fitting = fragments.filter((fragment) => fragment.length <= FRAME_BYTES_MAX);
      for (const fragment of fitting) send(peer, fragment);
      if (fitting.length < fragments.length) cut.push(peer);
    }
    this.#urgent.clear();
    return cut;
  }

  #encodeFragments(frame: Frame): Uint8Array[] {
    const sizeOf = (fragment: Frame) => this.#encode(fragment).length;
    return splitFrame(frame, FRAGMENT_BYTES, sizeOf).map((fragment) => this.#encode(fragment));
  }

  #encode(frame: Frame): Uint8Array {
    frame.epoch = this.#epoch;
    frame.features = ALL_FEATURES;
    frame.version = FORMATS.frame.version;
    return Frame.encode(frame, this.#writer).finish();
  }
}

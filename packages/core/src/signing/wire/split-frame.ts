/**
 * Splits a frame that is too large into several. Processed one after the other, they have the same
 * effect.
 */

import { Frame } from '../../gen/cosigner/cosigner.js';
import { NOTHING } from '../bytes.js';

export function emptyFrame(): Frame {
  return Frame.decode(NOTHING);
}

/**
 * @param sizeOf - length of an encoded frame in bytes. The lengths of its items must add up to it
 * @returns the frames, in the order in which a receiver processes one frame (`peer-frames.ts`). An
 *   item that is too large gets a frame of its own
 */
export function splitFrame(frame: Frame, bytesMax: number, sizeOf: (frame: Frame) => number): Frame[] {
  const fragments: Frame[] = [];
  let fragment = emptyFrame();
  let partBytes = 0;
  for (const put of piecesOf(frame)) {
    const piece = emptyFrame();
    put(piece);
    const bytes = sizeOf(piece);
    if (partBytes > 0 && partBytes + bytes > bytesMax) {
      fragments.push(fragment);
      fragment = emptyFrame();
      partBytes = 0;
    }
    put(fragment);
    partBytes += bytes;
  }
  fragments.push(fragment);
  return fragments;
}

/** Each function puts one item of the frame into another frame. */
function* piecesOf(frame: Frame): Generator<(into: Frame) => void> {
  const { position, remembered, lives: resets, stores, marks, served, pulse, probe, probeReply } = frame;
  if (served !== undefined) {
    yield (into) => {
      into.served = served;
    };
  }
  if (stores !== undefined) {
    yield (into) => {
      into.stores = stores;
    };
  }
  if (position !== undefined) {
    yield (into) => {
      into.position = position;
      into.remembered = remembered;
      into.lives = resets;
    };
  }
  if (pulse !== undefined || probe !== undefined || probeReply !== undefined)
    yield (into) => Object.assign(into, { pulse, probe, probeReply });
  for (const each of frame.shareReplies) yield (into) => into.shareReplies.push(each);
  for (const copy of frame.shareCopies?.copies ?? []) {
    yield (into) => {
      into.shareCopies = { copies: [...(into.shareCopies?.copies ?? []), copy] };
    };
  }
  for (const each of frame.raft) yield (into) => into.raft.push(each);
  if (marks !== undefined) {
    yield (into) => {
      into.marks = marks;
    };
  }
  for (const note of frame.pauses?.notes ?? []) {
    yield (into) => {
      into.pauses = { notes: [...(into.pauses?.notes ?? []), note] };
    };
  }
  for (const each of frame.shareRequests) yield (into) => into.shareRequests.push(each);
  for (const each of frame.rawShareRequests) yield (into) => into.rawShareRequests.push(each);
  for (const each of frame.nonceBatches) yield (into) => into.nonceBatches.push(each);
  for (const each of frame.nonceRequests) yield (into) => into.nonceRequests.push(each);
  for (const each of frame.forwardRequests) yield (into) => into.forwardRequests.push(each);
  for (const each of frame.forwardReplies) yield (into) => into.forwardReplies.push(each);
  for (const each of frame.askedHeights) yield (into) => into.askedHeights.push(each);
  for (const each of frame.forwardWithdrawn) yield (into) => into.forwardWithdrawn.push(each);
}

/** Frames of the ceremony: what a peer stream carries beside the frames of the cores. */

import { FORMATS, isProblem } from '@quorumsign/base';
import { type Ceremony, Frame } from '../../gen/cosigner/cosigner.js';
import { decodeFrame } from '../../signing/wire/peer-decoding.js';
import { emptyFrame } from '../../signing/wire/split-frame.js';

/** Field 15, and nothing before it. */
const TAG = (15 << 3) | 2;

export function isCeremony(frame: Uint8Array): boolean {
  return frame[0] === TAG;
}

/** A message about one change, with some fields. */
export function aboutChange(change: Uint8Array, fields: Partial<Ceremony>): Ceremony {
  const { state, deal, end, agreements = [], closings = [], proposal, recovered } = fields;
  return { change, state, deal, end, agreements, closings, proposal, recovered };
}

export function encodeCeremony(ceremony: Ceremony): Uint8Array {
  const frame = emptyFrame();
  frame.ceremony = ceremony;
  frame.version = FORMATS.frame.version;
  return Frame.encode(frame).finish();
}

/** @throws Problem `NEWER_RELEASE`, `FRAME_MALFORMED` */
export function decodeCeremony(frame: Uint8Array): Ceremony | undefined {
  return decodeFrame(frame).ceremony;
}

/**
 * Name of the epoch of any other frame, in hex. If the frame cannot be read, the name is none that
 * exists.
 */
export function epochOfFrame(frame: Uint8Array): string {
  try {
    return decodeFrame(frame).epoch.toHex();
  } catch (error) {
    if (isProblem(error, 'peer-input')) return '00';
    throw error;
  }
}

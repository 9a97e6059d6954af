/**
 * Every frame of a core says what its sender can do, as bits. This release does all of it with every
 * peer. It still sends the bits, because release 0.4.0 uses a feature only with a peer that names it.
 */

import { isProblem } from '@quorumsign/base';
import { decodeFrame } from './peer-decoding.js';

/** Nonces are published for any chain. */
const ANY_CHAIN_NONCES = 1;
/** The signer whose node waits gets a copy of each share. */
const SHARE_COPIES = 2;
/** It follows `pause`. */
const NUMBERED_HOLDS = 4;
/** It measures itself, and sends pulses. Release 0.4.0 is the first with this bit. */
const PULSES = 8;
/** It answers probes, and needs few heartbeats. Release 0.4.0 lacks this bit. */
export const PROBES = 16;
export const ALL_FEATURES: number = ANY_CHAIN_NONCES | SHARE_COPIES | NUMBERED_HOLDS | PULSES | PROBES;

/**
 * Releases 0.2.0 to 0.4.0 all name the same protocol version in their hello, so only a frame tells
 * them apart. A core begins each connection with the position of its store, and nothing counts before that.
 *
 * @returns whether the sender runs a release before 0.4.0; undefined: this frame has no position
 */
export function isOfOlderRelease(bytes: Uint8Array): boolean | undefined {
  try {
    const { position, features = 0 } = decodeFrame(bytes);
    return position === undefined ? undefined : (features & PULSES) === 0;
  } catch (error) {
    if (isProblem(error, 'peer-input')) return undefined; // The core reports such a frame.
    throw error;
  }
}

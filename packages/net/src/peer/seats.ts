/**
 * Who may hold the connection of a name. A certificate proves the name only, and an old machine of a
 * member has one too. So each hello carries a claim, which the caller makes and judges. A process
 * with a better claim takes the connection from one with a worse claim, and never gives way to it.
 */

import type { Goodbye } from './gen/peer/peer.js';

/** The reason word for a process whose place another one has taken for good. */
export const SUPERSEDED = 'superseded';

/** From the best to the worst. A superseded process gets no connection at all. */
const STANDINGS = ['rightful', 'unknown', 'other', SUPERSEDED] as const;
export type Standing = (typeof STANDINGS)[number];

/** Called synchronously. No method may call the transport. */
export interface Seats {
  /** What this process says of itself in each hello; at most 2 KiB. */
  claim(): Uint8Array;
  /** The answer may change with time. A peer without a claim is `unknown`. */
  judge(peer: string, claim: Uint8Array): Standing;
  /** A peer has refused this process as superseded. */
  refused(peer: string): void;
}

export function isBetter(a: Standing, b: Standing): boolean {
  return STANDINGS.indexOf(a) < STANDINGS.indexOf(b);
}

export function superseded(peer: string): Goodbye {
  return { reason: SUPERSEDED, message: `${peer} has got another store, and this is its old machine; stop it` };
}

/** The goodbye for a process that gives way to one with a better claim. */
export function outranked(peer: string): Goodbye {
  return { reason: 'duplicate', message: `another process has the store of ${peer}, and is kept; stop this one` };
}

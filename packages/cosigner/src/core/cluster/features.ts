/**
 * What a cosigner can do beyond release 23270f7, as bits. Every frame says it, so a cluster uses a
 * feature as soon as the members concerned are upgraded, and stops when one goes back.
 */

/** Nonces are published for any chain (ADR 31). */
export const ANY_CHAIN_NONCES = 1;
/** The signer whose node waits gets a copy of each share (ADR 30). */
export const SHARE_COPIES = 2;
/** It follows `pause` (ADR 35). */
export const NUMBERED_HOLDS = 4;
/** It measures itself, and sends pulses (ADR 36). */
export const PULSES = 8;
export const ALL_FEATURES: number = ANY_CHAIN_NONCES | SHARE_COPIES | NUMBERED_HOLDS | PULSES;

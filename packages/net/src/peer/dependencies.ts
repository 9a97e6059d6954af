/**
 * What the caller gives to a transport: time, randomness and a logger. They are chosen once, in the
 * composition root.
 */

import type { Clock, Logger } from '@quorumsign/base';

/** Unpredictable bytes, like those of `crypto.randomBytes`. */
export type RandomBytes = (length: number) => Uint8Array;

export interface PeerDependencies {
  readonly clock: Clock;
  readonly random: RandomBytes;
  readonly logger: Logger;
}

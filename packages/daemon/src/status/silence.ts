/**
 * A silence: a validator gets no signatures on a chain. A node asks only one cosigner, so the
 * cosigners tell each other their `Progress`, and each judges the whole cluster from that.
 */

import type * as schema from './status-schema.js';
import type { JsonOf } from './status-schema.js';

export const SILENCE_CAUSES = ['refused', 'no-quorum', 'no-node', 'not-asked'] as const;
export type SilenceCause = (typeof SILENCE_CAUSES)[number];

export type Silence = JsonOf<typeof schema.silence>;

/** What one cosigner has seen of a chain. It has ages and no times, because clocks may differ. */
export type Progress = JsonOf<typeof schema.progress>;

export type Unsigned = JsonOf<typeof schema.unsigned>;

export const CAUSE_WORDS: ReadonlyMap<string, string> = new Map<SilenceCause, string>([
  ['refused', 'its votes are refused'],
  ['no-quorum', 'too few cosigners sign'],
  ['no-node', 'no node is connected'],
  ['not-asked', 'its nodes ask for no votes'],
]);

/** The chain and the cause, in a few words. `chainId` may be a list. */
export function headlineOf({ chainId, cause }: Silence): string {
  return `NO VOTES for ${chainId}: ${CAUSE_WORDS.get(cause) ?? cause}`;
}

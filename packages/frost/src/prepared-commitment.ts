/** Commitments need no preparation (ADR 5). These names stay for the programs that use them. */

import type { NonceCommitment } from './nonce-pair.js';

/** @deprecated `prepareCommitment` never returns one. */
export interface PreparedCommitment extends NonceCommitment {
  readonly released: boolean;
  readonly operands: NonceCommitment;
  release(): void;
}

/** @deprecated There is nothing to release. */
export function releaseCommitment(_commitment: NonceCommitment): void {}

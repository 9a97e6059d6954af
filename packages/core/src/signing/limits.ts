/**
 * Limits on the heights and rounds that nodes may ask for, in addition to the marks. They are part
 * of the configuration, and every cosigner checks them.
 */

import type { Hrs } from '@quorumsign/sign-state';

export interface ChainLimits {
  /**
   * How far a request may be above the lines of `signer/height-budget.ts`.
   * Default 100.
   */
  readonly heightJump: number;
  /** Highest round that is signed. Default 1,000. */
  readonly roundMax: number;
}

export const DEFAULT_LIMITS: ChainLimits = { heightJump: 100, roundMax: 1000 };

/** @returns undefined if the round is allowed, else the problem and the setting to change */
export function exceededRound({ roundMax }: ChainLimits, { round }: Pick<Hrs, 'round'>): string | undefined {
  if (round <= roundMax) return undefined;
  return `round ${round} is above the limit of ${roundMax} (chains[].limits.roundMax)`;
}

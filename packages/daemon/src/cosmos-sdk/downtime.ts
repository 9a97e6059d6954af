/** The SDK's rule for downtime: `HandleValidatorSignature` in x/slashing/keeper/infractions.go. */

import type { Block } from '../chain-watch/chain-watch.js';

/** The SDK's decimals have 18 places. */
export const ONE = 10n ** 18n;
/** The rate of misses is that of so many blocks. */
const RATE_BLOCKS = 20;
/** Fewer misses are no rate. So many in a row are an outage, in which every block is missed. */
const MISSES_MIN = 3;
/** After so many blocks without a miss, the validator signs again. */
const RECOVERED_BLOCKS = 10;

export interface DowntimeRule {
  readonly window: number;
  /** One more miss in the window jails the validator. */
  readonly missedMax: number;
}

export interface Downtime {
  /** The state of this height has counted the blocks below it. */
  readonly height: bigint;
  readonly missed: number;
  /** When the validator last joined the active set. */
  readonly startHeight: bigint;
  /** How many blocks were counted since it was last jailed. */
  readonly counted: bigint;
}

/** The SDK rounds a half to the even number. */
export function downtimeRule(window: bigint, signedFractionMin: bigint): DowntimeRule {
  const whole = (window * signedFractionMin) / ONE;
  const twiceRest = ((window * signedFractionMin) % ONE) * 2n;
  const roundsUp = twiceRest > ONE || (twiceRest === ONE && whole % 2n === 1n);
  return { window: Number(window), missedMax: Number(window - whole) - Number(roundsUp) };
}

/**
 * The earliest jailing at the recent rate. It comes later if old misses leave the window meanwhile.
 *
 * @param blocks - oldest first
 * @returns undefined if that rate never leads to jail
 */
export function blocksUntilJail(
  { window, missedMax }: DowntimeRule,
  { height, missed, startHeight, counted }: Downtime,
  blocks: readonly Block[],
): number | undefined {
  const uncounted = blocks.filter((block) => block.height >= height);
  // The first window only delays the jailing. Its misses count, even if the validator signs again.
  const grace = Number(startHeight - height) + window + 1;
  const graceLeft = Math.max(0, grace - uncounted.length);
  if (missed > missedMax && Number(counted) + grace <= window) return graceLeft;
  const rate = missRate(blocks);
  if (rate === 0 || missedMax === window) return undefined;
  const needed = (missedMax + 1 - missed - missesIn(uncounted)) / rate;
  return needed > window ? undefined : Math.max(graceLeft, needed);
}

function missRate(blocks: readonly Block[]): number {
  const recent = blocks.slice(-RATE_BLOCKS);
  if (missesIn(recent) < MISSES_MIN || missesIn(recent.slice(-RECOVERED_BLOCKS)) === 0) return 0;
  return missesIn(recent.slice(-MISSES_MIN)) === MISSES_MIN ? 1 : missesIn(recent) / recent.length;
}

/** The chain counts a precommit for nil as present. */
function missesIn(blocks: readonly Block[]): number {
  return blocks.filter(({ inclusion }) => inclusion === 'missed').length;
}

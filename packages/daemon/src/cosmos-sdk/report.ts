/** Puts the last reading of the modules together with the blocks that were seen since. */

import type { ChainView } from '../chain-watch/chain-watch.js';
import type { ChainJson } from '../status/status-schema.js';
import { blocksUntilJail, type DowntimeRule } from './downtime.js';
import type { Fact, Plan, SigningInfo, Staking } from './modules.js';

/** Each part is undefined if it cannot be read. */
export interface ModulesReading {
  readonly height: bigint;
  readonly rule: DowntimeRule | undefined;
  readonly staking: Fact<Staking> | undefined;
  readonly info: Fact<SigningInfo> | undefined;
  readonly plan: Fact<Plan> | undefined;
}

export type ValidatorReport = NonNullable<ChainJson['validator']>;

export function reportOf(reading: ModulesReading, shown: ChainView): ValidatorReport {
  const [staking, info, plan] = [reading.staking?.value, reading.info?.value, reading.plan?.value];
  const state = stateOf(reading, shown);
  return {
    height: reading.height.toString(),
    valcons: info?.valcons ?? staking?.valcons ?? null,
    moniker: staking?.moniker ?? null,
    state,
    jailedUntil: state === 'jailed' ? (info?.jailedUntil ?? null) : null,
    slashing: slashingOf(reading, shown, state === 'active'),
    upgrade: plan === undefined ? null : { name: plan.name, height: plan.height.toString() },
  };
}

function stateOf(reading: ModulesReading, { isActive, blocks }: ChainView): ValidatorReport['state'] {
  const [staking, info] = [reading.staking?.value, reading.info?.value];
  if (info?.isTombstoned) return 'tombstoned';
  // A jailing for downtime sets the time and clears the count, which rises only in the active set.
  const isOutSinceJail = info?.jailedUntil !== undefined && info.counted === 0n;
  // The blocks outrank a staking module that does not choose the set, as on a consumer chain.
  if (isActive === true) return staking?.isJailed && isOutSinceJail ? 'jailed' : 'active';
  if (staking !== undefined) {
    if (staking.isJailed) return 'jailed';
    if (!staking.isBonded) return 'inactive';
    if (isActive === undefined) return 'active';
    // A chain may bond more validators than it has seats. An older record would not show a jailing.
    const lastSeat = blocks.findLast(({ inclusion }) => inclusion !== 'outside')?.height ?? 0n;
    if ((reading.staking?.height ?? 0n) >= lastSeat) return 'inactive';
  }
  if (isOutSinceJail && isActive === false) return 'jailed';
  return reading.staking !== undefined && !staking && !info ? 'unregistered' : 'unknown';
}

function slashingOf(reading: ModulesReading, shown: ChainView, isActive: boolean): ValidatorReport['slashing'] {
  const [rule, info] = [reading.rule, reading.info?.value];
  if (rule === undefined || info === undefined) return null;
  const isCounted = isActive && shown.endpoints.some(({ state }) => state === 'live');
  const blocks = isCounted ? blocksUntilJail(rule, info, shown.blocks) : undefined;
  return {
    window: rule.window,
    missed: info.missed,
    left: Math.max(0, rule.missedMax - info.missed),
    untilJailMs: blocks === undefined || shown.blockMs === undefined ? null : Math.round(blocks * shown.blockMs),
  };
}

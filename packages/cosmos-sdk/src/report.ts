/** Puts the last reading of the modules together with the blocks that were seen since. */

import { blocksUntilJail, type SeenBlock } from './downtime.js';
import type { Modules, Plan, SigningInfo, Staking } from './modules.js';

/** What the chain's blocks show. A `ChainView` of the chain watch fits. */
export interface ChainSight {
  readonly endpoints: readonly { readonly state: string; readonly height: bigint | undefined }[];
  readonly blockMs: number | undefined;
  /** Oldest first. */
  readonly blocks: readonly SeenBlock[];
  readonly isActive: boolean | undefined;
}

export interface Reading {
  readonly height: bigint;
  readonly modules: Modules;
  readonly staking: Staking | undefined;
  readonly info: SigningInfo | undefined;
  readonly plan: Plan | undefined;
}

/** The `validator` of a chain in the status, whose schema explains the fields. */
export interface ValidatorReport {
  readonly height: string;
  readonly valcons: string | null;
  readonly moniker: string | null;
  readonly state: 'active' | 'jailed' | 'tombstoned' | 'inactive' | 'unregistered' | 'unknown';
  readonly jailedUntil: string | null;
  readonly slashing: {
    readonly window: number;
    readonly missed: number;
    readonly left: number;
    readonly untilJailMs: number | null;
  } | null;
  readonly upgrade: { readonly name: string; readonly height: string } | null;
}

export function reportOf(reading: Reading, sight: ChainSight): ValidatorReport {
  const { height, staking, info, plan } = reading;
  const state = stateOf(reading, sight.isActive);
  return {
    height: height.toString(),
    valcons: info?.valcons ?? staking?.valcons ?? null,
    moniker: staking?.moniker ?? null,
    state,
    jailedUntil: state === 'jailed' ? (info?.jailedUntil ?? null) : null,
    slashing: slashingOf(reading, sight, state === 'active'),
    upgrade: plan === undefined ? null : { name: plan.name, height: plan.height.toString() },
  };
}

function stateOf({ modules, staking, info }: Reading, isActive: boolean | undefined): ValidatorReport['state'] {
  if (info?.isTombstoned) return 'tombstoned';
  if (staking === undefined) {
    if (isActive === true) return 'active';
    // Only its provider knows why a validator is not in the set of a consumer chain.
    return modules.hasStaking ? 'unregistered' : 'unknown';
  }
  if (staking.isJailed) return 'jailed';
  if (!staking.isBonded) return 'inactive';
  // It has left the set since the reading, or the chain bonds more validators than it lets vote.
  return isActive === false ? 'unknown' : 'active';
}

function slashingOf({ modules, info }: Reading, sight: ChainSight, isActive: boolean): ValidatorReport['slashing'] {
  if (info === undefined) return null;
  const { rule } = modules;
  const isCounted = isActive && sight.endpoints.some(({ state }) => state === 'live');
  const blocks = isCounted ? blocksUntilJail(rule, info, sight.blocks) : undefined;
  return {
    window: rule.window,
    missed: info.missed,
    left: Math.max(0, rule.missedMax - info.missed),
    untilJailMs: blocks === undefined || sight.blockMs === undefined ? null : Math.round(blocks * sight.blockMs),
  };
}

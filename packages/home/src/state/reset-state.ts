/**
 * Resets a chain in the store of a stopped cosigner. `planReset` decides what is written. The store
 * stays locked while the chain is looked at and the operator is asked.
 */

import { usageError } from '@quorumsign/base';
import { planReset, type ResetClaim, type ResetEvidence, type ResetPlan, type ResetVerdict } from '@quorumsign/core';
import { assertNotRootIn } from '../checks/permissions.js';
import type { Config } from '../config/schema.js';
import type { ConfiguredHome, HomeContext } from '../context.js';
import { editHomeStore } from './offline-store.js';

export interface ResetTarget extends ConfiguredHome {
  readonly chain: Config['chains'][number];
}

export interface ResetRequest extends ResetTarget {
  /** What the operator says. The rest of the claim comes from quorumsign.yaml. */
  readonly claim: Pick<ResetClaim, 'floor' | 'resetNumber' | 'forgets' | 'accepts'>;
  /** Plans again with what the chain shows. @returns a verdict against the reset, if there is one */
  refute(plan: (shown: ResetEvidence) => ResetVerdict): Promise<ResetVerdict | undefined>;
  /** Rejects if the operator does not agree. Nothing is written before. */
  approve(plan: ResetPlan): Promise<void>;
}

/** @throws Problem `USAGE` */
export async function findResetTarget({ home, config }: ConfiguredHome, chainId: string): Promise<ResetTarget> {
  await assertNotRootIn(home);
  const { chains } = config;
  const chain = chains.find((each) => each.chainId === chainId);
  if (chain === undefined) {
    const found = chains.map((each) => each.chainId).join(', ');
    throw usageError(`there is no chain ${chainId}; quorumsign.yaml has ${found}`);
  }
  return { home, config, chain };
}

/** @returns the plan that was written, or the refusal. @throws Problem `STORE_LOCKED` while the cosigner runs */
export async function resetState(context: Pick<HomeContext, 'now'>, request: ResetRequest): Promise<ResetVerdict> {
  const { chainId, floor: configuredFloor, standBy } = request.chain;
  const claim = { ...request.claim, chainId, configuredFloor, standBy, nowMs: context.now().getTime() };
  return await editHomeStore(request.home, request.config, async (known, append) => {
    const verdict = planReset(known, claim);
    if (verdict.kind === 'refused') return verdict;
    if (verdict.resetNumber > verdict.from || claim.floor !== undefined) {
      const against = await request.refute((shown) => planReset(known, claim, shown));
      if (against?.kind === 'refused') return against;
    }
    await request.approve(verdict);
    await append(verdict.records);
    return verdict;
  });
}

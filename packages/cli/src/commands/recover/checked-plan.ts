/** Plans once more with what the endpoints show. That comes last, because the operator's answers take time. */

import { refused } from '@quorumsign/base';
import { planRecovery, type RecoveryInput, type RecoveryOutcome } from '@quorumsign/core';
import { lookAtChains } from '@quorumsign/daemon';
import { loweredFloors, plannerDeps, type RecoveringHome, uncheckedText } from '@quorumsign/home';
import type { CommandContext } from '../../context.js';

/** @throws Problem `REFUSED` if the plan lowers a floor without `--accept-floor` */
export async function checkedPlan(
  input: RecoveryInput,
  home: RecoveringHome,
  context: CommandContext,
): Promise<RecoveryOutcome> {
  const outcome = planRecovery(input, plannerDeps(context));
  if (outcome.kind !== 'plan') return outcome;
  const chainIds = outcome.plan.chains.map(({ chainId }) => chainId);
  const shown = await lookAtChains(home, { chainIds, homes: input.homes }, context);
  const unchecked = chainIds.filter((chainId) => shown.get(chainId)?.tip === undefined);
  if (unchecked.length > 0) home.reading.warn(uncheckedText(unchecked));
  const checked = shown.size === 0 ? outcome : planRecovery({ ...input, shown }, plannerDeps(context));
  const lowered = checked.kind === 'plan' ? loweredFloors(checked.plan, input.answers) : [];
  if (lowered.length > 0) throw refused(`${lowered.join('. ')}. Nothing was changed`);
  return checked;
}

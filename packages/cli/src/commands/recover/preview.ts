/** A plan that is shown now and approved later: `--dry-run` prints its id, and `--plan-id` takes no other plan. */

import { createHash } from 'node:crypto';
import type { RecoveryAnswers, RecoveryPlan } from '@quorumsign/core';
import { type Config, draftText, termsOf, warningTexts } from '@quorumsign/home';

const ID_CHARACTERS = 32;

export interface Preview {
  readonly planId: string;
  /** The plan and its warnings. */
  readonly text: string;
  /** Two plans with the same terms differ only in their heights. */
  readonly terms: readonly string[];
  readonly floors: readonly { readonly chainId: string; readonly height: string }[];
}

export function previewOf(plan: RecoveryPlan, answers: RecoveryAnswers, config: Config): Preview {
  const textOf = (of: RecoveryPlan): string =>
    [`The plan for ${draftText(of, answers)}`, ...warningTexts(of, config).map((words) => `!! ${words}`)].join('\n');
  // This warning changes with the time of day, and the height that it doubts is in the id already.
  const warnings = plan.warnings.filter(({ kind }) => kind !== 'height-far-ahead');
  return {
    planId: createHash('sha256')
      .update(textOf({ ...plan, warnings }))
      .digest('hex')
      .slice(0, ID_CHARACTERS),
    text: textOf(plan),
    terms: termsOf(plan),
    floors: plan.chains.map(({ chainId, height }) => ({ chainId, height: height.toString() })),
  };
}

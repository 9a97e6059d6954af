/**
 * `members recover`: a recovery for machines that cannot meet. Each plans alone, from its own home
 * and the flags. The flags name the epoch, so cosigners sign together only if all got the same ones.
 */

import { epochLabel, type RecoveryAnswers, type RecoveryOutcome } from '@quorumsign/cosigner';
import { readKnowledge, writePlan } from '@quorumsign/home';
import {
  type AnswerFlags,
  answersOf,
  heightsOf,
  planJson,
  warningTexts,
  writtenLines,
} from '@quorumsign/home/internal';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { usageError } from '../../errors.js';
import { confirm } from '../confirm.js';
import { wholeNumber } from '../whole-number.js';
import { stoppedHome, warn } from './answers.js';
import { checkedPlan } from './checked-plan.js';
import { refusalError } from './refusal-error.js';

export interface AloneFlags extends AnswerFlags {
  readonly attempt?: string | undefined;
}

/** @throws CliError `USAGE`, `REFUSED`; HomeError; StoreError `STORE_LOCKED`, …; KeystoreError */
export async function membersRecover(
  flags: AloneFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const home = await stoppedHome(options.home, flags, context);
  const { knowledge } = await readKnowledge(home);
  const planned = async (answers: RecoveryAnswers): Promise<Exclude<RecoveryOutcome, { kind: 'refused' }>> => {
    const outcome = await checkedPlan({ homes: [knowledge], answers, isPooled: false }, home, context);
    if (outcome.kind === 'refused') throw refusalError(outcome.refusal);
    return outcome;
  };
  const answers = { ...answersOf(flags), attempt: wholeNumber('--attempt', flags.attempt) };
  const first = await planned(answers);
  const outcome =
    first.kind === 'asks' ? await planned({ ...answers, heights: heightsOf(flags.floor, first.draft) }) : first;
  if (outcome.kind === 'asks') {
    const chainIds = outcome.questions.flatMap((each) => (each.kind === 'height' ? each.chainId : []));
    throw usageError(
      `--floor is missing for ${chainIds.join(', ')}: a height that the chain has committed after the last cosigner had stopped`,
    );
  }
  const { plan } = outcome;
  for (const words of warningTexts(plan, home.config)) warn(words, context);
  for (const { chainId, height } of plan.chains)
    await confirm(
      chainId,
      `Nobody remembers for sure what was signed for ${chainId}. Height ${height} must be one that the chain has committed after the last ` +
        'cosigner had stopped, read from a node of somebody else. With a lower one, the validator can sign twice and lose its stake. Every cosigner must be ' +
        'stopped. Name each one that runs from a copy with --restored: its old machine may come back. ' +
        `These shares are of epoch ${epochLabel(plan.from)}. Machines of an epoch that this home does not know are not counted.`,
      options,
      context,
    );
  const retired = await writePlan(home, knowledge, plan);
  const { cosigner } = knowledge;
  const but = plan.gone.length === 0 ? '' : ` but ${plan.gone.join(' and ')}`;
  const isOverridden = flags.olderShares === true || flags.unreadable.length > 0;
  printAnswer(context, options, {
    json: planJson(plan, cosigner, retired),
    text: [
      ...writtenLines(plan, cosigner, retired),
      `${cosigner} is now in epoch ${epochLabel(plan.epoch)}. Compare this name: it must be the same on every machine. If it cannot be, use quorumsign recover, with which the machines agree among themselves`,
      `Next: the same command, with the same heights and names, on every other cosigner${but}.${isOverridden ? ' --older-shares and --unreadable are for this machine only.' : ''} Then start them all, replace who was lost or refresh the shares, and make new backups`,
    ].join('\n'),
  });
}

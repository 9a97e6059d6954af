/** `state reset`: a chain begins again under the same id. This file has the flags, the question and the words. */

import { type Problem, refused } from '@quorumsign/base';
import { type ResetClaim, type ResetPlan, type ResetRefusal, refusalText } from '@quorumsign/core';
import { resetChain } from '@quorumsign/daemon';
import { type Config, findResetTarget, parseHeight } from '@quorumsign/home';
import type { CommandAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { confirm } from './confirm.js';
import { wholeNumber } from './flag-values.js';
import { loadCommandConfig } from './usable-config.js';

/** The row's type depends on `checkReset`, so that cannot take `Input`. */
type ResetFlags = Record<'chainId' | 'resetNumber', string> &
  Record<'floor' | 'forgetUpTo' | 'acceptFloor', string | undefined>;

/** Programs read `retired` as the folder of the old store, or null if there is none. */
const NOT_RETIRED = null as string | null;

/** @throws Problem `USAGE`, `REFUSED`, `STORE_LOCKED` while the cosigner runs, … */
export async function stateReset(
  flags: Input<'state reset'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { chainId } = flags;
  const { config } = await loadCommandConfig(options.home, context, [chainId]);
  const { cosigner } = config;
  const target = await findResetTarget({ home: options.home, config }, chainId);
  const claim = claimOf(flags);
  const plan = await resetChain(context, {
    ...target,
    claim,
    approve: (verdict) => confirm(chainId, riskOf(verdict, target.chain), options, context),
  });
  if (plan.kind === 'refused') throw refusalError(plan.refusal, chainId, cosigner);
  const { resetNumber, from, forgets } = plan;
  return {
    json: {
      chainId,
      cosigner,
      retired: NOT_RETIRED,
      resetNumber,
      repeated: resetNumber === from,
      forgotten: forgets?.toString() ?? null,
    },
    ...resultOf(plan, claim, cosigner),
  };
}

/** With `--file`, a machine would refuse a mistyped number only after its cosigner was stopped. @throws Problem `USAGE` */
export async function checkReset(flags: ResetFlags): Promise<Record<never, never>> {
  claimOf(flags);
  return {};
}

function claimOf({ chainId, floor, resetNumber, forgetUpTo, acceptFloor }: ResetFlags): Omit<ResetClaim, 'nowMs'> {
  return {
    chainId,
    floor: floor === undefined ? undefined : parseFloor(floor),
    resetNumber: wholeNumber('--reset-number', resetNumber),
    forgets: forgetUpTo === undefined ? undefined : parseHeight(forgetUpTo, { flag: '--forget-up-to' }),
    accepts: acceptFloor === undefined ? undefined : parseHeight(acceptFloor, { flag: '--accept-floor' }),
  };
}

function parseFloor(text: string): bigint {
  return text === '0' ? 0n : parseHeight(text, { hint: '; 0 removes the floor' });
}

function riskOf(
  { from, resetNumber, earlierMs, forgets }: ResetPlan,
  { chainId, rpc }: Config['chains'][number],
): string {
  if (resetNumber === from)
    return `${chainId} has reset number ${resetNumber} here already, and keeps it. No vote is forgotten. Only its floor can change.`;
  if (resetNumber < from)
    return `This cosigner takes its reset of ${chainId} back. That is right only if the chain has gone on, and has not begun again.`;
  const when = earlierMs === 0 ? 'before' : `on ${new Date(earlierMs).toISOString()}`;
  const again =
    from === 0
      ? ''
      : `${chainId} was reset here ${when}${forgets === undefined ? '' : `, and has been signed up to height ${forgets} since`}. This is ANOTHER reset. `;
  return (
    `${again}This cosigner forgets everything that it has signed for ${chainId}. If that chain goes on, or ever went on, from where it was, the ` +
    'validator signs twice and loses its stake. It is right only when the chain has begun again from its genesis, under the same id, and ' +
    `its nodes are stopped.${rpc?.length ? '' : ' It has no rpc, so nothing checks that.'}`
  );
}

function resultOf(
  { from, resetNumber, forgets, mark }: ResetPlan,
  { chainId, floor }: Pick<ResetClaim, 'chainId' | 'floor'>,
  cosigner: string,
): Omit<CommandAnswer, 'json'> {
  const forgotten = forgets === undefined ? '' : `, and has forgotten its votes up to height ${forgets}`;
  const state = `${cosigner} ${resetNumber === from ? 'keeps' : 'has'} reset number ${resetNumber} for ${chainId}${forgotten}`;
  const begins =
    mark === undefined
      ? 'If the genesis has an initial_height above 1, run this again with --floor one below it'
      : `Its high-water mark is at height ${mark.height}`;
  const text = `${state}\n${begins}`;
  if (resetNumber <= from)
    return {
      text,
      next: [
        { text: `Start ${cosigner}. quorumsign status says if another cosigner has another number`, onlyByHand: true },
      ],
    };
  const others = {
    text: `Start ${cosigner}. They sign ${chainId} together only with the same number, so run exactly this on every other cosigner`,
    command: [
      'state',
      'reset',
      chainId,
      '--reset-number',
      `${resetNumber}`,
      ...(floor === undefined ? [] : ['--floor', `${floor}`]),
    ],
    onlyByHand: true,
  };
  const last = `Start the nodes of ${chainId} when all cosigners that run are reset. Then back up again, because a backup has the number`;
  return { text, next: [others, { text: last }] };
}

function refusalError(refusal: ResetRefusal, chainId: string, cosigner: string): Problem {
  const renew = `quorumsign members change --renew ${cosigner}`;
  switch (refusal.code) {
    case 'CHAIN_GOES_ON':
      return refused(
        `${chainId} goes on: an RPC endpoint shows its vote at height ${refusal.shown}. After a reset, the votes up to height ${refusal.height} could be signed twice. ${cosigner} has reset number ${refusal.from}: if that is the number of the chain that runs, just start it. Only if those votes are of a chain that has ended, add --forget-up-to ${refusal.height}. Nothing was changed`,
      );
    case 'HIDDEN_VOTES':
      return refused(
        `${chainId} was recovered or resumed at height ${refusal.height} under reset number ${refusal.from}, so it may have votes up to there. To give ${cosigner} the number of the others, add --floor ${refusal.height}. Only if the chain has begun again since, add --forget-up-to ${refusal.height}. Nothing was changed`,
      );
    case 'FLOOR_REFUSED':
      return refused(`${refusalText(chainId, refusal.refusal)}. Nothing was changed`);
    case 'TOO_FAR':
      return refused(
        `This cosigner cannot jump from reset ${refusal.from} of ${chainId} to ${refusal.resetNumber}, because it may not know what was signed there. Check --reset-number. If it is right, give this cosigner a new store: ${renew}. Nothing was changed`,
      );
    case 'SIGNED_SINCE':
      return refused(
        `${chainId} was signed up to height ${refusal.height} under reset number ${refusal.from}. Under number ${refusal.resetNumber} those votes could be signed twice. Bring the other cosigners to number ${refusal.from} instead. Nothing was changed`,
      );
  }
}

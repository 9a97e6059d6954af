/** The second step of `recover`, on one machine: the operator says what no machine can know. */

import { isProblem, type Problem, refused, usageError } from '@quorumsign/base';
import {
  planRecovery,
  type RecoveryAnswers,
  type RecoveryDraft,
  type RecoveryInput,
  type RecoveryOutcome,
  type RecoveryPlan,
  type RecoveryQuestion,
} from '@quorumsign/core';
import { lookAtChains } from '@quorumsign/daemon';
import {
  answersOf,
  answerText,
  draftText,
  HEIGHT_ADVICE,
  halfRemovedTexts,
  heightsOf,
  loweredFloors,
  parseHeight,
  plannerDeps,
  refusalText,
  uncheckedText,
} from '@quorumsign/home';
import { warnOn } from '../../context.js';
import { readHeights } from './read-heights.js';
import { refusalError } from './refusal-error.js';
import { promptOf, type Recovering, say } from './session.js';

/** One for each chain and disk, and many mistakes. */
const ANSWERS_MAX = 1000;
const TRIES_MAX = 5;

type Prompt = (question: string) => Promise<string>;

/** @throws Problem `USAGE` if an answer is missing and nobody can be asked; any refusal of the planner */
export async function askUntilPlanned(
  given: Omit<RecoveryInput, 'answers'>,
  recovering: Recovering,
): Promise<{ readonly plan: RecoveryPlan; readonly answers: RecoveryAnswers }> {
  const { flags, context } = recovering;
  const prompt = promptOf(recovering);
  let answers = answersOf(flags);
  for (const words of halfRemovedTexts(given.homes)) recovering.home.reading.warn(words);
  const first = planRecovery({ ...given, answers }, plannerDeps(context));
  if (first.kind === 'asks') {
    answers = { ...answers, heights: heightsOf(flags.floor, first.draft) };
    if (prompt !== undefined && flags.floor.length === 0) {
      say(`\n${draftText(first.draft)}\n`, recovering);
      answers = { ...answers, copies: await askCopies(first.draft, prompt) };
    }
    const open = first.draft.chains.filter(({ chainId }) => !answers.heights.has(chainId));
    answers = {
      ...answers,
      heights: new Map([...answers.heights, ...(await readHeights(open, given.homes, recovering))]),
    };
  }
  let isAdvised = flags.floor.length > 0;
  for (let turns = 0; turns < ANSWERS_MAX; turns++) {
    const outcome = await checkedPlan({ ...given, answers }, recovering);
    if (outcome.kind === 'plan') {
      const { copies = [], ...rest } = answers;
      return { plan: outcome.plan, answers: { ...rest, restored: [...new Set([...rest.restored, ...copies])] } };
    }
    if (outcome.kind === 'asks') {
      const [question] = outcome.questions;
      if (prompt === undefined || question === undefined) throw unanswered(outcome.questions, outcome.draft);
      if (question.kind === 'height' && !isAdvised) say(HEIGHT_ADVICE, recovering);
      isAdvised ||= question.kind === 'height';
      answers = await ask(question, answers, prompt);
      continue;
    }
    const { refusal } = outcome;
    const isOfHeight = refusal.kind === 'height-too-low' || refusal.kind === 'height-refuted';
    if (!isOfHeight || prompt === undefined) throw refusalError(refusal);
    const { chainId } = refusal;
    const signed = refusal.kind === 'height-too-low' && refusal.isBeforeReset ? refusal.signed : undefined;
    const begunAgain = `${chainId} was signed at height ${signed}, and reset afterwards. Has it really begun again from its genesis since?`;
    if (signed !== undefined && (await askYes(begunAgain, prompt))) {
      answers = { ...answers, beganAgain: [...(answers.beganAgain ?? []), chainId] };
      continue;
    }
    warnOn(context)(refusalText(refusal));
    answers = { ...answers, heights: new Map([...answers.heights].filter(([id]) => id !== chainId)) };
  }
  throw usageError(`${ANSWERS_MAX} answers have not made a plan. Nothing was changed`);
}

/** A snapshot looks like the disk itself, unless another machine has seen that disk since. */
async function askCopies({ takers, copies }: RecoveryDraft, prompt: Prompt): Promise<string[]> {
  const names = takers.filter((name) => copies.every(({ cosigner }) => cosigner !== name));
  if (names.length === 0) return [];
  return await askFor(
    `Is ${names.join(' or ')} a snapshot, a clone, or an old machine that was replaced? Type the names of those, or none: `,
    prompt,
    (typed) => {
      const given = typed.split(/[\s,]+/);
      if (given.every((name) => names.includes(name))) return given;
      return ['none', 'no'].includes(typed) ? [] : undefined;
    },
  );
}

async function ask(question: RecoveryQuestion, answers: RecoveryAnswers, prompt: Prompt): Promise<RecoveryAnswers> {
  if (question.kind === 'height') {
    const { chainId } = question;
    const height = await askFor(`Newest height of ${chainId}: `, prompt, heightIn);
    return { ...answers, heights: new Map([...answers.heights, [chainId, height]]) };
  }
  const { cosigner, takesPart } = question;
  const isDestroyed = await askYes(
    `Is every ${takesPart ? 'old ' : ''}disk of ${cosigner} destroyed or wiped? One that you cannot reach is not.`,
    prompt,
  );
  const list = isDestroyed ? 'destroyed' : takesPart ? 'restored' : 'lost';
  return { ...answers, [list]: [...answers[list], cosigner] };
}

function askYes(question: string, prompt: Prompt): Promise<boolean> {
  return askFor(`${question} Type yes or no: `, prompt, (typed) =>
    /^(yes|no)$/i.test(typed) ? /^yes$/i.test(typed) : undefined,
  );
}

/** Explorers group the digits. */
function heightIn(typed: string): bigint | undefined {
  try {
    return parseHeight(/^[0-9]{1,3}([, ][0-9]{3})+$/.test(typed) ? typed.replace(/[, ]/g, '') : typed);
  } catch (error) {
    if (isProblem(error, 'command')) return undefined;
    throw error;
  }
}

async function askFor<T>(question: string, prompt: Prompt, read: (typed: string) => T | undefined): Promise<T> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const answer = read(await prompt(tries === 0 ? question : `That is no answer. ${question}`));
    if (answer !== undefined) return answer;
  }
  throw usageError('the question was not answered. Nothing was changed');
}

function unanswered(questions: readonly RecoveryQuestion[], draft: RecoveryDraft): Problem {
  const needs = questions.map((each) => `  ${answerText(each)}`);
  return usageError(
    `${draftText(draft)}\nNothing was changed. Run this at a terminal and without --yes, or answer with flags on one machine:\n${needs.join('\n')}\n${HEIGHT_ADVICE}`,
  );
}

/**
 * Plans once more with what the endpoints show. That comes last, because the operator's answers take time.
 *
 * @throws Problem `REFUSED` if the plan lowers a floor without `--accept-floor`
 */
async function checkedPlan(input: RecoveryInput, { home, context }: Recovering): Promise<RecoveryOutcome> {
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

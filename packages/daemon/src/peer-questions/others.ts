/**
 * Cosigners exchange their status, so that an operator sees the whole cluster. The other side may
 * lie, so each answer is checked.
 */

import { isProblem } from '@quorumsign/base';
import { CHAINS_MAX } from '@quorumsign/home';
import { z } from 'zod';
import type { Cosigner, OthersAnswer } from '../cosigner/cosigner-interface.js';
import { type BlockReport, blockQuestionSchema } from '../explain/block-question.js';
import { inTurns } from '../health/in-turns.js';
import { answerQuestion, type Height } from '../history/questions.js';
import { type Reported, reportedSchema } from '../status/cluster-schema.js';
import type { Answered } from '../status/cluster-view.js';
import type { StatusJson } from '../status/status-schema.js';
import { decodeMessage, encodeMessage, packed, readAnswer, unpacked } from './question-format.js';

/** The wait is short, so that a hanging cosigner does not hold back the status of the others. */
const ANSWER_MS_MAX = 1000;

const statusQuestionSchema = z.object({ status: z.literal(true) });
/** The chains are checked later, in turns. */
const statusAnswerSchema = z.object({
  now: z.iso.datetime(),
  notify: z.unknown().optional(),
  status: reportedSchema.omit({ findings: true }).extend({ chains: z.array(z.unknown()).max(CHAINS_MAX) }),
});

/** Another cosigner, with the difference between its clock and this one. */
export interface Other extends Answered {
  /**
   * It is positive if the other cosigner's clock is ahead, and undefined if that cosigner did not
   * answer.
   */
  readonly clockMs?: number | undefined;
}

/** With what it has announced, unchecked. That is only for cosigners, and in no status that others can read. */
export interface Heard extends Other {
  readonly notify?: unknown;
}

/** A question has one of these keys, which is its kind. */
const KINDS = ['status', 'history', 'block', 'nextKeys', 'act'] as const;

/** Undefined: the question is malformed, or nothing here answers its kind. */
type Answer = Promise<Uint8Array> | Uint8Array | undefined;

interface Answerers {
  readonly status: () => StatusJson;
  readonly notify?: () => unknown;
  /** The directory of the history. */
  readonly history: string;
  readonly now: () => Date;
  readonly block?: (question: Height) => Promise<BlockReport>;
  readonly nextKeys?: (question: Uint8Array) => Answer;
  readonly act?: (question: unknown) => Answer;
}

/**
 * Answers another cosigner.
 *
 * @throws Error for a question that it does not know
 */
export async function answerOther(question: Uint8Array, own: Answerers): Promise<Uint8Array> {
  let asked: unknown;
  try {
    asked = decodeMessage(question, 'the cosigner that asks', 'the one that answers');
  } catch (error) {
    if (!isProblem(error, 'NEWER_RELEASE')) throw error;
    // Silence would look like a cosigner that hangs.
    return encodeMessage({ problem: error.message });
  }
  const routes: Record<(typeof KINDS)[number], () => Answer> = {
    status: () => (statusQuestionSchema.safeParse(asked).success ? answerStatus(own) : undefined),
    history: () => answerQuestion(own.history, asked),
    block: () => own.block?.(blockQuestionSchema.parse(asked).block).then(encodeMessage),
    nextKeys: () => own.nextKeys?.(question),
    act: () => own.act?.(asked),
  };
  const kind = KINDS.find((each) => typeof asked === 'object' && asked !== null && each in asked);
  const answer = kind && routes[kind]();
  if (answer === undefined) throw new Error('this cosigner does not know that question');
  return answer;
}

function answerStatus(own: Answerers): Answer {
  // The asker runs the checks itself. It needs only the warnings.
  const { findings: _findings, ...status } = own.status();
  return packed(encodeMessage({ now: own.now().toISOString(), status, notify: own.notify?.() }));
}

/**
 * Asks all other cosigners for their status. A cosigner that has left the epoch is listed only if
 * it still answers.
 */
export async function askOthers(cosigner: Pick<Cosigner, 'askOthers' | 'status'>, now: () => Date): Promise<Heard[]> {
  const askedMs = now().getTime();
  // Without these two keys, release 0.4.0 repeats silences as warnings, and cuts a large answer.
  const question = encodeMessage({ status: true, readsSilence: true, readsLarge: true });
  const answers = await cosigner.askOthers(question, ANSWER_MS_MAX);
  const halfMs = (now().getTime() - askedMs) / 2;
  const peers = answers.every(({ answer }) => answer !== undefined) ? [] : cosigner.status().peers;
  const isThere = ({ name, answer }: OthersAnswer) => answer !== undefined || peers.some((peer) => peer.name === name);
  const read = async ({ name, answer, problem }: OthersAnswer): Promise<Heard> => {
    const reported = readAnswer(statusAnswerSchema, 'status', {
      name,
      answer: answer && (await unpacked(answer)),
      problem,
    });
    if (typeof reported === 'string') return { name, problem: reported };
    const chains = await readChains(reported.status.chains);
    if (chains === undefined) return { name, problem: 'its answer is no status' };
    // The peer read its clock at an unknown moment of the round trip. Count only the difference
    // beyond that uncertainty.
    const differenceMs = Date.parse(reported.now) - askedMs - halfMs;
    const clockMs = Math.sign(differenceMs) * Math.max(0, Math.abs(differenceMs) - halfMs);
    return { name, status: { ...reported.status, chains }, clockMs, notify: reported.notify };
  };
  return Promise.all(answers.filter(isThere).map(read));
}

/** Caches the result of `ask` for `ms`, because many status pages may be open at once. */
export function sharedFor<T>(ms: number, now: () => Date, ask: () => Promise<T>): () => Promise<T> {
  let last: { readonly atMs: number; readonly answer: Promise<T> } | undefined;
  return () => {
    const atMs = now().getTime();
    if (last === undefined || Math.abs(atMs - last.atMs) >= ms) last = { atMs, answer: ask() };
    return last.answer;
  };
}

/** @returns undefined if one is malformed */
async function readChains(all: readonly unknown[]): Promise<Reported['chains'] | undefined> {
  const chains: Reported['chains'] = [];
  await inTurns(all, (slice) => chains.push(...(reportedSchema.shape.chains.safeParse(slice).data ?? [])));
  return chains.length < all.length ? undefined : chains;
}

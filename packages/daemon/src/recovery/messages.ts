/** What the machines of a recovery tell each other. The other side may lie, so each message is checked. */

import { messageOf } from '@quorumsign/base';
import { decodeKnowledge, encodeKnowledge, type RecoveryInput } from '@quorumsign/core';
import { z } from 'zod';
import { decodeMessage, encodeMessage } from '../peer-questions/question-format.js';

const REASON_CHARS_MAX = 5000;
/** A frame of a running cosigner never begins so. */
const PREFIX = Buffer.from('recovery\n');

const height = z.string().regex(/^[1-9][0-9]{0,18}$/);
const names = z.array(z.string().max(255)).max(64);
/** The name of the epoch that a plan begins. */
const plan = z.string().max(64);

const messageSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('hello'),
    /** What this home knows. */
    knowledge: z.base64(),
    /** The machine with the highest makes the plan. */
    rank: z.number(),
    sinceMs: z.number(),
  }),
  // Not the plan itself but its input, so that every machine computes it.
  z.object({
    kind: z.literal('propose'),
    plan,
    nonce: z.string().min(1).max(64),
    homes: z.array(z.base64()).min(1).max(64),
    answers: z.object({
      heights: z.array(z.tuple([z.string(), height])),
      lost: names,
      destroyed: names,
      restored: names,
      beganAgain: z.array(z.string()).default([]),
      held: z.array(z.string()).default([]),
      resetNumbers: z.array(z.tuple([z.string(), z.uint32()])).default([]),
      accepted: z.array(height).default([]),
      epoch: z.string().optional(),
      olderShares: z.boolean().optional(),
    }),
  }),
  z.object({ kind: z.enum(['approved', 'write', 'written']), plan }),
  z.object({ kind: z.literal('refused'), plan, reason: z.string().max(REASON_CHARS_MAX) }),
  /** `problem`: why not every machine has its new store. */
  z.object({ kind: z.literal('end'), plan, problem: z.string().max(REASON_CHARS_MAX).optional() }),
]);

export type MeetingMessage = z.output<typeof messageSchema>;
export type Proposal = Extract<MeetingMessage, { kind: 'propose' }>;

/** The first question on a connection, and its answer. Frames go only to a peer that gives this answer. */
export const GREETING: Uint8Array = encodeMessage({ recovers: true });

/** @throws Problem `NEWER_RELEASE` */
export function isGreeting(bytes: Uint8Array, sender: string): boolean {
  return z.object({ recovers: z.literal(true) }).safeParse(decodeMessage(bytes, sender)).success;
}

/** The frame is that of a cosigner that still runs. */
export const OF_COSIGNER: unique symbol = Symbol('of a cosigner');

export function encodeFrame(message: MeetingMessage): Uint8Array {
  return Buffer.concat([PREFIX, encodeMessage(message)]);
}

/**
 * @returns undefined if it is malformed
 * @throws Problem `NEWER_RELEASE`
 */
export function decodeFrame(frame: Uint8Array, sender: string): MeetingMessage | typeof OF_COSIGNER | undefined {
  if (!PREFIX.equals(frame.subarray(0, PREFIX.length))) return OF_COSIGNER;
  return messageSchema.safeParse(decodeMessage(frame.subarray(PREFIX.length), sender)).data;
}

export function proposalOf(
  plan: string,
  { homes, answers, nonce }: Pick<RecoveryInput, 'homes' | 'answers'> & { readonly nonce: string },
): Proposal {
  const { heights, lost, destroyed, restored, beganAgain = [], epoch, olderShares } = answers;
  return {
    kind: 'propose',
    plan,
    nonce,
    homes: homes.map((home) => Buffer.from(encodeKnowledge(home)).toString('base64')),
    answers: {
      heights: [...heights].map(([chainId, height]) => [chainId, `${height}`]),
      lost: [...lost],
      destroyed: [...destroyed],
      restored: [...restored],
      beganAgain: [...beganAgain],
      held: [...(answers.held ?? [])],
      resetNumbers: [...(answers.resetNumbers ?? [])],
      accepted: (answers.accepted ?? []).map(String),
      epoch,
      olderShares,
    },
  };
}

/** @throws Problem `KNOWLEDGE_MALFORMED`, `NEWER_RELEASE` */
export function inputOf({ homes, answers, nonce }: Proposal): RecoveryInput {
  return {
    nonce,
    homes: homes.map((home) => decodeKnowledge(Buffer.from(home, 'base64'))),
    answers: {
      ...answers,
      resetNumbers: new Map(answers.resetNumbers),
      accepted: answers.accepted.map(BigInt),
      heights: new Map(answers.heights.map(([chainId, height]) => [chainId, BigInt(height)])),
    },
  };
}

/** An error as a reason that fits into a message. */
export function reasonOf(error: unknown): string {
  return messageOf(error).slice(0, REASON_CHARS_MAX);
}

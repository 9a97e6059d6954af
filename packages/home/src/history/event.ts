/**
 * The events of a history. Every field is a text or a number, so that people can read and search
 * the files.
 */

import { z } from 'zod';

const request = {
  chain: z.string(),
  /** Decimal. */
  height: z.string().regex(/^[0-9]{1,19}$/),
  round: z.number().int().nonnegative(),
  step: z.enum(['proposal', 'prevote', 'precommit']),
  /** The node that asked. */
  node: z.string(),
  /** From the arrival of the request to its end, in milliseconds. */
  ms: z.number().nonnegative(),
  /** The sign bytes, in base64. Beside a signature, they have the time of the answer. */
  bytes: z.string(),
};
const reason = z.string();

export const ACT_TEXT_MAX = 500;
const words = z.string().max(ACT_TEXT_MAX);

/** An operator's command that changes something or joins the key, as the operator's computer describes it. */
export const givenActSchema = z.object({
  /** The same on all cosigners. */
  id: z.hex().max(64),
  what: words,
  /** The user and the computer. */
  by: words,
  reason: words.optional(),
  /** Whether the receivers get a message, and whether that wakes someone. */
  urgency: z.enum(['silent', 'message', 'wakes']),
  /** In a second entry: the code with which the command has failed. */
  failure: words.optional(),
});
/** `login`: what the machine of the cosigner `through` knows of the caller, from sudo and sshd. */
export const actSchema = givenActSchema.extend({ kind: z.literal('act'), login: words, through: words });

const historyEventSchema = z.discriminatedUnion('kind', [
  /**
   * `signature` in base64. `key`: the validator's public key in base64, since version 0.2. `reset`:
   * the chain's reset number, if it was ever reset.
   */
  z.object({
    kind: z.literal('signed'),
    ...request,
    signature: z.string(),
    key: z.string().optional(),
    reset: z.number().int().positive().optional(),
  }),
  /** A rule forbids this signature. `code`, since version 0.4: `MARK`, or the guard's code, such as `HELD`. */
  z.object({ kind: z.literal('refused'), ...request, reason, code: z.string().optional() }),
  /** Too few cosigners answered in time. */
  z.object({ kind: z.literal('given-up'), ...request, reason }),
  /** The node had gone before it got an answer. */
  z.object({ kind: z.literal('abandoned'), ...request }),
  /** `leader` is empty while there is none. `term` is decimal. */
  z.object({ kind: z.literal('leader'), leader: z.string(), term: z.string() }),
  z.object({
    kind: z.literal('peer'),
    peer: z.string(),
    state: z.enum(['connected', 'lost', 'fenced', 'bad-share']),
    reason,
  }),
  z.object({ kind: z.literal('epoch'), what: z.string(), epoch: z.number().int() }),
  /** `text` has the version, the signal or the changes. */
  z.object({ kind: z.literal('process'), what: z.enum(['started', 'stopped', 'reloaded']), text: z.string() }),
  /** The disk did not take this many events. */
  z.object({ kind: z.literal('gap'), events: z.number().int().positive() }),
  actSchema,
]);

export type HistoryEvent = z.output<typeof historyEventSchema>;
export type RequestEvent = Extract<HistoryEvent, { height: string }>;

export const historyEntrySchema = z.intersection(
  z.object({
    /** Counts from 1, without gaps. */
    n: z.number().int().positive(),
    /** ISO 8601, by the clock of the cosigner's machine. */
    at: z.iso.datetime(),
    /**
     * The beginning of the SHA-256 of the line before, in hexadecimal. Empty for the first line of
     * all.
     */
    after: z.string(),
  }),
  historyEventSchema,
);

export type HistoryEntry = z.output<typeof historyEntrySchema>;
export type Act = z.output<typeof givenActSchema>;
export type ActEvent = z.output<typeof actSchema>;
export type ActEntry = Extract<HistoryEntry, { kind: 'act' }>;

export function isRequest<Event extends HistoryEvent>(event: Event): event is Event & RequestEvent {
  return 'height' in event;
}

/** The work that a running cosigner does for the commands `members …`, over its admin socket. */

import { messageOf } from '@quorumsign/base';
import type { EpochChange, EpochedStatus } from '@quorumsign/core';
import { decodeChange, encodeChange } from '@quorumsign/home';
import { assertWritable } from '@quorumsign/home/keystore';
import { z } from 'zod';
import type { Cosigner } from '../cosigner/cosigner-interface.js';

/** A disk may hang, and clients give up after five seconds. */
const REMOVAL_MS_MAX = 3000;
const LOOK_MS = 20;

const names = z.array(z.string()).default([]);
const wanted = z.strictObject({
  remove: names,
  add: z.array(z.strictObject({ name: z.string(), address: z.string() })).default([]),
  renew: names,
  threshold: z.int().optional(),
});
const authorised = z.strictObject({ change: z.string() });

export const proposalSchema = z.object({ id: z.string(), change: z.string() });

const partySchema = z.object({
  name: z.string(),
  address: z.string(),
  role: z.enum(['stays', 'new', 'leaves']),
  isNeeded: z.boolean(),
  isHeard: z.boolean(),
  takesPart: z.boolean(),
  holds: z.boolean(),
  hasClosed: z.boolean(),
  hasBegun: z.boolean(),
  refusal: z.string().optional(),
});

export const membersSchema = z.object({
  /** The cosigner that answers. */
  cosigner: z.string(),
  /** Number of the current epoch; 0: this cosigner is in none. */
  epoch: z.number(),
  /** The beginning of the id of the change that began it; empty: the first epoch. */
  epochName: z.string(),
  /** When the epoch began, ms since 1970; 0: not known. */
  begunMs: z.number().default(0),
  threshold: z.number(),
  members: z.array(z.object({ name: z.string(), identifier: z.number() })),
  connected: z.array(z.string()),
  change: z
    .object({
      id: z.string(),
      change: z.string(),
      epoch: z.number(),
      isWithdrawn: z.boolean(),
      parties: z.array(partySchema),
    })
    .nullable(),
  proposals: z.array(proposalSchema),
  /** The last change is over, but the disk has not yet stored that, or destroyed the old shares. */
  isEnding: z.boolean().optional(),
  /** Why old shares could not be destroyed. */
  notDestroyed: z.string().optional(),
});
export type MembersJson = z.infer<typeof membersSchema>;
export type PartyJson = z.infer<typeof partySchema>;

type Command = (body: unknown) => Promise<unknown>;

/**
 * A command that throws is refused with the error's message.
 *
 * @param shares - the folder of the home
 * @param assertHasKey - throws if new shares could not be encrypted
 */
export function memberCommands(
  name: string,
  shares: string,
  cosigner: Pick<
    Cosigner,
    'epochStatus' | 'oldShares' | 'assertNoKeyAside' | 'proposeChange' | 'authoriseChange' | 'withdrawFromChange'
  >,
  assertHasKey: () => void = () => {},
): Readonly<Record<'show' | 'change' | 'apply' | 'withdraw', Command>> {
  return {
    show: async () => {
      // A member is backed up when its change has ended, and that backup must not have the old shares.
      for (const endMs = performance.now() + REMOVAL_MS_MAX; ;) {
        const [status, old] = [cosigner.epochStatus(), cosigner.oldShares()];
        const isEnding = status.change === undefined && status.epoch.number > 0 && old.areGoing === true;
        if (!isEnding || performance.now() >= endMs)
          return { ...membersJson(name, status), isEnding, notDestroyed: old.problem };
        await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
      }
    },
    change: async (body) => {
      const { threshold, ...rest } = wanted.parse(body);
      assertHasKey();
      await cosigner.assertNoKeyAside();
      const { id, change } = cosigner.proposeChange({ ...rest, threshold });
      return { id, change: encodeChange(change) };
    },
    apply: async (body) => {
      await assertWritable(shares).catch((cause: unknown) => {
        const reason = messageOf(cause);
        throw new Error(`new shares could not be written: ${reason}. Check the disk, then apply again`, { cause });
      });
      assertHasKey();
      await cosigner.authoriseChange(decodeChange(authorised.parse(body).change));
      return {};
    },
    withdraw: async () => {
      await cosigner.withdrawFromChange();
      return {};
    },
  };
}

/** `members apply` asks five times a second, and a large change takes milliseconds of the signing thread. */
const TEXTS = new WeakMap<EpochChange, string>();

function textOf(change: EpochChange): string {
  return TEXTS.getOrInsertComputed(change, encodeChange);
}

function membersJson(
  cosigner: string,
  { epoch, begunMs, threshold, members, connected, change, proposals }: EpochedStatus,
): MembersJson {
  return {
    cosigner,
    epoch: epoch.number,
    epochName: epoch.name,
    begunMs,
    threshold,
    members: members.map(({ name, identifier }) => ({ name, identifier })),
    connected: [...connected],
    change:
      change === undefined
        ? null
        : {
            id: change.id,
            change: textOf(change.content),
            epoch: change.epoch,
            isWithdrawn: change.withdrawn,
            parties: [...change.parties],
          },
    proposals: proposals.map(({ id, change: each }) => ({ id, change: textOf(each) })),
  };
}

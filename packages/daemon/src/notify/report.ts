/** What a cosigner tells the others with its status. The sender may be Byzantine, so all of it has limits. */

import { SERVICES } from '@quorumsign/home';
import { z } from 'zod';

/** For each receiver. Ended incidents give way first. */
export const INCIDENTS_MAX = 512;
export const CAUSE_LENGTH_MAX = 300;
/** Far above the chains of a cluster. */
const CHAINS_MAX = 4096;

const text = z.string().transform((found) => found.slice(0, CAUSE_LENGTH_MAX));
/** The empty id stands for a finding without a chain. */
const chainIds = z.array(text).max(CHAINS_MAX);

const incident = z.object({
  key: z.string().max(64),
  /** When it was announced or ended, since 1970. Of two records with one key, the later counts. */
  atMs: z.int(),
  isOver: z.boolean(),
  /** How often it has come back soon after its end. */
  repeats: z.int().min(0),
  /** How often it was announced again while it was open. */
  reminders: z.int().min(0).default(0),
  topic: text,
  code: text,
  severity: z.enum(['critical', 'warning']),
  wakes: z.boolean(),
  cause: text,
  /** Those that have not recovered. */
  chainIds,
  /** No other cosigner has seen it, as with a full disk. */
  onlySeenBy: text.optional(),
});

const receiver = z.object({
  /** A digest. It is equal where two cosigners send to the same place. */
  id: text,
  /** The others should wait. */
  hasTurn: z.boolean(),
  incidents: z.array(incident).max(INCIDENTS_MAX),
  /** The age of the last message or heartbeat that it has delivered. */
  deliveredAgeMs: z.number().optional(),
  /** By key: the chains on which it still sees an incident. */
  sees: z.array(z.object({ key: text, chainIds })).max(INCIDENTS_MAX),
});

/** It has room for the services of a later release. */
export const reportSchema = z.object({
  receivers: z.array(receiver).max(2 * SERVICES.length),
  problems: z.array(z.object({ service: text, problem: text })).max(2 * SERVICES.length),
});

export type Incident = Readonly<z.output<typeof incident>>;
export type ReceiverReport = z.output<typeof receiver>;
export type Report = z.output<typeof reportSchema>;

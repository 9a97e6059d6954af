/** The status of a cosigner as another process reads it, with the limits that follow from the number of chains. */

import { CHAINS_MAX } from '@quorumsign/home';
import { z } from 'zod';
import { statusSchema, text } from './status-schema.js';

/** A warning may come for each node of each chain. */
const WARNINGS_MAX = 4 * CHAINS_MAX;

const { chains, badChains, warnings } = statusSchema.shape;

export const reportedSchema = statusSchema.extend({
  chains: chains.max(CHAINS_MAX),
  badChains: badChains.unwrap().max(CHAINS_MAX).optional(),
  warnings: warnings.transform((all) => all.slice(0, WARNINGS_MAX)),
});

export type Reported = z.output<typeof reportedSchema>;

/** A cosigner's own status, and the status that each other cosigner reported to it. */
export const clusterSchema = reportedSchema.extend({
  others: z.array(
    z.object({
      name: text,
      status: reportedSchema.optional(),
      problem: text.optional(),
      clockMs: z.number().optional(),
    }),
  ),
});

export type Cluster = z.output<typeof clusterSchema>;

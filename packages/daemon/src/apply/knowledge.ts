/** What a home and its RPC endpoints know, so that a recovery can be planned before anything is stopped. */

import { decodeKnowledge, encodeKnowledge, type HomeKnowledge, KEYS_MAX, type ResetEvidence } from '@quorumsign/core';
import { type HomeContext, loadConfig, peekKnowledge } from '@quorumsign/home';
import { z } from 'zod';
import { lookAtChains } from '../recovery/shown-chains.js';

/** A running cosigner may replace a file of its store during a reading. */
const READINGS_MAX = 3;

export interface Told {
  readonly knowledge: HomeKnowledge;
  /** By chain, for those with `rpc`. */
  readonly shown: ReadonlyMap<string, Partial<ResetEvidence>>;
  readonly warnings: readonly string[];
}

const height = z
  .string()
  .regex(/^\d{1,20}$/)
  .transform(BigInt);
const evidence = z.object({
  tip: height.exactOptional(),
  farAbove: height.optional(),
  votes: z.array(z.object({ height, timeMs: z.number() })),
});

export const toldSchema: z.ZodType<Told> = z.object({
  knowledge: z.base64().transform((text) => decodeKnowledge(Buffer.from(text, 'base64'))),
  shown: z
    .array(z.tuple([z.string(), evidence]))
    .max(KEYS_MAX)
    .transform((entries) => new Map(entries)),
  warnings: z.array(z.string()).max(KEYS_MAX),
});

/** Writes nothing, and opens no key share. @throws Problem, Problem `key`, `store` */
export async function tellKnowledge(context: HomeContext, home: string): Promise<object> {
  const config = await loadConfig(home);
  const warnings: string[] = [];
  const recovering = { home, config, reading: { unreadable: [], warn: (words: string) => void warnings.push(words) } };
  let knowledge: HomeKnowledge | undefined;
  for (let reading = 1; reading < READINGS_MAX && knowledge === undefined; reading++) {
    const found = await peekKnowledge(recovering).catch(() => undefined);
    if (warnings.splice(0).length === 0) knowledge = found?.knowledge;
  }
  knowledge ??= (await peekKnowledge(recovering)).knowledge;
  const chainIds = config.chains.map(({ chainId }) => chainId);
  const shown = await lookAtChains(recovering, { chainIds, homes: [knowledge] }, context);
  return {
    knowledge: Buffer.from(encodeKnowledge(knowledge)).toString('base64'),
    shown: [...shown].map(([chainId, { tip, farAbove, votes = [] }]) => [
      chainId,
      {
        tip: tip?.toString(),
        farAbove: farAbove?.toString(),
        votes: votes.map((vote) => ({ ...vote, height: `${vote.height}` })),
      },
    ]),
    warnings,
  };
}

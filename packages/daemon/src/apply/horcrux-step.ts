/** What `cluster apply` asks of a home that takes over from the Horcrux on its machine. */

import { CHAINS_MAX, COSIGNERS_MAX, chainIdText, cosignerName } from '@quorumsign/home';
import { z } from 'zod';

const identifier = z.int().min(1).max(255);
const points = z.array(z.object({ name: cosignerName, identifier, point: z.base64() })).max(COSIGNERS_MAX);

export const horcruxStepSchema = z.object({
  /** Names and contents. Root adds them on the machine, because only it can read the files of Horcrux. */
  shards: z.array(z.object({ name: z.base64(), content: z.base64() })),
  asked: z.object({
    identifier,
    epoch: z.int().min(1),
    chains: z
      .array(z.object({ chainId: chainIdText, address: z.string(), points: points.default([]) }))
      .max(CHAINS_MAX),
    /** With it, the shards are added to the home's delivery. Without it, the answer has their points. */
    pack: z.object({ threshold: z.int(), recipient: z.string().optional(), backup: z.array(z.string()) }).optional(),
  }),
});

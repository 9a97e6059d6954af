/** `POST /resume`: ends the pause or the standby of a chain, with a floor from the operator or the chain. */

import type { ChainWatch } from '@quorumsign/chain-watch';
import type { Cosigner } from '@quorumsign/cosigner';
import type { Clock } from '@quorumsign/runtime';
import { decodeMarkRecord, floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { z } from 'zod';
import { awaitQuiet, type QuietDeps } from '../chain/await-quiet.js';

/** `floor`: a mark's record. Without it the chain gives the floor. */
const bodySchema = z.strictObject({ chainId: z.string(), floor: z.base64().optional() });

export const resumedSchema = z.object({ floor: z.string(), wasPaused: z.boolean() });

export interface ResumeDeps {
  readonly cosigner: Pick<Cosigner, 'status' | 'sight'>;
  readonly watch: Pick<ChainWatch, 'view' | 'readCommit'>;
  readonly clock: Clock;
  now(): Date;
  /** The operator has ended the command, and may start the other signer again. */
  readonly signal: AbortSignal;
}

/** @throws Error with the reason; then nothing was changed */
export async function resume(body: unknown, deps: ResumeDeps): Promise<z.output<typeof resumedSchema>> {
  const { chainId, floor: given } = bodySchema.parse(body);
  const { cosigner } = deps;
  const chainNow = () => cosigner.status().chains.find((each) => each.chainId === chainId);
  const chain = chainNow();
  if (chain === undefined || cosigner.sight === undefined) {
    const known = cosigner.status().chains.map((each) => each.chainId);
    throw new Error(`${chainId} is no chain of quorumsign.yaml (${known.join(', ')})`);
  }
  if (chain.pause === undefined) return { floor: String(chain.mark?.height ?? 0n), wasPaused: false };
  const floor =
    given === undefined
      ? await floorFromChain(chainId, () => chainNow()?.seen, deps)
      : decodeMarkRecord(Buffer.from(given, 'base64'));
  if (floor.chainId !== chainId) throw new Error(`the floor is one of ${floor.chainId}, not of ${chainId}`);
  await cosigner.sight.resume(floor);
  return { floor: String(floor.height), wasPaused: true };
}

async function floorFromChain(
  chainId: string,
  lastSigned: QuietDeps['lastSigned'],
  deps: ResumeDeps,
): Promise<MarkRecord> {
  const found = await awaitQuiet(chainId, { ...deps, lastSigned });
  if (typeof found === 'bigint') return floorMark(found, chainId, deps.now().getTime());
  throw new Error(
    `${found.problem}. Nothing was changed. Make sure that the other signer is stopped, and run this again. If the chain has halted, or no endpoint works, give its --state FILE, or --floor HEIGHT`,
  );
}

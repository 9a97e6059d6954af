/** Reads what an RPC endpoint says of the validator set. Nothing of it can be checked. */

import { z } from 'zod';
import type { ChainWatch } from '../chain-watch/chain-watch.js';

const PER_PAGE = 100;
/** An endpoint must not make this cosigner ask for ever. No chain has that many validators. */
export const PAGES_MAX = 10;

const decimal = z.string().regex(/^[1-9][0-9]{0,17}$/);
const pageSchema = z.object({
  block_height: decimal,
  total: decimal,
  validators: z.array(z.object({ address: z.string() })),
});

const updateSchema = z.object({
  // Zero is left out.
  power: z.string().optional(),
  // Up to CometBFT 0.40.
  pub_key: z.object({ Sum: z.object({ value: z.object({ ed25519: z.string().optional() }) }) }).optional(),
  // CometBFT 1.0.
  pub_key_bytes: z.string().optional(),
});
const resultsSchema = z.object({ height: decimal, validator_updates: z.array(updateSchema).nullable() });

type Requests = Pick<ChainWatch, 'request'>;

export interface ValidatorSet {
  readonly height: bigint;
  /** Upper-case hex. Pages after the one with the wanted address are not read. */
  readonly addresses: ReadonlySet<string>;
  readonly endpoint: string;
}

/** @returns the set of the height after the endpoint's newest block; undefined without a usable answer */
export async function readValidators(
  watch: Requests,
  chainId: string,
  wanted: string | undefined,
): Promise<ValidatorSet | undefined> {
  const addresses = new Set<string>();
  let height: string | undefined;
  for (let page = 1; page <= PAGES_MAX; page++) {
    const params = { page: `${page}`, per_page: `${PER_PAGE}`, ...(height === undefined ? {} : { height }) };
    const answer = await watch.request(chainId, 'validators', params);
    if ('problem' in answer) return undefined;
    const read = pageSchema.safeParse(answer.result).data;
    if (read === undefined || read.block_height !== (height ?? read.block_height)) return undefined;
    height = read.block_height;
    for (const { address } of read.validators) addresses.add(address.toUpperCase());
    if ((wanted !== undefined && addresses.has(wanted)) || page * PER_PAGE >= Number(read.total))
      return { height: BigInt(height), addresses, endpoint: answer.endpoint };
  }
  return undefined;
}

/**
 * @returns the keys, in base64, to which a block gives voting power; undefined without a usable
 *   answer, as from a node that discards these results
 */
export async function readUpdates(
  watch: Requests,
  chainId: string,
  height: bigint,
): Promise<{ readonly keys: readonly string[]; readonly endpoint: string } | undefined> {
  const answer = await watch.request(chainId, 'block_results', { height: `${height}` });
  if ('problem' in answer) return undefined;
  const read = resultsSchema.safeParse(answer.result).data;
  if (read?.height !== `${height}`) return undefined;
  const keys = (read.validator_updates ?? [])
    .filter(({ power = '0' }) => power !== '0')
    .flatMap((update) => update.pub_key?.Sum.value.ed25519 ?? update.pub_key_bytes ?? []);
  return { keys, endpoint: answer.endpoint };
}

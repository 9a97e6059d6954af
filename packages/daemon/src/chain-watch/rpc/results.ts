/** The results of `/status`, `/commit` and `/validators`, as Tendermint 0.34 to CometBFT 1.0 write them. */

import { encodeVoteSignBytes, ROUND_MAX, SignStateError, type Timestamp } from '@quorumsign/sign-state';
import { z } from 'zod';
import type { VerifiedPrecommit } from '../reading.js';
import { rpcFailed } from '../trouble.js';
import type { ValidatorKeys } from '../validator-keys.js';

const FLAG_COMMIT = 2;
const FLAG_NIL = 3;
/** A forger is not asked again at once. */
const FORGED_RETRY_MS = 10_000;
const RFC_3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;

export const heightText = z
  .string()
  .regex(/^[0-9]{1,18}$/)
  .transform(BigInt);
const hash = z.string().regex(/^([0-9A-Fa-f]{64})?$/);
/** A `Date` would lose the nanoseconds, which are signed. */
const timestamp = z.string().transform((text, context): Timestamp => {
  const [, whole, fraction = '', zone] = RFC_3339.exec(text) ?? [];
  const ms = Date.parse(`${whole}${zone}`);
  if (!Number.isNaN(ms)) return { seconds: BigInt(ms / 1000), nanos: Number(fraction.padEnd(9, '0')) };
  context.addIssue({ code: 'custom', message: 'no time' });
  return z.NEVER;
});

export const statusResult = z.object({
  node_info: z.object({ network: z.string() }),
  sync_info: z.object({
    latest_block_height: heightText,
    earliest_block_height: heightText.catch(0n),
    catching_up: z.boolean(),
  }),
});

export const commitResult = z.object({
  canonical: z.boolean(),
  signed_header: z.object({
    header: z.object({ chain_id: z.string(), height: heightText, time: timestamp, validators_hash: hash }),
    commit: z.object({
      height: heightText,
      round: z.int().min(0).max(ROUND_MAX),
      block_id: z.object({ hash, parts: z.object({ total: z.uint32(), hash }) }),
      // Only the validator's own entry is looked at. That keeps a commit of 180 cheap.
      signatures: z.custom<readonly unknown[]>(Array.isArray),
    }),
  }),
});

export const validatorsResult = z.object({
  total: z.coerce.number().int().min(1),
  validators: z.array(z.object({ address: z.string() })).min(1),
});

const power = z
  .string()
  .regex(/^[0-9]{1,19}$/)
  .transform(BigInt);

export const powersResult = validatorsResult.extend({
  validators: z.array(z.object({ address: z.string(), voting_power: power })).min(1),
});

const ownEntry = z.object({ block_id_flag: z.int(), timestamp, signature: z.string().max(128) });

/** @throws Problem `RPC_FAILED` */
export function parseResult<T>(schema: z.ZodType<T>, method: string, result: unknown): T {
  const parsed = schema.safeParse(result);
  if (parsed.success) return parsed.data;
  const place = parsed.error.issues[0]?.path.join('.') || 'the result';
  throw rpcFailed('malformed', `its answer to /${method} is not CometBFT's: ${place} is missing or wrong`);
}

/** @throws Problem `RPC_FAILED` if the commit claims a precommit that the key has not signed */
export function precommitsIn(
  { height, round, block_id: block, signatures }: z.output<typeof commitResult>['signed_header']['commit'],
  keys: ValidatorKeys,
): VerifiedPrecommit[] {
  const blockId = {
    hash: Buffer.from(block.hash, 'hex'),
    partSetTotal: block.parts.total,
    partSetHash: Buffer.from(block.parts.hash, 'hex'),
  };
  return [...keys.byAddress].flatMap(([address, { publicKey }]) => {
    const found = signatures.find((each) => isVoteOf(each, address));
    if (found === undefined) return [];
    const { block_id_flag: flag, timestamp, signature } = parseResult(ownEntry, 'commit', found);
    const vote = { type: 'precommit', chainId: keys.chainId, height, round, timestamp } as const;
    const signBytes = signBytesOf({ ...vote, blockId: flag === FLAG_NIL ? undefined : blockId });
    const verified = keys.verify(height, { publicKey, signBytes, signature: Buffer.from(signature, 'base64') });
    if (verified !== undefined) return [verified];
    const text = `its commit of height ${height} has a forged signature of this validator. Do not use this endpoint`;
    throw rpcFailed('forged', text, FORGED_RETRY_MS);
  });
}

/** @throws Problem `RPC_FAILED` */
function signBytesOf(vote: Parameters<typeof encodeVoteSignBytes>[0]): Uint8Array {
  try {
    return encodeVoteSignBytes(vote);
  } catch (error) {
    if (!(error instanceof SignStateError)) throw error;
    throw rpcFailed('malformed', `its commit of height ${vote.height} has a precommit that nobody can sign`);
  }
}

function isVoteOf(entry: unknown, address: string): boolean {
  if (typeof entry !== 'object' || entry === null || !('validator_address' in entry)) return false;
  if (entry.validator_address !== address || !('block_id_flag' in entry)) return false;
  return entry.block_id_flag === FLAG_COMMIT || entry.block_id_flag === FLAG_NIL;
}

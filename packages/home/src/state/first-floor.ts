/**
 * The floor of a new cluster, at or below which nothing is ever signed. It may follow from the sign state that
 * another signer has left.
 */

import { Problem, usageError } from '@quorumsign/base';
import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import type { HomeContext } from '../context.js';
import { importValidatorState, type ValidatorState } from '../other-signers/validator-state.js';

export interface Floor {
  /** Undefined: nothing was ever signed. */
  readonly mark: MarkRecord | undefined;
  readonly warning: string | undefined;
  /** The signed message of a state file. */
  readonly proof?: ValidatorState['proof'];
  /** The old signer goes on. The floor comes later, with `resume`. */
  readonly standBy?: true;
}

export interface StateFileRequest {
  readonly file: string;
  /** What a warning calls the file, if its path means nothing to the operator. */
  readonly name?: string;
  readonly chainId: string;
  /** The operator says that the file has the last message, so the rest of its height may be signed. */
  readonly stoppedCleanly?: boolean | undefined;
}

type StateFloor = Floor & { readonly mark: MarkRecord };

/** @throws Problem `USAGE` for the state of another chain, or of height 0; Problem `key` */
export async function readStateFloor(
  context: Pick<HomeContext, 'now'>,
  { file, name = file, chainId, stoppedCleanly }: StateFileRequest,
): Promise<StateFloor> {
  const now = context.now();
  const state = await importValidatorState(file);
  const { proof, exact } = state;
  if (state.height === 0n)
    throw usageError(
      `${name} has height 0, as after a reset, or beside a node that uses a remote signer. In its place, give the state of the signer itself, or --floor HEIGHT. Give --never-signed only if this key has never signed on ${chainId}`,
    );
  if (stoppedCleanly && exact !== undefined)
    return { mark: { ...exact, chainId, timeMs: now.getTime(), signBytes: proof?.message }, warning: undefined, proof };
  return { ...floorOfState(name, state, chainId, now), proof };
}

/** @throws Problem `USAGE` for the state of another chain */
function floorOfState(
  file: string,
  { writtenBy, height, floor, last }: ValidatorState,
  chainId: string,
  now: Date,
): StateFloor {
  if (last !== undefined && last.chainId !== chainId) {
    throw usageError(`--state: this is the sign state of chain ${last.chainId}, not of ${chainId}`);
  }
  if (last === undefined)
    return { mark: floorMark(floor, chainId, now.getTime()), warning: wholeHeight(file, writtenBy, height) };
  const { round, step } = last;
  return { mark: { height, round, step, signBytes: last, chainId, timeMs: now.getTime() }, warning: undefined };
}

/** Why the floor is higher than the height in the file. */
function wholeHeight(file: string, writtenBy: string, height: bigint): string {
  if (writtenBy !== 'CometBFT') {
    return `${file} is the state of ${writtenBy}, which does not sync it to disk: the floor is height ${height + 1n}, one above its ${height}`;
  }
  return `${file} does not say what was signed at height ${height}: all of this height counts as signed`;
}

const STANDBY: Floor = { mark: undefined, warning: undefined, standBy: true };

/** What the operator says that a key has signed. */
export type GivenFloor =
  | { readonly kind: 'state'; readonly file: string }
  | { readonly kind: 'height'; readonly height: bigint }
  | { readonly kind: 'never-signed' };

export interface FloorRequest {
  readonly chainId: string;
  /** Undefined: the key comes from no file. */
  readonly keyFile: string | undefined;
  readonly given: GivenFloor | undefined;
  /** URLs of RPC endpoints. */
  readonly rpc: readonly string[];
}

/**
 * An existing key may have signed before, and then the first vote at an old height would be a double
 * signature. So the command refuses such a key (exit 3) if the operator does not say up to which height
 * it has signed, or where the chain can be seen.
 *
 * @throws Problem `USAGE`, `FLOOR_MISSING`, `key`
 */
export async function chooseFloor(
  context: Pick<HomeContext, 'now'>,
  { chainId, keyFile, given, rpc }: FloorRequest,
): Promise<Floor> {
  if (given?.kind === 'state') return await readStateFloor(context, { file: given.file, chainId });
  const now = context.now();
  if (given?.kind === 'height') return { mark: floorMark(given.height, chainId, now.getTime()), warning: undefined };
  if (keyFile === undefined || given?.kind === 'never-signed') return { mark: undefined, warning: undefined };
  if (rpc.length > 0) return STANDBY;
  throw new Problem(
    'FLOOR_MISSING',
    `${keyFile} may have signed before, and signing again at or below that height is a double signature`,
  );
}

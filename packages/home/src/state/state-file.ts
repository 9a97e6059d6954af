/** The floor that follows from the sign state which another signer has left. */

import { importValidatorState, type ValidatorState } from '@quorumsign/keystore';
import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import type { HomeContext } from '../context.js';
import { usageError } from '../errors.js';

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

/** @throws HomeError `USAGE` for the state of another chain; KeystoreError */
export async function readStateFloor(
  context: Pick<HomeContext, 'now'>,
  { file, name = file, chainId, stoppedCleanly }: StateFileRequest,
): Promise<Floor> {
  const now = context.now();
  const state = await importValidatorState(file);
  const { proof, exact } = state;
  if (stoppedCleanly && exact !== undefined)
    return { mark: { ...exact, chainId, timeMs: now.getTime(), signBytes: proof?.message }, warning: undefined, proof };
  return { ...floorOfState(name, state, chainId, now), proof };
}

/** @throws HomeError `USAGE` for the state of another chain */
export function floorOfState(
  file: string,
  { writtenBy, height, floor, last }: ValidatorState,
  chainId: string,
  now: Date,
): Floor {
  if (last !== undefined && last.chainId !== chainId) {
    throw usageError(`--state: this is the sign state of chain ${last.chainId}, not of ${chainId}`);
  }
  if (height === 0n) {
    const warning = `${file} says that nothing was ever signed (height 0); if it was reset, give --floor HEIGHT instead`;
    return { mark: undefined, warning };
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

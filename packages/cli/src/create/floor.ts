/**
 * The floor of a new cluster: nothing at or below this height is ever signed. An existing key may
 * have signed before. Then the first vote at an old height would be a double signature. So the
 * command refuses an existing key (exit 3) if the operator does not say up to which height it has
 * signed, or where the chain can be seen.
 */

import { assertNewKeyClaim } from '@quorumsign/daemon';
import { type DealtKey, HEIGHT_MAX } from '@quorumsign/home';
import { importValidatorState, type ValidatorState } from '@quorumsign/keystore';
import { floorMark, formatHrs, type MarkRecord } from '@quorumsign/sign-state';
import type { CommandContext } from '../context.js';
import { CliError, usageError } from '../errors.js';
import type { CreateFlags } from './create-options.js';

export interface Floor {
  /** Undefined: nothing was ever signed. */
  readonly mark: MarkRecord | undefined;
  readonly warning: string | undefined;
  /** The signed message of a state file. */
  readonly proof?: ValidatorState['proof'];
  /** The old signer goes on. The floor comes later, with `resume`. */
  readonly standBy?: true;
}

export const STANDBY: Floor = { mark: undefined, warning: undefined, standBy: true };

/** The floor of a key, if the gate grants it. @throws as {@link readFloor}; DaemonError `REFUSED` */
export async function grantedFloor(
  flags: Parameters<typeof readFloor>[0],
  chainId: string,
  { group, state }: Pick<DealtKey, 'group' | 'state'>,
  context: CommandContext,
): Promise<Floor> {
  const floor = await readFloor(flags, chainId, context.now(), state);
  // A key that was made just now has nothing to claim.
  if (floor.standBy || (flags.key === undefined && floor.mark === undefined)) return floor;
  const key = { chainId, floor: floor.mark, proof: floor.proof, publicKey: group.groupKey, rpc: flags.rpc ?? [] };
  for (const warning of await assertNewKeyClaim(key, context)) context.stderr.write(`warning: ${warning}\n`);
  return floor;
}

/**
 * @param inKeyFile - the state that the file with the key has inside
 * @throws CliError `USAGE`, `FLOOR_MISSING`; KeystoreError
 */
export async function readFloor(
  flags: Pick<CreateFlags, 'state' | 'floor' | 'neverSigned' | 'key' | 'rpc'>,
  chainId: string,
  now: Date,
  inKeyFile?: ValidatorState,
): Promise<Floor> {
  const given = [flags.state !== undefined, flags.floor !== undefined, flags.neverSigned].filter(Boolean).length;
  if (given > 1) throw usageError('give only one of --state, --floor and --never-signed');
  if (flags.state !== undefined) {
    if (flags.key === undefined) throw usageError('--state needs --key; a new key has no state');
    const state = await importValidatorState(flags.state);
    return { ...floorOfState(flags.state, state, chainId, now), proof: state.proof };
  }
  if (flags.floor !== undefined) {
    const height = parseHeight(flags.floor, { hint: '; for a key that never signed, --never-signed says so' });
    return { mark: floorMark(height, chainId, now.getTime()), warning: undefined };
  }
  if (flags.key !== undefined && !flags.neverSigned && flags.rpc?.length) return STANDBY;
  if (flags.key !== undefined && !flags.neverSigned && inKeyFile !== undefined) {
    const { mark } = floorOfState(flags.key, inKeyFile, chainId, now);
    const warning = `${flags.key} has its state inside: nothing up to height ${inKeyFile.floor} is signed. If anything has signed with this key since that file was written, run this again with its state (--state), or --floor HEIGHT`;
    return { mark, warning };
  }
  if (flags.key !== undefined && !flags.neverSigned) throw new CliError({ code: 'FLOOR_MISSING', keyFile: flags.key });
  return { mark: undefined, warning: undefined };
}

/** @throws CliError `USAGE` for the state of another chain */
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

/** The floor in the same words as `state show`. */
export function floorText(mark: MarkRecord | undefined, standBy = false): string {
  if (standBy) return 'none yet: the cluster stands by, and signs nothing until quorumsign resume';
  if (mark === undefined) return 'none: this key has never signed';
  return `${formatHrs(mark)}: nothing at or below is ever signed`;
}

/**
 * Reads a height from a flag.
 *
 * @param hint - what else the operator could give
 * @throws CliError `USAGE`
 */
export function parseHeight(
  text: string,
  { flag = '--floor', hint = '' }: { readonly flag?: string; readonly hint?: string } = {},
): bigint {
  const height = /^[0-9]{1,19}$/.test(text) ? BigInt(text) : 0n;
  if (height >= 1n && height <= HEIGHT_MAX) return height;
  throw usageError(`${flag}: expected a height from 1 to ${HEIGHT_MAX}, found ${JSON.stringify(text)}${hint}`);
}

/**
 * The floor of a new cluster: nothing at or below this height is ever signed. An existing key may
 * have signed before. Then the first vote at an old height would be a double signature. So the
 * command refuses an existing key (exit 3) if the operator does not say up to which height it has
 * signed, or where the chain can be seen.
 */

import type { ValidatorState } from '@quorumsign/keystore';
import { floorMark } from '@quorumsign/sign-state';
import type { HomeContext } from '../context.js';
import { HomeError, usageError } from '../errors.js';
import { type Floor, floorOfState, readStateFloor } from './state-file.js';

export const STANDBY: Floor = { mark: undefined, warning: undefined, standBy: true };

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
  /** The state that the file with the key has inside. */
  readonly inKeyFile?: ValidatorState | undefined;
}

/** @throws HomeError `USAGE`, `FLOOR_MISSING`; KeystoreError */
export async function chooseFloor(
  context: Pick<HomeContext, 'now'>,
  { chainId, keyFile, given, rpc, inKeyFile }: FloorRequest,
): Promise<Floor> {
  if (given?.kind === 'state') {
    const floor = await readStateFloor(context, { file: given.file, chainId });
    if (floor.mark !== undefined) return floor;
    throw usageError(
      `${given.file} has height 0, as after a reset, or beside a node that uses a remote signer. In its place, give the state of the signer itself, --floor HEIGHT or --rpc URL. Give --never-signed only if this key has never signed on ${chainId}`,
    );
  }
  const now = context.now();
  if (given?.kind === 'height') return { mark: floorMark(given.height, chainId, now.getTime()), warning: undefined };
  if (keyFile === undefined || given?.kind === 'never-signed') return { mark: undefined, warning: undefined };
  if (rpc.length > 0) return STANDBY;
  if (inKeyFile === undefined) throw new HomeError({ code: 'FLOOR_MISSING', keyFile });
  const { mark } = floorOfState(keyFile, inKeyFile, chainId, now);
  const warning = `${keyFile} has its state inside: nothing up to height ${inKeyFile.floor} is signed. If anything has signed with this key since that file was written, run this again with its state (--state), or --floor HEIGHT`;
  return { mark, warning };
}

/**
 * The floor of a new cluster: nothing at or below this height is ever signed. An existing key may
 * have signed before. Then the first vote at an old height would be a double signature. So the
 * command refuses an existing key (exit 3) if the operator does not say up to which height it has
 * signed, or where the chain can be seen.
 */

import { Problem } from '@quorumsign/base';
import { floorMark } from '@quorumsign/sign-state';
import type { HomeContext } from '../context.js';
import { type Floor, readStateFloor } from './state-file.js';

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
}

/** @throws Problem `USAGE`, `FLOOR_MISSING`; KeystoreError */
export async function chooseFloor(
  context: Pick<HomeContext, 'now'>,
  { chainId, keyFile, given, rpc }: FloorRequest,
): Promise<Floor> {
  if (given?.kind === 'state') return await readStateFloor(context, { file: given.file, chainId });
  const now = context.now();
  if (given?.kind === 'height') return { mark: floorMark(given.height, chainId, now.getTime()), warning: undefined };
  if (keyFile === undefined || given?.kind === 'never-signed') return { mark: undefined, warning: undefined };
  if (rpc.length > 0) return STANDBY;
  throw new Problem({ code: 'FLOOR_MISSING', keyFile });
}

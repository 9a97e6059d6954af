/** The first floor of a key that is split, checked against what its chain shows. */

import { chooseFloor, type Floor, type FloorRequest, type HomeContext } from '@quorumsign/home';
import { assertNewKeyClaim } from '../readings/new-key-claim.js';

export interface GrantedFloor {
  readonly floor: Floor;
  readonly warnings: readonly string[];
}

/** @throws as `chooseFloor`; Problem `REFUSED` if the gate does not grant the floor */
export async function grantFloor(
  context: HomeContext,
  request: FloorRequest & { readonly publicKey: Uint8Array },
): Promise<GrantedFloor> {
  const { chainId, keyFile, publicKey, rpc } = request;
  const floor = await chooseFloor(context, request);
  // A key that was made just now has nothing to claim.
  if (floor.standBy || (keyFile === undefined && floor.mark === undefined)) return { floor, warnings: [] };
  const key = { chainId, floor: floor.mark, proof: floor.proof, publicKey, rpc };
  return { floor, warnings: await assertNewKeyClaim(key, context) };
}

/**
 * Where the key of a new cluster comes from: a new key, a whole key that is split, or the shards of
 * Horcrux, which stay where they are. Or there is none yet, and the cosigners make it together.
 */

import { usageError } from '@quorumsign/base';
import {
  type ClusterPlan,
  chooseFloor,
  type Dealt,
  dealFirstKey,
  type Floor,
  readShards,
  STANDBY,
} from '@quorumsign/home';
import type { CommandContext } from '../context.js';
import type { CreateFlags } from './create-options.js';
import { floorRequestOf, grantedFloor } from './floor.js';

export interface KeySource {
  readonly kind: 'new' | 'split' | 'shards' | 'none';
  readonly floor: Floor;
  /** Undefined: there is no key yet. */
  readonly dealt: Dealt | undefined;
}

/** @throws Problem `USAGE`, `FLOOR_MISSING`; KeystoreError */
export async function findKey(flags: CreateFlags, plan: ClusterPlan, context: CommandContext): Promise<KeySource> {
  if (flags.shards.length > 0) {
    refuseOtherKeys(flags);
    const group = await readShards(flags.shards, plan);
    const floor = flags.rpc?.length ? STANDBY : { mark: undefined, warning: undefined };
    return { kind: 'shards', floor, dealt: { group, shares: undefined } };
  }
  if (plan.noKey)
    return { kind: 'none', floor: await chooseFloor(context, floorRequestOf(flags, plan.chainId)), dealt: undefined };
  const dealt = await dealFirstKey(context, { plan, keyFile: flags.key });
  const floor = await grantedFloor(flags, plan.chainId, dealt, context);
  return { kind: flags.key === undefined ? 'new' : 'split', floor, dealt };
}

/** The floor and the passphrase come with each share. */
function refuseOtherKeys({ key, noKey, state, floor, neverSigned, helm }: CreateFlags): void {
  const given = {
    '--key': key,
    '--no-key': noKey || undefined,
    '--state': state,
    '--floor': floor,
    '--never-signed': neverSigned || undefined,
  };
  const other = Object.entries(given).find(([, value]) => value !== undefined)?.[0];
  if (other !== undefined)
    throw usageError(`--shards takes no ${other}; keys import takes the floor out of the state of Horcrux`);
  if (helm !== undefined)
    throw usageError(
      '--shards needs --out, not --helm; import the shares into homes, and move these to Kubernetes when the cluster signs (quorumsign members change)',
    );
}

/** The flags that give a floor, and a floor in words. */

import { usageError } from '@quorumsign/base';
import { grantFloor } from '@quorumsign/daemon';
import { type DealtKey, type Floor, type GivenFloor, parseHeight } from '@quorumsign/home';
import { formatHrs, type MarkRecord } from '@quorumsign/sign-state';
import type { CommandContext } from '../context.js';
import type { CreateFlags } from './create-options.js';

type FloorFlags = Pick<CreateFlags, 'state' | 'floor' | 'neverSigned' | 'key' | 'rpc'>;

/** The floor of a key, if the gate grants it. @throws Problem `USAGE`; and as `grantFloor` */
export async function grantedFloor(
  flags: FloorFlags,
  chainId: string,
  { group }: Pick<DealtKey, 'group'>,
  context: CommandContext,
): Promise<Floor> {
  const request = {
    chainId,
    keyFile: flags.key,
    given: givenFloor(flags),
    rpc: flags.rpc ?? [],
    publicKey: group.groupKey,
  };
  const { floor, warnings } = await grantFloor(context, request);
  for (const warning of warnings) context.stderr.write(`warning: ${warning}\n`);
  return floor;
}

function givenFloor({ state, floor, neverSigned, key }: FloorFlags): GivenFloor | undefined {
  const given = [state !== undefined, floor !== undefined, neverSigned].filter(Boolean).length;
  if (given > 1) throw usageError('give only one of --state, --floor and --never-signed');
  if (state !== undefined) {
    if (key === undefined) throw usageError('--state needs --key; a new key has no state');
    return { kind: 'state', file: state };
  }
  if (floor === undefined) return neverSigned ? { kind: 'never-signed' } : undefined;
  const hint = '; for a key that never signed, --never-signed says so';
  return { kind: 'height', height: parseHeight(floor, { hint }) };
}

/** The floor in the same words as `state show`. */
export function floorText(mark: MarkRecord | undefined, standBy = false): string {
  if (standBy) return 'none yet: the cluster stands by, and signs nothing until quorumsign resume';
  if (mark === undefined) return 'none: this key has never signed';
  return `${formatHrs(mark)}: nothing at or below is ever signed`;
}

/** The advice for a chain that commits no block without this validator (`docs/move-in.md`). */
export const IF_CHAIN_HALTS: string = `If the chain halts without this validator, give resume the old signer's state file with --state, before the node starts.
   For tmkms or Horcrux, stop it in order and add --stopped-cleanly: see docs/move-in.md.`;

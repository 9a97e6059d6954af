/** What a quorumsign.yaml goes back to when its cosigner cannot use it. */

import type { configSchema } from '@quorumsign/home';
import type { z } from 'zod';

export type Written = z.input<typeof configSchema>;
type Entry = Written['chains'][number];

/** A running cosigner refuses to reload these. */
export const NEED_A_RESTART: readonly string[] = ['peer', 'raft', 'signing', 'http', 'audit', 'log'];

/** As much of `wanted` as a cosigner that runs with `loaded` can take by a reload. */
export function withoutRestart(wanted: Written, loaded: Written): Written {
  return { ...wanted, ...Object.fromEntries(NEED_A_RESTART.map((key) => [key, Reflect.get(loaded, key)])) };
}

/** A floor or a standby is never taken back, because another signer may have the key. @returns none for a new entry */
export function formerEntry({ chainId, floor, standBy }: Entry, before: Written): Entry[] {
  return before.chains
    .filter((old) => old.chainId === chainId)
    .map((old) => ({ ...old, floor: floor ?? old.floor, standBy: standBy || old.standBy }));
}

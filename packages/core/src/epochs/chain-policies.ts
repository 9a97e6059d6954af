/**
 * What an operator's configuration says of each chain, whichever epoch its shares are of: limits,
 * raw bytes, a floor, and the height from which its next key counts.
 */

import { equalBytes, isNextKeyId, type MarkRecord, nextKeyId } from '@quorumsign/sign-state';
import type { ChainRecords } from '../signing/storage/chain-record.js';
import type { CoreChain, KeyShareSet } from '../signing/types.js';
import type { ChainPolicy, ConfiguredChain } from './epoched-types.js';
import { keyIn } from './key-share-sets.js';

export class ChainPolicies {
  /** The ids of all entries at the last load, also of invalid ones. */
  listed: readonly string[] | undefined;
  readonly #policies: Map<string, ChainPolicy>;
  readonly #floors = new Map<string, MarkRecord>();
  /** `key`: the height is of this next key, and of no other. */
  readonly #switches = new Map<
    string,
    { readonly fromHeight: bigint | undefined; readonly key?: Uint8Array | undefined }
  >();

  constructor(policies: ReadonlyMap<string, ChainPolicy>, records?: ChainRecords) {
    this.#policies = new Map(policies);
    for (const [chainId, { keys, nextKeyHeight }] of records ?? []) this.setSwitch(chainId, nextKeyHeight, keys[1]);
  }

  set(
    { chainId, limits, rawBytes, priority, standBy, neverSigned }: ConfiguredChain,
    floor: MarkRecord | undefined,
  ): void {
    this.#policies.set(chainId, { limits, rawBytes, priority, standBy, neverSigned });
    if (floor !== undefined) this.#floors.set(chainId, floor);
    else this.#floors.delete(chainId);
  }

  remove(chainId: string): void {
    this.#policies.delete(chainId);
  }

  setSwitch(chainId: string, fromHeight: bigint | undefined, key?: Uint8Array): void {
    this.#switches.set(chainId, { fromHeight, key });
  }

  /** The chains of a key share set that something is said of: the others are not signed for. */
  chainsOf(shareSet: KeyShareSet): CoreChain[] {
    return shareSet.chains.flatMap(({ chainId }) => this.chainOf(shareSet, chainId) ?? []);
  }

  /** One of them, with its next key. */
  chainOf(shareSet: KeyShareSet, chainId: string): CoreChain | undefined {
    const [chain, next] = [keyIn(shareSet, chainId), keyIn(shareSet, nextKeyId(chainId))];
    const policy = this.#policies.get(chainId);
    if (chain === undefined || policy === undefined || isNextKeyId(chainId)) return undefined;
    const known = this.#switches.get(chainId);
    const fromHeight =
      next && known?.key && !equalBytes(known.key, next.group.groupKey) ? undefined : known?.fromHeight;
    // Every request and status comes here. V8 is slow to add fields behind a leading spread.
    return { next: next && { group: next.group, share: next.share, fromHeight }, ...chain, ...policy };
  }

  floor(chainId: string): MarkRecord | undefined {
    return this.#floors.get(chainId);
  }
}

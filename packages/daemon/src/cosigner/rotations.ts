/** A chain's two keys around a rotation, for the process that runs the cosigner. */

import type { CoreDeps } from '@quorumsign/core';
import { nextKeyId } from '@quorumsign/sign-state';
import type { CoreHost } from './core-host.js';
import type { KeyMaker } from './key-maker.js';

/** A chain that has a next key. Public keys have 32 bytes. */
export interface Rotation {
  readonly oldKey: Uint8Array;
  readonly nextKey: Uint8Array;
  /** The first height of the next key; undefined: not known. */
  readonly fromHeight: bigint | undefined;
  /** The cluster's highest signed height, as far as this cosigner knows; 0: none. */
  readonly signedHeight: bigint;
  /** Whether the height after that is one of the next key. */
  readonly isSwitched: boolean;
  /** Whether the highest signature that this cosigner knows of is of the next key. */
  readonly signsWithNext: boolean;
}

export interface Rotations {
  /** Undefined if the chain has no next key. */
  of(chainId: string): Rotation | undefined;
  /** Says from which height the next key counts. The chain's record keeps it. @param key - default: any */
  setHeight(chainId: string, fromHeight: bigint | undefined, key?: Uint8Array): void;
  /** As `Cosigner.generateKey`, for a chain with `nextKey: generate`. */
  generate(chainId: string): Promise<Uint8Array>;
  /**
   * Destroys the share of one of the two keys in memory. The caller removes its files.
   *
   * @throws Error with the reason if the cosigner refuses
   */
  remove(chainId: string, key: Uint8Array): void;
}

export function createRotations(
  core: Pick<CoreHost, 'keys' | 'ask' | 'input'>,
  maker: Pick<KeyMaker, 'generate' | 'forget'>,
  verify: CoreDeps['verify'],
): Rotations {
  return {
    of: (chainId) => {
      const chain = core.keys.signedChain(chainId);
      if (chain?.next === undefined) return undefined;
      const { group, fromHeight } = chain.next;
      const { height: signedHeight, result } = core.keys.lastSigned(chainId);
      const signsWithNext = result !== undefined && verify(group.groupKey, result.message.bytes, result.signature);
      const isSwitched = fromHeight !== undefined && fromHeight <= signedHeight + 1n;
      return {
        oldKey: chain.group.groupKey,
        nextKey: group.groupKey,
        fromHeight,
        signedHeight,
        isSwitched,
        signsWithNext,
      };
    },
    setHeight: (chainId, fromHeight, key) => core.input((each) => each.setSwitch(chainId, fromHeight, key)),
    generate: (chainId) => maker.generate(nextKeyId(chainId)),
    remove: (chainId, key) => {
      const problem = core.ask((each) => each.removeKey(chainId, key), 'stopping for safety: nothing can be removed');
      if (problem !== undefined) throw new Error(problem);
      maker.forget([chainId, nextKeyId(chainId)]);
    },
  };
}

/**
 * Adds and removes the chains and keys of the current epoch while it signs. A change of epoch names
 * the keys that it passes on, so no key comes or goes while one is under way.
 */

import { chainOfKeyId, equalBytes, type MarkRecord } from '@quorumsign/sign-state';
import type { CosignerCore } from '../signing/core.js';
import type { CoreChain } from '../signing/types.js';
import type { Ceremony } from './ceremony/ceremony.js';
import type { ChainPolicies } from './chain-policies.js';
import type { CurrentCore } from './current-core.js';
import type { ConfiguredChain } from './epoched-types.js';
import type { KeyShareSets } from './key-share-sets.js';
import { withoutKey } from './without-key.js';

export interface EpochChainsDeps {
  readonly current: Pick<CurrentCore, 'core' | 'shareSet'>;
  readonly ceremony: Pick<Ceremony, 'named' | 'isSettled'>;
  readonly shareSets: KeyShareSets;
  readonly policies: ChainPolicies;
}

export class EpochChains {
  readonly #deps: EpochChainsDeps;

  constructor(deps: EpochChainsDeps) {
    this.#deps = deps;
  }

  /**
   * Adds a chain while running, or changes the limits and policies of one; its key and share stay
   * what they are. A chain's next key is added in the same way, under its own id.
   *
   * @param floor - as of {@link CosignerCore.setChain}
   * @returns why not; then nothing was changed
   */
  setChain(chain: ConfiguredChain, floor?: MarkRecord): string | undefined {
    const { chainId, group, share, transcript } = chain;
    const problem = (floor && this.#core?.floorProblem(floor)) ?? this.#core?.roomProblem(chainOfKeyId(chainId));
    if (problem !== undefined) return problem;
    const { shareSet } = this.#deps.current;
    const known = shareSet?.chains.find((each) => each.chainId === chainId);
    if (shareSet !== undefined && known === undefined) {
      if (group === undefined || share === undefined) return `this cosigner has no key share of chain ${chainId}`;
      // The change would leave this chain out. If the epoch has begun here, or this cosigner has
      // withdrawn, that is over.
      if (!this.#deps.ceremony.isSettled && (this.#deps.ceremony.named?.change.epoch ?? 0) > shareSet.epoch.number)
        return `a change of epoch is under way; add ${chainId} when it is over (quorumsign members show)`;
      // A withdrawal does not take the end out of the log.
      if (this.#core?.hasEnd === true)
        return `this epoch is about to end, and the next one would have no share of ${chainId}; start all members of the change, and add the chain when it is over (quorumsign members show)`;
      this.#deps.shareSets.keep({ ...shareSet, chains: [...shareSet.chains, { chainId, group, share, transcript }] });
    }
    if (known !== undefined && group !== undefined && !equalBytes(known.group.groupKey, group.groupKey))
      return `chain ${chainId} already signs with another key; its key changes only by a restart`;
    this.#deps.policies.set(chain, floor);
    const signed = this.signedChain(chainOfKeyId(chainId));
    if (signed !== undefined) this.#core?.setChain(signed, floor);
    return undefined;
  }

  /** As {@link CosignerCore.removeChain}. Its key shares stay, and a change of epoch passes them on. */
  removeChain(chainId: string): void {
    this.#deps.policies.remove(chainId);
    this.#core?.removeChain(chainId);
  }

  /**
   * Destroys the shares of a removed chain in memory, so that no change passes them on. Its mark stays.
   *
   * @returns false while a change may need them; then nothing was changed
   */
  forgetChain(chainId: string): boolean {
    const { shareSet } = this.#deps.current;
    if (shareSet === undefined || this.#deps.ceremony.named !== undefined || this.#core?.hasEnd !== false) return false;
    this.removeChain(chainId);
    const gone = shareSet.chains.filter((each) => chainOfKeyId(each.chainId) === chainId);
    this.#deps.shareSets.keep({ ...shareSet, chains: shareSet.chains.filter((each) => !gone.includes(each)) });
    for (const { share } of gone) share.destroy();
    return true;
  }

  /** A chain as it is signed for, with its next key. */
  signedChain(chainId: string): CoreChain | undefined {
    const { shareSet } = this.#deps.current;
    return shareSet && this.#deps.policies.chainOf(shareSet, chainId);
  }

  /** @param fromHeight - the first height of the chain's next key; undefined: not known */
  setSwitch(chainId: string, fromHeight: bigint | undefined, key?: Uint8Array): void {
    this.#deps.policies.setSwitch(chainId, fromHeight, key);
    const signed = this.signedChain(chainId);
    if (signed !== undefined) this.#core?.setChain(signed);
  }

  /**
   * Destroys the share of one of a chain's two keys in memory. The mark stays.
   *
   * @returns why not; then nothing was changed
   */
  removeKey(chainId: string, key: Uint8Array): string | undefined {
    const { shareSet } = this.#deps.current;
    const without = shareSet && withoutKey(shareSet, chainId, key);
    if (without === undefined) return `this is not one of two keys of ${chainId}; see quorumsign keys show`;
    // The change names both keys, and its dealers need their shares until every member has begun.
    if (this.#deps.ceremony.named !== undefined || this.#core?.hasEnd !== false)
      return 'a change of the members or shares is not over; see quorumsign members show, and remove the key after it. If it was withdrawn, finish a quorumsign keys refresh first';
    this.#deps.shareSets.keep(without.left);
    this.setSwitch(chainId, undefined);
    without.removed.share.destroy();
    return undefined;
  }

  get #core(): CosignerCore | undefined {
    return this.#deps.current.core;
  }
}

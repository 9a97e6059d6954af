/**
 * The key shares on a machine, beside its store. Each epoch has its own file, which is either
 * complete or missing.
 */

import type { Epoch, KeyShareSet, SharedChain } from '@quorumsign/core';
import { SigningShare } from '@quorumsign/frost';

export class Home {
  readonly #shareSets = new Map<string, KeyShareSet>();

  constructor(shareSets: readonly KeyShareSet[]) {
    for (const shareSet of shareSets) this.keep(shareSet);
  }

  keep(shareSet: KeyShareSet): void {
    this.#shareSets.set(shareSet.epoch.name, read(shareSet));
  }

  clear(): void {
    this.#shareSets.clear();
  }

  forget({ name }: Epoch): void {
    this.#shareSets.delete(name);
  }

  /** All key share sets, as a starting process reads them. */
  load(): KeyShareSet[] {
    return [...this.#shareSets.values()].map(read);
  }

  /** Undefined for a cosigner that is in no epoch yet. */
  shareSetOf({ name, number }: Epoch): KeyShareSet | undefined {
    return this.load().find(({ epoch }) => epoch.name === name && number > 0);
  }

  chainsOf(epoch: Epoch): readonly SharedChain[] {
    return this.shareSetOf(epoch)?.chains ?? [];
  }

  copy(): Home {
    return new Home(this.load());
  }
}

/** A copy with its own shares, which the reader may wipe. */
function read(shareSet: KeyShareSet): KeyShareSet {
  return {
    ...shareSet,
    chains: shareSet.chains.map((chain) => {
      const { identifier, epoch } = chain.share;
      return { ...chain, share: new SigningShare(identifier, epoch, chain.share.exportBytes()) };
    }),
  };
}

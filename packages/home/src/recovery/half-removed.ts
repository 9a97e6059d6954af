/** `keys remove` gives the next key the chain's own id. So homes from before and after it do not fit together. */

import { shellWord } from '@quorumsign/base';
import type { HomeKnowledge } from '@quorumsign/core';
import { equalBytes, nextKeyId } from '@quorumsign/sign-state';
import { publicKeyForms } from '../keystore/ed25519.js';

/** For each home that still has an old key which another one has removed: the way out. */
export function halfRemovedTexts(homes: readonly HomeKnowledge[]): string[] {
  const all = homes.flatMap(({ shareSets }) => shareSets.flatMap(({ chains }) => chains));
  const texts = homes.flatMap(({ cosigner, shareSets }) =>
    shareSets.flatMap(({ chains }) =>
      chains.flatMap(({ chainId, key }) => {
        const next = chains.find((each) => each.chainId === nextKeyId(chainId))?.key;
        if (next === undefined || !all.some((each) => each.chainId === chainId && equalBytes(each.key, next)))
          return [];
        return `${cosigner} still has the old key of ${chainId}, which another machine has removed. To use its share of the new key, end recover there, and run: quorumsign keys remove --stopped --chain-id ${shellWord(chainId)} --address ${publicKeyForms(key).address}`;
      }),
    ),
  );
  return [...new Set(texts)];
}

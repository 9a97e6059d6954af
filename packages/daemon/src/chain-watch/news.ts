/** What the reading side tells the side that signs. It is plain data, because it crosses threads. */

import type { Block, EndpointView, SeenPrecommit } from './chain-watch.js';

export type News =
  | { readonly kind: 'precommit'; readonly seen: SeenPrecommit }
  | { readonly kind: 'block'; readonly chainId: string; readonly block: Block; readonly isOld: boolean }
  | { readonly kind: 'corrected'; readonly chainId: string; readonly block: Block }
  | { readonly kind: 'restarted'; readonly chainId: string }
  | {
      readonly kind: 'endpoints';
      readonly chainId: string;
      /** Of the last `set` that the reading side knew. */
      readonly serial: number;
      readonly endpoints: readonly EndpointView[];
      readonly blockMs: number | undefined;
      readonly isNeeded?: boolean | undefined;
      readonly hasLooked: boolean;
    };

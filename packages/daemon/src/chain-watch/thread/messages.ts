/** What passes between the thread that signs and the thread that reads. */

import type { LogLevel } from '@quorumsign/base';
import type { SearchStep } from '@quorumsign/net/dial';
import type { RpcParams, WatchedChain } from '../chain-watch.js';
import type { News } from '../news.js';

export type Call =
  | { readonly name: 'request'; readonly chainId: string; readonly method: string; readonly params: RpcParams }
  | { readonly name: 'read-tip'; readonly chainId: string }
  | { readonly name: 'read-block'; readonly chainId: string; readonly height: bigint }
  | {
      readonly name: 'read-commit';
      readonly chainId: string;
      readonly endpoint: string;
      readonly height: bigint | undefined;
    };

export type ToThread =
  | { readonly kind: 'set'; readonly chains: readonly WatchedChain[]; readonly serial: number }
  | { readonly kind: 'call'; readonly id: number; readonly call: Call }
  | { readonly kind: 'found'; readonly id: number; readonly finding: SearchStep; readonly trouble: string | undefined };

export type FromThread =
  /** `sentNs` is of `process.hrtime`, which all threads share. */
  | { readonly kind: 'news'; readonly news: readonly News[]; readonly sentNs: bigint }
  | { readonly kind: 'log'; readonly level: LogLevel; readonly fields: Record<string, unknown>; readonly text: string }
  | { readonly kind: 'returned'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'find'; readonly id: number; readonly host: string }
  | { readonly kind: 'end-find'; readonly id: number };

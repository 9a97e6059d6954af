/** What passes between the thread that signs and the thread that reads. It is plain data. */

import type { LogLevel } from '@quorumsign/base';
import type { SearchStep } from '@quorumsign/net/dial';
import type { WatchedChain } from '../chain-watch.js';
import type { News } from '../views.js';
import type { Watcher } from '../watcher.js';

/** The questions that the reading side answers. None rejects. */
export type Questions = Pick<Watcher, 'request' | 'readBlock' | 'readCommit'>;

export type AnswerTo<Name extends keyof Questions> = Awaited<ReturnType<Questions[Name]>>;

export type ToThread =
  | { readonly kind: 'set'; readonly chains: readonly WatchedChain[]; readonly serial: number }
  | { readonly kind: 'call'; readonly id: number; readonly name: keyof Questions; readonly args: readonly unknown[] }
  | { readonly kind: 'found'; readonly id: number; readonly step: SearchStep; readonly trouble: string | undefined };

export type FromThread =
  /** `sentNs` is of `process.hrtime`, which all threads share. */
  | { readonly kind: 'news'; readonly news: readonly News[]; readonly sentNs: bigint }
  | { readonly kind: 'log'; readonly level: LogLevel; readonly fields: Record<string, unknown>; readonly text: string }
  | { readonly kind: 'returned'; readonly id: number; readonly value: unknown }
  | { readonly kind: 'find'; readonly id: number; readonly host: string }
  | { readonly kind: 'end-find'; readonly id: number };

/** What a cosigner and its Redis thread say to each other. */

import type { HistoryFeedOptions } from './feed.js';
import type { RedisSettings } from './settings.js';
import type { Signed, SignedBy } from './signed.js';

export interface RedisThreadOptions extends HistoryFeedOptions {
  readonly settings: RedisSettings;
}

export type ToThread =
  /** The history has new entries. */
  | { readonly kind: 'wake' }
  | { readonly kind: 'read-signed'; readonly id: number; readonly wanted: readonly SignedBy[] }
  | { readonly kind: 'forget-signed'; readonly id: number; readonly wanted: readonly SignedBy[] }
  /** Send what is left, and end. */
  | { readonly kind: 'close'; readonly msMax: number };

export type FromThread =
  /** The thread has its code, and takes questions. */
  | { readonly kind: 'loaded' }
  | { readonly kind: 'answer'; readonly id: number; readonly signed: readonly Signed[] }
  | { readonly kind: 'failed'; readonly id: number; readonly reason: string }
  /** The answer that follows lacks a signature, because a newer release wrote it. */
  | { readonly kind: 'newer'; readonly reason: string }
  /** Undefined: Redis takes everything again. */
  | { readonly kind: 'problem'; readonly problem: string | undefined };

/** The life of each chain in this store. It stays the same while a core runs, whatever a peer says. */

import type { CurrentLives } from '../../gen/cosigner/cosigner.js';
import { type Lives, lifeOf } from './chain-lives.js';

export interface OwnLives {
  readonly all: Lives | undefined;
  /** What goes with each position of this store; undefined if no chain was reset. */
  readonly sent: CurrentLives | undefined;
  own(chainId: string): number;
}

export function ownLives(all: Lives | undefined): OwnLives {
  // A pause of the stopped cosigner counts its batch there too, and is no reset.
  const reset = [...(all ?? [])].filter(([, { life, resetMs }]) => life > 0 || resetMs > 0);
  const chains = reset.map(([chainId, { life, batches }]) => ({ chainId, life, resets: batches }));
  return { all, sent: chains.length === 0 ? undefined : { chains }, own: (chainId) => lifeOf({ lives: all }, chainId) };
}

/**
 * The end of an epoch: the change that follows on it, and the proof that enough new members hold
 * their shares. It proves itself to every member of the epoch, no matter which cosigner forwards
 * it. So no operator has to authorise it there: t members have passed the key on already.
 */

import type { EpochEnd } from '../../gen/cosigner/cosigner.js';
import { PeerInputError } from '../../signing/errors.js';
import type { KeyShareSet } from '../../signing/types.js';
import { type NamedChange, nameChange, problemAfter, problemOf } from '../planning/epoch-change.js';
import { type HolderDeps, KnownHolders } from './known-holders.js';

/**
 * @returns the change; undefined if it does not follow on the epoch of this key share set
 * @throws PeerInputError `HOLDERS_REFUSED` for a false proof
 */
export function readEnd(
  { change, holders }: EpochEnd,
  shareSet: KeyShareSet | undefined,
  deps: HolderDeps,
): NamedChange | undefined {
  if (change === undefined || holders === undefined || shareSet === undefined) return undefined;
  if (problemOf(change) !== undefined || problemAfter(change, shareSet) !== undefined) return undefined;
  const named = nameChange(change, deps.sha256);
  new KnownHolders(named, deps, undefined).learn(holders);
  return named;
}

/** Whether the epoch of this key share set can end so. */
export function isEndOf(shareSet: KeyShareSet | undefined, end: EpochEnd, deps: HolderDeps): boolean {
  try {
    return readEnd(end, shareSet, deps) !== undefined;
  } catch (error) {
    if (error instanceof PeerInputError) return false;
    throw error;
  }
}

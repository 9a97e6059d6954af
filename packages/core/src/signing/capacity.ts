/**
 * The largest cluster. The limits of entries, files and messages that grow with the chains and the
 * members follow from these numbers. One change of epoch names every key, because a change for each chain
 * could leave keys in different epochs.
 */

import { CHAIN_ID_BYTES_MAX, NEXT_KEY_ID_EXTRA_BYTES } from '@quorumsign/sign-state';
import { MEMBERS_MAX } from 'raft-ts';

/** Each of 256 chains may have a next key. A change of epoch passes all keys on. */
export const KEYS_MAX: number = 2 * 256;

/** A store never forgets a chain. A leader takes marks of twice as many, so lists may differ. */
export const CHAIN_RECORDS_MAX: number = 512;

/** A point with its tag and length. */
const POINT_BYTES = 34;
/** The id of a key and the number of its sharing, with tags and lengths. */
const KEY_BYTES = CHAIN_ID_BYTES_MAX + NEXT_KEY_ID_EXTRA_BYTES + 12;
/** A member in both epochs and among the dealers, with its name and address, and as a holder. */
const MEMBER_BYTES = 1024;

/** How long a change from an epoch of this size can be, with the proof that ends the epoch. */
export function endBytesMax(keys: number, threshold: number, members: number): number {
  return keys * (KEY_BYTES + POINT_BYTES * (threshold + members)) + MEMBER_BYTES * (MEMBERS_MAX + 1);
}

/** The same for the largest cluster: about 570 kB. */
export const CHANGE_BYTES_MAX: number = endBytesMax(KEYS_MAX, MEMBERS_MAX, MEMBERS_MAX);

/**
 * The only double signatures that the simulator lets pass. Each follows from a false claim that no
 * evidence at hand could refute (`refutations.ts`).
 * `SECURITY.md` tells operators of such claims.
 */

export type Excuse =
  /** A floor or state is below the other signer's last vote, and no endpoint has a vote above it. */
  | 'UNSEEN_VOTES'
  /** A floor or state is given while the other signer runs, and no endpoint has a later vote. */
  | 'STILL_RUNNING'
  /** The other signer was started without `pause` while the cosigners were down, and no endpoint has its votes. */
  | 'NOT_PAUSED'
  /** All homes were put back from snapshots, and no endpoint has the votes that they lack. */
  | 'SNAPSHOTS'
  /** The votes that refute the claim are so soon after a reset that they may be of the old chain. */
  | 'JUST_RESET'
  /** A wrong clock has made old blocks look new, or new votes look old. */
  | 'WRONG_CLOCK'
  /** An entry was removed without `pause` and is back without `standBy`, and no endpoint has the other signer's votes. */
  | 'ENTRY_BACK'
  /** Somebody else signs with a copy of the key, and no endpoint has that vote. */
  | 'STOLEN_KEY';

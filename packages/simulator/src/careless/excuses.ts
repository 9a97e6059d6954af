/**
 * The only double signatures that the simulator lets pass. Each follows from a false claim that no
 * evidence at hand could refute. `SECURITY.md` tells operators of such claims.
 */

export type Excuse =
  /** A floor or state is below the other signer's last vote, and no endpoint has shown a vote above it. */
  | 'UNSEEN_VOTES'
  /** A floor or state is given while the other signer runs, and no endpoint has shown a vote above it. */
  | 'STILL_RUNNING'
  /** The wait for quiet blocks ran on a clock that is behind, and no member or block showed that. */
  | 'WRONG_CLOCK'
  /** An entry was removed without `pause` and is back without `standBy`, and no endpoint shows the other signer. */
  | 'ENTRY_BACK'
  /** Somebody else signs with a copy of the key. */
  | 'STOLEN_KEY';

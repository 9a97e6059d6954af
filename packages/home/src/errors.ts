/** What can be wrong with a home. No message contains a passphrase or key material. */

export type HomeErrorDetail =
  /** Something that the operator has given is wrong. */
  | { readonly code: 'USAGE'; readonly problem: string }
  /** quorumsign.yaml has problems. Each one has its line. */
  | { readonly code: 'CONFIG'; readonly problems: readonly string[] }
  /** A needed file is missing, unreadable or too long. */
  | { readonly code: 'FILE'; readonly path: string; readonly problem: string }
  /** Something exists that would be overwritten. */
  | { readonly code: 'WOULD_OVERWRITE'; readonly path: string }
  /**
   * `store init` found a chain without a floor, and nobody has said that its key has never signed.
   */
  | { readonly code: 'CHAIN_FLOOR_MISSING'; readonly chainId: string }
  /** The key of the cluster's authority is not at the expected place. It may be kept offline. */
  | { readonly code: 'AUTHORITY_KEY_MISSING'; readonly path: string; readonly elsewhere: string }
  /** The key may have signed before, but no floor was given. */
  | { readonly code: 'FLOOR_MISSING'; readonly keyFile: string }
  /** The files of a home contradict quorumsign.yaml. */
  | { readonly code: 'HOME'; readonly problem: string }
  /** A change of epoch has removed this cosigner. `kept` describes each share that is still there. */
  | { readonly code: 'REMOVED'; readonly cosigner: string; readonly epoch: number; readonly kept?: readonly string[] }
  /** The key of this home went to another signer. */
  | { readonly code: 'RETIRED'; readonly at: string; readonly to: string }
  /** `keys.passphraseCommand` gave no passphrase, and may give one later. */
  | { readonly code: 'PASSPHRASE_COMMAND'; readonly problem: string; readonly isStopped: boolean }
  /** It would not be safe, or the cosigner is not in the state for it. */
  | { readonly code: 'REFUSED'; readonly problem: string; readonly reason?: string | undefined };

export class HomeError extends Error {
  override readonly name = 'HomeError';
  readonly detail: HomeErrorDetail;

  constructor(detail: HomeErrorDetail, options?: ErrorOptions) {
    super(describeHomeError(detail), options);
    this.detail = detail;
  }
}

/** An error about what the operator has given. */
export function usageError(problem: string): HomeError {
  return new HomeError({ code: 'USAGE', problem });
}

export function describeHomeError(detail: HomeErrorDetail): string {
  switch (detail.code) {
    case 'USAGE':
    case 'HOME':
    case 'PASSPHRASE_COMMAND':
    case 'REFUSED':
      return `${detail.code}: ${detail.problem}`;
    case 'CONFIG':
      return `CONFIG: ${detail.problems.join('\n')}`;
    case 'FILE':
      return `FILE: ${detail.path}: ${detail.problem}`;
    case 'WOULD_OVERWRITE':
      return `WOULD_OVERWRITE: ${detail.path} exists; nothing was written. Choose another path, or move it away yourself`;
    case 'CHAIN_FLOOR_MISSING':
      return (
        `CHAIN_FLOOR_MISSING: ${detail.chainId} has no floor in quorumsign.yaml (chains[].floor). Give a height above ` +
        'all that any node shows; 0 only if its key has never signed anything'
      );
    case 'AUTHORITY_KEY_MISSING':
      return `AUTHORITY_KEY_MISSING: the key of the cluster's CA is not at ${detail.path}; ${detail.elsewhere}`;
    case 'FLOOR_MISSING':
      return (
        `FLOOR_MISSING: ${detail.keyFile} may have signed before, and signing again at or below that height is a double ` +
        'signature. Give the state that its signer left (--state priv_validator_state.json), or a height above all ' +
        'that any node shows (--floor HEIGHT), or let the cluster stand by until the chain shows it (--rpc URL); --never-signed only if this key has never signed anything'
      );
    case 'REMOVED':
      return (
        `REMOVED: this home of ${detail.cosigner} is out since epoch ${detail.epoch} has ended` +
        (detail.kept?.length ? `. ${detail.kept.join('. ')}. ` : ', and its shares are destroyed. Nothing needs it. ') +
        'To take this machine in again, give it a new name and home: quorumsign members change --add on a member'
      );
    case 'RETIRED':
      return (
        `RETIRED: the key of this home was exported on ${detail.at} to ${detail.to}. This home never signs again, because two signers with one key ` +
        'sign twice. To come back to Quorumsign, stop the other signer for good and make a new cluster: quorumsign cluster create --key FILE --state FILE'
      );
  }
}

/** For a refusal that comes before the first write. */
export function refused(problem: string): HomeError {
  return new HomeError({ code: 'REFUSED', problem: `${problem}. Nothing was changed` });
}

/**
 * What ends a command, or a request to a running cosigner. Each message begins with its code, and says
 * what to do. No message contains a passphrase or key material.
 */

export type ProblemDetail =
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
  /** Node's debugger was already open before anything secret was read. */
  | { readonly code: 'DEBUGGER_OPEN'; readonly url: string }
  /** `config check` or `certs check` found errors, and has already printed them. */
  | { readonly code: 'CHECK_FAILED'; readonly errors: number }
  /** It would not be safe, or the cosigner is not in the state for it. */
  | { readonly code: 'REFUSED'; readonly problem: string; readonly reason?: string | undefined };

export class Problem extends Error {
  override readonly name = 'Problem';
  readonly detail: ProblemDetail;

  constructor(detail: ProblemDetail, options?: ErrorOptions) {
    super(describe(detail), options);
    this.detail = detail;
  }
}

/** An error about what the operator has given. */
export function usageError(problem: string): Problem {
  return new Problem({ code: 'USAGE', problem });
}

/** It would not be safe, or the cosigner is not in the state for it. */
export function refused(problem: string): Problem {
  return new Problem({ code: 'REFUSED', problem });
}

/** The text of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function describe(detail: ProblemDetail): string {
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
    case 'DEBUGGER_OPEN':
      return (
        `DEBUGGER_OPEN: others could read this process through Node's debugger at ${detail.url}, which SIGUSR1 opens; nothing ` +
        'secret was read yet. Start again, with the command `quorumsign` instead of node and a file'
      );
    case 'CHECK_FAILED':
      return `CHECK_FAILED: ${detail.errors} error${detail.errors === 1 ? '' : 's'} found; see above what to do about each`;
    case 'RETIRED':
      return (
        `RETIRED: the key of this home was exported on ${detail.at} to ${detail.to}. This home never signs again, because two signers with one key ` +
        'sign twice. To come back to Quorumsign, stop the other signer for good and make a new cluster: quorumsign cluster create --key FILE --state FILE'
      );
  }
}

/** For a refusal that comes before the first write. */
export function refusedUnchanged(problem: string): Problem {
  return new Problem({ code: 'REFUSED', problem: `${problem}. Nothing was changed` });
}

/**
 * The errors of the core. It throws in two cases only. Either the caller made a mistake (options,
 * tickets, compaction). Or the member reached a state that the protocol rules out. That
 * means a defect, a disk that lost data, or a member that lies or was cloned.
 *
 * After the second kind, the process must stop, because nothing that it would do next can be
 * trusted. `COMMITTED_CONTRADICTED` is an exception: see `startOver`. A message from a peer can
 * only cause an error of the second kind.
 */

/** Every error of this package; each code has exactly the fields that explain it. */
export type RaftErrorDetail =
  /** An option is outside its range. Correct the configuration. */
  | { readonly code: 'OPTIONS_INVALID'; readonly option: string; readonly expected: string; readonly found: string }
  /**
   * This core cannot have written what was read from disk. Do not start this member on this disk.
   */
  | { readonly code: 'RESTORED_INVALID'; readonly expected: string; readonly found: string }
  /** `persisted` was called with a ticket that no Ready carried. */
  | { readonly code: 'TICKET_UNKNOWN'; readonly ticket: bigint; readonly newest: bigint }
  /** `compact` was called for entries that were not yet handed out as committed. */
  | { readonly code: 'COMPACT_UNAPPLIED'; readonly index: bigint; readonly applied: bigint }
  /**
   * The caller does not take Readys, or does not acknowledge them with `persisted`, and work piles
   * up.
   */
  | { readonly code: 'READY_BACKLOG'; readonly what: 'messages' | 'tickets'; readonly limit: number }
  /** A term or index reached 2^63-1. */
  | { readonly code: 'LIMIT_REACHED'; readonly counter: 'term' | 'index' }
  /**
   * This member acknowledged entries to the leader and no longer has them. Its disk was rolled back
   * or replaced.
   */
  | { readonly code: 'ENTRIES_FORGOTTEN'; readonly acknowledged: bigint; readonly lastIndex: bigint }
  /**
   * The leader's log differs from what is committed here. A member lied, or lost entries that it
   * had acknowledged. See `startOver`.
   */
  | { readonly code: 'COMMITTED_CONTRADICTED'; readonly leader: string; readonly index: bigint; readonly term: bigint }
  /**
   * Two members lead in one term. A member lied, was cloned, or lost its vote on disk and voted
   * twice.
   */
  | { readonly code: 'TWO_LEADERS'; readonly term: bigint; readonly leader: string; readonly other: string }
  /** A property that the protocol guarantees does not hold. */
  | { readonly code: 'INVARIANT_BROKEN'; readonly what: string };

/** The closed list of codes. */
export type RaftErrorCode = RaftErrorDetail['code'];

/** An error of the core; branch on `detail.code`. */
export class RaftError extends Error {
  override readonly name = 'RaftError';
  readonly detail: RaftErrorDetail;

  constructor(detail: RaftErrorDetail) {
    super(`${detail.code}: ${describe(detail)}`);
    this.detail = detail;
  }
}

/**
 * Throws if the protocol rules out the current state.
 *
 * @param what - what should hold. Use a function if the text has numbers, because building it costs
 *   more than the check
 * @throws RaftError `INVARIANT_BROKEN`
 */
export function assertInvariant(holds: boolean, what: string | (() => string)): asserts holds {
  if (!holds) throw new RaftError({ code: 'INVARIANT_BROKEN', what: typeof what === 'string' ? what : what() });
}

function describe(detail: RaftErrorDetail): string {
  switch (detail.code) {
    case 'OPTIONS_INVALID':
      return `option ${detail.option}: expected ${detail.expected}, found ${detail.found}`;
    case 'RESTORED_INVALID':
      return `restored state: expected ${detail.expected}, found ${detail.found}; do not start this member on this disk`;
    case 'TICKET_UNKNOWN':
      return `persisted(${detail.ticket}): expected a ticket up to ${detail.newest}, the newest handed out`;
    case 'COMPACT_UNAPPLIED':
      return `compact(${detail.index}): expected an index up to ${detail.applied}, which is as far as this member has applied`;
    case 'READY_BACKLOG':
      return `more than ${detail.limit} ${detail.what} wait; take Readys and acknowledge them with persisted()`;
    case 'LIMIT_REACHED':
      return `the ${detail.counter} reached 2^63-1; the state is corrupt`;
    case 'ENTRIES_FORGOTTEN':
      return (
        `this member acknowledged entries up to ${detail.acknowledged} and its log ends at ${detail.lastIndex}: ` +
        'its disk was rolled back or replaced; stop this member and add it again as a new one'
      );
    case 'COMMITTED_CONTRADICTED':
      return (
        `${detail.leader} leads with an entry ${detail.index} of term ${detail.term}, and another is committed here: ` +
        'a member lied or lost its log'
      );
    case 'TWO_LEADERS':
      return `${detail.other} leads in term ${detail.term}, which ${detail.leader} leads: stop, and look for a cloned member`;
    case 'INVARIANT_BROKEN':
      return `${detail.what}; stop this member and keep its disk for analysis`;
  }
}

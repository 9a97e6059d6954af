/** Checks the options once. After that, no option is missing or out of range. */
import { RaftError } from './errors.js';
import type { TraceEvent } from './trace.js';

/** With more members, a quorum costs more than it protects. */
export const MEMBERS_MAX = 15;

/** Longest timeout, in ticks. It keeps tick arithmetic far from the limits of numbers. */
export const TICKS_MAX = 1_000_000;

const APPEND_BYTES_DEFAULT = 1024 * 1024;
const INFLIGHT_DEFAULT = 256;
const UNCOMMITTED_BYTES_DEFAULT = 64 * 1024 * 1024;
const COMMITTED_BYTES_DEFAULT = 16 * 1024 * 1024;
const INFLIGHT_MAX = 4096;

export interface RaftOptions {
  /** This member's own name. */
  readonly name: string;
  /** All members, including this one: 1 to 15 names. They are the same on every member, and never change. */
  readonly members: readonly string[];
  /**
   * Ticks without a message of a leader before this member campaigns. At least 3 ×
   * `heartbeatTicks`. With n ticks here, `random` draws each actual timeout from [n, 2n).
   */
  readonly electionTicks: number;
  /** Ticks between heartbeats, at least 1. */
  readonly heartbeatTicks: number;
  /** Returns a uniform integer in [0, bound). This is the only source of randomness. */
  readonly random: (bound: number) => number;
  /**
   * Whether a campaign begins with a pre-vote (§9.6); default true. Without it, a member that was
   * cut off forces an election when it comes back. Members may have different values.
   */
  readonly preVote?: boolean;
  /**
   * Maximum entry data in one append message, in bytes; default 1 MiB. A single larger entry is
   * still sent. An append never has more than 4,096 entries.
   */
  readonly appendBytesMax?: number;
  /** Maximum number of appends to one follower that wait for a reply; default 256. */
  readonly inflightMax?: number;
  /**
   * Maximum uncommitted entry data that a leader accepts, in bytes; default 64 MiB. Further
   * proposals are dropped.
   */
  readonly uncommittedBytesMax?: number;
  /**
   * Maximum entry data handed out as committed in one Ready, in bytes; default 16 MiB. A single
   * larger entry is still handed out.
   */
  readonly committedBytesMax?: number;
  /**
   * Called with every change of state, in order, for logs and for the checker in
   * `@quorumsign/testkit/trace-check`. It must not call the core. Without it nothing is collected.
   */
  readonly trace?: (event: TraceEvent) => void;
}

/** {@link RaftOptions} with every default filled in. */
export interface CheckedOptions {
  readonly name: string;
  readonly members: readonly string[];
  /** The members without this one. */
  readonly peers: readonly string[];
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly preVote: boolean;
  readonly appendBytesMax: number;
  readonly inflightMax: number;
  readonly uncommittedBytesMax: number;
  readonly committedBytesMax: number;
  /** `random`, with a check of its result. */
  readonly random: (bound: number) => number;
  readonly trace: ((event: TraceEvent) => void) | undefined;
}

/**
 * @throws RaftError `OPTIONS_INVALID` names the option; the returned `random` may throw
 *   `RANDOM_INVALID` later
 */
export function checkOptions(options: RaftOptions): CheckedOptions {
  const { name, members, heartbeatTicks, electionTicks } = options;
  if (name === '') refuse('name', 'a name that is not empty', 'an empty one');
  checkMembers(name, members);
  checkInteger('heartbeatTicks', heartbeatTicks, 1, TICKS_MAX / 3);
  // A follower must be able to miss two heartbeats in a row before it suspects the leader.
  checkInteger('electionTicks', electionTicks, 3 * heartbeatTicks, TICKS_MAX);
  const appendBytesMax = options.appendBytesMax ?? APPEND_BYTES_DEFAULT;
  const inflightMax = options.inflightMax ?? INFLIGHT_DEFAULT;
  const uncommittedBytesMax = options.uncommittedBytesMax ?? UNCOMMITTED_BYTES_DEFAULT;
  checkInteger('appendBytesMax', appendBytesMax, 1, Number.MAX_SAFE_INTEGER);
  checkInteger('inflightMax', inflightMax, 1, INFLIGHT_MAX);
  checkInteger('uncommittedBytesMax', uncommittedBytesMax, 1, Number.MAX_SAFE_INTEGER);
  const committedBytesMax = options.committedBytesMax ?? COMMITTED_BYTES_DEFAULT;
  checkInteger('committedBytesMax', committedBytesMax, 1, Number.MAX_SAFE_INTEGER);
  return {
    name,
    members,
    peers: members.filter((member) => member !== name),
    electionTicks,
    heartbeatTicks,
    preVote: options.preVote ?? true,
    appendBytesMax,
    inflightMax,
    uncommittedBytesMax,
    committedBytesMax,
    trace: options.trace,
    random: (bound) => {
      const value = options.random(bound);
      if (!Number.isInteger(value) || value < 0 || value >= bound) {
        throw new RaftError({ code: 'RANDOM_INVALID', bound, found: value });
      }
      return value;
    },
  };
}

function checkMembers(name: string, members: readonly string[]): void {
  if (members.length < 1 || members.length > MEMBERS_MAX) {
    refuse('members', `1 to ${MEMBERS_MAX} names`, `${members.length}`);
  }
  if (members.some((member) => member === '')) refuse('members', 'names that are not empty', 'an empty name');
  if (new Set(members).size !== members.length) refuse('members', 'each name once', members.join(', '));
  if (!members.includes(name)) refuse('name', `one of the members ${members.join(', ')}`, JSON.stringify(name));
}

function checkInteger(option: string, value: number, min: number, max: number): void {
  if (!Number.isInteger(value) || value < min || value > max) {
    refuse(option, `an integer from ${min} to ${Math.floor(max)}`, `${value}`);
  }
}

function refuse(option: string, expected: string, found: string): never {
  throw new RaftError({ code: 'OPTIONS_INVALID', option, expected, found });
}

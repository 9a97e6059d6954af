/** The options of a member, with their defaults and the checks on which the protocol depends. */
import { RaftError } from './errors.js';
import type { TraceEvent } from './trace.js';

/** With more members, a quorum costs more than it protects. */
export const MEMBERS_MAX = 15;

export interface RaftOptions {
  /** This member's own name. */
  readonly name: string;
  /** All members, including this one: 1 to 15 names. They are the same on every member, and never change. */
  readonly members: readonly string[];
  /**
   * Ticks before a member without a leader campaigns. With n ticks here, `random` draws each actual
   * timeout from [n, 2n).
   */
  readonly electionTicks: number;
  /**
   * Ticks for which a follower keeps a silent leader, and a leader a silent quorum. At least 3 ×
   * `heartbeatTicks`; default `electionTicks`. A caller that finds a dead leader by itself can make both long.
   */
  readonly leaseTicks?: number;
  /** Ticks between heartbeats, at least 1. */
  readonly heartbeatTicks: number;
  /** Returns a uniform integer in [0, bound). This is the only source of randomness. */
  readonly random: (bound: number) => number;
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
export interface CheckedOptions extends Required<Omit<RaftOptions, 'trace'>>, Pick<RaftOptions, 'trace'> {
  /** The members without this one. */
  readonly peers: readonly string[];
}

const DEFAULTS = {
  appendBytesMax: 1024 * 1024,
  inflightMax: 256,
  uncommittedBytesMax: 64 * 1024 * 1024,
  committedBytesMax: 16 * 1024 * 1024,
};

/** @throws RaftError `OPTIONS_INVALID` names the option */
export function checkOptions(options: RaftOptions): CheckedOptions {
  const { name, members, heartbeatTicks, electionTicks, leaseTicks = electionTicks } = options;
  if (members.length > MEMBERS_MAX) refuse('members', `1 to ${MEMBERS_MAX} names`, `${members.length}`);
  if (members.includes('')) refuse('members', 'names that are not empty', 'an empty name');
  if (new Set(members).size !== members.length) refuse('members', 'each name once', members.join(', '));
  if (!members.includes(name)) refuse('name', `one of the members ${members.join(', ')}`, JSON.stringify(name));
  checkTicks('heartbeatTicks', heartbeatTicks, 1);
  // A follower must be able to miss two heartbeats in a row before it suspects the leader.
  checkTicks(options.leaseTicks === undefined ? 'electionTicks' : 'leaseTicks', leaseTicks, 3 * heartbeatTicks);
  checkTicks('electionTicks', electionTicks, 1);
  return { ...DEFAULTS, ...options, leaseTicks, peers: members.filter((member) => member !== name) };
}

function checkTicks(option: string, ticks: number, min: number): void {
  if (!Number.isSafeInteger(ticks) || ticks < min) refuse(option, `an integer from ${min} on`, `${ticks}`);
}

function refuse(option: string, expected: string, found: string): never {
  throw new RaftError({ code: 'OPTIONS_INVALID', option, expected, found });
}

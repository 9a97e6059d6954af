/**
 * Decides at the listening end whether a peer's hello is accepted. Either end may dial, and these
 * rules leave one connection for each pair.
 *
 * Without a connection, the hello is accepted. But if both ends dial at once, the dial of the name
 * that sorts first is kept. So that end lets the hello wait until its own dial has opened or failed.
 *
 * With a connection, a better claim replaces it at once (`seats.ts`). Otherwise the boot id decides:
 * - The same process has dialled twice. It has lost its end of the old connection, so the new one
 *   replaces it at once.
 * - The same process has dialled, and this end dialled the old connection. The hello may be a late
 *   one of two dials that crossed. It is accepted only if the old connection is dead.
 * - Another process has dialled. Either the peer was restarted, or a second process uses the same
 *   certificate, which could only do harm. It is refused if the old connection answers a probe.
 *   The link then makes sure that it has kept the process at the configured address.
 */

import { type Connection, HANDSHAKE_TIMEOUT_MS } from './connection.js';
import type { Goodbye } from './packet.js';
import { isBetter, outranked, type Standing, SUPERSEDED, superseded } from './seats.js';

/** How long the old connection may take to answer, if another process has dialled. */
export const PROBE_MS = 250;
/** New connections that may wait for a decision. Any more are refused and will try again. */
export const NEWCOMERS_MAX = 4;

/** Ends the second of two dials between the same two processes. This is no failure. */
export const CROSSED: Goodbye = { reason: 'crossed', message: 'both ends have dialled, and the other dial is kept' };

/** The link to the peer, as the rules see it. */
export interface AdmittingLink {
  /** The peer's name. */
  peer(): string;
  standing(connection: Connection): Standing;
  /** The open connection with this peer, if there is one. */
  current(): Connection | undefined;
  /** Whether a dial of this end is under way, and is the one to keep. */
  awaitsOwnDial(): boolean;
  /** A second process with the peer's name was refused. */
  refusedDuplicate(): void;
}

/** Takes undefined to accept, or the goodbye that refuses. */
type Decide = (refusal: Goodbye | undefined) => void;

export class Admission {
  readonly #link: AdmittingLink;
  /** `probed`: the open connection that was probed because of this new one. */
  readonly #newcomers = new Map<Connection, { readonly decide: Decide; probed?: Connection }>();
  #isReplacing = false;

  constructor(link: AdmittingLink) {
    this.#link = link;
  }

  /** Whether a hello waits for its answer. */
  get isDeciding(): boolean {
    return this.#newcomers.size > 0;
  }

  /** Calls `decide` once, at once or later, unless `newcomer` is closed first. */
  admit(newcomer: Connection, decide: Decide): void {
    const old = this.#link.current();
    if (this.#link.standing(newcomer) === SUPERSEDED) {
      decide(superseded(this.#link.peer()));
      return;
    }
    const replaces = old !== undefined && (isDialledAgain(old, newcomer) || this.outranks(newcomer, old));
    if (this.#newcomers.size >= NEWCOMERS_MAX && !replaces) {
      decide({ reason: 'busy', message: `${NEWCOMERS_MAX} others of this name are waiting already` });
      return;
    }
    this.#newcomers.set(newcomer, { decide });
    this.#judge(newcomer);
  }

  /** Whether `a` is of another process than `b`, and has the better claim. */
  outranks(a: Connection, b: Connection): boolean {
    return a.bootId !== b.bootId && isBetter(this.#link.standing(a), this.#link.standing(b));
  }

  /** The link must call this after each connection that has opened or closed. */
  changed(connection: Connection): void {
    this.#newcomers.delete(connection);
    // The place of a replaced connection is promised. A clone that waits must not slip into it.
    if (!this.#isReplacing) for (const newcomer of [...this.#newcomers.keys()]) this.#judge(newcomer);
  }

  /** Ends the open connection for another one, which the caller opens next. */
  makeRoom(old: Connection, { reason, message }: Goodbye): void {
    this.#isReplacing = true;
    old.end(reason, message);
    this.#isReplacing = false;
  }

  #judge(newcomer: Connection): void {
    const waiting = this.#newcomers.get(newcomer);
    if (waiting === undefined) return;
    const old = this.#link.current();
    if (old === undefined) {
      if (!this.#link.awaitsOwnDial()) this.#decide(newcomer, undefined);
    } else if (isDialledAgain(old, newcomer)) {
      this.#replace(old, newcomer, 'the same process has connected again');
    } else if (this.outranks(newcomer, old)) {
      this.makeRoom(old, outranked(this.#link.peer()));
      this.#decide(newcomer, undefined);
    } else if (waiting.probed !== old) {
      waiting.probed = old;
      this.#probe(old, newcomer);
    }
  }

  #probe(old: Connection, newcomer: Connection): void {
    const isSame = old.bootId === newcomer.bootId;
    // A late hello must not cost a good connection, however slow the network is. A dead connection
    // ends by its silence.
    const timeoutMs = isSame ? HANDSHAKE_TIMEOUT_MS : PROBE_MS;
    old.probe(timeoutMs, (alive) => {
      // If the old connection has closed, `changed` follows.
      if (!old.isOpen || !this.#newcomers.has(newcomer)) return;
      if (alive && this.outranks(old, newcomer)) {
        this.#decide(newcomer, outranked(this.#link.peer()));
        return;
      }
      if (alive) {
        this.#decide(newcomer, isSame ? CROSSED : duplicate(old, newcomer));
        if (!isSame) this.#link.refusedDuplicate();
        return;
      }
      const who = isSame ? 'the same process' : 'another process of this name';
      this.#replace(old, newcomer, `silent for ${timeoutMs} ms while ${who} connected`);
    });
  }

  #replace(old: Connection, newcomer: Connection, message: string): void {
    this.makeRoom(old, { reason: 'replaced', message });
    this.#decide(newcomer, undefined);
  }

  #decide(newcomer: Connection, refusal: Goodbye | undefined): void {
    const waiting = this.#newcomers.get(newcomer);
    this.#newcomers.delete(newcomer);
    waiting?.decide(refusal);
  }
}

/** Whether one process has dialled both. It dials only when it has no connection. */
function isDialledAgain(old: Connection, newcomer: Connection): boolean {
  return !old.isInitiator && old.bootId === newcomer.bootId;
}

/** The goodbye for a connection that gives way to this end's dial of `address`. */
export function displaced(old: Connection, dialled: Connection, address: string): Goodbye {
  if (old.bootId === dialled.bootId) return { reason: 'replaced', message: 'the same process has connected again' };
  const message =
    `another process with this name answers at ${address}, and is kept (boot id ${dialled.bootId}, this one has ${old.bootId}); ` +
    'stop one of the two, and give every cosigner tls files of its own';
  return { reason: 'duplicate', message };
}

/** The goodbye that refuses a second process. */
function duplicate(old: Connection, newcomer: Connection): Goodbye {
  const message =
    `another process with this name is connected and answers (boot id ${old.bootId}, this one has ${newcomer.bootId}); ` +
    'stop one of the two, and give every cosigner tls files of its own';
  return { reason: 'duplicate', message };
}

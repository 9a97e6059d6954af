/**
 * Knows the addresses of names, and remembers the last answer for each.
 *
 * DNS always comes first. The last known addresses are offered only if DNS fails or takes longer
 * than {@link PATIENCE_MS}, and the search then goes on until DNS answers. An answer that the name
 * does not exist is an answer too, and deletes them (RFC 8767, section 4).
 *
 * Invariant: one name has at most one running lookup, however many dials wait for it. A lookup
 * outlives the dial that began it, so even a very slow answer serves the next dial.
 */

import { isIP } from 'node:net';
import { type Clock, type Logger, silentLogger } from '@quorumsign/base';
import { type Lookup, threadPoolLookup } from './lookup-processes.js';

/** A healthy name server answers within this time. A node that starts waits 3 s for its signer. */
export const PATIENCE_MS = 250;
/** An answer is used again for this long. A peer that restarts is probed ten times a second. */
export const FRESH_MS = 900;
/** From this time on a lookup counts as slow, in errors and in the log. */
export const SLOW_MS = 1000;
/** Pause before a search asks again after a lookup without addresses. */
export const ASK_AGAIN_MS = 2000;
/** The most names that are remembered. Names come from the configuration, so this is never near. */
export const NAMES_MAX = 1024;
/** The most addresses of one name that are used. */
export const ADDRESSES_MAX = 64;

export type SearchStep =
  /** The current addresses. This ends the search. */
  | { readonly kind: 'answer'; readonly addresses: readonly string[] }
  /** DNS is slow or fails, and gave these addresses earlier. */
  | { readonly kind: 'last-known'; readonly addresses: readonly string[] }
  /** DNS says that the name has no address. */
  | { readonly kind: 'not-found' }
  /** The lookup failed, and no address is known. */
  | { readonly kind: 'failed' };

export interface AddressBook {
  /**
   * Searches the addresses of a host until there is an `answer`, and reports each finding. It never
   * reports synchronously. An IP address is its own answer.
   *
   * @returns a function that ends the search, and leaves no timer
   */
  find(host: string, report: (finding: SearchStep) => void): () => void;
  /** What is wrong with DNS for this host, as a part of a sentence. Undefined if nothing is. */
  troubleOf(host: string): string | undefined;
}

export interface AddressBookDeps {
  readonly clock: Clock;
  /** Default {@link threadPoolLookup}. */
  readonly lookup?: Lookup;
  /** Gets one line when the lookups of a known name become slow or fail, and one when that ends. */
  readonly logger?: Logger;
}

export function createAddressBook(deps: AddressBookDeps): AddressBook {
  const names = new Map<string, Name>();
  return {
    find(host, report) {
      if (isIP(host) !== 0) return reportSoon({ kind: 'answer', addresses: [host] }, report);
      const name = names.get(host) ?? new Name(host, deps);
      // A map keeps the order of insertion. So the first name is the one that rested longest.
      names.delete(host);
      names.set(host, name);
      const [oldest] = names.keys();
      if (names.size > NAMES_MAX && oldest !== undefined) names.delete(oldest);
      return name.find(report);
    },
    troubleOf: (host) => names.get(host)?.trouble(),
  };
}

class Name {
  readonly #host: string;
  readonly #deps: Required<AddressBookDeps>;
  /** The searches that wait for the running lookup. */
  readonly #waiting = new Set<(finding: SearchStep) => void>();
  #addresses: readonly string[] = [];
  #answeredMs = Number.NEGATIVE_INFINITY;
  /** When the running lookup began. */
  #askedMs: number | undefined;
  /** What was wrong with the last lookup that ended. */
  #lastTrouble: string | undefined;
  #warned = false;

  constructor(host: string, { clock, lookup = threadPoolLookup, logger = silentLogger }: AddressBookDeps) {
    this.#host = host;
    this.#deps = { clock, lookup, logger };
  }

  find(report: (finding: SearchStep) => void): () => void {
    const { clock } = this.#deps;
    if (clock.nowMs() - this.#answeredMs < FRESH_MS)
      return reportSoon({ kind: 'answer', addresses: this.#addresses }, report);
    const listen = (finding: SearchStep): void => {
      cancelTimer();
      if (finding.kind !== 'answer') cancelTimer = clock.setTimer(ASK_AGAIN_MS, () => this.#ask(listen));
      report(finding);
    };
    this.#ask(listen);
    const waitedMs = clock.nowMs() - (this.#askedMs ?? 0);
    let cancelTimer = clock.setTimer(Math.max(0, PATIENCE_MS - waitedMs), () => {
      if (this.#addresses.length > 0) report({ kind: 'last-known', addresses: this.#addresses });
    });
    return () => {
      this.#waiting.delete(listen);
      cancelTimer();
    };
  }

  trouble(): string | undefined {
    const isSlow = this.#askedMs !== undefined && this.#deps.clock.nowMs() - this.#askedMs >= SLOW_MS;
    return this.#lastTrouble ?? (isSlow ? this.#slow : undefined);
  }

  get #slow(): string {
    return `DNS is slow or does not answer for ${this.#host}`;
  }

  #ask(listen: (finding: SearchStep) => void): void {
    this.#waiting.add(listen);
    if (this.#askedMs !== undefined) return;
    const askedMs = this.#deps.clock.nowMs();
    this.#askedMs = askedMs;
    this.#deps.lookup(this.#host).then(
      (addresses) => this.#ended(this.#answered(addresses, askedMs)),
      ({ code }: NodeJS.ErrnoException) =>
        this.#ended(code === 'ENOTFOUND' ? this.#answered([], askedMs) : this.#failed(code)),
    );
  }

  #answered(addresses: readonly string[], askedMs: number): SearchStep {
    const nowMs = this.#deps.clock.nowMs();
    this.#lastTrouble = nowMs - askedMs >= SLOW_MS ? this.#slow : undefined;
    this.#addresses = [...new Set(addresses)].slice(0, ADDRESSES_MAX);
    if (addresses.length === 0) return { kind: 'not-found' };
    this.#answeredMs = nowMs;
    return { kind: 'answer', addresses: this.#addresses };
  }

  #failed(code: string | undefined): SearchStep {
    this.#lastTrouble = `the DNS lookup of ${this.#host} fails (${code ?? 'no code'})`;
    return this.#addresses.length > 0 ? { kind: 'last-known', addresses: this.#addresses } : { kind: 'failed' };
  }

  #ended(finding: SearchStep): void {
    this.#askedMs = undefined;
    // Without a waiting search the caller may have stopped, and expects no more lines.
    if (this.#waiting.size > 0 && this.#addresses.length > 0) this.#logChange();
    // A report may end another search, or begin a new one.
    for (const listen of [...this.#waiting]) if (this.#waiting.delete(listen)) listen(finding);
  }

  /** While the last known address works, no dial fails, and only this line shows the trouble. */
  #logChange(): void {
    const { logger } = this.#deps;
    const reason = this.#lastTrouble;
    if (this.#warned === (reason !== undefined)) return;
    this.#warned = reason !== undefined;
    const fields = { host: this.#host, addresses: this.#addresses };
    if (this.#warned) logger.warn({ ...fields, reason }, 'DNS is slow or down; the last known addresses stay in use');
    else logger.info(fields, 'DNS answers again');
  }
}

function reportSoon(finding: SearchStep, report: (finding: SearchStep) => void): () => void {
  let isWanted = true;
  queueMicrotask(() => {
    if (isWanted) report(finding);
  });
  return () => {
    isWanted = false;
  };
}

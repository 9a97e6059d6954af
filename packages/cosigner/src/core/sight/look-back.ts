/**
 * Reads a chain's old commits when a node asks for an old height. Polling only follows the tip, and the
 * key's votes can lie anywhere between that height and the first commit that polling has read.
 *
 * It reads upwards, so the commit of the wanted height comes first and it stays ahead of a node that
 * catches up. It stops at the first vote of the key. The heights below that one stay unread, and so do
 * pruned ones.
 */

/** After a longer step, polling may have skipped commits. */
const STEP_MAX = 20n;
/** A search ends when no node has asked for an unread height for this long. */
const WANTED_MS = 30_000;

/** `later`: the endpoint has a rate limit. The caller has waited for it. */
export type CommitShown = 'signed' | 'unsigned' | 'missing' | 'later';

export interface PolledEndpoint {
  readonly name: string;
  readonly state: string;
  /** Polling has read this commit and the one below it. */
  readonly height: bigint | undefined;
  /** Polling still owes so many commits further down. */
  readonly unread?: number | undefined;
}

export interface LookBackDeps {
  nowMs(): number;
  /** Gives a vote that it finds to the core. @param done - called once, and not before this returns */
  read(endpoint: string, height: bigint, done: (shown: CommitShown) => void): void;
  /** {@link LookBack.unreadBelow} has fallen. */
  changed(): void;
}

type Search = Generator<bigint, bigint | undefined, CommitShown>;

interface Endpoint {
  tip: bigint;
  unreadBelow: bigint;
  running?: { readonly from: bigint; readonly below: bigint; readonly search: Search; at: bigint } | undefined;
}

export class LookBack {
  readonly #deps: LookBackDeps;
  #endpoints = new Map<string, Endpoint>();
  #wantedMs = 0;

  constructor(deps: LookBackDeps) {
    this.#deps = deps;
  }

  /** For each live endpoint: from this height up to its tip, its commits were read. */
  get unreadBelow(): bigint[] {
    return [...this.#endpoints.values()].map(({ unreadBelow }) => unreadBelow);
  }

  polled(endpoints: readonly PolledEndpoint[]): void {
    const before = this.#endpoints;
    this.#endpoints = new Map();
    for (const { name, state, height, unread } of endpoints) {
      const known = before.get(name);
      // The search itself can run into a rate limit. The chain is no lower for that.
      if (state === 'failing' && known !== undefined && height !== undefined) this.#endpoints.set(name, known);
      if (state !== 'live' || height === undefined) continue;
      const endpoint = known ?? { tip: height, unreadBelow: height };
      if (unread !== undefined || height > endpoint.tip + STEP_MAX || height <= endpoint.unreadBelow)
        endpoint.unreadBelow = height - 1n;
      endpoint.tip = height;
      this.#endpoints.set(name, endpoint);
    }
  }

  want(height: bigint): void {
    this.#wantedMs = this.#deps.nowMs();
    for (const [name, endpoint] of this.#endpoints) {
      const { unreadBelow: below, running } = endpoint;
      if (height >= below || (running !== undefined && running.from <= height && height <= running.at)) continue;
      endpoint.running = { from: height, below, search: searchCommits(height, below), at: height };
      this.#goOn(name, endpoint, 'unsigned');
    }
  }

  #goOn(name: string, endpoint: Endpoint, shown: CommitShown): void {
    const { running } = endpoint;
    if (running === undefined) return;
    const next = shown === 'later' ? { done: false as const, value: running.at } : running.search.next(shown);
    if (next.done || this.#deps.nowMs() - this.#wantedMs > WANTED_MS) {
      endpoint.running = undefined;
      if (!next.done || next.value === undefined || endpoint.unreadBelow !== running.below) return;
      endpoint.unreadBelow = next.value;
      this.#deps.changed();
      return;
    }
    running.at = next.value;
    this.#deps.read(name, next.value, (answer) => {
      if (this.#endpoints.get(name)?.running === running) this.#goOn(name, endpoint, answer);
    });
  }
}

/** @returns the height from which no commit is missing; undefined: one has a vote of the key */
function* searchCommits(from: bigint, below: bigint): Search {
  let whole = from;
  for (let height = from; height < below; height++) {
    const shown = yield height;
    if (shown === 'signed') return undefined;
    if (shown !== 'missing') continue;
    // A node prunes from below, so halving finds the lowest commit that it has kept.
    for (whole = below; whole - height > 1n; ) {
      const middle = (height + whole) / 2n;
      const there = yield middle;
      if (there === 'signed') return undefined;
      if (there === 'missing') height = middle;
      else whole = middle;
    }
  }
  return whole;
}

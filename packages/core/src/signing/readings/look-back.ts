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

/** How far the endpoints' commits were read. */
export interface Coverage {
  /** For each endpoint that counts: its commits below this height were not read. */
  readonly unreadBelow: readonly bigint[];
  /** Their newest block; undefined: there is none, or the chain is halted. */
  readonly tip: bigint | undefined;
  /** Polling has nothing from some endpoint, which may have started since its last try. */
  readonly hasSilent: boolean;
}

export interface LookBackDeps {
  nowMs(): number;
  /**
   * Gives a vote that it finds to the core.
   *
   * @param height - undefined: the newest commits
   * @param done - called once, and not before this returns
   */
  read(endpoint: string, height: bigint | undefined, done: (shown: CommitShown) => void): void;
  /** More is covered. */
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
  #silent: readonly string[] = [];
  readonly #probed = new Set<string>();
  #isHalted = false;
  #wantedMs = 0;

  constructor(deps: LookBackDeps) {
    this.#deps = deps;
  }

  get coverage(): Coverage {
    const all = [...this.#endpoints.values()];
    const unreadBelow = all.map((each) => each.unreadBelow);
    const hasSilent = this.#silent.length > 0;
    // Endpoints that stand still may have kept a chain that has ended. So they are read, but can refuse nothing.
    if (this.#isHalted) return { unreadBelow: [...unreadBelow, 0n], tip: undefined, hasSilent };
    const [tip] = all.map((each) => each.tip).sort((a, b) => Number(b - a));
    return { unreadBelow, tip, hasSilent };
  }

  /** The live endpoints count. Without one, the stale ones do, and without those the ones that have failed since. */
  polled(endpoints: readonly PolledEndpoint[]): void {
    const before = this.#endpoints;
    const having = (wanted: string): PolledEndpoint[] => endpoints.filter(({ state }) => state === wanted);
    const [live, stale] = [having('live'), having('stale').filter(({ height }) => height !== undefined)];
    this.#silent = endpoints.flatMap((each) => (live.includes(each) || stale.includes(each) ? [] : each.name));
    if (live.length + stale.length === 0) {
      // The search itself can run into a rate limit. The chain is no lower for that.
      const failing = having('failing').flatMap(({ name, height }) => (height === undefined ? [] : name));
      this.#endpoints = new Map([...before].filter(([name]) => failing.includes(name)));
      return;
    }
    this.#isHalted = live.length === 0;
    this.#endpoints = new Map();
    for (const { name, height = 0n, unread } of this.#isHalted ? stale : live) {
      const known = before.get(name);
      const endpoint = known ?? { tip: height, unreadBelow: height };
      if (unread !== undefined || height > endpoint.tip + STEP_MAX || height <= endpoint.unreadBelow)
        endpoint.unreadBelow = height - 1n;
      endpoint.tip = height;
      this.#endpoints.set(name, endpoint);
    }
  }

  want(height: bigint): void {
    this.#wantedMs = this.#deps.nowMs();
    for (const name of this.#silent.filter((each) => !this.#probed.has(each))) {
      this.#probed.add(name);
      this.#deps.read(name, undefined, () => this.#probed.delete(name));
    }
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
    for (whole = below; whole - height > 1n;) {
      const middle = (height + whole) / 2n;
      const there = yield middle;
      if (there === 'signed') return undefined;
      if (there === 'missing') height = middle;
      else whole = middle;
    }
  }
  return whole;
}

/** Cosigners that watch a mock chain, in one thread and in memory, under a clock that the test moves. */

import { createPrivateKey } from 'node:crypto';
import type { Clock, Problem } from '@quorumsign/base';
import { MockChain, MockEndpoint, type MockInclusion } from '../../../../test/support/mock-rpc.mjs';
import type { Block, ChainView, EndpointView, SeenPrecommit } from '../../src/chain-watch/chain-watch.js';
import { resultOf } from '../../src/chain-watch/rpc/response.js';
import { Views } from '../../src/chain-watch/views.js';
import { Watcher } from '../../src/chain-watch/watcher.js';

const START_MS = Date.parse('2030-01-01T00:00:00Z');
const WAY_MS = 5;
/** PKCS #8. Every run has the same key. */
const KEY = Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), Buffer.alloc(32, 7)]);

export class TestClock implements Clock {
  #nowMs = 0;
  #timers: { readonly atMs: number; readonly fire: () => void }[] = [];

  get timers(): number {
    return this.#timers.length;
  }

  nowMs(): number {
    return this.#nowMs;
  }

  setTimer(ms: number, fire: () => void): () => void {
    const timer = { atMs: this.#nowMs + ms, fire };
    this.#timers.splice(this.#timers.findLastIndex(({ atMs }) => atMs <= timer.atMs) + 1, 0, timer);
    return () => {
      this.#timers = this.#timers.filter((each) => each !== timer);
    };
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.setTimer(ms, resolve));
  }

  /** All promises settle between two moments. */
  async advance(ms: number): Promise<void> {
    const endMs = this.#nowMs + ms;
    for (;;) {
      await new Promise((resolve) => process.nextTick(resolve));
      const [next] = this.#timers;
      if (next === undefined || next.atMs > endMs) break;
      this.#timers.shift();
      this.#nowMs = next.atMs;
      next.fire();
    }
    this.#nowMs = endMs;
  }
}

export class World {
  readonly clock = new TestClock();
  readonly wallMs = (): number => START_MS + this.clock.nowMs();
  readonly chain: MockChain;
  readonly blockMs: number;
  readonly cosigners = new Map<string, TestCosigner>();
  readonly #endpoints = new Map<string, MockEndpoint>();
  /** By endpoint: what every call fails with. */
  readonly errors = new Map<string, Problem>();
  /** By endpoint: how long a call takes. */
  readonly delaysMs = new Map<string, number>();

  constructor({ blockMs = 1000, validators = 4, past = 30, inclusion = 'signed' as MockInclusion } = {}) {
    this.blockMs = blockMs;
    const privateKey = createPrivateKey({ key: KEY, format: 'der', type: 'pkcs8' });
    this.chain = new MockChain({ validators, privateKey, nowMs: this.wallMs });
    this.chain.addPast(past, blockMs, inclusion);
  }

  endpoint(name = 'a'): MockEndpoint {
    const endpoint = this.#endpoints.get(name) ?? new MockEndpoint(this.chain);
    this.#endpoints.set(name, endpoint);
    return endpoint;
  }

  /** Starts cosigners with these endpoints, and lets them take their first look. */
  async start(endpoints = ['a'], names = ['alpha']): Promise<TestCosigner> {
    for (const name of names) this.cosigners.set(name, new TestCosigner(name, this).watch(endpoints));
    await this.clock.advance(90);
    return this.cosigner(names[0] ?? '');
  }

  cosigner(name: string): TestCosigner {
    const cosigner = this.cosigners.get(name);
    if (cosigner === undefined) throw new Error(`no cosigner ${name}`);
    return cosigner;
  }

  /** Makes blocks at the chain's pace, give or take a tenth. */
  async run(count: number, inclusion: MockInclusion = 'signed'): Promise<void> {
    for (let left = count; left > 0; left--) {
      this.chain.add(inclusion);
      await this.clock.advance(this.blockMs * (0.9 + ((this.chain.height * 7) % 11) / 50));
    }
  }
}

export class TestCosigner {
  readonly name: string;
  readonly watcher: Watcher;
  readonly views: Views;
  readonly blocks: (Block & { readonly isOld: boolean })[] = [];
  readonly precommits: (SeenPrecommit & { readonly chainHeight: number })[] = [];
  readonly warnings: string[] = [];
  readonly #world: World;

  constructor(name: string, world: World) {
    const { clock, wallMs } = world;
    const quiet = (): void => {};
    const warn = (fields: object, text: string): void => void this.warnings.push(`${text} ${JSON.stringify(fields)}`);
    this.name = name;
    this.#world = world;
    this.views = new Views(clock, {
      block: (_, block, isOld) => this.blocks.push({ ...block, isOld }),
      precommit: (seen) => this.precommits.push({ ...seen, chainHeight: world.chain.height }),
    });
    this.watcher = new Watcher({
      clock,
      wallMs,
      logger: { debug: quiet, info: quiet, warn, error: warn },
      tell: (news) => this.views.take(news),
      connect: ({ name }) => ({ call: (method, params) => this.#call(name, method, params), close: quiet }),
    });
  }

  get view(): ChainView | undefined {
    return this.views.view(this.#world.chain.chainId);
  }

  watch(names: readonly string[], publicKeys = [this.#world.chain.publicKey]): this {
    const endpoints = names.map((name) => ({ name, url: `http://${name}.test/SECRET`, caPem: undefined, headers: {} }));
    const chains = [{ chainId: this.#world.chain.chainId, endpoints, publicKeys }];
    this.watcher.set(chains, this.views.set(chains));
    return this;
  }

  endpoint(name = 'a'): EndpointView | undefined {
    return this.view?.endpoints.find((each) => each.name === name);
  }

  /** The verdicts from this height on, as in `31 signed`. */
  verdicts(from: number): string[] {
    return this.blocks.filter(({ height }) => height >= from).map(({ height, inclusion }) => `${height} ${inclusion}`);
  }

  async #call(name: string, method: string, params: Record<string, unknown>): Promise<unknown> {
    const world = this.#world;
    await world.clock.sleep(world.delaysMs.get(name) ?? WAY_MS);
    const answer = world.endpoint(name).answer(method, params);
    const error = world.errors.get(name);
    if (error !== undefined) throw error;
    return resultOf(method, 200, Buffer.from(JSON.stringify(answer)));
  }
}

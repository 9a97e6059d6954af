/**
 * Three silence watches in virtual time. They get their events through the real observer, and hear
 * each other through the real questions and answers. The test decides what the cosigners sign.
 */

import { encodeVoteSignBytes, type MarkRecord } from '@quorumsign/sign-state';
import type { CosignerObserver } from '../src/cosigner/config.js';
import { SILENCE_LOOK_MS, SilenceWatch } from '../src/health/silence-watch.js';
import { createObserver } from '../src/history/observer.js';
import { Recent } from '../src/history/recent.js';
import { answerOther, askOthers, type Other } from '../src/peer-questions/others.js';
import { createMetrics } from '../src/status/metrics.js';
import { ownChain } from '../src/status/own-status.js';
import type { ChainJson, OnChain, StatusJson } from '../src/status/status-schema.js';
import { PUBLIC_KEY, sampleStatus } from './status/sample-status.js';

export const CHAIN = 'one';
export const NAMES = ['alpha', 'beta', 'gamma'] as const;
export type Name = (typeof NAMES)[number];
export const NODES = ['tcp://first:1', 'tcp://second:1'] as const;
const STEP_MS = 500;

interface Running {
  readonly watch: SilenceWatch;
  readonly observer: CosignerObserver;
  readonly recent: Recent;
}

export class WatchedCluster {
  nowMs = Date.parse('2026-01-01T12:00:00Z');
  height = 100n;
  readonly marks = new Map<Name, MarkRecord>();
  /** By node: the cosigner that it asks. */
  readonly served = new Map<string, Name>([[NODES[0], 'alpha']]);
  nodes: readonly string[] = NODES;
  /** What a relay at each node says. */
  relay: string | undefined;
  lastFailure: { cause: string; error: string; ageMs: number } | undefined;
  /** What the endpoints of each cosigner show. */
  readonly onChain = new Map<Name, OnChain>();
  readonly chainRecords = new Map<Name, ChainJson['pause']>();
  /** Links that are down, as `alpha-beta`. */
  readonly cut = new Set<string>();
  /** Every cause that a ready cosigner has shown. */
  readonly alarms = new Set<string>();
  readonly logged: string[] = [];
  readonly running = new Map<Name, Running>();
  readonly #silenceAfter: number | undefined;
  readonly #firstStartMs = this.nowMs;

  constructor(silenceAfter?: number) {
    this.#silenceAfter = silenceAfter;
    for (const name of NAMES) this.start(name);
  }

  /** Starts a cosigner, or starts it again with nothing but its mark. */
  start(name: Name): SilenceWatch {
    const log = (_fields: object, text: string) => void this.logged.push(`${name}: ${text}`);
    // The watch takes its creation for the home's first start, unless a history says otherwise.
    let wallMs: number | undefined = this.#firstStartMs;
    const watch = new SilenceWatch([{ chainId: CHAIN, silenceAfter: this.#silenceAfter }], {
      logger: { info: log, error: log },
      clock: { nowMs: () => this.nowMs - this.#firstStartMs },
      now: () => new Date(wallMs ?? this.nowMs),
    });
    wallMs = undefined;
    const recent = new Recent();
    const history = { add: (event: Parameters<Recent['add']>[0]) => recent.add(event, new Date(this.nowMs)) };
    const observer = createObserver(createMetrics({ processMetrics: false }), history, { asked: () => {} }, watch);
    this.running.set(name, { watch, observer, recent });
    return watch;
  }

  /** The next height is signed for a node, by these cosigners. */
  vote(signers: readonly Name[] = ['alpha', 'beta'], node: string = NODES[0]): void {
    this.mark(signers);
    this.replay(this.height, node);
  }

  /** The same, but the node gets no precommit. */
  prevote(node: string = NODES[0]): void {
    this.mark(['alpha', 'beta']);
    const signed = { step: 'prevote', signature: new Uint8Array(64), publicKey: PUBLIC_KEY };
    this.observerOf(node).signed({ ...requestOf(this.height, node, 'prevote'), ...signed });
  }

  /** The marks rise to the next height. */
  mark(signers: readonly Name[]): void {
    const position = { height: ++this.height, round: 0, step: 'precommit' } as const;
    for (const name of signers)
      this.marks.set(name, { ...position, chainId: CHAIN, signBytes: undefined, timeMs: this.nowMs });
  }

  replay(height: bigint, node: string = NODES[0]): void {
    const signed = { step: 'precommit', signature: new Uint8Array(64), publicKey: PUBLIC_KEY };
    this.observerOf(node).signed({ ...requestOf(height, node), ...signed });
  }

  refuse(
    height: bigint,
    node: string = NODES[0],
    why: { code?: string; reason: string } = { reason: 'the rule says no' },
  ): void {
    this.observerOf(node).denied({ ...requestOf(height, node), ...why });
  }

  giveUp(height: bigint, node: string = NODES[0]): void {
    this.observerOf(node).failed({ ...requestOf(height, node), reason: 'beta sent no share' });
  }

  observerOf(node: string): CosignerObserver {
    return this.#runningOf(this.served.get(node)).observer;
  }

  /** Lets time pass. `act` runs at the start, and then every `everySeconds`. */
  async pass(seconds: number, act: () => void = () => {}, everySeconds = 1): Promise<void> {
    for (let ms = 0; ms < seconds * 1000; ms += STEP_MS) {
      if (ms % (everySeconds * 1000) === 0) act();
      this.nowMs += STEP_MS;
      for (const [name, { watch }] of this.running) {
        if ((this.nowMs + NAMES.indexOf(name) * 1000) % SILENCE_LOOK_MS === 0) {
          const others = await this.others(name);
          await watch.look(this.status(name), others);
        }
        const { ready, chains } = this.status(name);
        if (ready && chains[0]?.silence) this.alarms.add(chains[0].silence.cause);
      }
    }
  }

  /** What each running cosigner says. */
  causes(): (string | undefined)[] {
    return NAMES.filter((name) => this.running.has(name)).map((name) => this.status(name).chains[0]?.silence?.cause);
  }

  status(name: Name): StatusJson {
    const { watch, recent } = this.#runningOf(name);
    const peers = NAMES.filter((each) => each !== name).map((each) => ({
      name: each,
      connected: this.#reaches(name, each),
      rttMs: 1,
      fenced: false,
    }));
    const ready = peers.some(({ connected }) => connected);
    const nodes = this.nodes.map((address) => {
      const by = this.served.get(address);
      return {
        address,
        connected: by === name,
        standby: by !== undefined && by !== name,
        relay: this.relay,
        failures: {},
        lastFailure: this.lastFailure,
      };
    });
    const [mark, pause] = [this.marks.get(name), this.chainRecords.get(name)];
    const chain = { chainId: CHAIN, publicKey: PUBLIC_KEY, mark, pause, nonces: 9, nodes };
    const chains = [{ ...ownChain(chain), ...watch.report(chain, ready), onChain: this.onChain.get(name) }];
    return sampleStatus({ cosigner: name, ready, peers, chains, warnings: [], recent: recent.get() });
  }

  others(name: Name): Promise<Other[]> {
    const now = () => new Date(this.nowMs);
    const answerOf = async (peer: Name, question: Uint8Array) => {
      if (!this.#reaches(name, peer)) return { name: peer, answer: undefined, problem: 'not connected' };
      const answer = await answerOther(question, { status: () => this.status(peer), history: '', now });
      return { name: peer, answer, problem: undefined };
    };
    const peers = NAMES.filter((each) => each !== name);
    const cosigner = {
      askOthers: (question: Uint8Array) => Promise.all(peers.map((peer) => answerOf(peer, question))),
      status: () => this.status(name) as never,
    };
    return askOthers(cosigner, now);
  }

  #reaches(a: Name, b: Name): boolean {
    return this.running.has(b) && !this.cut.has([a, b].sort().join('-'));
  }

  #runningOf(name: Name | undefined): Running {
    const running = name && this.running.get(name);
    if (running === undefined) throw new Error(`${name} does not run`);
    return running;
  }
}

function requestOf(height: bigint, node: string, type: 'prevote' | 'precommit' = 'precommit') {
  const blockId = { hash: new Uint8Array(32).fill(1), partSetTotal: 1, partSetHash: new Uint8Array(32) };
  const timestamp = { seconds: 1n, nanos: 0 };
  const signBytes = encodeVoteSignBytes({ type, height, round: 0, blockId, timestamp, chainId: CHAIN });
  return { chainId: CHAIN, node, signBytes, latencyMs: 5 };
}

/** A scrape and a rule take up to 20 s of the minute. */
export const SECONDS_MAX = 36;

export async function voting(blockSeconds = 1, silenceAfter?: number): Promise<WatchedCluster> {
  const cluster = new WatchedCluster(silenceAfter);
  await cluster.pass(12 * blockSeconds, () => cluster.vote(), blockSeconds);
  return cluster;
}

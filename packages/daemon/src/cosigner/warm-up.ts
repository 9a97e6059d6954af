/**
 * Signs votes in an in-memory cluster with a throwaway key when the cosigner starts. So the engine
 * compiles the JavaScript and WebAssembly before the first real vote, including the code that only
 * a leader runs. The warm-up uses no real share, no disk and no network.
 */

import { randomBytes } from 'node:crypto';
import type { Logger } from '@quorumsign/base';
import {
  type CoreDeps,
  CosignerCore,
  DEFAULT_LIMITS,
  Driver,
  FIRST_EPOCH,
  foldRecords,
  type KeyShareSet,
  type Outcome,
} from '@quorumsign/core';
import type { Frost } from '@quorumsign/frost';
import { createVerifier, hashes } from '@quorumsign/home';
import { encodeVoteSignBytes } from '@quorumsign/sign-state';
import { createRaft } from 'raft-ts';

const CHAIN = 'warm-up';
/** So many votes run all the code. Each further one delays the start by more than it saves the first real vote. */
const VOTES = 4;
/** The warm-up ends after this time, even if a slow machine has not signed all votes. */
const WARM_UP_MS_MAX = 2000;
const TICK_MS = 10;
const ELECTION_MS = 300;
const STEPS_PER_VOTE_MAX = 10_000;

export interface WarmUpOptions {
  readonly threshold: number;
  readonly members: number;
  readonly verify: CoreDeps['verify'];
  /** Reads the real clock, only for the time limit. The in-memory cluster has a simulated clock. */
  readonly nowMs: () => number;
}

/** @returns how many votes were signed */
export function warmUp(frost: Frost, options: WarmUpOptions): number {
  const cluster = new WarmUpCluster(frost, options);
  const endMs = options.nowMs() + WARM_UP_MS_MAX;
  let signed = 0;
  while (signed < VOTES && options.nowMs() < endMs && cluster.sign(BigInt(signed + 1))) signed++;
  cluster.destroy();
  return signed;
}

class WarmUpCluster {
  readonly #names: string[];
  readonly #drivers = new Map<string, Driver<CosignerCore>>();
  readonly #queue: (() => void)[] = [];
  readonly #destroy: () => void;
  #nowMs = 0;

  constructor(frost: Frost, { threshold, members, verify }: WarmUpOptions) {
    const identifiers = Array.from({ length: members }, (_, at) => at + 1);
    this.#names = identifiers.map(String);
    const secret = frost.randomSecret(random);
    const { group, shares } = frost.deal({ secret, threshold, identifiers, epoch: 1, random });
    secret.fill(0);
    this.#destroy = () => {
      for (const share of shares) share.destroy();
    };
    for (const share of shares) {
      const name = String(share.identifier);
      const newCore = (emit: CoreDeps['emit']) =>
        new CosignerCore(
          {
            name,
            epoch: FIRST_EPOCH,
            members: identifiers.map((identifier) => ({ name: String(identifier), identifier })),
            threshold,
            chains: [{ chainId: CHAIN, group, share, limits: DEFAULT_LIMITS, rawBytes: {} }],
            deadlineMs: 60_000,
            tickMs: TICK_MS,
            heartbeatMs: 50,
            noncesReady: VOTES,
            electionMs: ELECTION_MS,
          },
          {
            frost,
            createRaft,
            verify,
            ...hashes,
            store: { id: random(16), recovered: 0n, batches: () => 0n },
            bootId: random(16),
            randomBytes: random,
            randomInteger: (bound) => share.identifier % Math.max(1, bound),
            monotonicMs: () => this.#nowMs,
            wallMs: () => this.#nowMs,
            emit,
          },
          foldRecords([]),
        );
      this.#drivers.set(name, this.#drive(name, newCore));
    }
    for (const name of this.#names) {
      for (const peer of this.#names) {
        if (peer === name) continue;
        this.#later(name, (core) => core.peerConnected({ peer, connectionId: linkOf(name, peer) }));
      }
    }
  }

  /**
   * Asks one cosigner to sign a vote. The cosigners take turns by height.
   *
   * @returns whether it signed within the step limit
   */
  sign(height: bigint): boolean {
    const name = this.#names[Number(height) % this.#names.length] ?? '';
    const hash = new Uint8Array(32).fill(Number(height & 0xffn));
    const blockId = { hash, partSetTotal: 1, partSetHash: hash };
    const timestamp = { seconds: height, nanos: 1 };
    const vote = encodeVoteSignBytes({ type: 'prevote', height, round: 0, blockId, timestamp, chainId: CHAIN });
    let outcome: Outcome | undefined;
    this.#drivers.get(name)?.run((core) =>
      core.sign(vote, undefined, (answer) => {
        outcome = answer;
      }),
    );
    for (let step = 0; step < STEPS_PER_VOTE_MAX && outcome === undefined; step++) this.#step();
    return outcome?.kind === 'signed';
  }

  destroy(): void {
    // Disconnecting destroys the nonce pairs that were made for the peers.
    for (const [name, driver] of this.#drivers) {
      for (const peer of this.#names) {
        if (peer !== name) driver.run((core) => core.peerDisconnected({ peer, connectionId: linkOf(name, peer) }));
      }
    }
    this.#destroy();
  }

  #drive(name: string, create: (emit: CoreDeps['emit']) => CosignerCore): Driver<CosignerCore> {
    return new Driver({
      create,
      send: (peer, frame) => {
        const connection = { peer: name, connectionId: linkOf(name, peer) };
        this.#later(peer, (core) => core.frameReceived(connection, frame));
        return true;
      },
      perform: (effect) => {
        if (effect.kind === 'persist') this.#later(name, (core) => core.persisted(effect.ticket));
        if (effect.kind === 'compute') this.#later(name, (core) => core.compute());
      },
      fatal: (error) => {
        throw error;
      },
    });
  }

  #later(name: string, run: (core: CosignerCore) => void): void {
    this.#queue.push(() => this.#drivers.get(name)?.run(run));
  }

  /** Runs the next queued input. If there is none, it advances the clock by one tick. */
  #step(): void {
    const next = this.#queue.shift();
    if (next !== undefined) {
      next();
      return;
    }
    this.#nowMs += TICK_MS;
    for (const driver of this.#drivers.values()) driver.run((core) => core.tick());
  }
}

function random(length: number): Uint8Array {
  return randomBytes(length);
}

function linkOf(a: string, b: string): string {
  return a < b ? `${a}-${b}` : `${b}-${a}`;
}

/** Compiled code serves every cosigner of a process. */
let isWarm = false;

/** Runs the warm-up, and returns the native signature verifier that the warm-up used. */
export function warmVerifier(
  latest: KeyShareSet | undefined,
  frost: Frost,
  logger: Logger,
): ReturnType<typeof createVerifier> {
  const verify = createVerifier();
  if (isWarm) return verify;
  isWarm = true;
  const startedMs = performance.now();
  const { threshold, members } = latest ?? { threshold: 2, members: [1, 2, 3] };
  const votes = warmUp(frost, { threshold, members: members.length, verify, nowMs: () => performance.now() });
  logger.debug({ votes, tookMs: Math.round(performance.now() - startedMs) }, 'warmed up');
  return verify;
}

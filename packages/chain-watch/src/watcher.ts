/**
 * The reading side of the watch: all chains, and the links to the other cosigners. It runs in the
 * thread, and takes time, endpoints and peers as parameters.
 */

import { randomUUID } from 'node:crypto';
import { ChainReader, type ChainReaderDeps } from './chain-reader.js';
import type { Block, CommitAnswer, RpcAnswer, RpcParams, Tip, WatchedChain } from './chain-watch.js';
import { readBlock, readCommit, readTip, request } from './questions.js';
import { BLOCK_MS_DEFAULT } from './reading.js';
import { type Answer, type Cursor, encodeAnswer } from './sharing/messages.js';
import { PeerLink } from './sharing/peer-link.js';
import type { Source } from './source.js';

const TICK_MS = 500;

export interface WatcherDeps extends Omit<ChainReaderDeps, 'nextNumber' | 'isThere'> {
  askPeer(peer: string, question: Uint8Array): Promise<Uint8Array | undefined>;
}

export class Watcher {
  readonly #deps: WatcherDeps;
  readonly #chains = new Map<string, ChainReader>();
  readonly #links = new Map<string, PeerLink>();
  readonly #run = randomUUID();
  #number = 0;
  #cancelTick: () => void = () => {};

  constructor(deps: WatcherDeps) {
    this.#deps = deps;
    this.#tick();
  }

  /** @param serial - comes back in the news */
  set(chains: readonly WatchedChain[], serial: number): void {
    for (const [chainId, reader] of this.#chains) {
      if (chains.some((each) => each.chainId === chainId)) continue;
      reader.close();
      this.#chains.delete(chainId);
    }
    const nextNumber = (): number => ++this.#number;
    const isThere = (peer: string): boolean => this.#links.get(peer)?.isThere === true;
    for (const chain of chains) {
      const reader =
        this.#chains.get(chain.chainId) ?? new ChainReader(chain.chainId, { ...this.#deps, nextNumber, isThere });
      this.#chains.set(chain.chainId, reader);
      reader.set(chain, serial);
    }
    for (const link of this.#links.values()) link.askForAll();
  }

  /** @param peers - the cosigners that are connected */
  setPeers(peers: readonly string[]): void {
    for (const [peer, link] of this.#links) {
      if (peers.includes(peer)) continue;
      link.stop();
      this.#links.delete(peer);
    }
    for (const peer of peers) if (!this.#links.has(peer)) this.#links.set(peer, this.#link(peer));
  }

  /** Answers a peer's question for the readings of this cosigner. */
  answer(since: Cursor): Uint8Array {
    const after = since.run === this.#run ? since.number : 0;
    const nowMs = this.#deps.clock.nowMs();
    const entries = this.#sources().flatMap(({ journal }) => journal.after(after, nowMs));
    return encodeAnswer({ run: this.#run, number: this.#number }, entries);
  }

  request(chainId: string, method: string, params: RpcParams): Promise<RpcAnswer> {
    return request(this.#chains.get(chainId)?.askable() ?? [], method, params, this.#deps.clock);
  }

  readTip(chainId: string): Promise<Tip> {
    return readTip(this.#chains.get(chainId)?.askable() ?? [], this.#deps.clock);
  }

  async readBlock(chainId: string, height: bigint): Promise<Block | { readonly problem: string }> {
    const chain = this.#chains.get(chainId);
    if (chain?.hasKeys === false) return { problem: `this cosigner has no key of ${chainId} yet` };
    return await readBlock(chain?.askable(true) ?? [], height);
  }

  async readCommit(chainId: string, endpoint: string, height?: bigint): Promise<CommitAnswer> {
    const chain = this.#chains.get(chainId);
    // Without a key, every commit would look unsigned.
    if (chain?.hasKeys === false) return { problem: `this cosigner has no key of ${chainId} yet` };
    const source = chain?.sources.find((each) => each.endpoint.name === endpoint);
    return source === undefined
      ? { problem: 'it is not in the configuration' }
      : await readCommit(source.reader, height);
  }

  stop(): void {
    this.#cancelTick();
    this.setPeers([]);
    this.set([], 0);
  }

  #tick(): void {
    this.#cancelTick = this.#deps.clock.setTimer(TICK_MS, () => this.#tick());
    for (const chain of this.#chains.values()) chain.tick();
  }

  #sources(): Source[] {
    return [...this.#chains.values()].flatMap(({ sources }) => sources);
  }

  #link(peer: string): PeerLink {
    return new PeerLink({
      clock: this.#deps.clock,
      ask: (question) => this.#deps.askPeer(peer, question),
      answered: (entries, askedMs, isAnew) => this.#take(peer, entries, askedMs, isAnew),
      followedBlockMs: () => {
        const followed = this.#sources().filter(({ readBy }) => readBy === peer);
        const times = followed.map(({ reading }) => reading.blockMs ?? BLOCK_MS_DEFAULT);
        return times.length === 0 ? undefined : Math.min(...times);
      },
    });
  }

  #take(peer: string, entries: Answer['entries'], askedMs: number, isAnew: boolean): void {
    if (entries.length === 0 && !isAnew) return;
    const byId = new Map<string, typeof entries>();
    for (const entry of entries) {
      const others = byId.get(entry.id);
      if (others === undefined) byId.set(entry.id, [entry]);
      else others.push(entry);
    }
    for (const chain of this.#chains.values()) {
      const sources = chain.sources.filter(({ id }) => isAnew || byId.has(id));
      for (const source of sources) {
        if (isAnew) source.takeReport(peer, undefined);
        for (const { finding, reading } of byId.get(source.id) ?? []) {
          if (finding !== undefined) source.takeFinding(peer, finding);
          else if (reading === undefined) source.takeReport(peer, undefined);
          else {
            const { ageMs, problem, blockMs, ...rest } = reading;
            // The peer took the age at some moment after the question left. So this errs on the old side.
            source.takeReport(peer, { ...rest, problem, blockMs, askedMs: askedMs - ageMs });
          }
        }
      }
      if (sources.length > 0) chain.tick();
    }
  }
}

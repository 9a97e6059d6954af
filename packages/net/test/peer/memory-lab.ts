/**
 * The same lab as `grpc-lab.ts`, but with the in-memory network and a clock that the test moves.
 */

import { silentLogger } from '@quorumsign/base';
import {
  type MemoryPeerTransport,
  type MemoryTransportOptions,
  memoryNetwork,
} from '@quorumsign/testkit/memory-network';
import type { PeerAddress } from '../../src/peer/transport.js';
import { countingRandom, ManualClock } from './manual-clock.js';
import { Recorder } from './recorder.js';

const NAMES = ['alpha', 'beta', 'gamma'];

export class MemoryLab {
  readonly clock = new ManualClock();
  readonly random = countingRandom();
  readonly network = memoryNetwork({ clock: this.clock, random: this.random, logger: silentLogger });
  readonly #running = new Set<MemoryPeerTransport>();

  peers(...names: string[]): PeerAddress[] {
    return names.map((name) => ({ name, address: 'memory:1' }));
  }

  async start(name: string, change: Partial<MemoryTransportOptions> & { listen?: string } = {}) {
    const peers = this.peers(...NAMES.filter((each) => each !== name));
    const bootId = Buffer.from(this.random(16)).toString('hex');
    const transport = this.network.transport({ cluster: 'lab', name, bootId, peers, ...change });
    const events = new Recorder(this.clock.nowMs.bind(this.clock));
    this.#running.add(transport);
    await transport.start(events);
    return {
      transport,
      events,
      lastError: (peer: string) => transport.status().find((status) => status.name === peer)?.lastError,
    };
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.clock.settle(promise);
  }

  turn(): Promise<void> {
    return Promise.resolve();
  }

  async stop(): Promise<void> {
    await this.settle(Promise.all([...this.#running].map((transport) => transport.stop())));
    this.#running.clear();
  }
}

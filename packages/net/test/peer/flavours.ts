/** Both labs behind one interface, for what every transport must do. */

import type { VersionRange } from '../../src/peer/hello.js';
import type { PeerAddress, PeerTransport } from '../../src/peer/transport.js';
import { GrpcLab } from './grpc-lab.js';
import { MemoryLab } from './memory-lab.js';
import type { Recorder } from './recorder.js';

export interface Node {
  readonly transport: PeerTransport;
  readonly events: Recorder;
  lastError(peer: string): string | undefined;
}

export interface Change {
  readonly bootId?: string;
  readonly versions?: VersionRange;
  readonly listen?: string;
  readonly peers?: readonly PeerAddress[];
}

export interface Lab {
  start(name: string, change?: Change): Promise<Node>;
  /** The cosigners of these names, where they listen now. */
  peers(...names: string[]): PeerAddress[];
  /** Waits for the promise. The in-memory lab also lets its time pass. */
  settle<T>(promise: Promise<T>): Promise<T>;
  /** Lets other work run. */
  turn(): Promise<void>;
  stop(): Promise<void>;
}

export const flavours: [string, () => Lab][] = [
  [
    'gRPC',
    () => {
      const lab = new GrpcLab();
      return {
        start: (name, change) => lab.start(name, change),
        peers: (...names) => lab.peers(...names),
        settle: (promise) => promise,
        turn: () => new Promise((resolve) => setImmediate(resolve)),
        stop: () => lab.stop(),
      };
    },
  ],
  ['in-memory', () => new MemoryLab()],
];

/** Resolves when the peer's last error in the node's status matches. */
export function lastError(lab: Lab, node: Node, peer: string, pattern: RegExp): Promise<string> {
  const poll = async (): Promise<string> => {
    for (;;) {
      const found = node.lastError(peer);
      if (found !== undefined && pattern.test(found)) return found;
      await lab.turn();
    }
  };
  return lab.settle(poll());
}

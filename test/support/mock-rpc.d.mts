import type { KeyObject } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';

export type MockInclusion = 'signed' | 'nil' | 'missed' | 'outside';

export class MockChain {
  /** Without `privateKey` it makes a key. With only `publicKey`, its signatures are forged ones. */
  constructor(options?: {
    chainId?: string;
    validators?: number;
    privateKey?: KeyObject;
    publicKey?: Uint8Array;
    nowMs?: () => number;
  });
  readonly chainId: string;
  readonly publicKey: Uint8Array;
  readonly address: string;
  /** Of the newest block. Set it to begin at another height. */
  height: number;
  /** The validator's voting power. It begins at 10, which each of the others has. */
  power: number;
  /**
   * Makes the next block, whose commit is of round 1. `seen`: what its seen commit says. `set`: any
   * text that changes `validators_hash`. `absent`: how many other validators miss it.
   *
   * @returns its height
   */
  add(
    inclusion?: MockInclusion,
    options?: { seen?: MockInclusion; timeMs?: number; set?: string; absent?: number },
  ): number;
  /** Makes blocks at this pace, the last of them now. */
  addPast(count: number, blockMs: number, inclusion?: MockInclusion): void;
}

export interface MockFaults {
  /** It stays at this height. */
  staysAt?: number;
  /** It is pruned below this height. */
  earliest?: number;
  /** It adds this to every height, and shows no signature of the validator. */
  shift?: number;
  chainId?: string;
  isCatchingUp?: boolean;
  /** It leaves the validator's signature out. */
  hides?: boolean;
  /** It claims a signature that the validator has not made. */
  forges?: boolean;
  /** By method: the result, whatever was asked. */
  results?: Record<string, unknown>;
  /** Over HTTP: sees each request, and returns true if it takes care of the response. */
  respond?: (request: IncomingMessage, response: ServerResponse) => unknown;
}

export class MockEndpoint {
  constructor(chain: MockChain);
  chain: MockChain;
  faults: MockFaults;
  /** All that it has answered. */
  calls: { method: string; params: Record<string, unknown> }[];
  readonly url: string;
  answer(method: string, params?: Record<string, unknown>): unknown;
  /** On loopback, unless the test has a network of its own. */
  listen(options?: { host?: string; port?: number; tls?: { cert: string; key: string } }): Promise<this>;
  close(): Promise<void>;
}

/**
 * Chooses the key for each request of a node, while its chain has two. It remembers where
 * each node is, and the core's `keys/` decides.
 */

import { type CoreChain, keyAt, keysOf, nextHeight } from '@quorumsign/core';
import { hashes } from '@quorumsign/home';
import { equalBytes, tryParseSignBytes } from '@quorumsign/sign-state';

const ADDRESS_BYTES = 20;

/** Looks for the height of a switch on the chain. Its methods must not throw or reject. */
export interface SwitchLookout {
  /** The newest block of a live endpoint. */
  tip(chainId: string): bigint | undefined;
  /** A node asks for a signature at this height. */
  voting(chainId: string, height: bigint): void;
  /** A node waits to be told the key of this height. Resolves before the node gives up. */
  look(chainId: string, height: bigint): Promise<void>;
}

export interface NodeKeysDeps {
  chain(chainId: string): Pick<CoreChain, 'group' | 'next'> | undefined;
  /** The cluster's highest signed height, as far as this cosigner knows. */
  signedHeight(chainId: string): bigint;
  readonly lookout: SwitchLookout | undefined;
}

/** The keys for one node of a chain, or for all nodes that dial one address. */
export class NodeKeys {
  readonly #chainId: string;
  readonly #deps: NodeKeysDeps;
  #last: { readonly height: bigint; readonly connection: AbortSignal } | undefined;
  #keyRequests = 0;
  #told: Uint8Array | undefined;

  constructor(chainId: string, deps: NodeKeysDeps) {
    this.#chainId = chainId;
    this.#deps = deps;
  }

  /**
   * The key of the vote's address, or else that of the height.
   *
   * @param connection - aborts when the node has gone
   * @returns undefined if the chain has only one
   */
  forSigning(signBytes: Uint8Array, address: Uint8Array | undefined, connection: AbortSignal): Uint8Array | undefined {
    const chain = this.#rotating();
    const height = chain && tryParseSignBytes(signBytes)?.height;
    if (chain === undefined || height === undefined) return undefined;
    this.#last = { height, connection };
    this.#keyRequests = 0;
    this.#deps.lookout?.voting(this.#chainId, height);
    const isNamed = (key: Uint8Array) =>
      address !== undefined && equalBytes(hashes.sha256(key).subarray(0, ADDRESS_BYTES), address);
    this.#told = keysOf(chain).find(isNamed) ?? keyAt(chain, height);
    return this.#told;
  }

  /** Raw bytes have no height, so they get the key that the node has. Undefined if the chain has only one. */
  forRawBytes(): Uint8Array | undefined {
    const chain = this.#rotating();
    return chain && (this.#told ?? keyAt(chain, this.#nextHeight()));
  }

  /** Answers the node's request for the key. Undefined if the chain has only one. */
  async forNode(): Promise<Uint8Array | undefined> {
    if (this.#rotating() === undefined) return undefined;
    this.#keyRequests++;
    await this.#deps.lookout?.look(this.#chainId, this.#nextHeight());
    const chain = this.#rotating();
    this.#told = chain && keyAt(chain, this.#nextHeight());
    return this.#told;
  }

  #rotating(): Pick<CoreChain, 'group' | 'next'> | undefined {
    const chain = this.#deps.chain(this.#chainId);
    if (chain?.next !== undefined) return chain;
    this.#last = undefined;
    this.#keyRequests = 0;
    this.#told = undefined;
    return undefined;
  }

  #nextHeight(): bigint {
    const isConnected = this.#last?.connection.aborted === false;
    return nextHeight(
      { height: this.#last?.height, isConnected, keyRequests: this.#keyRequests },
      { signed: this.#deps.signedHeight(this.#chainId), tip: this.#deps.lookout?.tip(this.#chainId) },
    );
  }
}

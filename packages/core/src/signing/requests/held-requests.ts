/** Requests by id and by chain, so that what happens on one chain does not visit the others. */

import type { HeldRequest } from '../types.js';

const NONE: readonly HeldRequest[] = [];

export class HeldRequests {
  readonly #byId = new Map<number, HeldRequest>();
  /** A list is replaced and never changed, so a caller may answer requests while it goes through one. */
  readonly #byChain = new Map<string, readonly HeldRequest[]>();

  get size(): number {
    return this.#byId.size;
  }

  has(id: number): boolean {
    return this.#byId.has(id);
  }

  get(id: number): HeldRequest | undefined {
    return this.#byId.get(id);
  }

  /** The oldest first. */
  values(): IterableIterator<HeldRequest> {
    return this.#byId.values();
  }

  ofChain(chainId: string): readonly HeldRequest[] {
    return this.#byChain.get(chainId) ?? NONE;
  }

  add(request: HeldRequest): void {
    const { chainId } = request.message;
    this.#byId.set(request.id, request);
    this.#byChain.set(chainId, [...this.ofChain(chainId), request]);
  }

  /** @returns whether it was held */
  delete(id: number): boolean {
    const request = this.#byId.get(id);
    if (request === undefined) return false;
    this.#byId.delete(id);
    const { chainId } = request.message;
    const left = this.ofChain(chainId).filter((each) => each !== request);
    if (left.length > 0) this.#byChain.set(chainId, left);
    else this.#byChain.delete(chainId);
    return true;
  }
}

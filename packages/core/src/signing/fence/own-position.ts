/**
 * The position of this cosigner's own store, as it is reported to peers. A position carries a proof
 * that only this store can make. So a peer cannot invent a position that it remembers.
 */

import { equalBytes } from '@quorumsign/sign-state';
import type { Admission, StorePosition } from '../../gen/cosigner/cosigner.js';
import { concat } from '../bytes.js';
import type { CoreDeps } from '../types.js';

const NAME_BYTES = 16;
const NAME_LABEL = new TextEncoder().encode('quorumsign store');

type OwnPositionDeps = Pick<CoreDeps, 'store' | 'bootId' | 'hmacSha256'>;

/** The name by which peers know a store, 16 bytes. It does not reveal the store id. */
export function storeName(id: Uint8Array, hmacSha256: CoreDeps['hmacSha256']): Uint8Array {
  return hmacSha256(id, NAME_LABEL).slice(0, NAME_BYTES);
}

export class OwnPosition {
  /** See {@link storeName}. */
  readonly name: Uint8Array;
  readonly #deps: OwnPositionDeps;
  readonly #counter = new DataView(new ArrayBuffer(8));
  #last: StorePosition | undefined;

  constructor(deps: OwnPositionDeps) {
    this.#deps = deps;
    this.name = storeName(deps.store.id, deps.hmacSha256);
  }

  /** Where the store stands on disk now. */
  now(admission: Admission): StorePosition {
    const { store, bootId: boot } = this.#deps;
    const batches = store.batches();
    if (this.#last?.batches === batches && this.#last.admission === admission) return this.#last;
    const proof = this.#prove({ store: this.name, boot, batches });
    this.#last = { store: this.name, boot, batches, recovered: store.recovered, admission, proof };
    return this.#last;
  }

  /** Whether this store has once reported the position. */
  isProven(position: StorePosition): boolean {
    return equalBytes(position.proof, this.#prove(position));
  }

  /** HMAC of store, boot and batches (8 bytes, big-endian), under the store id. */
  #prove({ store, boot, batches }: Pick<StorePosition, 'store' | 'boot' | 'batches'>): Uint8Array {
    this.#counter.setBigUint64(0, batches);
    return this.#deps.hmacSha256(this.#deps.store.id, concat(store, boot, new Uint8Array(this.#counter.buffer)));
  }
}

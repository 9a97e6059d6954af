/**
 * Builds the fence, and writes to disk what it finds out about this store and those of the peers.
 */

import type { MarkRecord } from '@quorumsign/sign-state';
import { Admission } from '../../gen/cosigner/cosigner.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import type { OwnResets } from '../resets/chain-resets.js';
import type { Batches } from '../storage/batches.js';
import { admissionRecord, peerStoreRecord, type RestoredCore } from '../storage/records.js';
import type { Connection, CoreChain, CoreDeps, CoreOptions } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import { Fence } from './fence.js';
import { fencedMessage, OwnStore } from './own-store.js';

interface CreateFenceDeps {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly batches: Batches;
  readonly outbox: Outbox;
  readonly resets: OwnResets;
  readonly view: ClusterView;
  readonly chains: ReadonlyMap<string, CoreChain>;
  readonly connections: ReadonlyMap<string, Connection>;
  readonly marks: { latest(chainId: string): MarkRecord | undefined; all(): readonly MarkRecord[] };
  /** Raises a mark that is lower. */
  raise(floor: MarkRecord): void;
  /** The fence lets a peer in. */
  admitted(connection: Connection): void;
  /** The others have admitted this store. */
  joined(): void;
  wasReset(peer: string, chainId: string): void;
}

export interface FenceComponents {
  readonly ownStore: OwnStore;
  readonly fence: Fence;
}

export function createFence(
  {
    options,
    deps,
    batches,
    outbox,
    resets,
    view,
    chains,
    connections,
    marks,
    raise,
    admitted,
    joined,
    wasReset,
  }: CreateFenceDeps,
  restored: RestoredCore,
): FenceComponents {
  const ownStore: OwnStore = new OwnStore(
    {
      others: options.members.flatMap(({ name }) => (name === options.name ? [] : [name])),
      threshold: options.threshold,
      store: deps.store,
      bootId: deps.bootId,
      startedMs: deps.monotonicMs(),
      hmacSha256: (key, bytes) => deps.hmacSha256(key, bytes),
      mark: (chainId) => marks.latest(chainId),
      hasChain: (chainId) => chains.has(chainId),
      wallMs: () => deps.wallMs(),
      raise,
      admitted: () => {
        batches.write([admissionRecord(Admission.ADMITTED, ownStore)]);
        batches.waiting.callbacks.push(() => fence.announce(connections.keys()));
        joined();
      },
      end: (reason, isNew) => {
        const stop = () => deps.emit({ kind: 'stop-for-safety', reason: fencedMessage(options.name, reason) });
        if (isNew) {
          batches.write([admissionRecord(Admission.REFUSED, { refusal: reason })]);
          batches.waiting.callbacks.push(stop);
        } else stop();
      },
    },
    restored,
  );
  const fence: Fence = new Fence(
    {
      name: options.name,
      own: ownStore,
      outbox,
      resets,
      view,
      marks: () => marks.all(),
      admitted,
      wasReset,
      isConnected: (peer) => connections.has(peer),
      remember: (peer, position) =>
        batches.piggyback(peer, () => peerStoreRecord(peer, position, fence.hearsay.get(peer))),
      flush: (peer) => batches.hasten(peer),
      event: (event) => deps.emit({ kind: 'event', event }),
    },
    restored.peerStores,
    restored.hearsay,
  );
  return { ownStore, fence };
}

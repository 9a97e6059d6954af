/** What the parts of this folder share, and the evidence that a running cosigner has for the gate. */

import { type Hrs, maxHeight } from '@quorumsign/sign-state';
import { highest } from '../is-above.js';
import type { Readings } from '../readings/readings.js';
import { signedMs } from '../readings/shown-votes.js';
import type { ReplicatedState } from '../replication/replicated-state.js';
import type { OwnResets } from '../resets/chain-resets.js';
import type { Signer } from '../signer/signer.js';
import type { Batches } from '../storage/batches.js';
import type { Connection, CoreChain, CoreDeps, CoreOptions } from '../types.js';
import type { Outbox } from '../wire/outbox.js';
import type { Evidence } from './claims.js';
import type { RecordKeeper } from './record-keeper.js';

export interface HoldContext {
  readonly options: CoreOptions;
  readonly deps: CoreDeps;
  readonly batches: Batches;
  readonly outbox: Outbox;
  readonly resets: OwnResets;
  readonly signer: Signer;
  readonly state: ReplicatedState;
  readonly readings: Readings;
  readonly keeper: RecordKeeper;
  readonly chains: ReadonlyMap<string, CoreChain>;
  readonly connections: ReadonlyMap<string, Connection>;
  /** The safety margin. */
  readonly margin: number;
  verify(chainId: string, message: Uint8Array, signature: Uint8Array): boolean;
}

/** Without the peers, and without signatures. */
export function ownEvidence(context: HoldContext, chainId: string): Evidence {
  const { keeper, readings, signer, resets, margin, verify } = context;
  const { resetNumber = 0, resetMs = 0, others = [] } = resets.all?.get(chainId) ?? {};
  const earlier = [...others].flatMap(([of, mark]) => (of < resetNumber ? mark : []));
  const height = maxHeight(0n, ...earlier.map((mark) => mark.height));
  // This machine's clock may be behind. A vote from before the reset is dated by the same clocks as a state.
  const atMs = Math.max(resetMs, ...earlier.map(({ signBytes }) => (signBytes ? signedMs(signBytes) : 0)));
  return {
    own: keeper.mark(chainId),
    margin,
    chain: readings.heightReadings.evidence(chainId),
    reset: resetNumber === 0 ? undefined : { atMs, height },
    correctedFloors: keeper.record(chainId).correctedFloors,
    isOfKey: (signBytes, signature) => verify(chainId, signBytes, signature),
    canBeAt: (floor) => signer.heights.canBeAt(floor),
  };
}

/** The highest verified signature that this cosigner knows of, whoever made it. */
export function highestSigned({ readings, keeper, state }: HoldContext, chainId: string): Hrs | undefined {
  return highest<Hrs>([
    readings.shownVotes.highest(chainId),
    keeper.record(chainId).provenVote?.message,
    state.highestResult(chainId)?.message,
  ]);
}

/** A file has released the chain, and the cluster is not known to have signed it since. */
export function isUntried({ keeper, state }: Pick<HoldContext, 'keeper' | 'state'>, chainId: string): boolean {
  return keeper.record(chainId).isUntried && state.highestResult(chainId) === undefined;
}

/** The dependencies that a ceremony gets from the cosigner around it. */

import type { Frost } from '@quorumsign/frost';
import type { MarkRecord } from '@quorumsign/sign-state';
import type {
  Ceremony as CeremonyMessage,
  ChangeRecord,
  EpochChange,
  EpochEnd,
  EpochStart,
  Result,
  StorePosition,
} from '../../gen/cosigner/cosigner.js';
import type { ResetsByChain } from '../../signing/resets/chain-resets.js';
import type { RestoredCore } from '../../signing/storage/records.js';
import type { CoreDeps, CoreEvent, KeyShareSet } from '../../signing/types.js';
import type { SealedSeeds } from './deals.js';

export interface CeremonyDeps extends SealedSeeds {
  readonly name: string;
  readonly cluster: string;
  readonly frost: Frost;
  readonly sha256: CoreDeps['sha256'];
  readonly verify: CoreDeps['verify'];
  wallMs(): number;
  monotonicMs(): number;
  /** The key share set of the current epoch; undefined: this cosigner is in none. */
  shareSet(): KeyShareSet | undefined;
  /** The key share set of an epoch, if this cosigner has one. */
  shareSetNamed(epochName: string): KeyShareSet | undefined;
  readonly marks: () => readonly MarkRecord[];
  /** The highest height of a chain that this cosigner would sign now; undefined: not known. */
  readonly ceiling: (chainId: string) => bigint | undefined;
  resets(): ResetsByChain | undefined;
  records(): Pick<RestoredCore, 'chainRecords' | 'wasRecovered'>;
  readonly results: () => readonly Result[];
  /** Where this cosigner's store stands; undefined while the cosigner takes no part. */
  position(): StorePosition | undefined;
  /** The store positions that the fence of the current epoch remembers. */
  readonly peerStores: () => ReadonlyMap<string, StorePosition>;
  /** The change for which the current epoch is closed; empty: it is open. */
  closedFor(): string;
  /** Whether this store is known to be the newest. An older one would close with old marks. */
  mayClose(): boolean;
  /** The leader of the current epoch, as far as this cosigner knows. */
  leader(): string | undefined;
  /** If this cosigner leads, it proposes to the others that the epoch ends so. */
  proposeEnd(end: EpochEnd): void;
  /** How the members have agreed that the current epoch ends. */
  end(): EpochEnd | undefined;
  closeEpoch(change: string, durable: () => void): void;
  write(record: ChangeRecord, durable: () => void): void;
  isConnected(peer: string): boolean;
  send(peer: string, message: CeremonyMessage): void;
  /** Puts the shares on disk, then calls `Ceremony.kept`. */
  keepShareSet(shareSet: KeyShareSet, change: EpochChange): void;
  /** The next epoch begins here. */
  begin(next: NextEpoch, durable: () => void): void;
  /**
   * Nobody needs the shares of the old epoch any more. This goes to disk together with the record.
   *
   * @param change - the one that is over
   * @param hasBegun - this cosigner is in the next epoch; otherwise it is in none from now on
   */
  leaveOldEpoch(change: EpochChange, record: ChangeRecord, hasBegun: boolean, durable: () => void): void;
  /** This cosigner can never take part again with its store. */
  stop(reason: string): void;
  event(event: CoreEvent): void;
}

/** With what the next epoch begins. */
export interface NextEpoch extends Pick<RestoredCore, 'chainRecords' | 'wasRecovered'> {
  readonly shareSet: KeyShareSet;
  readonly start: EpochStart;
  readonly record: ChangeRecord;
  readonly marks: readonly MarkRecord[];
  /** Of the chains that were reset. If such a chain is not in `marks`, it has no mark. */
  readonly resets: ResetsByChain;
  readonly results: readonly Result[];
  /** The store positions that the others reported during the ceremony. */
  readonly peerStores: ReadonlyMap<string, StorePosition>;
}

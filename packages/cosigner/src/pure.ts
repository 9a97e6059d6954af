/**
 * The pure core without the shell, for callers that drive it themselves:
 * `@quorumsign/cosigner/core`.
 */

export { CosignerCore } from './core/core.js';
export { Driver, type DriverDeps } from './core/driver.js';
export { type Epoch, FIRST_EPOCH, NO_EPOCH, recoveredEpoch } from './core/epoch.js';
export { StoreContentError } from './core/errors.js';
export { storeName } from './core/fence/own-position.js';
export { type ChainLimits, DEFAULT_LIMITS } from './core/limits.js';
export { firstStoreRecords } from './core/permission/first-records.js';
export type { Order, OrderDone, OrderOutcome } from './core/permission/orders.js';
export {
  type DatedHeight,
  judgeQuietBlocks,
  type QuietBlocksVerdict,
  type QuietCommit,
  type QuietEndpoint,
  type QuietEvidence,
  type QuietWaitCode,
} from './core/permission/quiet-blocks.js';
export { loggedIn } from './core/replication/entry-data.js';
export { type CommitShown, LookBack } from './core/sight/look-back.js';
export type { Testimony } from './core/sight/witnesses.js';
export { beginBudget } from './core/signer/height-budget.js';
export { RECORD_PAUSE } from './core/storage/chain-record.js';
export { RECORD_LIVES } from './core/storage/lives-record.js';
export {
  admissionRecord,
  epochRecord,
  heightBudgetRecord,
  NO_CHANGES,
  newcomerRecords,
  newStoreRecords,
  RECORD_ADMISSION,
  RECORD_CHANGE,
  RECORD_CLOSING,
  RECORD_ENTRY,
  RECORD_EPOCH,
  RECORD_MARK,
  RECORD_PEER_STORE,
  type RestoredCore,
  type RestoredStore,
  recoveredStoreRecords,
} from './core/storage/records.js';
export { foldRecords } from './core/storage/replay.js';
export { Ticker, type TickerDeps } from './core/ticker.js';
export type {
  Connection,
  CoreChain,
  CoreDeps,
  CoreEvent,
  CoreMember,
  CoreOptions,
  CoreRecord,
  CoreStore,
  Effect,
  KeyShareSet,
  Outcome,
  RaftFactory,
  SharedChain,
} from './core/types.js';
export { FRAME_BYTES_MAX } from './core/wire/outbox.js';
export { isCeremony } from './epochs/ceremony/ceremony-frames.js';
export { EpochedCore } from './epochs/epoched-core.js';
export type { ChainPolicy, EpochedOptions, EpochedStatus } from './epochs/epoched-types.js';
export {
  changeId,
  epochOf,
} from './epochs/planning/epoch-change.js';
export { changeFrom, planChange, type WantedChange } from './epochs/planning/plan-change.js';
export {
  Admission,
  AdmissionRecord,
  ChangeRecord,
  type Closing,
  ClosingContent,
  ClosingRecord,
  EntryData,
  EpochChange,
  EpochRecord,
  Frame,
  LivesRecord,
  LogEntry,
  PauseRecord,
  PeerStoreRecord,
  type StorePosition,
} from './gen/cosigner/cosigner.js';
export * from './recovery/index.js';
export { pauseStopped } from './recovery/pause.js';
export { planReset } from './recovery/reset.js';

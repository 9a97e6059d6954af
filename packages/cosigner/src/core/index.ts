/**
 * The pure core without the shell, for callers that drive it themselves:
 * `@quorumsign/cosigner/core`.
 */
export {
  AdmissionRecord,
  ChangeRecord,
  type Closing,
  ClosingContent,
  ClosingRecord,
  EntryData,
  EpochChange,
  EpochRecord,
  Frame,
  LogEntry,
  PeerStoreRecord,
  type StorePosition,
} from '../gen/cosigner/cosigner.js';
export { CosignerCore } from './core.js';
export { Driver, type DriverDeps } from './driver.js';
export { type Epoch, FIRST_EPOCH, NO_EPOCH, recoveredEpoch } from './epoch.js';
export { isCeremony } from './epochs/ceremony-frames.js';
export {
  changeId,
  epochOf,
} from './epochs/epoch-change.js';
export { EpochedCore } from './epochs/epoched-core.js';
export type { ChainPolicy, EpochedOptions, EpochedStatus } from './epochs/epoched-types.js';
export { changeFrom, planChange, type WantedChange } from './epochs/plan-change.js';
export { type ChainLimits, DEFAULT_LIMITS } from './limits.js';
export { beginBudget } from './signer/height-budget.js';
export {
  admissionRecord,
  epochRecord,
  foldRecords,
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
} from './storage/records.js';
export { Ticker, type TickerDeps } from './ticker.js';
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
} from './types.js';
export { FRAME_BYTES_MAX } from './wire/outbox.js';

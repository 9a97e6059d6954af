export { isCeremony } from './epochs/ceremony/ceremony-frames.js';
export type { DealtShareSet, SealedSeeds } from './epochs/ceremony/deals.js';
export { EpochedCore } from './epochs/epoched-core.js';
export type { BriefStatus, ChainPolicy, EpochedStatus } from './epochs/epoched-types.js';
export { changeId, epochOf, type NamedChange, problemOf } from './epochs/planning/epoch-change.js';
export { changeFrom, planChange, type WantedChange } from './epochs/planning/plan-change.js';
export { changeThatRemoved, keysPassedOn } from './epochs/proofs/passed-on.js';
export {
  Admission,
  AdmissionRecord,
  Closing,
  ClosingContent,
  ClosingRecord,
  EntryData,
  EpochChange,
  EpochMember,
  EpochRecord,
  Frame,
  LivesRecord,
  LogEntry,
  PauseRecord,
  PeerStoreRecord,
  StorePosition,
} from './gen/cosigner/cosigner.js';
export { KeyGeneration } from './key-generation/key-generation.js';
export { isKeyQuestion } from './key-generation/messages.js';
export { TICK_MS } from './key-generation/run.js';
export type { GeneratedKey, KeyOutcome, Situation } from './key-generation/types.js';
export { type ChainOfHome, checkExport, type ExportRefusal, type LiveSign } from './recovery/export.js';
export { epochLabel } from './recovery/held-shares.js';
export { knowledgeOf } from './recovery/knowledge.js';
export {
  decodeKnowledge,
  decodeKnownRecords,
  encodeKnowledge,
  encodeKnownRecords,
} from './recovery/knowledge-codec.js';
export { knownRecordsOf } from './recovery/known-records.js';
export type {
  CopiedHome,
  DraftChain,
  HeldEpoch,
  RecoveryDraft,
  RecoveryOutcome,
  RecoveryPlan,
  RecoveryQuestion,
  RecoveryRefusal,
  RecoveryWarning,
} from './recovery/outcome.js';
export { pauseStopped, type StoppedPauseRefusal } from './recovery/pause.js';
export { approveRecovery, planRecovery } from './recovery/plan-recovery.js';
export { type RecoveredHome, recoveredRecords } from './recovery/recovered-records.js';
export { planReset, type ResetClaim, type ResetPlan, type ResetRefusal, type ResetVerdict } from './recovery/reset.js';
export type { ResetEvidence } from './recovery/reset-evidence.js';
export type {
  ClaimedSignature,
  HomeContents,
  HomeKnowledge,
  KnownEpoch,
  KnownKey,
  KnownRecord,
  KnownShares,
  ReadStore,
  RecoveryAnswers,
  RecoveryDeps,
  RecoveryInput,
} from './recovery/types.js';
export { CHANGE_BYTES_MAX, KEYS_MAX } from './signing/capacity.js';
export { HUNG_MS } from './signing/cluster/ailments.js';
export { CosignerCore } from './signing/core.js';
export { Driver } from './signing/driver.js';
export { type Epoch, FIRST_EPOCH } from './signing/epoch.js';
export { storeName } from './signing/fence/own-position.js';
export { fencedMessage } from './signing/fence/own-store.js';
export { highestOf } from './signing/holds/agreement.js';
export type { ChainEvidence, Claim, Evidence } from './signing/holds/claims.js';
export { firstChainRecords, firstStoreRecords } from './signing/holds/first-records.js';
export { askGate } from './signing/holds/gate.js';
export { holdText, refusalText, secondSignerText, warningText } from './signing/holds/gate-words.js';
export { storedHandOver } from './signing/holds/hand-over.js';
export type { Order, OrderDone, OrderOutcome } from './signing/holds/orders.js';
export {
  type DatedHeight,
  judgeQuietBlocks,
  type QuietCommit,
  type QuietEndpoint,
  type QuietEvidence,
  type QuietWaitCode,
} from './signing/holds/quiet-blocks.js';
export { keyAt, keysOf } from './signing/keys/chain-keys.js';
export { nextHeight } from './signing/keys/node-height.js';
export { type ChainLimits, DEFAULT_LIMITS } from './signing/limits.js';
export { chainEvidence, type LiveReadings, liveHeights } from './signing/readings/height-readings.js';
export { type CommitShown, LookBack } from './signing/readings/look-back.js';
export { loggedIn } from './signing/replication/entry-data.js';
export { mismatchProblem } from './signing/requests/mismatch-problem.js';
export { withTimestamp } from './signing/requests/with-timestamp.js';
export { type ResetsByChain, sentResetNumber } from './signing/resets/chain-resets.js';
export { safetyMargin } from './signing/safety-margin.js';
export { neverSignedBudget } from './signing/signer/chain-heights.js';
export { beginBudget } from './signing/signer/height-budget.js';
export type { HeightAlarm, Pause, SickMember, Signers } from './signing/status-types.js';
export { RECORD_PAUSE } from './signing/storage/chain-record.js';
export {
  admissionRecord,
  changeRecord,
  epochRecord,
  heightBudgetRecord,
  markRecord,
  NO_CHANGES,
  newcomerRecords,
  newStoreRecords,
  RECORD_ADMISSION,
  RECORD_CLOSING,
  RECORD_ENTRY,
  RECORD_EPOCH,
  RECORD_MARK,
  RECORD_PEER_STORE,
  type RestoredStore,
} from './signing/storage/records.js';
export { assertKnownRecords, foldRecords } from './signing/storage/replay.js';
export { RECORD_RESETS } from './signing/storage/resets-record.js';
export { Ticker, type TickerDeps } from './signing/ticker.js';
export type {
  Connection,
  CoreChain,
  CoreDeps,
  CoreEvent,
  CoreRecord,
  CoreStore,
  Effect,
  KeyShareSet,
  Outcome,
  Priority,
  RaftFactory,
  RawOutcome,
  SharedChain,
} from './signing/types.js';
export { isOfOlderRelease } from './signing/wire/features.js';
export { FRAME_BYTES_MAX } from './signing/wire/outbox.js';

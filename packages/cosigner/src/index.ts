export type { Logger } from '@quorumsign/runtime';
export { MEMBERS_MAX } from 'raft-ts';
export { CHANGE_BYTES_MAX, KEYS_MAX } from './core/capacity.js';
export { type Epoch, recoveredEpoch } from './core/epoch.js';
export { StoreContentError } from './core/errors.js';
export { type ChainLimits, DEFAULT_LIMITS } from './core/limits.js';
export { type Lives, lifeOf } from './core/lives/chain-lives.js';
export type { ChainEvidence, Claim, Evidence, GateRefusal, Grant } from './core/permission/claims.js';
export { firstChainRecords, firstStoreRecords } from './core/permission/first-records.js';
export { askGate } from './core/permission/gate.js';
export { holdText, refusalText, secondSignerText, warningText } from './core/permission/gate-words.js';
export { storedHandOver } from './core/permission/hand-over.js';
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
export { safetyMargin } from './core/safety-margin.js';
export { type CommitShown, LookBack } from './core/sight/look-back.js';
export { judgeQuiet } from './core/sight/quiet.js';
export { chainEvidence, type Testimony, witnessedHeights } from './core/sight/witnesses.js';
export { neverSignedBudget } from './core/signer/chain-heights.js';
export type { Ailment, HeightAlarm, Pause, SickMember, Signers } from './core/status-types.js';
export {
  changeRecord,
  heightBudgetRecord,
  markRecord,
  newcomerRecords,
  newStoreRecords,
  type RestoredCore,
  type RestoredStore,
  recoveredStoreRecords,
} from './core/storage/records.js';
export { assertKnownRecords, foldRecords } from './core/storage/replay.js';
export type { CoreRecord, KeyShareSet, SharedChain } from './core/types.js';
export type { EpochedStatus } from './epochs/epoched-types.js';
export { changeId, type NamedChange, problemOf } from './epochs/planning/epoch-change.js';
export type { WantedChange } from './epochs/planning/plan-change.js';
export { changeThatRemoved, keysPassedOn } from './epochs/proofs/passed-on.js';
export { Admission, EpochChange, type EpochMember } from './gen/cosigner/cosigner.js';
export type { GeneratedKey } from './key-generation/types.js';
export {
  type ChainOfHome,
  checkExport,
  type ExportRefusal,
  type ExportVerdict,
  type LiveSign,
} from './recovery/export.js';
export * from './recovery/index.js';
export {
  pauseStopped,
  type StoppedPause,
  type StoppedPauseRefusal,
  type StoppedPauseVerdict,
} from './recovery/pause.js';
export { planReset, type ResetClaim, type ResetPlan, type ResetRefusal, type ResetVerdict } from './recovery/reset.js';
export type { CosignerConfig, CosignerObserver, NodeEndpoint, ObservedRequest } from './shell/config.js';
export { createCosigner } from './shell/cosigner.js';
export type { Cosigner, CosignerDeps, CosignerSight, OthersAnswer } from './shell/cosigner-interface.js';
export type { CosignerStatus } from './shell/cosigner-status.js';
export type { FatalReason } from './shell/errors.js';
export { hashes, publicStoreName } from './shell/hashes.js';
export type { SwitchLookout } from './shell/node-keys.js';
export type { Rotation, Rotations } from './shell/rotations.js';
export type { ShareFiles } from './shell/share-keeper.js';
export { createVerifier } from './shell/verifier.js';

/** The planner of a recovery. Pure: what is known and claimed goes in, a plan or a refusal comes out. */

export { epochLabel } from './held-shares.js';
export { knowledgeOf } from './knowledge.js';
export {
  decodeKnowledge,
  decodeStandings,
  encodeKnowledge,
  encodeStandings,
  KNOWLEDGE_BYTES_MAX,
  KnowledgeError,
} from './knowledge-codec.js';
export type {
  CopiedHome,
  DraftChain,
  HeldEpoch,
  PlannedChain,
  PlannedShares,
  RecoveryDraft,
  RecoveryOutcome,
  RecoveryPlan,
  RecoveryQuestion,
  RecoveryRefusal,
  RecoveryWarning,
} from './outcome.js';
export { approveRecovery, planRecovery } from './plan-recovery.js';
export { type RecoveredHome, recoveredRecords } from './recovered-records.js';
export type { DatedHeight, ResetEvidence } from './reset-evidence.js';
export { standingsOf } from './standings.js';
export type {
  ChainStanding,
  ClaimedSignature,
  HomeContents,
  HomeKnowledge,
  KnowledgeDeps,
  KnownEpoch,
  KnownKey,
  KnownMember,
  KnownShares,
  ReadStore,
  RecoveryAnswers,
  RecoveryDeps,
  RecoveryInput,
  StoreStand,
} from './types.js';

export { type MembersJson, membersSchema, type PartyJson, proposalSchema } from './admin/members.js';
export { pausedSchema } from './admin/pause.js';
export { resumedSchema } from './admin/resume.js';
export { QUIET_WAIT_MS_MAX } from './chain/await-quiet.js';
export { type BlockReport, blockReportSchema } from './chain/block-question.js';
export { assertNewKeyClaim } from './chain/new-key-claim.js';
export { type Cluster, clusterSchema, type Reported, reportedSchema } from './cluster/reported.js';
export type { DaemonContext } from './context.js';
export { DaemonError, type DaemonErrorDetail } from './errors.js';
export { explanationOf, type HeightReports, reportsOfStopped } from './explain/explanation.js';
export { wordsOf } from './explain/story.js';
export { measureConnect, measureSync } from './health/measurements.js';
export { certificateWarnings, clockWarnings, diskWarnings, type Warning } from './health/warnings.js';
export { historyWarnings } from './history/history-limits.js';
export {
  findOwn,
  type Height,
  type HeightReport,
  heightReportSchema,
  heightSchema,
  spanOf,
} from './history/questions.js';
export { type Claimed, claimedBy, signedMark } from './history/signed-mark.js';
export { type Names, openNames } from './names.js';
export { grantFloor } from './offline/grant-floor.js';
export { removeStoppedKey } from './offline/remove-stopped-key.js';
export { resetChain } from './offline/reset-chain.js';
export type { DaemonOptions } from './options.js';
export { type ReadHeight, readChainHeights } from './recovery/chain-heights.js';
export { type Meeting, openMeeting } from './recovery/meeting.js';
export { inputOf, type MeetingMessage, type Proposal, proposalOf, reasonOf } from './recovery/messages.js';
export { keysInHomes, lookAtChains } from './recovery/shown-chains.js';
export { type WatchedReset, watchReset } from './recovery/watched-reset.js';
export { askForSets } from './rotation/ask-for-sets.js';
export { checkRemoval } from './rotation/check-removal.js';
export { runCosigner } from './run-cosigner.js';

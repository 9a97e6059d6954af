export { type BackedUpHome, backedUpHome } from './backed-up-home.js';
export { PREPARED_KEY_FILE } from './delivery.js';
export type { Revision } from './edits.js';
export { type Told, toldSchema } from './knowledge.js';
export { LEASE_MS } from './lease.js';
export {
  type Delivery,
  type HomeReport,
  lockedSharesSchema,
  type PartRequest,
  type ReportedStatus,
  reportSchema,
} from './messages.js';
export { doPart } from './part.js';
export { archiveFor } from './restore.js';
export { APPLY_HEAD, formerEntry, NEED_A_RESTART, withoutRestart } from './running.js';
export { NEXT_KEY_FILE, tokenDigest, tokenPath } from './secret.js';
export { EXPORTED_STATE_FILE, prepareWholeKey, type WholeKeyRequest } from './whole-key.js';

// What `cluster apply` needs of a home. It is an entry of its own, so that no running cosigner loads it.

export { checksumOfBackup, parseBackupName, type StoredBackup } from '../backup/directory.js';
export { parseChangeFile } from '../change-file.js';
export { CONFIG_BYTES_MAX, parseWritten } from '../config/parse-config.js';
export type { ExportedKeys } from '../keys/export-keys.js';
export { type BackedUpHome, backedUpHome } from './backed-up-home.js';
export { dealingOf, PREPARED_KEY_FILE } from './delivery.js';
export { type Told, toldSchema } from './knowledge.js';
export { LEASE_MS } from './lease.js';
export {
  type Delivery,
  type HomeReport,
  type PartRequest,
  type ReportedKey,
  type ReportedStatus,
  reportSchema,
} from './messages.js';
export { doPart } from './part.js';
export { archiveFor } from './restore.js';
export { formerEntry, NEED_A_RESTART, withoutRestart } from './taken-back.js';
export { tokenDigest, tokenPath } from './tokens.js';
export { EXPORTED_STATE_FILE, prepareWholeKey, type WholeKeyRequest } from './whole-key.js';

export { ensureIdentity, loadFiles, type RelayFiles, relayFiles } from './shell/files.js';
export type { RelayStatus } from './shell/monitoring.js';
export { runRelay } from './shell/run-relay.js';

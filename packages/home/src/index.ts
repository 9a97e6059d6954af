export { assertHome } from './assert-home.js';
export { backupDirectoryWarnings, certificateProblem, NO_BACKUP_KEY, ONLY_PASSPHRASE } from './backup/advice.js';
export { backUpHome } from './backup/back-up-home.js';
export { isOfEpoch } from './backup/contents.js';
export { isOpenedBy, writeBackup } from './backup/create.js';
export { listBackups, readIfWhole } from './backup/directory.js';
export { BackupError, type BackupErrorDetail } from './backup/errors.js';
export { type OpenedBackup, openBackup } from './backup/open.js';
export { hasBackupOf, isBackupRequired, lastBackupNeedsPassphrase, stampOfBackupRecord } from './backup/record.js';
export { assertRestorable, type Relock, restoreBackup } from './backup/restore.js';
export { type Snapshot, takeSnapshot } from './backup/snapshot.js';
export { readStandings } from './backup/standings.js';
export { type UnlockedBackup, unlockBackup } from './backup/unlock.js';
export { type BadChain, BadChains, forChain } from './bad-chains.js';
export { createNodeCa, issueForNodes } from './certs/node-certificates.js';
export { readChain, readPemText } from './certs/pem-files.js';
export { type InstalledCertificate, installRenewed, renewInHome, renewInto } from './certs/renew-certificate.js';
export {
  type ChangeFile,
  decodeChange,
  encodeChange,
  readAdmission,
  readChangeFile,
  renderChangeFile,
} from './change-file.js';
export { assertNotRootIn } from './checks/assert-not-root.js';
export { checkChain } from './checks/check-chain.js';
export { checkChainFiles } from './checks/check-chain-files.js';
export { checkChainName } from './checks/check-chain-name.js';
export { checkNodeTls } from './checks/check-node-tls.js';
export { openFilesWarnings } from './checks/check-open-files.js';
export { platformProblem } from './checks/check-platform.js';
export { checkRoom } from './checks/check-room.js';
export { checkListedHomeKey, countSharesWithoutBackup } from './checks/check-share-locks.js';
export { checkSocketPath } from './checks/check-socket-path.js';
export { writableWarnings } from './checks/check-writable.js';
export { messagesOf } from './checks/merge-permissions.js';
export { safetyMarginWarning, thresholdProblem } from './config/check-config.js';
export { formatDuration, parseDurationMs } from './config/duration.js';
export { HEIGHT_MAX } from './config/height.js';
export { loadConfig, loadUsableConfig } from './config/load-config.js';
export {
  grpcListenProblem,
  type NodeConfig,
  type NodeTlsConfig,
  nodeAddressProblem,
  nodeLabel,
  parseGrpcListen,
  TLS_MODES,
} from './config/node-entry.js';
export { offsetOf, parseConfig, parseUsableConfig, type UsableConfig } from './config/parse-config.js';
export { peerListenOf } from './config/peer-listen.js';
export { CHAINS_MAX, LOG_FORMATS, LOG_LEVELS } from './config/ranges.js';
export type { RedisConfig } from './config/redis-entry.js';
export { asHttp, ENDPOINTS_MAX, isPlainEndpoint, type RpcConfig, rpcUrlProblem } from './config/rpc-entry.js';
export { isSameSocket } from './config/same-socket.js';
export {
  type Config,
  chainIdText,
  configSchema,
  cosignerName,
  hostPort,
  NODES_MAX,
  peerAddress,
  typedNameProblem,
} from './config/schema.js';
export { dialProblem, isWildcardHost } from './config/wildcard-host.js';
export type { ConfiguredHome, HomeContext } from './context.js';
export {
  type ClusterPlan,
  type Dealt,
  NODE_TLS_FILES,
  type NodeTlsSources,
  type PlannedCosigner,
} from './create/cluster-plan.js';
export { createCluster, dealFirstKey } from './create/create-cluster.js';
export { type DealtKey, dealKey } from './create/deal-key.js';
export { assertNothingThere, writeFreshFolder } from './create/fresh-folder.js';
export { checkObjectName } from './create/helm-secrets.js';
export { readNodeTlsFiles } from './create/node-tls-files.js';
export { describeHomeError, HomeError, type HomeErrorDetail } from './errors.js';
export { homePaths } from './home-paths.js';
export type { HorcruxHome } from './horcrux/horcrux-home.js';
export { openHorcruxHome } from './horcrux/horcrux-home.js';
export { type ImportedShard, type ImportRequest, importShards } from './horcrux/import-shards.js';
export { writePublicShard, writePublicShards } from './horcrux/public-shards.js';
export { readShards, shardFilesByChain } from './horcrux/read-shards.js';
export { addSeed, type SeedSource, sealedSeedText, writeSealedSeed } from './keys/add-seed.js';
export { dealNextKey } from './keys/deal-next-key.js';
export { horcruxSize } from './keys/export-formats.js';
export { type ExportRequest, exportKeys, rehearseExport } from './keys/export-keys.js';
export { changePassphrase, type InitHomeKeyRequest, initHomeKey, readHomeRecipient } from './keys/home-key.js';
export { type ListedKey, listKeys } from './keys/list-keys.js';
export { assertNoOldKey } from './keys/new-chains.js';
export { dealAgain } from './keys/old-shares.js';
export { chainsWithKey } from './keys/other-holders.js';
export { type PublicKeyForms, publicKeyForms } from './keys/public-key.js';
export { type RemovalRequest, removeOldKey } from './keys/remove-old-key.js';
export { findRescuedKey, planRescue, type RescuePlan, rescueInPlace } from './keys/rescue-key.js';
export {
  HOME_KEY_FORM,
  NEW_HOME_KEY_FORM,
  parseKeyOfHome,
  readKeyOfNewHome,
  type ShareLocks,
} from './keys/share-locks.js';
export { dealToMembers, planSplit, type SplitTarget, writeSplit } from './keys/split-keys.js';
export { loadHome } from './load-home.js';
export { admitNewcomers, isNewName, planAdmission } from './members/admit.js';
export { planProposalFile, writeProposalFile } from './members/proposal-file.js';
export { findMountedShares } from './mounted-files.js';
export {
  beginMountedHome,
  copyAddedShares,
  copyFirstShares,
  copyMountedFiles,
  hasMountedShares,
  sharesOnlyMounted,
  type UndoIfLocked,
} from './mounted-home.js';
export { readNodeIdentity } from './node-identity.js';
export { readNodeKey } from './node-key.js';
export { openHome } from './open-home.js';
export { findPassphrase, passphraseCommandOf } from './passphrase.js';
export type { PassphraseCommand } from './passphrase-command.js';
export { readYaml, type YamlProblem } from './read-yaml.js';
export { type RecoveringHome, readKnowledge } from './recovery/read-knowledge.js';
export { writePlan } from './recovery/write-plan.js';
export { assertNotRetired, readRetirement, writeRetirement } from './retired.js';
export { readEndpoints } from './rpc-endpoints.js';
export { splitByKey } from './shares/awaits-key.js';
export { type CurrentEpoch, readCurrentEpoch } from './shares/current-epoch.js';
export { findFurtherChains, waitingText } from './shares/further-chains.js';
export { checkBackupKeys, type HomeShares } from './shares/home-shares.js';
export { findLeftBehind, keyName, leftBehindText, shellWord } from './shares/keys-aside.js';
export { FIRST_EPOCH, identifierIn, loadAddedChain, membersOf } from './shares/load-shares.js';
export {
  readNextKey,
  readSwitchRecords,
  type SwitchRecord,
  switchHeightOf,
  switchRecordsSchema,
  writeSwitchRecords,
} from './shares/next-keys.js';
export { staleFileWarnings } from './shares/stale-files.js';
export { chooseFloor, type FloorRequest, type GivenFloor, STANDBY } from './state/first-floor.js';
export { handOverStates } from './state/hand-over.js';
export { type PausedHome, pauseHome } from './state/pause-home.js';
export { readState } from './state/read-state.js';
export { findResetTarget, type ResetRequest, resetState } from './state/reset-state.js';
export { type Floor, readStateFloor } from './state/state-file.js';
export { assertStopped } from './store/assert-stopped.js';
export { checkStore } from './store/check-store.js';
export { initStore } from './store/init-store.js';
export { editHomeStore, replaceHomeStore } from './store/offline-store.js';
export { fileProblem, readFileAsIs, readTextFile } from './text-file.js';

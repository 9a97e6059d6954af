export { assertHome } from './assert-home.js';
export { backupDirectoryWarnings, certificateProblem, NO_BACKUP_KEY, ONLY_PASSPHRASE } from './backup/advice.js';
export { packArchive, unpackArchive } from './backup/archive.js';
export { backUpHome } from './backup/back-up-home.js';
export {
  IN_HOME,
  isBackupPath,
  isInside,
  isOfEpoch,
  MANIFEST_FILE,
  namedFiles,
  shareCopyOf,
} from './backup/contents.js';
export { contentName, isOpenedBy, writeBackup } from './backup/create.js';
export { checksumOfBackup, listBackups, parseBackupName, readIfWhole, type StoredBackup } from './backup/directory.js';
export { BackupError } from './backup/errors.js';
export { type OpenedBackup, openBackup } from './backup/open.js';
export { hasBackupOf, isBackupRequired, lastBackupNeedsPassphrase, stampOfBackupRecord } from './backup/record.js';
export { assertRestorable, assertSameCosigner, type Relock, restoreBackup } from './backup/restore.js';
export { type Snapshot, takeSnapshot } from './backup/snapshot.js';
export { readStandings, standingBy } from './backup/standings.js';
export { type UnlockedBackup, unlockBackup } from './backup/unlock.js';
export { type BadChain, BadChains, forChain } from './bad-chains.js';
export { createNodeCa, issueForNodes } from './certs/node-certificates.js';
export { readChain, readPemText } from './certs/pem-files.js';
export {
  type InstalledCertificate,
  installCertificate,
  installRenewed,
  renewInHome,
  renewInto,
} from './certs/renew-certificate.js';
export {
  type ChangeFile,
  decodeChange,
  encodeChange,
  parseChangeFile,
  readAdmission,
  readChangeFile,
  renderChangeFile,
} from './change-file.js';
export { assertNotRootIn } from './checks/assert-not-root.js';
export { checkCertificates } from './checks/check-certificates.js';
export { checkChain } from './checks/check-chain.js';
export { checkChainFiles } from './checks/check-chain-files.js';
export { checkChainName } from './checks/check-chain-name.js';
export { assertPlaceForHomes, assertPlaceForStore, fileSystemFault } from './checks/check-file-system.js';
export { checkNodeTls } from './checks/check-node-tls.js';
export { openFilesWarnings } from './checks/check-open-files.js';
export { platformProblem } from './checks/check-platform.js';
export { checkPorts } from './checks/check-ports.js';
export { checkRoom } from './checks/check-room.js';
export { checkListedHomeKey, countSharesWithoutBackup } from './checks/check-share-locks.js';
export { checkSocketPath } from './checks/check-socket-path.js';
export { writableWarnings } from './checks/check-writable.js';
export { messagesOf } from './checks/merge-permissions.js';
export { safetyMarginWarning, thresholdProblem } from './config/check-config.js';
export { formatDuration, parseDurationMs } from './config/duration.js';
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
export { receiverEntries, withReceiverFiles } from './config/notify-entry.js';
export { CONFIG_BYTES_MAX, offsetOf, parseConfig, parseWritten, type UsableConfig } from './config/parse-config.js';
export { passphraseCommandEntry } from './config/passphrase-command-entry.js';
export { peerListenOf } from './config/peer-listen.js';
export { CHAINS_MAX, LOG_FORMATS, LOG_LEVELS } from './config/ranges.js';
export type { RedisConfig } from './config/redis-entry.js';
export { asHttp, ENDPOINTS_MAX, isPlainEndpoint, type RpcConfig, rpcUrlProblem } from './config/rpc-entry.js';
export { isSameSocket } from './config/same-socket.js';
export {
  COSIGNERS_MAX,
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
export { assertMakeable, assertNothingThere, writeFreshFolder } from './create/fresh-folder.js';
export { checkObjectName } from './create/helm-secrets.js';
export { readNodeTlsFiles } from './create/node-tls-files.js';
export { hashes } from './hashes.js';
export { homePaths } from './home-paths.js';
export { type HorcruxHome, openHorcruxHome } from './horcrux/horcrux-home.js';
export { type ImportedShard, type ImportRequest, importShards } from './horcrux/import-shards.js';
export { writePublicShard, writePublicShards } from './horcrux/public-shards.js';
export { readShards, shardFilesByChain } from './horcrux/read-shards.js';
export { addSeed, type SeedSource, sealedSeedText, writeSealedSeed } from './keys/add-seed.js';
export { dealNextKey } from './keys/deal-next-key.js';
export { chooseFormat, type FormatRequest, horcruxSize } from './keys/export-formats.js';
export { type ExportedKeys, type ExportRequest, exportKeys, rehearseExport } from './keys/export-keys.js';
export { areExported, writeChains } from './keys/exported-chains.js';
export { changePassphrase, type InitHomeKeyRequest, initHomeKey, readHomeRecipient } from './keys/home-key.js';
export { type ListedKey, listKeys } from './keys/list-keys.js';
export { assertNoOldKey } from './keys/new-chains.js';
export { dealAgain } from './keys/old-shares.js';
export { chainsWithKey } from './keys/other-holders.js';
export { type PublicKeyForms, publicKeyForms } from './keys/public-key.js';
export { type RemovalRequest, removeOldKey } from './keys/remove-old-key.js';
export { findRescuedKey, planRescue, type RescuePlan, rescueInPlace } from './keys/rescue-key.js';
export { reshare } from './keys/reshare.js';
export {
  HOME_KEY_FORM,
  NEW_HOME_KEY_FORM,
  parseKeyOfHome,
  readKeyOfNewHome,
  type ShareLocks,
} from './keys/share-locks.js';
export { dealToMembers, planSplit, type SplitTarget, writeSplit } from './keys/split-keys.js';
export { admitNewcomers, isNewName, planAdmission } from './members/admit.js';
export { planProposalFile, writeProposalFile } from './members/proposal-file.js';
export { migrateHome } from './migrate/home-key.js';
export { finishReplacing } from './migrate/replacing-marker.js';
export { tildeWarnings } from './migrate/tilde-directory.js';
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
export { type Names, openNames } from './names.js';
export { type NodeEndpoint, nodeEndpoint } from './node-endpoint.js';
export { readNodeIdentity, writeNodeIdentity } from './node-identity.js';
export { readNodeKey } from './node-key.js';
export { ASK_AT_TERMINAL, findOfflinePassphrase, offlinePassphraseOf } from './offline-passphrase.js';
export { findPassphrase, passphraseCommandOf } from './passphrase.js';
export type { PassphraseCommand } from './passphrase-command.js';
export { readYaml, type YamlProblem } from './read-yaml.js';
export { readReceivers, SECRET_BYTES_MAX } from './receivers/read-receivers.js';
export { type Receiver, SERVICES, type Service, type Unusable } from './receivers/services.js';
export { type AnswerFlags, answersOf, heightsOf, plannerDeps } from './recovery/answers.js';
export { halfRemovedTexts } from './recovery/half-removed.js';
export {
  answerText,
  draftText,
  HEIGHT_ADVICE,
  loweredFloors,
  planJson,
  termsOf,
  uncheckedText,
  warningTexts,
  writtenLines,
} from './recovery/plan-words.js';
export { peekKnowledge, type RecoveringHome, readKnowledge } from './recovery/read-knowledge.js';
export { OLD_BACKUPS, refusalText } from './recovery/refusal-words.js';
export { writePlan } from './recovery/write-plan.js';
export { assertNotRetired, readRetirement, writeRetirement } from './retired.js';
export { readEndpoints } from './rpc-endpoints.js';
export { splitByKey } from './shares/awaits-key.js';
export { type CurrentEpoch, readCurrentEpoch } from './shares/current-epoch.js';
export { findFurtherChains, waitingText } from './shares/further-chains.js';
export { checkBackupKeys, type HomeShares } from './shares/home-shares.js';
export {
  assertNotLeftBehind,
  findLeftBehind,
  findUnrecovered,
  keptText,
  keyName,
  leftBehindText,
  shellWord,
} from './shares/keys-aside.js';
export {
  FIRST_EPOCH,
  identifierIn,
  type LoadedShares,
  loadAddedChain,
  loadShares,
  membersOf,
  needsPassphrase,
} from './shares/load-shares.js';
export {
  readNextKey,
  readSwitchRecords,
  type SwitchRecord,
  switchHeightOf,
  switchRecordsSchema,
  writeSwitchRecords,
} from './shares/next-keys.js';
export type { ShareFiles } from './shares/share-files.js';
export { restoredText, staleFileWarnings } from './shares/stale-files.js';
export { assertStopped } from './state/assert-stopped.js';
export { checkStore } from './state/check-store.js';
export { chooseFloor, type FloorRequest, type GivenFloor, STANDBY } from './state/first-floor.js';
export { handOverStates } from './state/hand-over.js';
export { initStore } from './state/init-store.js';
export { createHomeStore, editHomeStore } from './state/offline-store.js';
export { parseHeight } from './state/parse-height.js';
export { pauseHome } from './state/pause-home.js';
export { readState } from './state/read-state.js';
export { findResetTarget, type ResetRequest, resetState } from './state/reset-state.js';
export { type Floor, readStateFloor } from './state/state-file.js';
export { fileProblem, readFileAsIs, readTextFile } from './text-file.js';
export { createVerifier } from './verifier.js';

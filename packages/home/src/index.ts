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
export { readKnownRecords, standingBy } from './backup/known-records.js';
export { type OpenedBackup, openBackup, type UnlockedBackup, unlockBackup } from './backup/open.js';
export { hasBackupOf, isBackupRequired, lastBackupNeedsPassphrase, stampOfBackupRecord } from './backup/record.js';
export { assertRestorable, assertSameCosigner, type Relock, restoreBackup } from './backup/restore.js';
export { type Snapshot, takeSnapshot } from './backup/snapshot.js';
export { type BadChain, BadChains, forChain } from './bad-chains.js';
export { createNodeCa, issueForNodes } from './certs/node-certificates.js';
export { readNodeIdentity, readNodeKey } from './certs/node-identity.js';
export { readChain, readPemText } from './certs/pem-files.js';
export {
  type InstalledCertificate,
  installAuthorities,
  installCertificate,
  installRenewed,
  renewInHome,
  renewInto,
} from './certs/renew-certificate.js';
export { checkCertificates, checkChainFiles, checkNodeTls } from './checks/connections.js';
export { assertPlaceForHomes, assertPlaceForStore, fileSystemFault } from './checks/file-system.js';
export { checkPorts, checkSocketPath, openFilesWarnings, platformProblem } from './checks/machine.js';
export { assertNotRootIn, closeToOthers, messagesOf, writableWarnings } from './checks/permissions.js';
export { checkChain, checkListedHomeKey, countSharesWithoutBackup } from './checks/shares.js';
export { dialProblem, isSameSocket, isWildcardHost, peerListenOf } from './config/addresses.js';
export { assertHome } from './config/assert-home.js';
export { checkConfig, safetyMarginWarning, thresholdProblem } from './config/check-config.js';
export { formatDuration, parseDurationMs } from './config/duration.js';
export { loadConfig, loadUsableConfig } from './config/load-config.js';
export {
  type NodeConfig,
  type NodeEndpoint,
  type NodeTlsConfig,
  nodeEndpoint,
  parseGrpcListen,
} from './config/node-entry.js';
export {
  type Receiver,
  receiverEntries,
  SERVICES,
  type Service,
  type Unusable,
  withReceiverFiles,
} from './config/notify-entry.js';
export { CONFIG_BYTES_MAX, offsetOf, parseConfig, parseWritten, type UsableConfig } from './config/parse-config.js';
export { passphraseCommandEntry } from './config/passphrase-command-entry.js';
export { CHAINS_MAX, LOG_FORMATS, LOG_LEVELS, parseHeight } from './config/ranges.js';
export { readEndpoints } from './config/read-endpoints.js';
export { readReceivers, SECRET_BYTES_MAX } from './config/read-receivers.js';
export type { RedisConfig } from './config/redis-entry.js';
export { asHttp, ENDPOINTS_MAX, isPlainEndpoint, type RpcConfig, rpcUrlProblem } from './config/rpc-entry.js';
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
export { renderSettings, type Settings } from './config/settings-text.js';
export type { ConfiguredHome, HomeContext } from './context.js';
export {
  addressOfKeyFile,
  type DealtKey,
  type DealtShares,
  dealingOf,
  dealKey,
  destroyShares,
  packShares,
  placeShares,
} from './create/deal-key.js';
export { assertMakeable, assertNothingThere, writeFreshFolder } from './create/fresh-folder.js';
export { checkObjectName } from './create/helm.js';
export { makeHome } from './create/new-home.js';
export { NODE_TLS_FILES, type NodeTlsSources, readNodeTlsFiles } from './create/node-tls-files.js';
export { type NewChain, writeCluster } from './create/write-cluster.js';
export { asFile } from './files/as-file.js';
export { keepOutOfGit } from './files/git-ignore.js';
export { jsonIn } from './files/json.js';
export { readYaml, type YamlProblem } from './files/read-yaml.js';
export { oneAtATime } from './files/several.js';
export { fileProblem, readFileAsIs, readTextFile } from './files/text-file.js';
export { hashes } from './hashes.js';
export { homePaths } from './home-paths.js';
export { type HorcruxHome, openHorcruxHome } from './horcrux/horcrux-home.js';
export { type ImportedShard, importShards } from './horcrux/import-shards.js';
export { writePublicShard, writePublicShards } from './horcrux/public-shards.js';
export { readShards, shardFilesByChain } from './horcrux/read-shards.js';
export { chooseFormat, type FormatRequest, horcruxSize } from './key-commands/export-formats.js';
export { type ExportedKeys, type ExportRequest, exportKeys, rehearseExport } from './key-commands/export-keys.js';
export { areExported, writeChains } from './key-commands/exported-chains.js';
export {
  changePassphrase,
  HOME_KEY_FORM,
  type InitHomeKeyRequest,
  initHomeKey,
  NEW_HOME_KEY_FORM,
  parseKeyOfHome,
  readHomeRecipient,
  readKeyOfNewHome,
  type ShareLocks,
} from './key-commands/home-key.js';
export { chainsWithKey, type ListedKey, listKeys } from './key-commands/list-keys.js';
export { assertNoOldKey } from './key-commands/new-chains.js';
export { dealAgain, reshare } from './key-commands/old-shares.js';
export { type RemovalRequest, removeOldKey } from './key-commands/remove-old-key.js';
export { findRescuedKey, planRescue, type RescuePlan, rescueInPlace } from './key-commands/rescue-key.js';
export { addSeed, type SeedSource, sealedSeedText, writeSealedSeed } from './key-commands/seeds.js';
export { dealNextKey, dealToMembers, planSplit, type SplitTarget, writeSplit } from './key-commands/split-keys.js';
export { type PublicKeyForms, publicKeyForms } from './keystore/ed25519.js';
export { restoredText, staleFileWarnings } from './keystore/restore-keys.js';
export { admitNewcomers, isNewName, planAdmission } from './members/admit.js';
export {
  type ChangeFile,
  decodeChange,
  encodeChange,
  parseChangeFile,
  readAdmission,
  readChangeFile,
  renderChangeFile,
} from './members/change-file.js';
export { planProposalFile, writeProposalFile } from './members/proposal-file.js';
export { filesWithClearKeys, recipientOfClearKey, sealClearKey } from './migrate/clear-offline-keys.js';
export { migrateHome } from './migrate/home-key.js';
export { finishReplacing } from './migrate/replacing-marker.js';
export { findMountedShares } from './mounted/files.js';
export {
  beginMountedHome,
  copyAddedShares,
  copyFirstShares,
  copyMountedFiles,
  hasMountedShares,
  sharesOnlyMounted,
  type UndoIfLocked,
} from './mounted/home.js';
export { type Names, openNames } from './names.js';
export { handOverStates } from './other-signers/render-state.js';
export type { PassphraseCommand } from './passphrase/command.js';
export { findPassphrase, passphraseCommandOf } from './passphrase/find.js';
export { ASK_AT_TERMINAL, findOfflinePassphrase, offlinePassphraseOf } from './passphrase/offline.js';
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
export { type CurrentEpoch, readCurrentEpoch, removedFromCluster } from './shares-in-use/current-epoch.js';
export { findFurtherChains, waitingText } from './shares-in-use/further-chains.js';
export type { ShareFiles } from './shares-in-use/home-shares.js';
export { checkBackupKeys, type HomeShares } from './shares-in-use/home-shares.js';
export {
  assertNotLeftBehind,
  findLeftBehind,
  findUnrecovered,
  keptText,
  keyName,
  leftBehindText,
} from './shares-in-use/keys-aside.js';
export { checkChainName, checkRoom, splitByKey } from './shares-in-use/listed-chains.js';
export {
  identifierIn,
  type LoadedShares,
  loadAddedChain,
  loadShares,
  membersOf,
  needsPassphrase,
} from './shares-in-use/load-shares.js';
export {
  readNextKey,
  readSwitchRecords,
  type SwitchRecord,
  switchHeightOf,
  switchRecordsSchema,
  writeSwitchRecords,
} from './shares-in-use/next-keys.js';
export { assertStopped } from './state/assert-stopped.js';
export {
  chooseFloor,
  type Floor,
  type FloorRequest,
  type GivenFloor,
  readStateFloor,
} from './state/first-floor.js';
export { initStore } from './state/first-store.js';
export { editHomeStore } from './state/offline-store.js';
export { pauseHome } from './state/pause-home.js';
export { checkStore, readState } from './state/read-state.js';
export { findResetTarget, type ResetRequest, resetState } from './state/reset-state.js';
export { createVerifier } from './verifier.js';

export { backupKeyProblem } from './backup-keys.js';
export { listDiskShares } from './disk-shares.js';
export { listAllShares, sharesWithPassphrase } from './encrypt-shares.js';
export { KeystoreError } from './errors.js';
export type { FurtherChain } from './further-chain.js';
export { heldShareFolder } from './held-shares.js';
export {
  createHomeKey,
  HOME_KEY_FILE,
  type HomeKey,
  hasHomeKey,
  lockShare,
  readHomeKey,
  unlockShare,
} from './home-key.js';
export { readHorcruxShard } from './horcrux-files.js';
export {
  GIVE_OFFLINE_PASSPHRASE,
  type OfflineSeal,
  openOfflineKey,
  parseBackupKey,
  readBackupKey,
  readOfflineKey,
  replaceOfflineKey,
  sealOfflineKey,
} from './offline-key.js';
export { type PreparedHomeKey, placeHomeKey, prepareHomeKey, readPreparedHomeKey } from './prepared-home-key.js';
export {
  assertWritable,
  KEY_FILE_BYTES_MAX,
  readSavedFile,
  removePrivate,
  replacePrivateFile,
  syncFolder,
  writePrivateFile,
} from './private-file.js';
export { finishKeyRemovals } from './remove-key.js';
export { renderCometbftKey } from './render-signer-files.js';
export { renderSignerState, type StateForm } from './render-signer-state.js';
export { sealFile, unsealFile } from './sealed-file.js';
export { openSeed, sealSeed } from './sealed-seed.js';
export {
  type FoundSeed,
  findSealedSeed,
  keepSealedSeed,
  parseSealedSeed,
  renderSealedSeed,
  seedFileName,
} from './seed-files.js';
export type { CheckedShare } from './share-copy.js';
export {
  chainFileName,
  findShare,
  listShares,
  parsePublicPart,
  parseShare,
  readGroup,
  readPublicPart,
  readShare,
  writeShare,
} from './share-files.js';
export {
  copyShareSet,
  EPOCH_FILE,
  type EpochDescription,
  type EpochName,
  epochOfFolder,
  parseEpoch,
  shareSetFolder,
  writeShareSet,
} from './share-sets.js';
export { removeSpentShares } from './spent-shares.js';
export { addressOf, importValidatorKey } from './validator-key.js';
export { importValidatorState } from './validator-state.js';

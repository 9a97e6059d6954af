export {
  assertWritable,
  KEY_FILE_BYTES_MAX,
  readSavedFile,
  removePrivate,
  replacePrivateFile,
  syncFolder,
  writePrivateFile,
} from '../files/private-file.js';
export { readHorcruxShard } from '../other-signers/horcrux-files.js';
export { renderCometbftKey } from '../other-signers/render-keys.js';
export { renderSignerState, type StateForm } from '../other-signers/render-state.js';
export { importValidatorKey } from '../other-signers/validator-key.js';
export { importValidatorState } from '../other-signers/validator-state.js';
export { backupKeyProblem } from './backup-keys.js';
export { listDiskShares } from './disk-shares.js';
export { addressOf } from './ed25519.js';
export { listAllShares, sharesWithPassphrase } from './encrypt-shares.js';
export type { FurtherChain } from './further-chain.js';
export { heldShareFolder } from './held-shares.js';
export {
  createHomeKey,
  HOME_KEY_FILE,
  type HomeKey,
  hasHomeKey,
  lockShare,
  openHomeKey,
  readHomeKey,
  unlockShare,
} from './home-key.js';
export {
  GIVE_OFFLINE_PASSPHRASE,
  type OfflineSeal,
  parseBackupKey,
  readBackupKey,
  readKeyText,
  readOfflineKey,
  sealOfflineKey,
} from './offline-key.js';
export { type PreparedHomeKey, placeHomeKey, prepareHomeKey, readPreparedHomeKey } from './prepared-home-key.js';
export { finishKeyRemovals } from './remove-key.js';
export { sharesOfHomeKey, usePreparedHomeKey } from './rotate-passphrase.js';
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

export { readInput } from '@quorumsign/runtime';
export { backupKeyProblem } from './backup-keys.js';
export { checkShare } from './check-share.js';
export { addressIn, copyDiskShare, type DiskShare, listDiskShares } from './disk-shares.js';
export { encryptShares, listAllShares, sharesWithoutBackup, sharesWithPassphrase } from './encrypt-shares.js';
export { KeystoreError, type KeystoreErrorDetail } from './errors.js';
export { type FurtherChain, groupKeyOf, writeFurtherShare } from './further-chain.js';
export { type HeldShare, heldShareFolder, holdShare, listHeldShares, useHeldShare } from './held-shares.js';
export {
  createHomeKey,
  type HomeKey,
  type HomeKeyOptions,
  hasHomeKey,
  readHomeKey,
  SCRYPT_WORK_FACTOR,
} from './home-key.js';
export { type HorcruxShard, readHorcruxHeight, readHorcruxShard } from './horcrux-files.js';
export { isKeyRemoved } from './key-records.js';
export { readBackupKey } from './offline-key.js';
export { type PreparedHomeKey, placeHomeKey, prepareHomeKey, readPreparedHomeKey } from './prepared-home-key.js';
export {
  assertWritable,
  KEY_FILE_BYTES_MAX,
  readKeyFile,
  readSavedFile,
  removePrivate,
  replacePrivateFile,
  syncFolder,
  writePrivateFile,
} from './private-file.js';
export { type PublicShard, readPublicShard, renderPublicShard } from './public-shard.js';
export { finishKeyRemovals, removeKeyOfChain } from './remove-key.js';
export {
  renderCometbftKey,
  renderHorcruxShard,
  renderTmkmsKey,
} from './render-signer-files.js';
export { renderSignerState, type StateForm } from './render-signer-state.js';
export { restoreKeys } from './restore-keys.js';
export { replaceHomeKey, rotatePassphrase } from './rotate-passphrase.js';
export { armorSealed, type Seal, sealFile, type Unsealed, type UnsealKeys, unsealFile } from './sealed-file.js';
export { keyOfSealedSeed, openSeed, sealSeed } from './sealed-seed.js';
export {
  type FoundSeed,
  findSealedSeed,
  keepSealedSeed,
  parseSealedSeed,
  readSealedSeeds,
  renderSealedSeed,
  seedFileName,
} from './seed-files.js';
export {
  type CheckedShare,
  type CopiedShare,
  type CopyKeys,
  checkCopiedShares,
  isShareCopyPath,
  listCopiedShares,
  type ShareCopy,
} from './share-copy.js';
export {
  chainFileName,
  chainIdOf,
  findShare,
  isShareAwaited,
  isShareEncrypted,
  listShares,
  lookForShare,
  readGroup,
  readPublicPart,
  readShare,
  type ShareEntry,
  type ShareFileOptions,
  writeGroup,
  writeShare,
  writeShareAlone,
} from './share-files.js';
export {
  copyShareSet,
  type EpochDescription,
  type EpochName,
  epochOfFolder,
  listEpochs,
  removeUnfinishedShareSets,
  shareSetFolder,
  writeShareSet,
} from './share-sets.js';
export { keepSpares, type OpenedKey } from './spare-shares.js';
export { removeShareSet, removeSpentShares } from './spent-shares.js';
export { type StaleKey, staleFileSources, surveyKeys } from './stale-keys.js';
export { addressOf, importValidatorKey, type ValidatorKey } from './validator-key.js';
export { importValidatorState, type ValidatorState } from './validator-state.js';

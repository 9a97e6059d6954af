export { epochsOnDisk } from './disk-shares.js';
export { readEncryptedShares } from './encrypt-shares.js';
export { HOME_KEY_FILE, hasPassphrase, lockShare, unlockShare } from './home-key.js';
export {
  GIVE_OFFLINE_PASSPHRASE,
  type OfflinePassphrase,
  type OfflineSeal,
  openOfflineKey,
  parseBackupKey,
  readOfflineKey,
  replaceOfflineKey,
  sealOfflineKey,
} from './offline-key.js';
export { makePrivateFolder, readPrivateFolder } from './private-file.js';
export { parsePublicPart, parseShare } from './share-files.js';
export { EPOCH_FILE, epochOfFolder, parseEpoch, removeShareFiles } from './share-sets.js';

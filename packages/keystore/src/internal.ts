export { HOME_KEY_FILE, lockShare, unlockShare } from './home-key.js';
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
export { makePrivateFolder } from './private-file.js';
export { parsePublicPart, parseShare } from './share-files.js';
export { EPOCH_FILE, epochOfFolder, parseEpoch } from './share-sets.js';

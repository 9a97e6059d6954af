export { HOME_KEY_FILE, lockShare, unlockShare } from './home-key.js';
export { makePrivateFolder } from './private-file.js';
export { parsePublicPart, parseShare } from './share-files.js';
export { EPOCH_FILE, epochOfFolder, parseEpoch } from './share-sets.js';

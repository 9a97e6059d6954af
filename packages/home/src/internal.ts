// What our own packages share. This entry promises nothing.

export { isInside } from './backup/contents.js';
export { readPemText } from './certs/pem-files.js';
export { assertPlaceForHomes, assertPlaceForStore, fileSystemFault } from './checks/check-file-system.js';
export { receiverEntries, withReceiverFiles } from './config/notify-entry.js';
export { tildeWarnings } from './migrate/tilde-directory.js';
export { type Names, openNames } from './names.js';
export { ASK_AT_TERMINAL, findOfflinePassphrase, offlinePassphraseOf } from './offline-passphrase.js';
export { readReceivers } from './receivers.js';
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
export { OLD_BACKUPS, refusalText } from './recovery/refusal-words.js';
export { datedVote, keysInHomes, LOOK_MS_MAX, lookAtChains } from './recovery/shown-chains.js';
export { parseHeight } from './state/parse-height.js';
export { testimonyOf } from './testimony.js';

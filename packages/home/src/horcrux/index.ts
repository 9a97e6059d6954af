export { shardAddress } from '../other-signers/horcrux-files.js';
export { chainOfShardFile, type HorcruxHome, horcruxHomeOf, stateFilesOf } from './horcrux-home.js';
export { packShard, pointOfShard } from './take-over.js';

export { parsePublicPart } from './share-files.js';

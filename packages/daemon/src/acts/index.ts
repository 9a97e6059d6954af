export { recordStopped } from './record-stopped.js';

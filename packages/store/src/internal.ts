export { whileLocked } from './node-lock.js';

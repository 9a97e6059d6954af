export { ManualChainWatch } from './manual-watch.js';

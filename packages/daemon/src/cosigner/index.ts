export type { CosignerConfig } from './config.js';
export { createCosigner } from './cosigner.js';
export type { Cosigner, CosignerDeps } from './cosigner-interface.js';

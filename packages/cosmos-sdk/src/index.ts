export type { Request } from './query.js';
export type { ChainSight, ValidatorReport } from './report.js';
export { ValidatorReader } from './validator-reader.js';

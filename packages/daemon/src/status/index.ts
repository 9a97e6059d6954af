export { type ChainRow, type ChainTable, notesByHeading, tabulate, viewChain } from './chain-table.js';
export { type ClusterView, noKeyYet, viewCluster } from './cluster-view.js';
export { causeWords, type FindingGroup, findingText, hiderAmong, sentences } from './findings.js';
export { createHttpServer } from './http-server.js';
export { mayStop, restartRank, type StopVerdict } from './may-stop.js';
export type { AskedStatus } from './member-view.js';
export { createMetrics, type Metrics } from './metrics.js';
export { type ChainJson, type Finding, FLOOR_ROUND, type StatusJson, statusSchema } from './status-schema.js';
export type { Line } from './words.js';

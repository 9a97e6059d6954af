export { type AdminAnswer, type AdminRequest, adminRequest } from './admin-client.js';
export { type AdminServerOptions, createAdminServer } from './admin-server.js';
export { type ChainRow, type ChainTable, notesByHeading, tabulate, viewChain } from './chain-table.js';
export { type Answered, type ClusterView, noKeyYet, viewCluster } from './cluster-view.js';
export { ConsoleError, type ConsoleErrorDetail } from './errors.js';
export { createHttpServer, type HttpServerOptions } from './http-server.js';
export type { Line } from './line.js';
export { formatListenAddress, type ListenAddress, parseListenAddress } from './listen-address.js';
export { createMetrics, type Metrics, type MetricsOptions, SIGN_LATENCY_BUCKETS_SECONDS } from './metrics.js';
export {
  bestSight,
  type EndpointJson,
  encodeStrip,
  endpointWords,
  hasLiveEndpoint,
  INCLUSIONS,
  type OnChain,
  RPC_WARNING,
} from './on-chain.js';
export type { RunningServer } from './running-server.js';
export {
  type Progress,
  SILENCE_CAUSES,
  type Silence,
  type SilenceCause,
  type Unsigned,
} from './silence.js';
export type { ConsoleBackup } from './status.js';
export {
  type ConsoleBadChain,
  type ConsoleChain,
  type ConsoleNode,
  type ConsolePeer,
  type ConsoleRecent,
  type ConsoleStatus,
  type ConsoleWarning,
  type NodeJson,
  renderStatus,
  type StatusJson,
  validatorAddress,
} from './status.js';
export { STRIP_BLOCKS_MAX } from './status-schema.js';
export { ageInWords } from './time-words.js';

export type {
  Block,
  ChainView,
  ChainWatch,
  ChainWatchEvents,
  CommitAnswer,
  Endpoint,
  EndpointState,
  EndpointView,
  Inclusion,
  RpcAnswer,
  RpcParams,
  SeenPrecommit,
  Tip,
  WatchedChain,
} from './chain-watch.js';
export { basicAuthorization, endpointNames } from './endpoint-url.js';
export { type Look, lookOnce } from './look-once.js';
export { ManualChainWatch } from './manual-watch.js';
export { EndpointError } from './problem.js';
export { DialAgent } from './rpc/dial-agent.js';
export { PacedClient } from './rpc/paced-client.js';
export { HttpRpcClient } from './rpc/rpc-client.js';
export { RpcWatch, type RpcWatchDeps } from './rpc-watch.js';

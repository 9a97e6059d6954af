export type {
  Block,
  ChainView,
  ChainWatch,
  ChainWatchEvents,
  CommitAnswer,
  EndpointView,
  Inclusion,
  RpcAnswer,
  RpcParams,
  SeenPrecommit,
  WatchedChain,
} from './chain-watch.js';

/** `@quorumsign/console/http/internal`: what the relay's server shares with a cosigner's. It loads no library. */

export { escapeLabel, LatencyHistogram } from './latency-histogram.js';
export { parseListenAddress } from './listen-address.js';
export { createBoundedServer } from './running-server.js';

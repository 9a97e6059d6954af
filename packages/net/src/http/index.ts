export { type AdminRequest, adminRequest } from './admin-client.js';
export { checkAdminVersion, GIVEN_HEADER, VERSION_HEADER } from './admin-version.js';
export { basicAuthorization, type Endpoint, endpointNames } from './endpoint.js';
export { escapeLabel, LatencyHistogram } from './latency-histogram.js';
export { listen } from './listen.js';
export { formatListenAddress, type ListenAddress, parseListenAddress } from './listen-address.js';
export { createBoundedServer, type RunningServer, stopServer } from './running-server.js';

export { blockTimeMs } from './block-time.js';
export { type HostPort, parseHostPort, pinnedIdOf } from './host-port.js';
export { KINDS_MAX, Throttle, ThrottledLog } from './throttled-log.js';

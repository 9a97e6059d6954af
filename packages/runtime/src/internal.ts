export { blockTimeMs } from './block-time.js';
export { type HostPort, parseHostPort, pinnedIdOf } from './host-port.js';
export { shellWord } from './shell-word.js';
export { KINDS_MAX, Throttle, ThrottledLog } from './throttled-log.js';

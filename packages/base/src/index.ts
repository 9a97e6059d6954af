export { blockTimeMs } from './block-time.js';
export { type Clock, systemClock } from './clock.js';
export {
  assertKnownVersion,
  checkVersion,
  FORMATS,
  type Format,
  NewerFormatError,
  type Origin,
  versionKey,
  versionLine,
} from './formats.js';
export { type HostPort, parseHostPort, pinnedIdOf } from './host-port.js';
export { readInput } from './input-file.js';
export { type Logger, type LogLevel, silentLogger } from './logger.js';
export { messageOf, Problem, type ProblemDetail, refused, refusedUnchanged, usageError } from './problem.js';
export { asUtf8, savedAs } from './saved-text.js';
export { shellWord } from './shell-word.js';
export { KINDS_MAX, Throttle, ThrottledLog } from './throttled-log.js';

export { blockTimeMs } from './block-time.js';
export { type Clock, systemClock } from './clock.js';
export {
  EXIT_FAILED,
  EXIT_LOCKED,
  EXIT_OK,
  EXIT_SAFETY,
  EXIT_UNREACHABLE,
  EXIT_USAGE,
  type ExitCode,
} from './exit-code.js';
export {
  assertKnownVersion,
  checkVersion,
  FORMATS,
  type Format,
  newerRelease,
  type Origin,
  versionKey,
  versionLine,
} from './formats.js';
export { type HostPort, parseHostPort, pinnedIdOf, splitAddress } from './host-port.js';
export { readInput } from './input-file.js';
export { type Logger, type LogLevel, silentLogger } from './logger.js';
export { errnoOf, isMissing, isProblem, messageOf, Problem, refused, refusedUnchanged, usageError } from './problem.js';
export type { ProblemCode } from './problem-table.js';
export { asUtf8, savedAs, unseenCauses } from './saved-text.js';
export { shellWord } from './shell-word.js';
export { KINDS_MAX, Throttle, ThrottledLog } from './throttled-log.js';

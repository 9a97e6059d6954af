/** `@quorumsign/daemon/log`: the log alone, for a relay, which loads nothing of a cosigner. */

export { createLogger } from './create-logger.js';
export { logOutput, withoutBlocking } from './log-output.js';

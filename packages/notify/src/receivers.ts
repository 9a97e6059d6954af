/** `@quorumsign/notify/receivers`: enough to read the setting, without the code that sends. */

export { type Receiver, SERVICES, type Service } from './message.js';
export { secretProblem } from './secret.js';

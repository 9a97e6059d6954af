/** Whether a home can be opened on this machine at all. It needs a native module for the lock of its store. */

import { checkLockLoads } from '../store/node-lock.js';

/** @returns the error that a start would end with: StoreError `STORE_PLATFORM` */
export function platformProblem(): Promise<Error | undefined> {
  return checkLockLoads().then(
    () => undefined,
    (error: Error) => error,
  );
}

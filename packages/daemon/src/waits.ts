/** Waits that can end early. None leaves its timer behind. */

import type { Clock } from '@quorumsign/base';

/** @returns undefined if `work` takes longer than `msMax`. It then goes on */
export function within<T>(clock: Clock, msMax: number, work: Promise<T>): Promise<T | undefined> {
  const late = Promise.withResolvers<undefined>();
  const cancel = clock.setTimer(msMax, () => late.resolve(undefined));
  return Promise.race([work, late.promise]).finally(cancel);
}

/** @param sleepers - has a function that ends this wait, for as long as it lasts */
export function sleepAmong(clock: Clock, msMax: number, sleepers: Set<() => void>): Promise<void> {
  const { promise, resolve: wake } = Promise.withResolvers<void>();
  sleepers.add(wake);
  return within(clock, msMax, promise).finally(() => sleepers.delete(wake));
}

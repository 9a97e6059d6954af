/**
 * Limits the wait for Redis by the time in which its answer could be heard. Machines are often slow
 * just after their disks were set back, and then that answer matters most.
 */

import type { Clock } from '@quorumsign/base';

/** The wait is counted in such steps, so a stall of this process uses up only one of them. */
const STEP_MS = 100;
/** Room for a starved machine, or for a disk that is still being fetched from its snapshot. */
const LOAD_MS_MAX = 60_000;

export interface WaitDeps {
  readonly clock: Pick<Clock, 'setTimer'>;
  /** Whether the thread of the client is still loading its code. */
  readonly isLoading: () => boolean;
  readonly giveUp: (reason: string) => void;
}

/** @returns a function that cancels the limit */
export function limitWait(msMax: number, { clock, isLoading, giveUp }: WaitDeps): () => void {
  let loadingMs = 0;
  let waitingMs = 0;
  const step = (): void => {
    if (isLoading()) loadingMs += STEP_MS;
    else waitingMs += STEP_MS;
    if (loadingMs >= LOAD_MS_MAX) giveUp(`this machine has not loaded the client within ${LOAD_MS_MAX} ms`);
    else if (waitingMs >= msMax) giveUp(`no answer within ${msMax} ms`);
    else cancel = clock.setTimer(STEP_MS, step);
  };
  let cancel = clock.setTimer(STEP_MS, step);
  return () => cancel();
}

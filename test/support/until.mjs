// A wait with a time limit. `Cluster.until` waits instead for as long as the cosigners' logs grow.

import { setTimeout as sleep } from 'node:timers/promises';

/** @returns {(what: string, holds: () => unknown, msMax?: number) => Promise<void>} `until` with other defaults */
export function untilWithin(defaultMsMax, pauseMs = 100) {
  return async (what, holds, msMax = defaultMsMax) => {
    const endMs = performance.now() + msMax;
    while (!(await holds())) {
      if (performance.now() > endMs) throw new Error(`expected ${what} within ${msMax / 1000} s`);
      await sleep(pauseMs);
    }
  };
}

export const until = untilWithin(30_000);

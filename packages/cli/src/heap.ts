/** The options of V8 that depend on the load, or on the command. The launcher has the others. */

import { setFlagsFromString } from 'node:v8';

const LOOK_MS = 10_000;
/** The part of a CPU from which a process counts as busy. */
const BUSY = 0.15;
/** With fewer chains there is little CPU to save, and a flood of bad input would make the process larger. */
const MANY_CHAINS = 16;

/**
 * Under the launcher's limit, V8 collects the whole heap whenever it has grown by a third. With many
 * chains that is every few seconds, so a busy process lets it double first. A quiet one would only get
 * larger.
 */
export function collectLessOftenWhenBusy(
  chains: number,
  system: Pick<NodeJS.Process, 'cpuUsage'> = process,
  setFlags: (flags: string) => void = setFlagsFromString,
): void {
  if (chains < MANY_CHAINS) return;
  let beforeMs = 0;
  setInterval(() => {
    const usedMs = system.cpuUsage().user / 1000;
    setFlags(`--heap-growing-percent=${usedMs - beforeMs >= BUSY * LOOK_MS ? 100 : 0}`);
    beforeMs = usedMs;
  }, LOOK_MS).unref();
}

/** A relay makes little garbage. Its young heap would still grow to a cosigner's 16 MiB. */
export function keepHeapSmall(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
}

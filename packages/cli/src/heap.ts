/** The options of V8 that depend on the version of Node, or on the command. The launcher has the others. */

import { setFlagsFromString } from 'node:v8';

const LOOK_MS = 10_000;
/** The part of a CPU from which a process counts as busy. One chain takes far less. */
const BUSY = 0.15;

/**
 * Under the launcher's limit, V8 collects the whole heap whenever it has grown by a third. With many
 * chains that is every few seconds, so a busy process lets it double first. A quiet one would only get
 * larger. An older Node keeps its smaller memory, because its machine may have been sized for that.
 */
export function collectLessOftenWhenBusy(
  system: Pick<NodeJS.Process, 'versions' | 'cpuUsage'> = process,
  setFlags: (flags: string) => void = setFlagsFromString,
): void {
  if (Number.parseInt(system.versions.node, 10) < 24) return;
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

/** The options of V8 that depend on the version of Node, or on the command. The launcher has the others. */

import { setFlagsFromString } from 'node:v8';

/**
 * Under the launcher's limit, V8 collects the whole heap whenever it has grown by a third. With many
 * chains that is every few seconds. This lets it double first. An older Node keeps its smaller memory,
 * because its machine may have been sized for that.
 */
export function collectLessOften(): void {
  if (Number.parseInt(process.versions.node, 10) >= 24) setFlagsFromString('--heap-growing-percent=100');
}

/** A relay makes little garbage. Its young heap would still grow to a cosigner's 16 MiB. */
export function keepHeapSmall(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
  setFlagsFromString('--heap-growing-percent=0');
}

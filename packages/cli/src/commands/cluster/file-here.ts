/** On an operator's computer, a command means the cluster whose file is at hand. So what a cosigner suggests can be pasted. */

import { existsSync } from 'node:fs';
import type { Command } from 'commander';

export const DEFAULT_FILE = 'cluster.yaml';

/** A home that is named, or that exists in the default place, always wins. */
export function fileHere(command: Command): string | undefined {
  const { home } = command.optsWithGlobals<{ home?: string }>();
  const hasHome =
    home !== undefined && (command.getOptionValueSourceWithGlobals('home') !== 'default' || existsSync(home));
  return hasHome || !existsSync(DEFAULT_FILE) ? undefined : DEFAULT_FILE;
}

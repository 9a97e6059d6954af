/**
 * `rollout`: replaces the pods of the Helm chart one after the other. The chart runs it after an
 * upgrade.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { usageError } from '@quorumsign/base';
import { parseDurationMs } from '@quorumsign/home';
import type { CommandContext } from '../context.js';
import { connectToApi } from '../kubernetes/api.js';
import { rollout as replacePods } from '../kubernetes/rollout.js';

export interface RolloutFlags {
  readonly selector: string;
  /** Such as `5m`. */
  readonly wait: string;
}

/** @throws Problem `USAGE`, `REFUSED` */
export async function rollout({ selector, wait }: RolloutFlags, context: CommandContext): Promise<void> {
  const waitMsMax = parseDurationMs(wait);
  if (waitMsMax === undefined)
    throw usageError(`--wait: expected a duration such as 5m, found ${JSON.stringify(wait)}`);
  await replacePods({
    api: await connectToApi(selector, context.environment),
    waitMsMax,
    nowMs: () => performance.now(),
    sleep: async (ms) => sleep(ms),
    tell: (line) => context.stdout.write(`${line}\n`),
  });
}

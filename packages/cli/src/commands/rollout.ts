/**
 * `rollout`: replaces the pods of the Helm chart one after the other. The chart runs it after an
 * upgrade.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { EXIT_OK, type ExitCode } from '@quorumsign/base';
import type { Input } from '../command-table/table.js';
import type { CommandContext } from '../context.js';
import { connectToApi } from '../kubernetes/api.js';
import { rollout as replacePods } from '../kubernetes/rollout.js';
import { durationMs } from './flag-values.js';

/** @throws Problem `USAGE`, `REFUSED` */
export async function rollout(
  { selector, wait }: Input<'rollout'>,
  _options: unknown,
  context: CommandContext,
): Promise<ExitCode> {
  const waitMsMax = durationMs('--wait', wait);
  await replacePods({
    api: await connectToApi(selector, context.environment),
    waitMsMax,
    nowMs: () => performance.now(),
    sleep: async (ms) => sleep(ms),
    tell: (line) => context.stdout.write(`${line}\n`),
  });
  return EXIT_OK;
}

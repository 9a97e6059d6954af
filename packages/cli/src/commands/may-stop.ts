/** `may-stop`: whether the others sign on without a cosigner. Only a yes exits with 0. */

import { EXIT_OK, EXIT_SAFETY, EXIT_USAGE } from '@quorumsign/base';
import { type AskedStatus, mayStop } from '@quorumsign/daemon/status';
import type { CommandAnswer } from '../answer.js';
import type { GlobalOptions } from '../context.js';
import { readCluster } from './status.js';

export interface MayStopFlags {
  readonly name: string | undefined;
  readonly json: boolean;
}

/** @throws Problem `ADMIN_UNREACHABLE`, … */
export async function mayStopHere({ name, json }: MayStopFlags, options: GlobalOptions): Promise<CommandAnswer> {
  const status = await readCluster(options);
  return stopAnswer(name ?? status.cosigner, [status], json);
}

export function stopAnswer(cosigner: string, statuses: readonly AskedStatus[], isJson: boolean): CommandAnswer {
  const verdict = { cosigner, ...mayStop(cosigner, statuses) };
  const text = verdict.may
    ? [`${cosigner} may stop`, ...(verdict.warnings ?? [])].join('\n!! ')
    : `Do not stop ${cosigner}: ${verdict.reason}`;
  const exitCode = verdict.may ? EXIT_OK : verdict.code === 'NO_MEMBER' ? EXIT_USAGE : EXIT_SAFETY;
  return { json: verdict, text, isJson, exitCode };
}

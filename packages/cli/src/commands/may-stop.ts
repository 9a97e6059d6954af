/** `may-stop`: whether the others sign on without a cosigner. Only a yes exits with 0. */

import { usageError } from '@quorumsign/base';
import { mayStop, type StopVerdict } from '@quorumsign/daemon/status';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { EXIT_OK, EXIT_SAFETY, EXIT_USAGE, type ExitCode } from '../exit-code.js';
import { readCluster } from './admin.js';

export interface MayStopFlags {
  readonly name?: string | undefined;
  readonly json?: boolean;
  readonly file?: string;
  readonly only: readonly string[];
}

/** @throws Problem; ConsoleError `ADMIN_UNREACHABLE` */
export async function askMayStop(
  flags: MayStopFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<ExitCode> {
  const json = await verdictOf(flags, options, context);
  const text = json.may
    ? [`${json.cosigner} may stop`, ...(json.warnings ?? [])].join('\n!! ')
    : `Do not stop ${json.cosigner}: ${json.reason}`;
  printAnswer(context, { output: flags.json ? 'json' : options.output }, { json, text });
  if (json.may) return EXIT_OK;
  return json.code === 'NO_MEMBER' ? EXIT_USAGE : EXIT_SAFETY;
}

async function verdictOf(
  { name, file, only }: MayStopFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<StopVerdict & { readonly cosigner: string }> {
  if (file === undefined) {
    if (only.length > 0) throw usageError('--only needs --file');
    const status = await readCluster(options);
    const cosigner = name ?? status.cosigner;
    return { cosigner, ...mayStop(cosigner, [status]) };
  }
  if (name === undefined) throw usageError('with --file, name the cosigner: quorumsign may-stop NAME -f FILE');
  // No running cosigner should have this code in its memory.
  const { statuses } = await import('./cluster/file-commands.js');
  return { cosigner: name, ...mayStop(name, await statuses({ file, only }, name, context)) };
}

/** `cluster init`, `cluster plan` and `cluster apply`. */

import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Problem, usageError } from '@quorumsign/base';
import type { AskedStatus } from '@quorumsign/daemon/status';
import { applyFile, type PlanRequest, planFile } from '../../cluster-file/apply/apply.js';
import { readStatuses } from '../../cluster-file/commands/statuses.js';
import type { ClusterContext } from '../../cluster-file/context.js';
import { initFile } from '../../cluster-file/file/init.js';
import { connect } from '../../cluster-file/machines/machine.js';
import { isComplete, planJson, planText } from '../../cluster-file/plan/text.js';
import type { Plan } from '../../cluster-file/plan/types.js';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { EXIT_FAILED, EXIT_OK, EXIT_SAFETY, type ExitCode } from '../../exit-code.js';
import { VERSION } from '../../version.js';

export type PlanFlags = PlanRequest;

export interface InitFlags {
  readonly file: string;
  readonly ssh: readonly string[];
  readonly sudo?: boolean;
  readonly sshConfig?: string;
  readonly pod: readonly string[];
  readonly local: readonly string[];
}

export function clusterContext(
  context: CommandContext,
  { offlinePassphraseFile }: Pick<GlobalOptions, 'offlinePassphraseFile'> = {},
): ClusterContext {
  return {
    ...context,
    offlinePassphraseFile,
    connect,
    sleep,
    tell: (text) => context.stderr.write(`${withoutControls(text)}\n`),
  };
}

export async function init(flags: InitFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { file, sudo, sshConfig } = flags;
  const from = [
    ...flags.ssh.map((ssh) => ({ name: ssh, ssh, sudo })),
    ...flags.local.map((home) => ({ name: home, local: true as const, home: resolve(home) })),
    ...flags.pod.map((text) => {
      const [, namespace, name] = /^(\w[\w-]*)\/(\w[\w-]*)$/.exec(text) ?? [];
      if (!namespace || !name) throw usageError('--pod takes a namespace and a cosigner, such as signer/alpha');
      return { name, kubectl: { namespace } };
    }),
  ];
  await initFile(clusterContext(context), { file, version: VERSION, from, sshConfig });
  const text = `Wrote ${file}. ${from.length === 0 ? 'Edit' : 'Read'} it, and then run quorumsign cluster apply`;
  printAnswer(context, options, { json: { file }, text });
}

export async function plan(flags: PlanFlags, options: GlobalOptions, context: CommandContext): Promise<ExitCode> {
  const found = await planFile(clusterContext(context), flags);
  printAnswer(context, options, { json: planJson(found), text: planText(found) });
  return exitCodeOf(found);
}

export async function apply(flags: PlanFlags, options: GlobalOptions, context: CommandContext): Promise<ExitCode> {
  const cluster = clusterContext(context, options);
  const approve = async (found: Plan): Promise<void> => {
    cluster.tell(`The plan:\n${planText(found)}\n`);
    if (options.yes) return;
    if (context.prompt === undefined) throw usageError('there is no terminal to ask at; give --yes');
    if (!/^y(es)?$/i.test(await context.prompt('Take these steps? [y/N] ')))
      throw new Problem({ code: 'REFUSED', problem: 'these steps were not taken' });
  };
  const done = await applyFile(cluster, { ...flags, approve });
  printAnswer(context, options, { json: planJson(done), text: planText({ ...done, steps: [] }) });
  return exitCodeOf(done);
}

export function statuses(flags: PlanFlags, leaver: string, context: CommandContext): Promise<AskedStatus[]> {
  return readStatuses(clusterContext(context), flags, leaver);
}

function exitCodeOf(found: Plan): ExitCode {
  if (found.refusals.length > 0) return EXIT_SAFETY;
  return isComplete(found) ? EXIT_OK : EXIT_FAILED;
}

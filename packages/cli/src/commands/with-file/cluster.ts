/** `cluster init`, `plan`, `apply` and `replace-secrets`; and `may-stop` and `backup list` with the cluster's file. */

import { resolve } from 'node:path';
import { EXIT_FAILED, EXIT_OK, EXIT_SAFETY, type ExitCode, usageError } from '@quorumsign/base';
import type { CommandAnswer } from '../../answer.js';
import { applyFile, type PlanRequest, planFile } from '../../cluster-file/apply/apply.js';
import { replaceSecrets } from '../../cluster-file/apply/replace-secrets.js';
import { clusterContext } from '../../cluster-file/context.js';
import { initFile } from '../../cluster-file/file/init.js';
import { loadFile } from '../../cluster-file/file/load.js';
import { readStatuses } from '../../cluster-file/operations/statuses.js';
import { isComplete, planJson, planText } from '../../cluster-file/plan/text.js';
import type { Plan } from '../../cluster-file/plan/types.js';
import type { OnFile } from '../../command-table/row.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { VERSION } from '../../version.js';
import { backupList } from '../backup.js';
import { confirmYes } from '../confirm.js';
import { type MayStopFlags, stopAnswer } from '../may-stop.js';

export async function clusterInit(
  flags: Input<'cluster init'>,
  _options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { file, sudo, sshConfig, tmkms, tmkmsDir } = flags;
  const from = [
    ...flags.ssh.map((ssh) => ({ name: ssh, ssh, ...(sudo && { sudo }) })),
    ...flags.local.map((home) => ({ name: home, local: true as const, home: resolve(home) })),
    ...flags.pod.map((text) => {
      const [, namespace, name] = /^(\w[\w-]*)\/(\w[\w-]*)$/.exec(text) ?? [];
      if (!namespace || !name) throw usageError('--pod takes a namespace and a cosigner, such as signer/alpha');
      return { name, kubectl: { namespace } };
    }),
  ];
  await initFile(clusterContext(context), { file, version: VERSION, from, sshConfig, tmkms, tmkmsDir });
  const text = `Wrote ${file}. ${from.length === 0 ? 'Edit' : 'Read'} it, and then run quorumsign cluster apply`;
  return { json: { file }, text };
}

export async function clusterPlan(
  flags: PlanRequest,
  _options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const found = await planFile(clusterContext(context), flags);
  return { json: planJson(found), text: planText(found), exitCode: exitCodeOf(found) };
}

export async function clusterApply(
  flags: PlanRequest,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const cluster = clusterContext(context, options);
  const approve = async (found: Plan): Promise<void> => {
    cluster.tell(`The plan:\n${planText(found)}\n`);
    if (!options.yes) await confirmYes('Take these steps?', 'these steps were not taken', context);
  };
  const done = await applyFile(cluster, { ...flags, approve });
  return { json: planJson(done), text: planText({ ...done, steps: [] }), exitCode: exitCodeOf(done) };
}

const STILL_HELD = `A person who has left may still hold these. Replace them yourself:
  - ssh logins, and keys of onCall. If one still worked during this run, remove it and run this anew
  - the URLs and tokens of notify, and the passwords of RPC endpoints and Redis
  - the identities of cosigners and relays towards nodes, with which a stranger can keep a node from its signer
  - anything that was planted as root. Only a new machine is sure to be free of it
ONLY A NEW CONSENSUS KEY HELPS if that person has had a threshold of key shares of one epoch, as many backups that open, the key file or an export: docs/keys.md#a-new-consensus-key`;

export async function clusterReplaceSecrets(
  { file }: Input<'cluster replace-secrets'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const cluster = clusterContext(context, options);
  const done = await replaceSecrets(cluster, file, async (plan) => {
    cluster.tell(`The plan:\n${plan}\n`);
    if (!options.yes) await confirmYes('Take these steps?', 'these steps were not taken', context);
  });
  const { epoch, pin, offline, backups, retired } = done;
  const lines = [
    `The secrets are replaced. The key shares are of epoch ${epoch}, and their backups were opened and checked.`,
    `Commit ${pin}: until they have it, your colleagues cannot even pause. Copy ${offline} and ${backups} to your second place.`,
    ...(retired.length > 0
      ? [
          `Then delete ${retired.join(' and ')}, and every other copy of old keys and backups. Keep one that has a key which the cluster lacks: quorumsign backup verify names its keys.`,
        ]
      : []),
  ];
  return { json: { ...done, warning: STILL_HELD }, text: [...lines, '', STILL_HELD].join('\n') };
}

export async function mayStopInCluster(
  { name, json, file, only }: MayStopFlags & OnFile,
  _options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  if (name === undefined) throw usageError('with --file, name the cosigner: quorumsign may-stop NAME -f FILE');
  return stopAnswer(name, await readStatuses(clusterContext(context), { file, only }, name), json);
}

export async function backupsOfCluster(
  { dir, file }: OnFile & { readonly dir: string | undefined },
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  return await backupList({ dir: dir ?? (await loadFile(file)).backups }, options, context);
}

function exitCodeOf(found: Plan): ExitCode {
  if (found.refusals.length > 0) return EXIT_SAFETY;
  return isComplete(found) ? EXIT_OK : EXIT_FAILED;
}

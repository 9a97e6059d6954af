/** The flags of the commands that take cluster.yaml. */

import { resolve } from 'node:path';
import { shellWord, usageError } from '@quorumsign/base';
import { type Command, CommanderError, type Option } from 'commander';
import type { Forwarded } from '../../cluster-file/commands/table.js';
import { type CommandContext, withoutControls } from '../../context.js';
import type { ExitCode } from '../../exit-code.js';
import { nextStepLines } from '../../next-steps.js';
import { onDemand } from '../../on-demand.js';
import { type CommandMaker, listOption } from '../command-maker.js';
import type { InitFlags, PlanFlags } from './file-commands.js';
import { DEFAULT_FILE, fileHere } from './file-here.js';
import type { LeaveFlags } from './leave.js';

const fileCommands = onDemand(() => import('./file-commands.js'));
const { leaveCluster } = onDemand(() => import('./leave.js'));
const { onMachines } = onDemand(() => import('./on-machines.js'));
const { inputForAHome } = onDemand(() => import('./operation-of.js'));
const { part } = onDemand(() => import('./part.js'));
const { serveCaller } = onDemand(() => import('./serve.js'));

const FILE = '-f, --file <file>';
/** With `--file`, these run on the machines of the cluster in place of this one. */
const FORWARDED: readonly Forwarded[] = [
  ...(['status', 'doctor', 'explain', 'history', 'audit verify', 'pause', 'resume', 'recover'] as const),
  ...(['backup create', 'certs show', 'config check', 'config reload', 'leader show', 'leader transfer'] as const),
  ...(['members show', 'members withdraw', 'state show', 'state allow-jump', 'state reset'] as const),
  ...(['keys show', 'keys pubkey', 'keys generate', 'keys refresh', 'keys next', 'keys switch'] as const),
  ...(['keys remove', 'keys add-seed', 'notify test'] as const),
];
/** The file says what these would change, and the next `cluster apply` would undo it. */
const APPLIED: Readonly<Record<string, { readonly first: string; readonly flag?: string }>> = {
  'members change': { first: 'Edit the cosigners in the file. A lost disk needs no edit' },
  'members apply': { first: 'Get the file with the new members' },
  'keys split': { first: 'Add the chain to the file, with keyFile' },
  'certs renew': { first: 'Bring the CA back', flag: '--renew-certificates' },
};

/** Call it when all other commands are defined. */
export function addClusterFile(
  program: Command,
  { verb, globals }: CommandMaker,
  context: CommandContext,
  end: (code: ExitCode) => void,
): void {
  const cluster = find(program, 'cluster');
  const only = (): Option => listOption('--only <name>', 'log in only to this cosigner of the file; repeatable');
  const withFile = (name: string, description: string): Command =>
    verb(cluster, name, description).option(FILE, 'the file of the cluster', DEFAULT_FILE);
  const remind = (command: Command, file: string): void => {
    if (globals(command).output === 'text' && resolve(fileHere(command) ?? '') !== resolve(file))
      context.stderr.write(withoutControls(`Here, each command that is suggested needs -f ${shellWord(file)}\n`));
  };
  withFile('init', 'write a cluster.yaml: an example, or that of a running cluster')
    .addOption(listOption('--ssh <destination>', 'a machine of a running cluster; once for each'))
    .option('--sudo', 'those logins are not root')
    .option('--ssh-config <file>', 'in place of your own configuration of ssh')
    .addOption(listOption('--pod <namespace/name>', 'instead: a cosigner in Kubernetes; once for each'))
    .addOption(listOption('--local <dir>', 'instead: a home on this computer; once for each'))
    .action(async (flags: InitFlags, command: Command) => fileCommands.init(flags, globals(command), context));
  for (const [name, description] of [
    ['plan', 'show how the machines differ from cluster.yaml'],
    ['apply', 'show the plan, ask, and make the machines as cluster.yaml says'],
  ] as const)
    withFile(name, description)
      .addOption(only())
      .option('--renew-certificates', 'also those that last for more than 60 days')
      .action(async (flags: PlanFlags, command: Command) =>
        end(await fileCommands[name](flags, globals(command), context)),
      );
  verb(cluster, 'part', 'one step of cluster apply on a machine; not for use by hand')
    .argument('<request>', 'a file')
    .action(async (file: string, _flags: object, command: Command) => part(file, globals(command), context));
  verb(cluster, 'serve', 'answers the requests of a command with --file; not for use by hand').action(
    async (_flags: object, command: Command) => serveCaller(globals(command), context),
  );
  find(program, 'may-stop')
    .option(FILE, 'ask the machines of this cluster.yaml')
    .addOption(only())
    .hook('preAction', (command) => void command.setOptionValue('file', command.opts().file ?? fileHere(command)));
  for (const [name, { first, flag }] of Object.entries(APPLIED))
    find(program, name)
      .option(FILE, 'says how cluster apply does this job')
      .hook('preAction', (command) => {
        // A certificate is also renewed away from any home.
        const file = command.opts().file ?? (command.opts().certificate ? undefined : fileHere(command));
        const step = { text: `${first}. Then run`, command: ['cluster', 'apply', ...(flag ? [flag] : [])] };
        const byHand = 'To do it by hand instead, give --home DIR, and no --file';
        if (file !== undefined) throw usageError([...nextStepLines([step], { file }), byHand].join('\n'));
      });
  find(program, 'keys export')
    .option(FILE, 'pause one chain of this cluster.yaml, and write its key on this computer')
    .addOption(only())
    .hook('preAction', async (command) => {
      const flags = command.opts<LeaveFlags>();
      const file: string | undefined = flags.file ?? fileHere(command);
      if (file === undefined && flags.only.length > 0) throw usageError('--only needs --file');
      if (file === undefined) return;
      remind(command, file);
      await leaveCluster({ ...flags, file }, globals(command), context);
      skipAction();
    });
  find(program, 'keys next')
    .option('--while-held', 'with --key and --file: the key has signed elsewhere, and the cluster holds the chain')
    .hook('preAction', (command) => {
      const { whileHeld, key, file } = command.opts();
      if (whileHeld && !(key && (file ?? fileHere(command)))) throw usageError('--while-held needs --key and --file');
    });
  for (const name of FORWARDED)
    find(program, name)
      .option(FILE, 'run it on the machines of this cluster.yaml')
      .addOption(only())
      .hook('preAction', async (command) => {
        const here = command.opts().file === undefined ? fileHere(command) : undefined;
        if (here !== undefined && !(await inputForAHome(name, command))) command.setOptionValue('file', here);
        const flags = command.opts<{ file?: string; only: string[] }>();
        if (flags.file === undefined && flags.only.length > 0) throw usageError('--only needs --file');
        if (flags.file === undefined) return;
        remind(command, flags.file);
        end(await onMachines(name, command, globals(command), context));
        skipAction();
      });
}

/** commander has no other way to leave out a command's own action. */
function skipAction(): never {
  throw new CommanderError(0, 'forwarded', '');
}

function find(program: Command, name: string): Command {
  return name.split(' ').reduce((parent, word) => {
    const found = parent.commands.find((each) => each.name() === word);
    if (found === undefined) throw new Error(`expected the command ${name}`);
    return found;
  }, program);
}

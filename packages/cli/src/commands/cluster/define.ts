/**
 * The flags of the commands that take cluster.yaml. Their code is loaded only when one of them runs,
 * so that no cosigner has it in its memory.
 */

import { type Command, CommanderError, Option } from 'commander';
import type { CommandContext } from '../../context.js';
import { usageError } from '../../errors.js';
import type { ExitCode } from '../../exit-code.js';
import { type CommandMaker, listOption } from '../command-maker.js';
import type { InitFlags, PlanFlags } from './file-commands.js';

const FILE = '-f, --file <file>';
/** With `--file`, these run on the machines of the cluster in place of this one. */
const FORWARDED: readonly string[] = [
  ...['status', 'doctor', 'explain', 'pause', 'resume', 'recover'],
  ...['show', 'pubkey', 'generate', 'refresh', 'next', 'switch', 'remove', 'add-seed'].map((verb) => `keys ${verb}`),
];

/** Call it when all other commands are defined. */
export function addClusterFile(
  program: Command,
  { verb, globals }: CommandMaker,
  context: CommandContext,
  end: (code: ExitCode) => void,
): void {
  const cluster = find(program, 'cluster');
  const load = () => import('./file-commands.js');
  const only = (): Option => listOption('--only <name>', 'log in only to this cosigner of the file; repeatable');
  const withFile = (name: string, description: string): Command =>
    verb(cluster, name, description).option(FILE, 'the file of the cluster', 'cluster.yaml');
  withFile('init', 'write a cluster.yaml: an example, or that of a running cluster')
    .addOption(listOption('--ssh <destination>', 'a machine of a running cluster; once for each'))
    .option('--sudo', 'those logins are not root')
    .option('--ssh-config <file>', 'in place of your own configuration of ssh')
    .addOption(listOption('--pod <namespace/name>', 'instead: a cosigner in Kubernetes; once for each'))
    .addOption(listOption('--local <dir>', 'instead: a home on this computer; once for each'))
    .action(async (flags: InitFlags, command: Command) => (await load()).init(flags, globals(command), context));
  for (const [name, description] of [
    ['plan', 'show how the machines differ from cluster.yaml'],
    ['apply', 'show the plan, ask, and make the machines as cluster.yaml says'],
  ] as const)
    withFile(name, description)
      .addOption(only())
      .option('--renew-certificates', 'also those that last for more than 60 days')
      .action(async (flags: PlanFlags, command: Command) =>
        end(await (await load())[name](flags, globals(command), context)),
      );
  verb(cluster, 'part', 'what cluster apply runs on each machine; not for use by hand')
    .argument('<request>', 'a file')
    .action(async (file: string, _flags: object, command: Command) =>
      (await import('./part.js')).part(file, globals(command), context),
    );
  find(program, 'may-stop').option(FILE, 'ask the machines of this cluster.yaml').addOption(only());
  find(program, 'keys export')
    .option(FILE, 'refused: the whole key is written only on its own machine')
    .on('option:file', () => {
      throw usageError(
        'keys export does not take --file, because a whole key never travels. Log in to the cosigner that is to stay, and follow docs/operation/back-to-one-signer.md',
      );
    });
  find(program, 'keys next')
    .option('--while-held', 'with --key and --file: the key has signed elsewhere, and the cluster holds the chain')
    .hook('preAction', (command) => {
      const { whileHeld, key, file } = command.opts();
      if (whileHeld && !(key && file)) throw usageError('--while-held needs --key and --file');
    });
  for (const name of FORWARDED)
    find(program, name)
      .option(FILE, 'run it on the machines of this cluster.yaml')
      .addOption(only())
      .addOption(new Option('--tethered', 'what --file adds on a machine; not for use by hand').hideHelp())
      .hook('preAction', async (command) => {
        const flags = command.opts<{ file?: string; only: string[]; tethered?: boolean }>();
        if (flags.tethered) await (await import('./tethered.js')).tether(command, globals(command), context);
        if (flags.file === undefined && flags.only.length > 0) throw usageError('--only needs --file');
        if (flags.file === undefined) return;
        end(await (await import('./on-machines.js')).onMachines(name, command, globals(command), context));
        // commander has no other way to leave out the command's own action.
        throw new CommanderError(0, 'forwarded', '');
      });
}

function find(program: Command, name: string): Command {
  return name.split(' ').reduce((parent, word) => {
    const found = parent.commands.find((each) => each.name() === word);
    if (found === undefined) throw new Error(`expected the command ${name}`);
    return found;
  }, program);
}

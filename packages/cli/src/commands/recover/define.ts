/** The flags of `quorumsign recover` and `quorumsign members recover`. */

import type { Command } from 'commander';
import type { CommandContext } from '../../context.js';
import { onDemand } from '../../on-demand.js';
import { type CommandMaker, listOption } from '../command-maker.js';
import type { AloneFlags } from './alone.js';
import type { RecoverFlags } from './session.js';

const { membersRecover } = onDemand(() => import('./alone.js'));
const { recover } = onDemand(() => import('./recover.js'));

export function addRecover(
  { program, members }: { readonly program: Command; readonly members: Command },
  { verb, globals }: CommandMaker,
  context: CommandContext,
): void {
  withAnswers(
    verb(program, 'recover', 'sign again when too few stores are left; with --file, or on each stopped machine'),
  )
    .option('--wait <duration>', 'longest wait for the other machines', '30m')
    .option(
      '--rehearse',
      'with --file: open the backups, show the plan for the loss of the named disks or of all, and change nothing',
    )
    .option('--dry-run', 'show the plan and its id, and write nothing; on every machine, its cosigner stopped')
    .option('--plan-id <id>', 'refuse any plan but the one that --dry-run has shown on this machine')
    .action(async (flags: RecoverFlags, command: Command) => recover(flags, globals(command), context));
  withAnswers(verb(members, 'recover', 'as quorumsign recover, but each machine plans alone, from the same flags'))
    .option('--attempt <number>', '2, 3, … for each further recovery at the same height')
    .action(async (flags: AloneFlags, command: Command) => membersRecover(flags, globals(command), context));
}

function withAnswers(command: Command): Command {
  return command
    .addOption(
      listOption('--floor <height>', 'committed after the last cosigner had stopped; CHAIN=HEIGHT for each of several'),
    )
    .addOption(listOption('--lost <name>', 'it takes no part, and its disk may come back; repeatable'))
    .addOption(listOption('--restored <name>', 'it takes part from a copy, and its old disk may come back; repeatable'))
    .addOption(listOption('--destroyed <name>', 'no old disk of it exists any more; repeatable'))
    .addOption(listOption('--began-again <chain>', 'its votes from before a state reset do not count; repeatable'))
    .addOption(listOption('--held <chain>', 'it stays paused, although no home knows of its pause; repeatable'))
    .addOption(listOption('--reset-number <chain=number>', 'if every home is older than that state reset; repeatable'))
    .addOption(
      listOption(
        '--accept-floor <height>',
        'take this height although the RPC endpoints are far below, or it lowers a floor; repeatable',
      ),
    )
    .option('--epoch <name>', 'whose key shares to use, if there are several')
    .option('--older-shares', 'the key shares are older than a store, and no later epoch can sign any more')
    .addOption(
      listOption('--unreadable <dir>', 'a last resort: go on without this old store or history of this machine'),
    );
}

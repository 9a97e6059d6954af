/** The flags of `quorumsign recover`. */

import type { Command } from 'commander';
import type { CommandContext } from '../../context.js';
import { onDemand } from '../../on-demand.js';
import { type CommandMaker, listOption } from '../command-maker.js';
import type { RecoverFlags } from './session.js';

const { recover } = onDemand(() => import('./recover.js'));

export function addRecover(program: Command, { verb, globals }: CommandMaker, context: CommandContext): void {
  verb(program, 'recover', 'sign again when too few stores are left; with --file, or on each stopped machine')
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
    )
    .option('--wait <duration>', 'longest wait for the other machines', '30m')
    .option(
      '--rehearse',
      'with --file: open the backups, show the plan for the loss of the named disks or of all, and change nothing',
    )
    .option('--dry-run', 'show the plan and its id, and write nothing; on every machine, its cosigner stopped')
    .option('--plan-id <id>', 'refuse any plan but the one that --dry-run has shown on this machine')
    .action(async (flags: RecoverFlags, command: Command) => recover(flags, globals(command), context));
}

/** The flags of `quorumsign members …`. */

import type { Command } from 'commander';
import type { CommandContext } from '../../context.js';
import { onDemand } from '../../on-demand.js';
import { type CommandMaker, listOption } from '../command-maker.js';
import { withVariable } from '../variables.js';

const { membersAdmit } = onDemand(() => import('./admit.js'));
const { membersApply, membersChange, membersShow, membersWithdraw } = onDemand(() => import('./ask.js'));

export function addMembers(members: Command, { verb, globals }: CommandMaker, context: CommandContext): void {
  verb(members, 'show', 'who is in, and how far a change is').action(async (_flags: object, command: Command) =>
    membersShow(globals(command), context),
  );
  verb(members, 'change', 'propose other members or another threshold; nothing begins')
    .addOption(listOption('--remove <name>', 'this cosigner leaves for good; repeatable'))
    .addOption(
      listOption(
        '--add <name=host:port>',
        'a new cosigner, and where the others dial it; not the name of a former member; repeatable',
      ),
    )
    .addOption(listOption('--renew <name>', 'this cosigner has lost its disk, and gets a new home; repeatable'))
    .option('--threshold <t>', 'cosigners needed for a signature; default as it is')
    .option('--out <file>', 'for quorumsign members admit; needed with --add and --renew; - prints it')
    .action(
      async (
        flags: { remove: string[]; add: string[]; renew: string[]; threshold?: string; out?: string },
        command: Command,
      ) => {
        const { remove, add, renew, threshold, out } = flags;
        await membersChange({ remove, add, renew, threshold, out }, globals(command), context);
      },
    );
  verb(members, 'admit', 'make the homes of new cosigners, where the CA is')
    .argument('<file>', 'written by quorumsign members change --out')
    .requiredOption('--sha256 <hex>', 'of the file, as members change printed it')
    .option('--ca <dir>', "directory of the cluster's CA", 'ca')
    .option('--out <dir>', 'where the homes are written', 'new')
    .option('--helm <dir>', 'writes values and Secrets for the Helm chart there, instead of homes')
    .addOption(
      listOption(
        '--http <host:port>',
        'health, metrics, status; or NAME=HOST:PORT; default as where the change was proposed',
      ),
    )
    .addOption(listOption('--home-key <name=file>', 'from keys init; once for each new cosigner'))
    .addOption(withVariable('--passphrase-file <file>', 'instead: one passphrase for all'))
    .option('--plaintext-shares', 'stores their shares in the clear')
    .action(
      async (
        file: string,
        flags: {
          sha256: string;
          ca: string;
          out: string;
          helm?: string;
          http: string[];
          homeKey: string[];
          passphraseFile?: string;
          plaintextShares?: boolean;
        },
        command: Command,
      ) => {
        const { sha256, ca, out, helm, http, homeKey, passphraseFile, plaintextShares = false } = flags;
        const admitting = { sha256, ca, out, helm, http, homeKey, passphraseFile, plaintextShares };
        await membersAdmit(file, admitting, globals(command), context);
      },
    );
  verb(members, 'apply', 'have this cosigner take part in a change, and show how far it is')
    .argument('<change>', 'beginning of its id, or its file')
    .option('--detach', 'do not wait until it is over')
    .action(async (change: string, flags: { detach?: boolean }, command: Command) =>
      membersApply(change, { detach: flags.detach === true }, globals(command), context),
    );
  verb(members, 'withdraw', 'have this cosigner give the change up').action(async (_flags: object, command: Command) =>
    membersWithdraw(globals(command), context),
  );
}

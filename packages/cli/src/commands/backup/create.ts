/** `backup create`: one encrypted file with everything that a new machine needs. The cosigner may be running. */

import { messageOf, Problem } from '@quorumsign/base';
import { backUpHome } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer, warnOn } from '../../context.js';
import { loadCommandConfig } from '../usable-config.js';

export interface BackupFlags {
  readonly out?: string;
  readonly passphraseFile?: string;
}

/** @throws Problem, KeystoreError */
export async function backupCreate(flags: BackupFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { home } = options;
  const { config } = await loadCommandConfig(home, context);
  const warn = warnOn(context);
  const { epoch, opens, isSent, warnings, ...made } = await backUpHome(context, {
    ...flags,
    home,
    config,
    warn,
    send: (text) => print(text, context),
  });
  for (const warning of warnings) warn(warning);
  const what = `epoch ${epoch.number} of ${config.cosigner}`;
  if (isSent) {
    context.stderr.write(`Printed a backup of ${what}. The ${opens} opens it. Name it ${made.file}\n`);
  } else {
    printAnswer(context, options, {
      json: { file: made.file, written: made.isNew, cosigner: config.cosigner, epoch: epoch.number, opens },
      text: made.isNew
        ? `Wrote a backup of ${what}: ${made.file}\nThe ${opens} opens it. Try that with quorumsign backup verify`
        : `Nothing is new. This is a backup of ${what}: ${made.file}`,
    });
  }
  // A script must not go on to delete the older backups.
  if (made.incomplete !== undefined) throw new Problem({ code: 'HOME', problem: made.incomplete });
}

async function print(text: string, { stdout }: CommandContext): Promise<void> {
  if (stdout.writeAndWait === undefined) return stdout.write(text);
  await stdout.writeAndWait(text).catch((cause: unknown) => {
    const problem = `The backup could not be written (${messageOf(cause)}), and does not count`;
    throw new Problem({ code: 'FILE', path: 'standard output', problem }, { cause });
  });
}

/** `backup list`: what a directory has, without any key. */

import { basename } from 'node:path';
import { usageError } from '@quorumsign/base';
import { listBackups, readIfWhole } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { loadCommandConfig } from '../usable-config.js';

/** @throws Problem */
export async function backupList(
  given: string | undefined,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const directory = given ?? (await loadCommandConfig(options.home, context)).config.backup?.directory;
  if (directory === undefined)
    throw usageError('quorumsign.yaml has no backup.directory. Name the directory: quorumsign backup list DIR');
  const backups = [];
  for (const stored of await listBackups(directory)) {
    const { file, cosigner, epoch, otherEpochs, madeAt } = stored;
    backups.push({ file, cosigner, epoch, otherEpochs, madeAt, whole: (await readIfWhole(stored)) !== undefined });
  }
  const lines = backups.map(
    ({ file, epoch, madeAt, whole }) =>
      `epoch ${epoch}  ${madeAt}  ${whole ? 'whole' : 'DAMAGED or unreadable'}  ${basename(file)}`,
  );
  const cosigners = [...new Set(backups.map(({ cosigner }) => cosigner))];
  if (cosigners.length > 1)
    lines.push(
      `!! This directory has backups of ${cosigners.join(', ')}. Enough of one epoch are the key: keep the keys or passphrases that open them apart`,
    );
  printAnswer(context, options, {
    json: { directory, backups },
    text: lines.join('\n') || `${directory} has no backups`,
  });
}

/** `keys export`: the question before the whole key goes to tmkms, and what to do with the files. */

import { type ExportRequest, exportKeys } from '@quorumsign/home';
import { type CommandContext, type GlobalOptions, printAnswer, warnOn } from '../../context.js';
import { confirm } from '../confirm.js';
import { tmkmsFiles } from './tmkms-lines.js';

export type ExportFlags = Pick<ExportRequest, 'out' | 'chainId' | 'passphraseFile'>;

/** @throws CliError `USAGE`; and as `exportKeys` */
export async function keysExport(flags: ExportFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { out, chains } = await exportKeys(context, {
    ...flags,
    home: options.home,
    warn: warnOn(context),
    approve: ({ chainId, address, out }) =>
      confirm(
        chainId,
        `The whole key of ${chainId} (${address}) goes to ${out}, for tmkms. A person who has that file can sign alone. This home never signs again, and its shares ` +
          'are destroyed. Their backups are still the key: destroy those, too. ' +
          'Check your version of tmkms first: tmkms 0.15.0 cannot sign for a chain with vote extensions.',
        options,
        context,
      ),
  });
  printAnswer(context, options, {
    json: { out, chains },
    text: [
      ...chains.map(
        ({ chainId, address }) => `${chainId}: the key of ${address}, and what it has signed, are in ${out}`,
      ),
      'The shares of these keys are destroyed, and this home never signs again',
      tmkmsFiles(chains),
    ].join('\n'),
  });
}

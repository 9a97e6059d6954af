/** `keys export` with the cluster's file: its question, and what to do with the files. */

import { EXIT_OK, type ExitCode, usageError } from '@quorumsign/base';
import { printAnswer } from '../../answer.js';
import { clusterContext } from '../../cluster-file/context.js';
import { leave } from '../../cluster-file/operations/leave.js';
import type { OnFile } from '../../command-table/row.js';
import { type CommandContext, type GlobalOptions, warnOn } from '../../context.js';
import { confirm } from '../confirm.js';
import { type ExportFlags, formatOf, handOverText, SIGNERS, TMKMS_LIMIT } from '../keys/export.js';

/** @throws Problem `USAGE`; and as `leave` */
export async function exportFromCluster(
  flags: ExportFlags & OnFile,
  options: GlobalOptions,
  context: CommandContext,
): Promise<ExitCode> {
  const { chainId, file, to } = flags;
  if (chainId === undefined) throw usageError('Name the chain that leaves, with --chain-id');
  const format = formatOf(flags);
  const remove = `When new blocks have the new signer's votes, move ${chainId} to remove.chains, unless it is the last chain, and run`;
  await leave(clusterContext(context, options), {
    ...flags,
    ...format,
    chainId,
    approve: async ({ address, out }) => {
      if (to === 'tmkms') warnOn(context)(TMKMS_LIMIT);
      const what = `key of ${chainId} (${address}) to ${out}, for ${SIGNERS[to]}`;
      const risk = `This pauses ${chainId}, which misses votes until the new signer runs. It writes the whole ${what}. A person who has that directory can sign alone.`;
      const text = `All checks have passed, and no cosigner was changed. Without --dry-run, this writes the ${what}`;
      if (flags.dryRun) printAnswer(context, options, { json: { out, chains: [{ chainId, address }] }, text });
      else await confirm(chainId, risk, options, context);
      return !flags.dryRun;
    },
    show: (exported) =>
      printAnswer(
        context,
        { output: options.output, place: { file } },
        {
          json: exported,
          text: [
            `${chainId} is paused, and keeps its key shares. Its key and state are in ${exported.out}`,
            handOverText(format, exported),
            "Never put this state in place of a signer's own that is higher",
            ...exported.warnings.map((each) => `!! ${each}`),
          ].join('\n'),
          next: [
            { text: remove, command: ['cluster', 'apply'] },
            {
              text: 'To come back instead, stop the new signer, delete every copy of these files, and run',
              command: ['resume', chainId],
            },
          ],
        },
      ),
  });
  return EXIT_OK;
}

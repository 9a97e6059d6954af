/** `relay`, `relay id` and `relay check`. */

import { EXIT_OK, type ExitCode } from '@quorumsign/base';
import type { CommandAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { VERSION } from '../version.js';

export async function relay(flags: Input<'relay'>, options: GlobalOptions, context: CommandContext): Promise<ExitCode> {
  const { logLevel: level = 'info', logFormat: format = 'json' } = options;
  // Before any large module is loaded, because that would let the heap grow.
  context.keepHeapSmall?.();
  const { createLogger } = await import('@quorumsign/daemon/log');
  const { relayFiles, runRelay } = await import('@quorumsign/relay');
  const logger = createLogger({ level, format, base: {} }, context.log ?? context.stderr);
  await runRelay(
    relayFiles(flags, () => options.home),
    { ...context, logger, version: VERSION },
  );
  return EXIT_OK;
}

export async function relayId(flags: Input<'relay'>, options: GlobalOptions): Promise<CommandAnswer> {
  const { ensureIdentity, relayFiles } = await import('@quorumsign/relay');
  const id = await ensureIdentity(relayFiles(flags, () => options.home).identity);
  return { json: { id }, text: id };
}

export async function relayCheck(flags: Input<'relay'>, options: GlobalOptions): Promise<CommandAnswer> {
  const { loadFiles, relayFiles } = await import('@quorumsign/relay');
  const { id, config } = await loadFiles(relayFiles(flags, () => options.home));
  const chains = config.chains.map(
    ({ chainId, listen, node }) =>
      `${chainId}: listens at ${listen}, and the node needs priv_validator_laddr = "${node}"`,
  );
  const head = `The relay ${id} can start. It admits ${config.cosigners.map(({ name }) => name).join(', ')}.`;
  return { json: { id }, text: [head, ...chains].join('\n') };
}

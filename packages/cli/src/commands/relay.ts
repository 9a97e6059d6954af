/** `relay`, `relay id` and `relay check`. */

import { usageError } from '@quorumsign/base';
import type * as Relay from '@quorumsign/relay';
import type { Command } from 'commander';
import { type CommandContext, printAnswer } from '../context.js';
import { VERSION } from '../version.js';
import type { CommandMaker } from './command-maker.js';

export function addRelay(program: Command, { verb, globals }: CommandMaker, context: CommandContext): void {
  /** The package is loaded only here, so that no cosigner has it in its memory. */
  async function withRelay<T>(
    command: Command,
    use: (code: typeof Relay, files: Relay.RelayFiles) => Promise<T>,
  ): Promise<T> {
    const code = await import('@quorumsign/relay');
    const files = code.relayFiles(command.optsWithGlobals(), () => globals(command).home);
    return use(code, files).catch((error: unknown) => {
      throw error instanceof code.RelayError && error.code !== 'LISTEN_FAILED' ? usageError(error.message) : error;
    });
  }
  const relay = verb(program, 'relay', 'beside a node: pass its requests to whichever cosigner answers')
    .option('--config <file>', 'in place of relay.yaml in the home')
    .option('--identity <file>', 'in place of identity in the home')
    .action(async (_flags: object, command: Command) => {
      const { logLevel: level = 'info', logFormat: format = 'json' } = globals(command);
      context.keepHeapSmall?.();
      const { createLogger } = await import('@quorumsign/daemon/log');
      const logger = createLogger({ level, format, base: {} }, context.log ?? context.stderr);
      await withRelay(command, ({ runRelay }, files) => runRelay(files, { ...context, logger, version: VERSION }));
    });
  verb(relay, 'id', "print the relay's id; makes its identity if there is none").action(
    async (_flags: object, command: Command) => {
      const id = await withRelay(command, ({ ensureIdentity }, files) => ensureIdentity(files.identity));
      printAnswer(context, globals(command), { json: { id }, text: id });
    },
  );
  verb(relay, 'check', "check the relay's files without starting it").action(
    async (_flags: object, command: Command) => {
      const { id, config } = await withRelay(command, ({ loadFiles }, files) => loadFiles(files));
      const chains = config.chains.map(
        ({ chainId, listen, node }) =>
          `${chainId}: listens at ${listen}, and the node needs priv_validator_laddr = "${node}"`,
      );
      const head = `The relay ${id} can start. It admits ${config.cosigners.map(({ name }) => name).join(', ')}.`;
      printAnswer(context, globals(command), { json: { id }, text: [head, ...chains].join('\n') });
    },
  );
}

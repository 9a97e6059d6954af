/**
 * Operators type `--chain-id` by habit. So every command takes it in place of its argument
 * `<chain-id>`, or of `--chain`.
 */

import { usageError } from '@quorumsign/base';
import type { Command } from 'commander';

/** Call it when the tree of commands is complete. */
export function addChainIdFlags(command: Command): void {
  for (const each of command.commands) addChainIdFlags(each);
  const has = (flag: string): boolean => command.options.some(({ long }) => long === flag);
  if (has('--chain-id')) return;
  const [argument] = command.registeredArguments;
  if (argument?.name() === 'chain-id') {
    argument.argOptional();
    command.option('--chain-id <id>', 'the chain, in place of the argument').hook('preAction', () => {
      const chainId = oneChain(command, command.processedArgs[0]);
      if (chainId === undefined) command.error("error: missing required argument 'chain-id'");
      command.processedArgs[0] = chainId;
    });
  } else if (has('--chain')) {
    command.option('--chain-id <id>', 'the same as --chain').hook('preAction', () => {
      command.setOptionValue('chain', oneChain(command, command.getOptionValue('chain')));
    });
  }
}

function oneChain(command: Command, other: string | undefined): string | undefined {
  const chainId: string | undefined = command.getOptionValue('chainId');
  if (chainId !== undefined && other !== undefined && chainId !== other)
    throw usageError(`The command names two chains, ${other} and ${chainId}. Give one`);
  return chainId ?? other;
}

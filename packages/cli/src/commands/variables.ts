/**
 * The few flags that have an environment variable. A variable outlives the day for which it was set, and
 * nobody sees it in the command. So none makes a claim about signing, or consents to anything.
 */

import { usageError } from '@quorumsign/base';
import { type Command, Option } from 'commander';
import type { CommandContext } from '../context.js';

/** Without one of these a command would go on with another key, or with a lower mark. */
const NEVER_LOST: readonly string[] = ['key', 'state', 'floor', 'reset-number'];

/** Only for the home, the output, the logs and passphrase files. */
export function withVariable(flags: string, description: string): Option {
  const option = new Option(flags, description);
  return option.env(variableOf(option));
}

/** @throws Problem `USAGE` if the operator seems to rely on a variable in place of such a flag */
export function refuseUnreadVariables(command: Command, environment: CommandContext['environment']): void {
  for (const option of command.options) {
    const isTyped = command.getOptionValueSource(option.attributeName()) === 'cli';
    if (NEVER_LOST.includes(option.name()) && !isTyped && environment[variableOf(option)])
      throw usageError(`${variableOf(option)} is set, and is never read. Type ${option.long}, or unset the variable`);
  }
}

function variableOf(option: Option): string {
  return `QUORUMSIGN_${option.name().replaceAll('-', '_').toUpperCase()}`;
}

/** Of a flag that takes one value and is given twice, commander keeps the last value without a word. */

import type { Command } from 'commander';
import { usageError } from '../errors.js';

/** Scripts override other flags on purpose. But a lost floor could make the validator sign twice. */
const NEVER_TWICE: readonly string[] = ['floor', 'state'];

/** Call it on the finished tree. No message repeats a value, which may be a secret. */
export function watchRepeatedFlags(command: Command, warn: (text: string) => void): void {
  for (const option of command.options) {
    const isList = option.variadic || Array.isArray(option.defaultValue);
    if (isList || !(option.required || option.optional)) continue;
    const values = new Set<unknown>();
    command.on(`option:${option.name()}`, (value: unknown) => {
      if (values.has(value) || values.add(value).size !== 2) return;
      if (NEVER_TWICE.includes(option.name()))
        throw usageError(`${option.long} is given twice. Give only the one with the highest height`);
      warn(`${option.long} is given more than once, and only its last value counts`);
    });
  }
  for (const each of command.commands) watchRepeatedFlags(each, warn);
}

/** Of a flag that takes one value and is given twice, commander keeps the last value without a word. */

import { usageError } from '@quorumsign/base';
import type { Command } from 'commander';

const HIGHEST = 'Give only the one with the highest height';
const ONE = 'This command takes one';
/**
 * Scripts override other flags on purpose. But a lost floor or reset number could make the validator sign twice, and a key that is
 * passed over could be destroyed in the belief that it was split.
 */
const NEVER_TWICE: Readonly<Record<string, string>> = {
  floor: HIGHEST,
  state: HIGHEST,
  key: ONE,
  address: ONE,
  height: ONE,
  'reset-number': ONE,
};

/** Call it on the finished tree. No message repeats a value, which may be a secret. */
export function watchRepeatedFlags(command: Command, warn: (text: string) => void): void {
  for (const option of command.options) {
    const isList = option.variadic || Array.isArray(option.defaultValue);
    if (isList || !(option.required || option.optional)) continue;
    const values = new Set<unknown>();
    command.on(`option:${option.name()}`, (value: unknown) => {
      if (values.has(value) || values.add(value).size !== 2) return;
      const advice = NEVER_TWICE[option.name()];
      if (advice !== undefined) throw usageError(`${option.long} is given twice. ${advice}`);
      warn(`${option.long} is given more than once, and only its last value counts`);
    });
  }
  for (const each of command.commands) watchRepeatedFlags(each, warn);
}

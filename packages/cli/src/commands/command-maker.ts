/** How `program.ts` and the groups of commands define their flags. */

import { type Command, type CommandOptions, Option } from 'commander';
import type { GlobalOptions } from '../context.js';

/** The functions that `program.ts` uses to define every command. */
export interface CommandMaker {
  verb(parent: Command, name: string, description: string, options?: CommandOptions): Command;
  globals(command: Command): GlobalOptions;
}

/** A flag that may be given several times. */
export function listOption(flags: string, description: string): Option {
  return new Option(flags, description)
    .argParser((value: string, before: string[]) => [...before, value])
    .default([], 'none');
}

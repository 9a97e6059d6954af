/** Gives commander the fields of a row, reads them back, and guards against a flag that gets lost on the way. */

import { usageError } from '@quorumsign/base';
import { Argument, type Command, Option } from 'commander';
import { dashed, type Field, type Fields, type Values } from './command-table/fields.js';
import type { CommandContext } from './context.js';

/**
 * A variable outlives the day for which it was set, and nobody sees it in the command. So none makes a claim about
 * signing, or consents to anything. Without one of these a command would go on with another key, or with a lower mark.
 */
const NEVER_LOST: readonly string[] = ['key', 'state', 'floor', 'reset-number'];

export function addFields(command: Command, fields: Fields): void {
  for (const [key, field] of Object.entries(fields)) {
    if (field.isArgument) command.addArgument(argumentOf(key, field));
    // Commander gives a noun its flags, also when they are typed after the verb.
    else if (!command.parent?.options.some((each) => each.name() === dashed(key))) {
      const option = optionOf(key, field);
      command.addOption(option);
      if (field.kind === 'text') refuseRepeats(command, option);
    }
  }
}

/** What was typed, or has come from a variable. Defaults are left out. */
export function readFields(command: Command, fields: Fields): Values {
  const given: Record<string, unknown> = {};
  const [args, flags] = [[...command.processedArgs], command.optsWithGlobals()];
  for (const [key, field] of Object.entries(fields)) {
    if (field.isArgument) {
      const value = args.shift();
      if (value !== undefined && (field.kind !== 'list' || value.length > 0)) given[key] = value;
      continue;
    }
    // Commander keeps `--no-key` as the value false of `--key`.
    const option = optionOf(key, field);
    const name = option.attributeName();
    if (flags[name] === undefined || command.getOptionValueSourceWithGlobals(name) === 'default') continue;
    if (option.negate === (flags[name] === false)) given[key] = option.negate || flags[name];
  }
  return given;
}

/** @throws Problem `USAGE` if the operator seems to rely on a variable in place of a flag that has none */
export function refuseUnreadVariables(command: Command, environment: CommandContext['environment']): void {
  for (const option of command.options) {
    const isTyped = command.getOptionValueSource(option.attributeName()) === 'cli';
    if (NEVER_LOST.includes(option.name()) && !isTyped && environment[variableOf(option)])
      throw usageError(`${variableOf(option)} is set, and is never read. Type ${option.long}, or unset the variable`);
  }
}

/** Operators type `--chain-id` by habit. So every command takes it in place of its argument `<chain-id>`, or of `--chain`. */
export function addChainIdFlag(command: Command, { chainId, chain, all }: Fields): void {
  const add = (about: string): void => addFields(command, { chainId: { kind: 'text', word: 'id', about } });
  if (chainId?.isArgument) {
    command.registeredArguments[0]?.argOptional();
    add('the chain, in place of the argument');
    command.hook('preAction', () => {
      command.processedArgs[0] = oneChain(command, command.processedArgs[0]);
      const isAll = all !== undefined && command.opts().all === true;
      if (isAll && command.processedArgs[0] !== undefined) throw usageError('Give chains or --all, not both');
      if (!isAll && command.processedArgs[0] === undefined)
        command.error("error: missing required argument 'chain-id'");
    });
  } else if (chain !== undefined && chainId === undefined) {
    add('the same as --chain');
    command.hook('preAction', () => void command.setOptionValue('chain', oneChain(command, command.opts().chain)));
  }
}

function argumentOf(key: string, { kind, about, isRequired, choices }: Field): Argument {
  const name = kind === 'list' ? `${dashed(key)}...` : dashed(key);
  const argument = new Argument(isRequired ? `<${name}>` : `[${name}]`, about);
  return choices === undefined ? argument : argument.choices(choices);
}

function optionOf(key: string, field: Field): Option {
  const { kind, word, about, short, choices, conflicts } = field;
  const option = new Option(`${short ? `-${short}, ` : ''}--${dashed(key)}${word ? ` <${word}>` : ''}`, about);
  if (kind === 'list') option.argParser((value: string, before: string[]) => [...before, value]).default([], 'none');
  else option.default(field.default ?? field.shownDefault);
  if (choices !== undefined) option.choices(choices);
  if (conflicts !== undefined) option.conflicts(conflicts);
  if (field.hasVariable) option.env(variableOf(option));
  return option.makeOptionMandatory(field.isRequired === true);
}

function variableOf(option: Option): string {
  return `QUORUMSIGN_${option.name().replaceAll('-', '_').toUpperCase()}`;
}

/**
 * Commander keeps the last of two values without a word. A lost floor could make the validator sign twice, and a key that is
 * passed over could be destroyed in the belief that it was split. The message has no value, which may be a secret.
 */
function refuseRepeats(command: Command, option: Option): void {
  const values = new Set<unknown>();
  command.on(`option:${option.name()}`, (value: unknown) => {
    if (values.add(value).size === 1) return;
    const advice = ['floor', 'state'].includes(option.name()) ? 'only the one with the highest height' : 'one';
    throw usageError(`${option.long} is given twice. Give ${advice}`);
  });
}

function oneChain(command: Command, other: string | undefined): string | undefined {
  const chainId: string | undefined = command.getOptionValue('chainId');
  if (chainId !== undefined && other !== undefined && chainId !== other)
    throw usageError(`The command names two chains, ${other} and ${chainId}. Give one`);
  return chainId ?? other;
}

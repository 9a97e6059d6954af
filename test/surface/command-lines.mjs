// Commands, arguments, flags and environment variables, read from the real `commander` tree of each
// program. The programs do not export that tree, so it is caught when the program begins to parse.

import { mock } from 'node:test';
import { Command } from 'commander';
import * as exitCodes from '../../packages/base/dist/exit-code.js';
import { run } from '../../packages/cli/dist/index.js';
import { matchesIn, TOOLS } from './checkout.mjs';
import { needsLine } from './needs.mjs';

export async function commandLines() {
  const variables = matchesIn('packages/{cli,home,daemon}/src/**/*.ts', /\benvironment\.([A-Z][A-Z_]+)/g);
  return [
    ...(await catchPrograms()).flatMap(commandsOf).flatMap(linesOf),
    ...variables.map((name) => `environment ${name}`),
    ...Object.entries(exitCodes).map(([name, code]) => `exit-code ${code} ${name}`),
  ];
}

/** @returns {Promise<Command[]>} */
async function catchPrograms() {
  const caught = new Error('the program has begun to parse');
  const parsers = [
    mock.method(Command.prototype, 'parseAsync', async () => {}),
    mock.method(Command.prototype, 'parse', () => {
      throw caught;
    }),
  ];
  await run([], { environment: {}, userDirectory: '~', stderr: process.stderr, assertUnexposed: () => {} });
  for (const { built } of TOOLS) await import(built).catch((error) => error === caught || Promise.reject(error));
  return parsers.flatMap((parser) => parser.mock.calls.map((call) => call.this));
}

/** @param {Command} command @returns {Command[]} */
function commandsOf(command) {
  return [command, ...command.commands.flatMap(commandsOf)];
}

/** @param {Command} command @returns {string} */
function nameOf(command) {
  return command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;
}

/** Names of arguments and values are left out: a caller never types them. @param {Command} command */
function linesOf(command) {
  const name = `command ${nameOf(command)}`;
  const lines = [name];
  const needed = [];
  for (const [index, argument] of command.registeredArguments.entries()) {
    const subject = `${name} argument ${index + 1}`;
    lines.push(subject, ...(argument.argChoices ?? []).map((choice) => `${subject} = ${choice}`));
    if (argument.required) needed.push(`argument-${index + 1}`);
  }
  for (const option of command.options) {
    const subject = `${name} ${option.long}`;
    lines.push(option.required || option.optional ? `${subject} VALUE` : subject);
    lines.push(...(option.argChoices ?? []).map((choice) => `${subject} = ${choice}`));
    if (option.short !== undefined) lines.push(`${subject} is also ${option.short}`);
    if (option.envVar !== undefined) lines.push(`${subject} is also $${option.envVar}`);
    if (typeof option.defaultValue === 'string') lines.push(`${subject} defaults to ${option.defaultValue}`);
    if (option.mandatory) needed.push(option.long);
  }
  return [...lines, needsLine(name, needed)];
}

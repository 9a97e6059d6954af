// Commands, arguments, flags and environment variables, read from the real `commander` tree of each
// program. The releases do not export that tree, so it is caught when the program begins to parse.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { needsLine } from './needs.mjs';

/** @typedef {import('commander').Command} Command */

/** @param {import('./checkout.mjs').Checkout} checkout @returns {Promise<string[]>} */
export async function commandLines(checkout) {
  const lines = [];
  for (const { folder, source } of checkout.programs)
    lines.push(...commandsOf(await catchProgram(checkout, folder, source)).flatMap(linesOf));
  for (const file of ['cli', 'home', 'daemon'].flatMap((name) => checkout.sources(`packages/${name}/src`)))
    for (const [, name] of readFileSync(file, 'utf8').matchAll(/\benvironment\.([A-Z][A-Z_]+)/g))
      lines.push(`environment ${name}`);
  for (const [name, code] of Object.entries(await checkout.load(checkout.path('packages/base/dist/exit-code.js'))))
    lines.push(`exit-code ${code} ${name}`);
  return lines;
}

/** @param {import('./checkout.mjs').Checkout} checkout @param {string} folder @param {string} source */
async function catchProgram(checkout, folder, source) {
  const { prototype } = checkout.library(folder, 'commander').Command;
  const { parse, parseAsync } = prototype;
  const caught = new Error('the program has begun to parse');
  /** @type {Command | undefined} */
  let program;
  Object.assign(prototype, {
    /** @this {Command} */
    parse() {
      program = this;
      throw caught;
    },
    /** @this {Command} */
    async parseAsync() {
      program = this;
    },
  });
  try {
    if (folder === checkout.path('packages', 'cli')) {
      const { run } = await checkout.load(join(folder, 'dist', 'index.js'));
      await run([], { environment: {}, userDirectory: '~', stderr: process.stderr, assertUnexposed: () => {} });
    } else await checkout.load(source.replace(/^(.*)\/src\/(.*)ts$/, '$1/dist/$2js'));
  } catch (error) {
    if (error !== caught) throw error;
  } finally {
    Object.assign(prototype, { parse, parseAsync });
  }
  if (program === undefined) throw new Error(`The program of ${folder} parses no command line.`);
  return program;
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

/**
 * Finds advice that cannot be followed: a command, a flag or a setting that a text names and that
 * does not exist. It knows them from the real command line and the real schema, never from a list.
 */

import type { Command, Option } from 'commander';
import { VALUE } from './literals.js';

/** What follows one of these, up to the end of the clause, is that program's business. */
const OTHER_PROGRAM = /\b(?:openssl|certstrap|kubectl|helm|cometbft|systemd-creds|systemctl|docker|npm|tmkms|horcrux) /;
const CLAUSE_END = /[;\n`]|[.:,](?: [A-Z]|$)|\. |, (?:and|then|or) |\bquorumsign /;
const FLAG = /(?<![\w-])(--[a-z][a-z0-9-]*)(?![\w…-])(?:[ =]([a-z][a-z0-9-]*)(?![\w./=@-]*[\w/=@]))?/g;
const FILE_OR_HOST =
  /\.(?:ya?ml|json|toml|pem|key|md|age|txt|sock|lock|log|conf|js|ts|mjs|proto|sh|org|com|io|local|example|service|pid)$/;

/** Checks every `quorumsign COMMAND … --flag`, also without its first word, and every lone flag. */
export function commandProblems(text: string, program: Command): string[] {
  const problems: string[] = [];
  const nouns = program.commands.map((each) => each.name()).join('|');
  const starts = new RegExp(`(?<![\\w/.@-])(?:(quorumsign) (?=[a-z])|(?=(?:${nouns}) ))`, 'g');
  let checkedTo = 0;
  for (const { index, 0: start, 1: isNamed } of text.matchAll(starts)) {
    if (index < checkedTo) continue;
    const [clause = ''] = text.slice(index + start.length).split(CLAUSE_END);
    const { command, names, rest } = follow(program, clause);
    const wrong = command.commands.length > 0 ? /^[a-z][a-z-]*/.exec(rest)?.[0] : undefined;
    // Without the program's name, words are a command only if they are run, or if a flag follows.
    const hasFlag = /^ ?(?:(?:[A-Z_-]+|‹›) )*--/.test(rest.slice(wrong?.length));
    const isCommand = isNamed !== undefined || hasFlag || /\b[Rr]un $/.test(text.slice(0, index));
    if (wrong !== undefined && isCommand) problems.push(`no command: ${[...names, wrong].join(' ')}`);
    if (wrong !== undefined || !isCommand) continue;
    const [own = ''] = rest.split(OTHER_PROGRAM);
    problems.push(
      ...flagProblems(
        own,
        [...program.options, ...(command.parent?.options ?? []), ...command.options],
        names.join(' '),
      ),
    );
    checkedTo = index + start.length + clause.length;
  }
  const all = (command: Command): Option[] => [...command.options, ...command.commands.flatMap(all)];
  for (const clause of text.split(/[;\n]/)) {
    const [own = ''] = clause.split(OTHER_PROGRAM);
    for (const [, flag] of own.matchAll(FLAG))
      if (flag !== '--help' && !all(program).some(({ long }) => long === flag)) problems.push(`no command has ${flag}`);
  }
  return problems;
}

function follow(program: Command, clause: string): { command: Command; names: string[]; rest: string } {
  const names: string[] = [];
  let command = program;
  let rest = clause;
  for (;;) {
    const word = /^[a-z][a-z-]*/.exec(rest)?.[0] ?? '';
    const next = command.commands.find((each) => each.name() === word);
    if (next === undefined) return { command, names, rest };
    names.push(word);
    command = next;
    rest = rest.slice(word.length).trimStart();
  }
}

function flagProblems(text: string, options: readonly Option[], name: string): string[] {
  return [...text.matchAll(FLAG)].flatMap(([, flag, value]) => {
    const option = options.find(({ long }) => long === flag);
    if (option === undefined) return flag === '--help' ? [] : [`${name} has no ${flag}`];
    const isWrong = value !== undefined && option.argChoices?.includes(value) === false;
    return isWrong ? [`${name} ${flag} cannot be ${value}`] : [];
  });
}

/** The path of every key of a JSON schema, such as `chains.limits.roundMax`. Lists add no step. */
export function settingsOf(schema: unknown, path = ''): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  return Object.entries(schema).flatMap(([keyword, value]) => {
    if (keyword === 'default') return [];
    if (keyword !== 'properties') return settingsOf(value, path);
    return Object.entries(value).flatMap(([key, inner]) => [`${path}${key}`, ...settingsOf(inner, `${path}${key}.`)]);
  });
}

/**
 * Words of a sentence that look like a setting and are none: `camelCase`, `dotted.path`, or a word
 * before a colon or "in quorumsign.yaml". A path may begin at any level, as in `limits.roundMax`.
 */
export function unknownSettings(text: string, settings: readonly string[]): string[] {
  if (!text.trim().includes(' ')) return [];
  const words = text.matchAll(/(?<![\w./$@-]|‹›)[a-z]\w*(?:(?:\[(?:\d*|‹›)\])?\.[a-z]\w*)*(?![\w(/-]|\.\w)/g);
  const shaped = [...words].map(([word]) => word).filter((word) => /[A-Z.]/.test(word) && !FILE_OR_HOST.test(word));
  const placed = [...text.matchAll(/\b(?:[Ss]et|[Rr]aise|[Ll]ower) ([a-z]\w*)(?::| (?:to \S+ )?in quorumsign\.yaml)/g)];
  return [...shaped, ...placed.map(([, word = '']) => word)]
    .map((word) => word.replaceAll(VALUE, '').replace(/\[\d*\]/g, ''))
    .filter((word) => !settings.some((path) => `.${path}`.endsWith(`.${word}`)));
}

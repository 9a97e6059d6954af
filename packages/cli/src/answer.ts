/** What a command returns, and how that is printed. */

import { type ExitCode, type Problem, shellWord } from '@quorumsign/base';
import { type CommandContext, type GlobalOptions, type Place, withoutControls } from './context.js';

export interface CommandAnswer {
  readonly json: unknown;
  readonly text: string;
  readonly next?: readonly NextStep[] | undefined;
  /** It is printed as JSON, whatever `--output` says. */
  readonly isJson?: boolean;
  /** The text has colours, and the command has removed all other control characters. */
  readonly hasColours?: boolean;
  /** The command fails with this, after its answer. */
  readonly problem?: Problem | undefined;
  /** Without a problem. Default: 0. */
  readonly exitCode?: ExitCode;
}

export interface NextStep {
  readonly text: string;
  /** The words after `quorumsign`. */
  readonly command?: readonly string[] | undefined;
  /** A command with the cluster's file takes this step itself. */
  readonly onlyByHand?: boolean | undefined;
}

/** Writes an answer in the requested form. */
export function printAnswer(
  { stdout }: Pick<CommandContext, 'stdout'>,
  { output, place }: Pick<GlobalOptions, 'output' | 'place'>,
  answer: CommandAnswer,
): void {
  const words = [answer.text, ...nextStepLines(answer.next ?? [], place)].join('\n');
  const safe = answer.hasColours ? words : withoutControls(words);
  const text = output === 'json' || answer.isJson ? jsonText(answer.json) : safe;
  stdout.write(text.endsWith('\n') ? text : `${text}\n`);
}

/** What the operator does next, in the form that works where the command was given. */
export function nextStepLines(steps: readonly NextStep[], place: Place): string[] {
  const hasFile = place !== undefined && 'file' in place;
  const flags = place === undefined ? [] : hasFile ? ['-f', place.file] : ['--home', place.home];
  return steps.flatMap(({ text, command, onlyByHand }) => {
    if (onlyByHand && hasFile) return [];
    if (command === undefined) return text;
    // A step by hand is for the other machines, whose homes may be elsewhere.
    return [`${text}:`, `  quorumsign ${[...command, ...(onlyByHand ? [] : flags)].map(shellWord).join(' ')}`];
  });
}

/** One line for each row, with its cells in columns. */
export function alignedLines(rows: readonly (readonly string[])[]): string[] {
  const widthOf = (at: number): number => Math.max(...rows.map((row) => row[at]?.length ?? 0));
  const padded = rows.map((row) => row.map((cell, at) => cell.padEnd(widthOf(at))));
  return padded.map((cells) => cells.join('  ').trimEnd());
}

/** JSON allows some control characters as they are, and terminals obey them. */
function jsonText(value: unknown): string {
  return JSON.stringify(value, undefined, 2).replace(
    /[\u007f-\u009f]/g,
    (character) => `\\u00${character.charCodeAt(0).toString(16)}`,
  );
}

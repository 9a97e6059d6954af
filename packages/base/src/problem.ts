/** The one error type. No message contains a passphrase, key material or the content of a node's message. */

import type { ExitCode } from './exit-code.js';
import { PROBLEMS, type ProblemCode, type Subject } from './problem-table.js';

/** What a caller needs as data, because nothing may decide by the words of a message. */
export interface Facts {
  /** The file, or what else has the problem. The message names it first. */
  readonly place?: string;
  /** The mode of a secret file that others can read, as `chmod` takes it. */
  readonly mode?: string;
  /** A more exact code of a refusal, such as `UNCONFIRMED`. */
  readonly reason?: string | undefined;
  /** What was applied in spite of a refusal, in words. */
  readonly changes?: readonly string[];
  /** When to ask again. */
  readonly retryMs?: number | undefined;
  /** The process was told to stop meanwhile. */
  readonly isStopped?: boolean;
}

export interface ProblemOptions extends ErrorOptions, Facts {
  /** These two replace those of the table, for a code whose weight depends on where it is found. */
  readonly subject?: Subject;
  readonly exitCode?: ExitCode;
}

/** Its message is `CODE: place: text; next step`. */
export class Problem extends Error {
  override readonly name = 'Problem';
  readonly code: ProblemCode;
  readonly text: string;
  readonly subject: Subject;
  readonly exitCode: ExitCode;
  readonly facts: Facts;

  constructor(code: ProblemCode, text: string, { cause, subject, exitCode, ...facts }: ProblemOptions = {}) {
    const row = PROBLEMS[code];
    const place = facts.place === undefined ? '' : `${facts.place}: `;
    super(`${code}: ${place}${text}${asLastClause(row.next)}`, cause === undefined ? undefined : { cause });
    this.code = code;
    this.text = text;
    this.subject = subject ?? row.subject;
    this.exitCode = exitCode ?? row.exitCode;
    this.facts = facts;
  }
}

function asLastClause(next: string): string {
  if (next === '') return '';
  return /^[A-Z]/.test(next) ? `. ${next}` : `; ${next}`;
}

/** Whether the error is a problem with one of these codes or subjects. */
export function isProblem(error: unknown, ...kinds: readonly (ProblemCode | Subject)[]): error is Problem {
  return error instanceof Problem && (kinds.includes(error.code) || kinds.includes(error.subject));
}

/** Something that the operator has given is wrong. */
export function usageError(text: string): Problem {
  return new Problem('USAGE', text);
}

/** It would not be safe, or the cosigner is not in the state for it. */
export function refused(text: string): Problem {
  return new Problem('REFUSED', text);
}

/** For a refusal that comes before the first write. */
export function refusedUnchanged(text: string): Problem {
  return refused(`${text}. Nothing was changed`);
}

/** The text of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The code of an error of the system or of Node, such as `ENOENT`. */
export function errnoOf(error: unknown): string | undefined {
  const hasCode = error instanceof Error && !(error instanceof Problem) && 'code' in error;
  return hasCode ? String(error.code) : undefined;
}

/** Whether the system has found no such file. */
export function isMissing(error: unknown): boolean {
  return errnoOf(error) === 'ENOENT';
}

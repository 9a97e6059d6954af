/** Says in words what ails a sick cosigner. */

import type { JsonOf, sick } from './status-schema.js';

export type SickJson = JsonOf<typeof sick>;

const WORDS: ReadonlyMap<string, string> = new Map([
  ['disk', 'a write to its disk takes'],
  ['cpu', 'it waits for the CPU for'],
  ['link', 'a round trip to the other cosigners takes'],
  ['silent', 'as leader, it had nothing signed for'],
]);

export function ailmentWords({ cause, delayMs }: SickJson): string {
  const time = delayMs < 10_000 ? `${delayMs} ms` : `${Math.round(delayMs / 1000)} s`;
  return `${WORDS.get(cause) ?? 'it delays votes by'} ${time}`;
}

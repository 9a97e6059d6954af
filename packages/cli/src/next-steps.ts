/** Prints what the operator does next, in the form that works where the command was given. */

import { shellWord } from '@quorumsign/base';
import type { NextStep } from '@quorumsign/daemon/channel';

/** What the command line has named. */
export type Place = { readonly file: string } | { readonly home: string } | undefined;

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

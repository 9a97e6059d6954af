/** Tells the operator who has missed a reset, and what to run. */

import { shellWord } from '@quorumsign/base';
import type { ResetMismatch } from '../status-types.js';

export function mismatchProblem({ chainId, threshold, resets }: ResetMismatch): string {
  const named = (isMeant: (resetNumber: number) => boolean): string[] =>
    resets.flatMap(({ cosigner, resetNumber }) => (isMeant(resetNumber) ? cosigner : []));
  const run = (resetNumber: number): string =>
    `stop ${named((other) => other !== resetNumber).join(' and ')}, and run there: quorumsign state reset ${shellWord(chainId)} --reset-number ${resetNumber}`;
  const numbers = resets.map(({ resetNumber }) => resetNumber);
  const found = `the reset numbers of ${chainId} differ (${resets.map(({ cosigner, resetNumber }) => `${cosigner} ${resetNumber}`).join(', ')}), and only cosigners with the same number sign it together`;
  const highest = Math.max(...numbers);
  const signing = numbers.find((resetNumber) => named((other) => other === resetNumber).length >= threshold);
  if (signing === highest)
    return `${found}. ${named((resetNumber) => resetNumber !== highest).join(' and ')} missed a reset: ${run(highest)}`;
  // One mistake, or one Byzantine cosigner, must not talk the operator into resetting the others.
  return `${found}. Only if ${chainId} has begun again from its genesis, ${run(highest)}. If the reset was a mistake, ${run(signing ?? Math.min(...numbers))}`;
}

/** Tells the operator who has missed a reset, and what to run. */

import { shellWord } from '@quorumsign/base';
import type { LifeMismatch } from '../status-types.js';

export function mismatchProblem({ chainId, threshold, lives }: LifeMismatch): string {
  const named = (isMeant: (life: number) => boolean): string[] =>
    lives.flatMap(({ cosigner, life }) => (isMeant(life) ? cosigner : []));
  const run = (life: number): string =>
    `stop ${named((other) => other !== life).join(' and ')}, and run there: quorumsign state reset ${shellWord(chainId)} --reset-number ${life}`;
  const numbers = lives.map(({ life }) => life);
  const found = `the reset numbers of ${chainId} differ (${lives.map(({ cosigner, life }) => `${cosigner} ${life}`).join(', ')}), and only cosigners with the same number sign it together`;
  const highest = Math.max(...numbers);
  const signing = numbers.find((life) => named((other) => other === life).length >= threshold);
  if (signing === highest)
    return `${found}. ${named((life) => life !== highest).join(' and ')} missed a reset: ${run(highest)}`;
  // One mistake, or one Byzantine cosigner, must not talk the operator into resetting the others.
  return `${found}. Only if ${chainId} has begun again from its genesis, ${run(highest)}. If the reset was a mistake, ${run(signing ?? Math.min(...numbers))}`;
}

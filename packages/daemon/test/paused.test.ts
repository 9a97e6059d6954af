import { expect, it } from 'vitest';
import { statusOf, watching } from './watched-chain.js';

it.each([
  ['sss', 100n, /^Another signer votes .* 103 Do not resume/],
  ['ssm', 100n, /quorumsign resume/],
  ['sss', 103n, /quorumsign resume/],
])('a paused chain with the blocks %s, signed here up to %i, says %s', (blocks, height, words) => {
  const pause = { cause: 'operator', text: 'paused' };
  const chain = watching(blocks).chain({ pause, height: String(height) });
  const { detail, next } = statusOf('alpha', chain).findings.find(({ code }) => code === 'paused');
  expect(`${detail} ${next}`).toMatch(words);
});

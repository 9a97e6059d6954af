import { newerRelease, Problem } from '@quorumsign/base';
import { expect, it } from 'vitest';
import { BadChains, forChain } from '../src/bad-chains.js';

it('a bad key file costs only its chain', async () => {
  const problem = new Problem('KEY_FILE_MALFORMED', 'it is empty');
  expect(await forChain(new BadChains(), 'one', () => Promise.reject(problem))).toBeUndefined();
});

it.each([
  ['data of a newer release', newerRelease('share', 'one.share', 'version 9')],
  ['a damaged store', new Problem('STORE_DAMAGED', 'at byte 0')],
])('%s concerns the whole cosigner', async (_, problem) => {
  await expect(forChain(new BadChains(), 'one', () => Promise.reject(problem))).rejects.toBe(problem);
});

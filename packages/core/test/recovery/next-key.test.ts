import { generateKeyPairSync } from 'node:crypto';
import { nextKeyId } from '@quorumsign/sign-state';
import { expect, it } from 'vitest';
import type { HomeContents } from '../../src/recovery/types.js';
import { FIRST, KEY, logOf, markAt, planOf, pooled, signatureOf, survivor } from './homes.js';

const next = generateKeyPairSync('ed25519');
const key = Uint8Array.from(Buffer.from(next.publicKey.export({ format: 'jwk' }).x ?? '', 'base64url'));
const shares = [
  {
    ...FIRST,
    chains: [
      { chainId: 'one', key: KEY },
      { chainId: nextKeyId('one'), key },
    ],
  },
];
const vote = signatureOf(markAt(90n), next.privateKey);
const homesWith = (b: HomeContents) => [survivor('a', {}, shares), b, survivor('c', {}, shares)];

it.each([
  ['a log', survivor('b', logOf([vote]), shares)],
  ['a history', { ...survivor('b', {}, shares), history: { place: 'audit', signatures: [vote] } }],
])('a vote of the next key in %s refutes a height, and is served on a halted chain', (_place, b) => {
  expect(pooled(homesWith(b), { height: 88n })).toMatchObject({
    refusal: { kind: 'height-too-low', signed: 90n, isVerified: true },
  });
  expect(planOf(pooled(homesWith(b), { height: 89n })).chains).toMatchObject([{ chainId: 'one', served: [vote] }]);
});

it('a recovery keeps both keys, and asks for one height', () => {
  const plan = planOf(pooled(homesWith(survivor('b', {}, shares))));
  expect(plan.chains.map(({ chainId }) => chainId)).toEqual(['one']);
  expect(plan.shares.map(({ chainIds }) => chainIds.length)).toEqual([2, 2, 2]);
  expect(plan.warnings).toEqual([]);
});

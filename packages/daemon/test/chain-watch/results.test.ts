import { expect, it } from 'vitest';
import { precommitsIn } from '../../src/chain-watch/rpc/results.js';
import { ValidatorKeys } from '../../src/chain-watch/validator-keys.js';

it.each([
  ['a time before the year 1', '0001-01-01T00:00:00+23:59', 'A'.repeat(64)],
  ['an empty block id', '2024-01-01T00:00:00Z', ''],
])('blames the endpoint for a precommit with %s', (_, timestamp, hash) => {
  const keys = new ValidatorKeys('c', [new Uint8Array(32)]);
  const signatures = [{ block_id_flag: 2, validator_address: keys.addresses[0], timestamp, signature: '' }];
  const commit = { height: 1n, round: 0, block_id: { hash, parts: { total: 0, hash } }, signatures };
  expect(() => precommitsIn(commit, keys)).toThrow('a precommit that nobody can sign');
});

// Gives altered answers of a mock chain to our readers of RPC answers, in this process and without a
// socket. A reader may throw only `RPC_FAILED`, and may report only precommits that the key has signed.

import assert from 'node:assert/strict';
import { generateKeyPairSync, verify } from 'node:crypto';
import { EndpointReader } from '../../packages/daemon/dist/chain-watch/rpc/endpoint-reader.js';
import { resultOf } from '../../packages/daemon/dist/chain-watch/rpc/response.js';
import { ValidatorKeys } from '../../packages/daemon/dist/chain-watch/validator-keys.js';
import { readUpdates, readValidators } from '../../packages/daemon/dist/rotation/read-validators.js';
import { MockChain, MockEndpoint } from '../support/mock-rpc.mjs';
import { mutateBytes } from './mutate.mjs';
import { mutateJson } from './mutate-json.mjs';
import { readAlteredModules } from './sdk-answers.mjs';

const NOW_MS = 1_700_000_000_000;
/** The block at height 1 is of the first kind, and so on. */
const BLOCKS = ['signed', 'nil', 'missed', 'outside', 'signed'];
/** A commit, and the pages of the largest validator set. */
const CALLS_MAX = 31;
const CASES_A_TURN = 10;
const UPDATES = [
  { power: '10', pub_key: { Sum: { value: { ed25519: 'AAAA' } } } },
  { power: '10', pub_key_bytes: 'AAAA' },
];

export async function runRpc(target, goesOn) {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const chain = new MockChain({ privateKey, validators: 2, nowMs: () => NOW_MS });
  for (const inclusion of BLOCKS) chain.add(inclusion);
  const keys = new ValidatorKeys(chain.chainId, [chain.publicKey]);
  while (goesOn()) {
    for (let left = CASES_A_TURN; left > 0; left--)
      await target.read(['RPC_FAILED'], (random) => oneCase(random, { chain, keys, publicKey }));
    await target.pause();
  }
}

function oneCase(random, { chain, keys, publicKey }) {
  const client = alteringClient(random, chain);
  const reader = new EndpointReader({ name: 'mock', url: 'mock', headers: {} }, client, keys, () => NOW_MS);
  const watch = {
    request: async (_, method, params) => ({ result: await client.call(method, params), endpoint: 'mock' }),
  };
  const readCommit = async () => {
    const commit = await reader.commit(random.chance(0.2) ? undefined : BigInt(1 + random.below(BLOCKS.length)));
    assert(commit.timeMs <= NOW_MS, 'the time of a commit is in the future, or no number');
    for (const { signBytes, signature, isNil } of commit.precommits) {
      assert(verify(null, signBytes, publicKey, signature), 'a forged precommit was believed');
      assert.equal(isNil ? 'nil' : 'signed', BLOCKS[Number(commit.height) - 1]);
    }
    await reader.absenceIn(commit);
  };
  return random.weighted([
    [8, readCommit],
    [4, () => readAlteredModules(random, chain.publicKey)],
    [1, () => reader.status()],
    [1, () => reader.hasThirdOfPower()],
    [1, () => readValidators(watch, chain.chainId, chain.address)],
    [1, () => readUpdates(watch, chain.chainId, 1n)],
  ])();
}

function alteringClient(random, chain) {
  const endpoint = new MockEndpoint(chain);
  endpoint.faults.results = { block_results: { height: '1', validator_updates: UPDATES } };
  const bytesOf = (value) => Buffer.from(JSON.stringify(value));
  return {
    async call(method, params) {
      assert(endpoint.calls.length < CALLS_MAX, 'a reader does not stop asking');
      const answer = endpoint.answer(method, params);
      if (method === 'validators' && answer.result) answer.result.block_height = `${chain.height}`;
      const body = random.weighted([
        [1, () => bytesOf(answer)],
        [6, () => bytesOf(mutateJson(random, answer))],
        [2, () => bytesOf(mutateJson(random, mutateJson(random, answer)))],
        [2, () => mutateBytes(random, bytesOf(answer))],
      ])();
      return resultOf(method, random.chance(0.1) ? 500 : 200, body);
    },
  };
}

import { silentLogger } from '@quorumsign/base';
import { expect, it } from 'vitest';
import type { ChainView } from '../src/chain-watch/chain-watch.js';
import { ValidatorWatch } from '../src/health/validator-watch.js';

it('reads the modules of many chains in turns, and tries a new endpoint at once', async () => {
  const asked: string[] = [];
  let name = 'old';
  const view = (chainId: string): ChainView => ({
    chainId,
    endpoints: [{ name, state: 'live', height: 5n, ageMs: 0, problem: undefined }],
    blockMs: 1000,
    blocks: [],
    isActive: true,
  });
  const request = async (chainId: string, _method: string, { path = '' }) => {
    if (path.endsWith('/Params')) asked.push(chainId);
    return { problem: 'it denies access' };
  };
  const watch = new ValidatorWatch({ view, request }, { nowMs: () => 0 }, silentLogger);
  const chains = Array.from({ length: 20 }, (_, at) => ({ chainId: `chain-${at}`, publicKey: new Uint8Array(32) }));
  for (const count of [16, 20, 20]) {
    await watch.look(chains);
    expect(asked).toEqual(chains.slice(0, count).map(({ chainId }) => chainId));
  }
  name = 'new';
  await watch.look(chains.slice(0, 1));
  expect(asked).toHaveLength(21);
});

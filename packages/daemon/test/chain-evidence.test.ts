import { ManualChainWatch } from '@quorumsign/testkit/manual-watch';
import { expect, it } from 'vitest';
import { Evidence } from '../src/readings/evidence.js';

const CHAIN = 'hub-4';

it('precommits wait until every endpoint has answered, and follow the heights', () => {
  const told: string[] = [];
  const sink = {
    precommitSeen: () => void told.push('precommit'),
    heightsSeen: (_chainId: string, { readings }: { readings: readonly object[] }) =>
      void told.push(`${readings.length} live`),
    resume: async () => {},
  };
  const watch = new ManualChainWatch({
    precommit: (seen) => evidence.precommit(seen),
    changed: (chainId) => evidence.changed(chainId),
  });
  const evidence: Evidence = new Evidence(sink, watch);
  const endpoints = ['old', 'new'].map((name) => ({ name, url: name, caPem: undefined, headers: {} }));
  watch.set([{ chainId: CHAIN, endpoints, publicKeys: [] }]);
  const bytes = new Uint8Array();
  watch.showPrecommit({
    chainId: CHAIN,
    height: 5025n,
    publicKey: bytes,
    signBytes: bytes,
    signature: bytes,
    endpoint: 'old',
  });
  watch.showEndpoint(CHAIN, { name: 'old', state: 'stale', height: 5025n });
  watch.showEndpoint(CHAIN, { name: 'new', state: 'live', height: 18n });
  expect(told).toEqual(['0 live', '1 live', 'precommit']);
});

it.each([
  ['may sign', undefined, 1],
  ['is held', { cause: 'operator' }, 0],
])('a start waits for the endpoints only of a chain that may sign: it %s', async (_, pause, wanted) => {
  let looks = 0;
  const firstLook = () => new Promise(setImmediate).then(() => looks++);
  const evidence = new Evidence(undefined, { view: () => ({ endpoints: [] }), firstLook });
  const mark = { height: 5n, round: 0, step: 'precommit' };
  await evidence.lookBeforeSigning({ chains: [{ chainId: CHAIN, mark, pause }] });
  expect(looks).toBe(wanted);
});

it('after that wait, a silent endpoint holds no precommit of another one back', async () => {
  const told = [];
  const watch = { view: () => ({ endpoints: [{ state: 'unknown' }] }), firstLook: async () => {} };
  const evidence = new Evidence({ precommitSeen: (signBytes) => told.push(signBytes) }, watch);
  await evidence.lookBeforeSigning({ chains: [{ chainId: CHAIN }] });
  evidence.precommit({ chainId: CHAIN, signBytes: 'late' });
  expect(told).toEqual(['late']);
});

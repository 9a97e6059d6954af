import { randomBytes } from 'node:crypto';
import { silentLogger, systemClock } from '@quorumsign/base';
import { DEFAULT_LIMITS } from '@quorumsign/core';
import { encodeRelayPing, secretConnectionIdOf } from '@quorumsign/privval';
import { TestNode } from '@quorumsign/privval/test-node';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CHAIN, Judge } from '../../../core/test/height-judge.js';
import { KeyBackend } from '../../../privval/test/fakes.js';
import { NodeEndpoints } from '../../src/cosigner/node-endpoints.js';

const relayAt = (host: string): string => `tcp://${'a'.repeat(40)}@${host}:1`;
const NAMES = ['alpha', 'beta', 'gamma'];

describe('a relay is one node for the height limits', () => {
  function beside(sentries: readonly bigint[], hasMargin = false): Judge {
    const judge = new Judge({ hasMargin });
    judge.run(2000, 6000, { lags: sentries });
    return judge;
  }

  it('it cannot outvote two sentries by having three addresses', () => {
    const judge = beside([0n]);
    const message = { chainId: CHAIN, height: judge.height + 500n, round: 0 };
    for (const cosigner of NAMES) {
      judge.signs.asked(message, { cosigner, node: relayAt(cosigner) });
      expect(judge.signs.isRacing(message, { cosigner, node: relayAt(cosigner) })).toBe(true);
    }
  });

  it.each([false, true])('its distrust follows it to another cosigner, unless one may lie: %s', (hasMargin) => {
    const judge = beside([0n], hasMargin);
    const { height } = judge;
    judge.heightReadings.hear(CHAIN, { readings: [{ height, ageMs: 0 }], blockMs: 6000 });
    expect(judge.ask(height + 50n, relayAt('a'), 'beta')).toBe(false);
    expect(judge.ask(height + 1n, relayAt('b'), 'gamma')).toBe(hasMargin);
  });

  it('the cosigners that it has asked once are not taken for nodes that lag', () => {
    const judge = new Judge({ hasMargin: true });
    for (let height = 1n; height < 200n; height++) {
      for (const cosigner of height === 10n ? NAMES : ['alpha']) judge.ask(height, relayAt('a'), cosigner);
      judge.wait(1000);
    }
    expect([...judge.alarms]).toEqual([]);
  });
});

it('a relay is exempt from spreading, and only a pinned address can be one', async () => {
  const seed = randomBytes(32);
  async function twoNodes(pin: string) {
    const deps = { clock: systemClock, randomBytes: () => Uint8Array.from(seed) };
    const nodes = [0, 1].map(() => new TestNode({ listen: 'tcp://127.0.0.1:0', chainId: CHAIN }, deps));
    for (const node of nodes) await node.start();
    const endpoints = new NodeEndpoints({
      logger: silentLogger,
      identityKeySeed: randomBytes(32),
      cosigner: 'alpha',
      backendOf: () => new KeyBackend(),
      connectedPeers: () => ['beta'],
    });
    onTestFinished(async () => void (await Promise.all([endpoints, ...nodes].map((each) => each.stop()))));
    const entries = nodes.map(({ address }) => ({ kind: 'dial' as const, address: address.replace('//', `//${pin}`) }));
    const settings = { limits: DEFAULT_LIMITS, rawBytes: {}, floor: undefined, generatesKey: false };
    await endpoints.set([{ chainId: CHAIN, nodes: entries, signExtensions: 'when-wanted', ...settings }]);
    for (const node of nodes) await node.exchange(encodeRelayPing('spare'));
    return { nodes, status: () => endpoints.statusByChain().get(CHAIN) };
  }
  const relays = await twoNodes(`${secretConnectionIdOf(seed)}@`);
  const plain = await twoNodes('');
  // The connections have been in use for long enough.
  const clock = vi.spyOn(systemClock, 'nowMs').mockImplementation(() => performance.now() + 5000);
  onTestFinished(() => clock.mockRestore());
  await vi.waitUntil(() => plain.nodes.some(({ connections }) => connections.accepted > 1), 60_000);
  expect(relays.status()).toMatchObject(Array(2).fill({ relay: 'spare', connected: false, standby: true }));
});

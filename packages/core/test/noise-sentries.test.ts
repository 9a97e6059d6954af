/**
 * Two sentries over `noise://`, and a cluster of three. Each sentry lets in only one peer id. These
 * are the two setups of docs/nodes.md#noise. The nodes' own time limits apply.
 */

import { randomBytes } from 'node:crypto';
import { systemClock } from '@quorumsign/base';
import { type NodeDialer, peerIdOf } from '@quorumsign/privval';
import { TestNode, type TestVote } from '@quorumsign/privval/test-node';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { CHAIN, CoreCluster } from './core-cluster.js';
import { backendOf, dial } from './core-signer.js';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0)) await end();
});

function vote(height: bigint): TestVote {
  const blockId = { hash: new Uint8Array(32).fill(1), partSetTotal: 1, partSetHash: new Uint8Array(32).fill(2) };
  return { type: 'prevote', height, round: 0, blockId, timestamp: { seconds: 1_700_000_000n, nanos: 5 } };
}

/** A sentry that lets in only the signer with this identity. */
async function sentry(identityKeySeed: Uint8Array): Promise<TestNode> {
  const listen = `noise://${peerIdOf(identityKeySeed)}@127.0.0.1:0`;
  const node = new TestNode({ listen, chainId: CHAIN, pingMs: 0, retries: 0 }, { clock: systemClock, randomBytes });
  await node.start();
  ends.push(() => node.stop());
  return node;
}

async function readyCluster(): Promise<CoreCluster> {
  const cluster = await CoreCluster.create({ seed: 81 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(300);
  return cluster;
}

function started(...args: Parameters<typeof dial>): NodeDialer {
  const dialer = dial(...args);
  ends.push(() => dialer.stop());
  return dialer;
}

describe('two sentries over noise', () => {
  it('are both served if each pins its own cosigner, and when one cosigner dies, only its sentry has no signer', async () => {
    const cluster = await readyCluster();
    const [first, second] = cluster.names as [string, string];
    const [one, two] = [randomBytes(32), randomBytes(32)];
    const [a, b] = [await sentry(one), await sentry(two)];
    const served = started(a.address, backendOf(cluster, first), { identityKeySeed: one });
    started(b.address, backendOf(cluster, second), { identityKeySeed: two });
    expect(await a.signVote(vote(1n))).toMatchObject({ kind: 'signed' });
    expect(await b.signVote(vote(1n))).toMatchObject({ kind: 'signed' });
    served.stop();
    cluster.kill(first);
    await expect(a.signVote(vote(2n))).rejects.toThrow('CONNECTION_LOST'); // Now the node notices.
    // Another cosigner that also dials the first sentry does not help. It is refused, and the error
    // says why.
    const refused = started(a.address, backendOf(cluster, second), { identityKeySeed: two });
    await vi.waitUntil(() => refused.status().failures.handshake > 0, { timeout: 10_000 });
    expect(refused.status().lastFailure?.error).toContain('SIGNER_NOT_PINNED');
    expect(refused.status().lastFailure?.error).toContain(peerIdOf(two));
    expect(await b.signVote(vote(2n))).toMatchObject({ kind: 'signed' });
    await expect(a.signVote(vote(2n))).rejects.toThrow('NO_CONNECTION');
  });

  it('are both served by another cosigner when theirs dies, if they pin an identity that all cosigners share', async () => {
    const cluster = await readyCluster();
    const [first, second] = cluster.names as [string, string];
    const identityKeySeed = randomBytes(32);
    const [a, b] = [await sentry(identityKeySeed), await sentry(identityKeySeed)];
    const serving = [a, b].map(({ address }) => started(address, backendOf(cluster, first), { identityKeySeed }));
    expect(await a.signVote(vote(1n))).toMatchObject({ kind: 'signed' });
    expect(await b.signVote(vote(1n))).toMatchObject({ kind: 'signed' });
    const standby = [a, b].map(({ address }) => started(address, backendOf(cluster, second), { identityKeySeed }));
    await vi.waitUntil(() => standby.every((each) => each.status().state === 'standby'), { timeout: 10_000 });
    for (const dialer of serving) dialer.stop();
    cluster.kill(first);
    // The node notices at its next request that the connection is gone. The request after that
    // finds the standby.
    for (const node of [a, b]) {
      await vi.waitFor(async () => expect(await node.signVote(vote(2n))).toMatchObject({ kind: 'signed' }), 10_000);
    }
  });
});

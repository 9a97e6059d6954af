/**
 * How many votes a faulty node or a lying cosigner can cost the validator. Every height that the
 * marks skip is lost.
 */

import { expect, it } from 'vitest';
import type { ForwardRequest } from '../src/gen/cosigner/cosigner.js';
import { CHAIN, CoreCluster } from './core-cluster.js';
import { startAnew } from './first-store.js';

const BLOCK_MS = 6000;
/** Above a chain that has run for a while: `heightJump`, and 10 a second for the last blocks. */
const ROOM = 700;

/** A cluster after the first 40 blocks of an ordinary chain. These nodes asked for the votes. */
async function running(
  seed: number,
  nodes: readonly string[],
  sizes: { readonly members?: number; readonly threshold?: number } = {},
): Promise<{ cluster: CoreCluster; chain: bigint }> {
  const cluster = await CoreCluster.create({ seed, chainHeight: 0n, ...sizes });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  let chain = 0n;
  while (chain < 40n) {
    chain++;
    expect(votes(cluster, nodes, chain)).toEqual(nodes.map(() => 'signed'));
    cluster.run(BLOCK_MS);
  }
  return { cluster, chain };
}

/** Each node asks a different cosigner. @returns the kinds of the answers */
function votes(cluster: CoreCluster, nodes: readonly string[], height: bigint, round = 0): (string | undefined)[] {
  const asked = nodes.map((node, at) =>
    cluster.begin(cluster.names[at % 3] as string, cluster.vote({ height, round }), undefined, node),
  );
  cluster.run(3000, () => asked.every(({ outcome }) => outcome !== undefined));
  return asked.map(({ outcome }) => outcome?.kind);
}

const marked = (cluster: CoreCluster) =>
  cluster.names
    .map((name) => cluster.core(name).status().chains[0]?.mark?.height ?? 0n)
    .reduce((a, b) => (a > b ? a : b));

it('the only node gets no more than 10 heights a second, whichever cosigner it asks', async () => {
  const { cluster, chain } = await running(1, ['mad']);
  const sinceMs = cluster.wallMs;
  for (let minute = 0; minute < 10; minute++) {
    cluster.wallLeapMs += 60_000;
    for (const above of [1000n, 500n, 500n, 100n, 100n, 10n]) {
      const name = cluster.names[minute % 3] as string;
      cluster.ask(name, cluster.vote({ height: marked(cluster) + above }));
    }
  }
  // This holds even for the highest mark. Any two cosigners may be needed to sign.
  expect(Number(marked(cluster) - chain)).toBeGreaterThan(5000);
  expect(Number(marked(cluster) - chain)).toBeLessThanOrEqual((cluster.wallMs - sinceMs) / 100 + ROOM);
});

it('a node that races ahead of two honest ones is refused below the ceiling, and costs no vote', async () => {
  const { cluster, chain } = await running(2, ['one', 'two', 'mad']);
  let lost = 0;
  for (let height = chain + 1n; height <= chain + 15n; height++) {
    const mad = cluster.begin('c3', cluster.vote({ height: height + 200n, block: 9 }), undefined, 'mad');
    cluster.run(20);
    lost += votes(cluster, ['one', 'two'], height).filter((kind) => kind !== 'signed').length;
    cluster.run(BLOCK_MS - 20);
    expect(mad.outcome?.kind).toBe('gave-up');
  }
  expect(lost).toBe(0);
});

it('a node at the tip loses no vote while two others lag, and every cosigner raises the alarm', async () => {
  const { cluster, chain } = await running(2, ['one', 'two', 'tip']);
  const alarms = () => cluster.names.map((name) => cluster.core(name).status().chains[0]?.heightAlarm?.sign);
  const block = (height: bigint, lag: bigint) => {
    for (const [at, node] of ['one', 'two'].entries())
      cluster.begin(`c${at + 1}`, cluster.vote({ height: height - lag }), undefined, node);
    const asked = cluster.begin('c3', cluster.vote({ height }), undefined, 'tip');
    cluster.run(100);
    expect(asked.outcome?.kind).toBe('signed');
    cluster.run(BLOCK_MS - 100);
  };
  for (let at = 10n; at < 25n; at++) block(chain + at, 9n);
  expect(alarms()).toEqual(['nodes', 'nodes', 'nodes']);
  for (let at = 25n; at < 29n; at++) block(chain + at, 0n);
  expect(alarms()).toEqual([undefined, undefined, undefined]);
});

it.each(['c1', 'c2', 'c3'])(
  'a height that was left out is signed in the same term after allow-jump: %s',
  async (name) => {
    const cluster = await CoreCluster.create({ seed: 4 });
    for (const each of cluster.names) cluster.kill(each);
    for (const each of cluster.names) startAnew(cluster, each, 1000n);
    expect(cluster.run(5000, () => cluster.leader() !== undefined)).toBe(true);
    const { term } = cluster.core(name).status();
    const vote = cluster.vote({ height: 5000n });
    expect(cluster.ask(name, vote)).toMatchObject({ kind: 'denied', message: expect.stringContaining('left out') });
    for (const each of cluster.names) cluster.input(each, (core) => core.allowJump(CHAIN, 5000n, () => {}));
    cluster.run(50);
    expect(cluster.ask(name, vote).kind).toBe('signed');
    expect(cluster.core(name).status().term).toBe(term);
  },
);

it('a lying cosigner cannot push the marks ahead with invented nodes, if each of the three others has a node', async () => {
  const nodes = ['one', 'two', 'three'];
  const { cluster, chain } = await running(3, nodes, { members: 4, threshold: 3 });
  if (cluster.leader() === 'c4') cluster.input('c4', (core) => core.transferLeadership('c1'));
  cluster.run(1000);
  const height = chain + 200n;
  let id = 0n;
  cluster.tamper = (from, to, frame) => {
    if (from !== 'c4') return;
    for (let at = 0; at < 10; at++) frame.askedHeights.push({ chainId: CHAIN, node: `${at}`, height, round: 0 });
    if (to !== cluster.leader() || id === 20n) return;
    frame.forwardRequests.push({
      id: ++id,
      chainId: CHAIN,
      signBytes: cluster.vote({ height }),
      extensionSignBytes: new Uint8Array(),
      wantsExtension: false,
      reached: [],
      deadlineMs: 2500,
      node: '0',
    });
  };
  votes(cluster, nodes, chain + 1n);
  expect(cluster.run(10_000, () => id === 20n)).toBe(true);
  cluster.run(3000);
  expect(marked(cluster)).toBe(chain + 1n);
}, 60_000);

it('a height that only the leader considers possible costs no vote below it', async () => {
  const { cluster, chain } = await running(6, ['one']);
  const leader = cluster.leader() as string;
  cluster.input(leader, (core) => core.allowJump(CHAIN, chain + 5000n, () => {}));
  expect(cluster.ask(leader, cluster.vote({ height: chain + 5000n })).kind).not.toBe('signed');
  for (const name of cluster.names)
    if (name !== leader) cluster.input(name, (core) => core.allowJump(CHAIN, chain + 4000n, () => {}));
  expect(cluster.ask(leader, cluster.vote({ height: chain + 4000n })).kind).toBe('signed');
});

it('a node that moves from one cosigner to the next is not held up by its own earlier requests', async () => {
  const { cluster, chain } = await running(7, ['one']);
  for (const name of cluster.names) cluster.begin(name, cluster.vote({ height: chain }), undefined, 'one');
  cluster.run(100);
  const asked = cluster.begin(cluster.names[0] as string, cluster.vote({ height: chain + 50n }), undefined, 'one');
  cluster.run(1000);
  expect(asked.outcome?.kind).toBe('signed');
});

it("a frame is refused if it has a node's name that is longer than any address", async () => {
  const { cluster, chain } = await running(8, ['one']);
  cluster.tamper = (from, _to, frame) => {
    if (from === 'c3') frame.askedHeights = [{ chainId: CHAIN, node: 'x'.repeat(513), height: chain, round: 0 }];
  };
  cluster.run(500);
  const events = cluster.names.flatMap((name) => cluster.member(name).events);
  expect(events).toContainEqual(expect.objectContaining({ reason: expect.stringMatching(/^NAME_REFUSED/) }));
});

it('two of three nodes that stand still do not hold up the third', async () => {
  const { cluster, chain } = await running(5, ['one', 'two', 'three']);
  let lost = 0;
  for (let height = chain + 1n; height <= chain + 50n; height++) {
    const asked = cluster.begin(cluster.names[2] as string, cluster.vote({ height }), undefined, 'three');
    for (const [at, node] of ['one', 'two'].entries())
      cluster.begin(cluster.names[at] as string, cluster.vote({ height: chain + 1n }), undefined, node);
    cluster.run(BLOCK_MS / 2);
    if (asked.outcome?.kind !== 'signed') lost++;
    cluster.run(BLOCK_MS / 2);
  }
  expect(lost).toBe(0);
}, 60_000);

it('with new stores, requests of one node far ahead of the chain do not stop the votes of the others', async () => {
  const cluster = await CoreCluster.create({ seed: 4 });
  for (const name of cluster.names) cluster.kill(name);
  for (const name of cluster.names) startAnew(cluster, name, 1000n);
  expect(cluster.run(5000, () => cluster.leader() !== undefined)).toBe(true);
  const kinds: (string | undefined)[][] = [];
  for (let height = 5000n; height < 5010n; height++) {
    kinds.push(votes(cluster, ['one', 'two'], height));
    const far = 2n ** 60n + 3n * height;
    cluster.begin(cluster.names[2] as string, cluster.vote({ height: far }), undefined, 'mad');
    cluster.run(BLOCK_MS);
  }
  expect(kinds.slice(1).flat()).toEqual(new Array(18).fill('signed'));
});

it('a lying cosigner cannot push the marks far ahead with requests that no node made', async () => {
  const { cluster, chain } = await running(3, ['one']);
  const leader = cluster.leader() as string;
  const liar = cluster.names.find((name) => name !== leader) as string;
  let next = chain;
  cluster.tamper = (from, to, frame) => {
    if (from !== liar || to !== leader) return;
    next += 100n;
    const request: ForwardRequest = {
      id: next,
      chainId: CHAIN,
      signBytes: cluster.vote({ height: next }),
      extensionSignBytes: new Uint8Array(),
      wantsExtension: false,
      reached: [],
      deadlineMs: 2500,
      node: `${next}`,
    };
    frame.forwardRequests.push(request);
  };
  cluster.run(5000);
  expect(marked(cluster)).toBeLessThanOrEqual(chain + BigInt(ROOM));
});

import { encodeExtensionSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { CHAIN, CoreCluster } from './core-cluster.js';

/** By the virtual clock. Disks and chance add some milliseconds. */
const APART_MS = 40;

async function regions({ members = 3, threshold = 2 } = {}) {
  const cluster = await CoreCluster.create({ seed: 1, members, threshold, delayMs: 1 });
  cluster.apartMs = APART_MS;
  cluster.restartAll();
  cluster.run(3000);
  const leader = cluster.leader() ?? expect.fail('no leader');
  let height = 0n;
  /** @returns the round trips that a precommit with an extension takes, to the nearest half */
  const trips = (name: string) => {
    const vote = cluster.vote({ height: ++height, type: 'precommit' });
    const extension = encodeExtensionSignBytes({ extension: cluster.bytes(9), height, round: 0, chainId: CHAIN });
    const sinceMs = cluster.nowMs;
    const outcome = cluster.ask(name, vote, extension);
    const tookMs = cluster.nowMs - sinceMs;
    if (outcome.kind !== 'signed') expect.fail(JSON.stringify(outcome));
    expect(cluster.verifies(vote, outcome.signature)).toBe(true);
    expect(cluster.verifies(extension, outcome.extensionSignature ?? new Uint8Array())).toBe(true);
    cluster.run(600);
    return Math.round((2 * tookMs) / APART_MS) / 2;
  };
  return { cluster, leader, followers: cluster.names.filter((name) => name !== leader), trips };
}

describe('a vote', () => {
  it('takes one round trip at every cosigner of 2-of-3', async () => {
    const { cluster, trips } = await regions();
    expect(cluster.names.map(trips)).toEqual([1, 1, 1]);
  });

  it('and its extension are verified once by the leader, and once by the cosigner that was asked', async () => {
    const { cluster, followers, trips } = await regions();
    trips(followers[0]);
    expect(cluster.verifications).toBe(4);
  });

  it('takes one and a half at the followers of 3-of-5', async () => {
    const { followers, trips } = await regions({ members: 5, threshold: 3 });
    expect(followers.map(trips)).toEqual([1.5, 1.5, 1.5, 1.5]);
  });

  it.each(['wrong', 'missing'])('is answered by the leader if a copy is %s', async (fault) => {
    const { cluster, leader, followers, trips } = await regions({ members: 5, threshold: 3 });
    cluster.tamper = (from, _to, frame) => {
      if (from === leader) return;
      if (fault === 'missing') frame.shareCopies = undefined;
      for (const copy of frame.shareCopies?.copies ?? [])
        copy.shares = copy.shares.map(() => new Uint8Array(32).fill(1));
    };
    expect(trips(followers[0])).toBe(2);
  });

  it('does not go again and again to a member that lacks its chain', async () => {
    const { cluster, leader, followers, trips } = await regions();
    const other = { ...(cluster.chains.get(followers[0]) ?? expect.fail()), chainId: 'other' };
    cluster.input(followers[0], (core) => core.setChain(other));
    cluster.input(followers[0], (core) => core.removeChain(CHAIN));
    expect([trips(leader), trips(leader), trips(leader)]).toEqual([2, 1, 1]);
  });

  it('does not wait again and again for the slow disk of the cosigner that was asked', async () => {
    const { cluster, leader, followers, trips } = await regions();
    for (const name of [leader, ...followers]) trips(name);
    cluster.slowDisks.set(followers[0], 400);
    trips(followers[0]);
    expect([trips(followers[0]), trips(followers[0])]).toEqual([2, 2]);
    cluster.slowDisks.clear();
    cluster.run(5000);
    expect(trips(followers[0])).toBe(1);
  });
});

it('all nodes of a follower get one signature, also if the leader has finished another session', async () => {
  const { cluster } = await regions();
  cluster.tamper = (from, _to, frame) => {
    if (from === 'c2') frame.shareReplies = [];
  };
  const vote = cluster.vote({ height: 1n, type: 'precommit' });
  const extensions = [9, 10].map((length) =>
    encodeExtensionSignBytes({ extension: cluster.bytes(length), height: 1n, round: 0, chainId: CHAIN }),
  );
  const asked = extensions.map((extension) => cluster.begin('c2', vote, extension));
  cluster.run(2000);
  const [first, second] = asked.map(({ outcome }) => (outcome?.kind === 'signed' ? outcome : expect.fail('unsigned')));
  expect(second.signature).toEqual(first.signature);
  expect(cluster.verifies(extensions[1], second.extensionSignature)).toBe(true);
});

it("the leader's node gets the same bytes with another signature, if a late share has made it ask a second set", async () => {
  const { cluster } = await regions();
  cluster.tamper = (from, _to, frame) => {
    if (from === 'c2') frame.shareReplies = [];
  };
  const vote = cluster.vote({ height: 1n });
  const [atFollower, atLeader] = ['c2', 'c1'].map((name) => cluster.ask(name, vote));
  expect(atLeader.signature).not.toEqual(atFollower.signature);
  expect([atFollower, atLeader].map(({ signature }) => cluster.verifies(vote, signature))).toEqual([true, true]);
});

it("a follower repeats the leader's answer, also if the leader dies before it logs that", async () => {
  const { cluster } = await regions();
  cluster.tamper = (from, _to, frame) => {
    frame.shareCopies = undefined;
    if (from === 'c2') frame.shareReplies = [];
  };
  const vote = cluster.vote({ height: 1n });
  const first = cluster.ask('c2', vote);
  cluster.kill('c1');
  expect(first.kind).toBe('signed');
  expect(cluster.ask('c2', vote)).toEqual(first);
});

it('no node has an answer before the disks of the leader and of the asker have the mark', async () => {
  for (const slow of ['c1', 'c2']) {
    const { cluster } = await regions();
    cluster.kill('c3');
    cluster.slowDisks.set(slow, 150);
    const asked = cluster.begin('c2', cluster.vote({ height: 1n }));
    expect(cluster.run(149, () => asked.outcome !== undefined)).toBe(false);
    cluster.run(1000);
    expect(asked.outcome?.kind).toBe('signed');
  }
});

it('a signature that only the asker has seen still rules out other data under the next leader', async () => {
  const { cluster } = await regions();
  expect(cluster.ask('c2', cluster.vote({ height: 1n, block: 1 })).kind).toBe('signed');
  cluster.kill('c1');
  for (const name of ['c3', 'c2'])
    expect(cluster.ask(name, cluster.vote({ height: 1n, block: 2 })).kind).not.toBe('signed');
  expect(cluster.ask('c3', cluster.vote({ height: 1n, block: 1 })).kind).toBe('signed');
  cluster.assertNoDoubleSign();
});

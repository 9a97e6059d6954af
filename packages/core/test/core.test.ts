import { encodeCelestiaRawBytes, encodeExtensionSignBytes, type MarkRecord } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { foldRecords } from '../src/signing/storage/replay.js';
import type { CoreChain, Outcome } from '../src/signing/types.js';
import { type Asked, CHAIN, type ClusterOptions, CoreCluster } from './core-cluster.js';

async function ready(seed: number, options: Partial<ClusterOptions> = {}): Promise<CoreCluster> {
  const cluster = await CoreCluster.create({ seed, ...options });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(100);
  return cluster;
}

const follower = (cluster: CoreCluster) => cluster.names.find((name) => name !== cluster.leader()) as string;

describe('a signature', () => {
  it('is made through the leader and through a follower, and verifies', async () => {
    const cluster = await ready(1);
    const leader = cluster.leader() as string;
    for (const [at, name] of [leader, follower(cluster)].entries()) {
      const vote = cluster.vote({ height: BigInt(at + 1) });
      const outcome = cluster.ask(name, vote);
      expect(outcome.kind).toBe('signed');
      if (outcome.kind === 'signed') expect(cluster.verifies(vote, outcome.signature)).toBe(true);
    }
    cluster.assertNoDoubleSign();
  });

  it('is given again by every cosigner, byte for byte and with its first timestamp', async () => {
    const cluster = await ready(2);
    const first = cluster.ask(cluster.names[0] as string, cluster.vote({ height: 5n, seconds: 1n }));
    cluster.run(200);
    for (const name of cluster.names) {
      const again = cluster.ask(name, cluster.vote({ height: 5n, seconds: 9n }));
      expect(again).toEqual(first);
    }
  });

  it('is made at the first try by a new leader after a transfer, while the third cosigner is down', async () => {
    const cluster = await ready(21);
    const leader = cluster.leader() as string;
    for (let height = 1n; height <= 4n; height++) cluster.ask(leader, cluster.vote({ height }));
    const [next, third] = cluster.names.filter((name) => name !== leader) as [string, string];
    cluster.kill(third);
    cluster.run(100);
    expect(cluster.input(leader, (core) => core.transferLeadership(leader))).toBe(`${leader} is already the leader`);
    expect(cluster.input(leader, (core) => core.transferLeadership(next))).toBeUndefined();
    expect(cluster.run(2000, () => cluster.leader() === next)).toBe(true);
    for (let height = 5n; height <= 30n; height++) {
      expect(cluster.ask(next, cluster.vote({ height })).kind).toBe('signed');
    }
    // The commitments that the old leader had ready, and forwarded to the others, are of no use to
    // the new one.
    expect(cluster.member(next).events.filter(({ kind }) => kind === 'share-refused')).toEqual([]);
  });

  it('never waits for an empty pool, however fast two sentries ask for votes with extensions', async () => {
    const cluster = await ready(27);
    const leader = cluster.leader() as string;
    const [other, third] = cluster.names.filter((name) => name !== leader) as [string, string];
    cluster.kill(third);
    let slowestMs = 0;
    // Each sentry asks for the next height as soon as it has its answer. So the follower always has
    // a request of its own as well.
    const sentries = [leader, other].map((name) => ({
      name,
      asked: undefined as Asked<Outcome> | undefined,
      height: 0n,
      askedMs: cluster.nowMs,
    }));
    const askNext = () => {
      for (const sentry of sentries) {
        if (sentry.asked !== undefined && sentry.asked.outcome === undefined) continue;
        slowestMs = Math.max(slowestMs, cluster.nowMs - sentry.askedMs);
        // A sentry that is behind continues at the height of the other one, because the rule denies
        // lower heights.
        const height =
          sentry.height === sentries[0]?.height || sentry === sentries[0]
            ? sentry.height + 1n
            : (sentries[0]?.height as bigint);
        const extension = encodeExtensionSignBytes({ height, round: 0, chainId: CHAIN, extension: Uint8Array.of(1) });
        Object.assign(sentry, { height, askedMs: cluster.nowMs });
        sentry.asked = cluster.begin(sentry.name, cluster.vote({ height, type: 'precommit' }), extension);
      }
      return sentries.every(({ height }) => height > 150n);
    };
    expect(cluster.run(30_000, askNext)).toBe(true);

    expect(slowestMs).toBeLessThan(60);
  });

  it('leaves before the rest of the frame that completed it is processed, which happens right after', async () => {
    const cluster = await ready(25);
    const leader = cluster.leader() as string;
    const [signer, third] = cluster.names.filter((name) => name !== leader) as [string, string];
    // The leader's own share is there first, and the third cosigner acknowledges nothing. So one
    // frame completes the answer and the commit.
    cluster.slowDisks.set(signer, 20);
    cluster.partition(leader, third);
    cluster.run(100);
    for (let height = 1n; height <= 3n; height++) {
      const log = () => cluster.core(leader).restorable().raft;
      const asked = cluster.begin(leader, cluster.vote({ height }));
      const intent = log().entries.at(-1)?.index as bigint;
      expect(cluster.run(1000, () => asked.outcome !== undefined)).toBe(true);
      expect(log().hardState.commit).toBeLessThan(intent);
      expect(cluster.run(5, () => log().hardState.commit >= intent)).toBe(true);
    }
  });

  it('does not wait for a member that was silent at the previous signature', async () => {
    const cluster = await ready(22);
    const leader = cluster.leader() as string;
    cluster.ask(leader, cluster.vote({ height: 1n }));
    const [silent] = cluster.names.filter((name) => name !== leader) as [string];
    cluster.tamper = (from, _to, frame) => {
      if (from === silent) frame.shareReplies = [];
    };
    for (let height = 2n; height <= 6n; height++) {
      expect(cluster.ask(leader, cluster.vote({ height })).kind).toBe('signed');
      cluster.run(50);
    }
    const hedges = cluster.member(leader).events.filter(({ kind }) => kind === 'hedged');
    expect(hedges.length).toBeLessThanOrEqual(1);
  });

  it("is not hedged while only the leader's own share is missing: no other signer set has it sooner", async () => {
    const cluster = await ready(24);
    const leader = cluster.leader() as string;
    cluster.slowDisks.set(leader, 150);
    for (let height = 1n; height <= 4n; height++) cluster.ask(leader, cluster.vote({ height }));
    expect(cluster.member(leader).events.filter(({ kind }) => kind === 'hedged')).toEqual([]);
  });

  it("is hedged when a member is silent, even while the leader's own share waits for a slow disk", async () => {
    const cluster = await ready(24, { keepsLeader: true });
    const leader = cluster.leader() as string;
    cluster.slowDisks.set(leader, 150);
    for (let height = 1n; height <= 4n; height++) cluster.ask(leader, cluster.vote({ height }));
    cluster.member(leader).events.length = 0;
    const [first, second] = cluster.names.filter((name) => name !== leader) as [string, string];
    const asked = new Set<string>();
    cluster.tamper = (from, to, frame) => {
      if (from === leader && frame.shareRequests.length > 0) asked.add(to);
      frame.shareReplies = [];
    };
    const vote = cluster.vote({ height: 5n });
    cluster.begin(leader, vote);
    expect(cluster.run(1000, () => cluster.member(leader).events.some(({ kind }) => kind === 'hedged'))).toBe(true);
    const onDisk = foldRecords(cluster.member(leader).disk).raft.entries;
    expect(onDisk.some((entry) => Buffer.from(entry.data).includes(Buffer.from(vote)))).toBe(false);
    expect(cluster.run(100, () => asked.has(first) && asked.has(second))).toBe(true);
  });

  it('is denied for other data at the same HRS, and below the last one', async () => {
    const cluster = await ready(3);
    const leader = cluster.leader() as string;
    cluster.ask(leader, cluster.vote({ height: 7n, block: 1 }));
    cluster.run(200);
    for (const name of cluster.names) {
      expect(cluster.ask(name, cluster.vote({ height: 7n, block: 2 }))).toMatchObject({
        kind: 'denied',
        message: expect.stringContaining('height 7 round 0 prevote'),
      });
      expect(cluster.ask(name, cluster.vote({ height: 6n })).kind).toBe('denied');
    }
    expect(cluster.ask(leader, cluster.vote({ height: 7n, type: 'precommit' })).kind).toBe('signed');
    expect(cluster.ask(leader, cluster.vote({ height: 7n, type: 'prevote', block: 1 })).kind).toBe('signed');
    cluster.assertNoDoubleSign();
  });

  it('goes to one of two sentries that ask for different blocks at once, and the other is denied', async () => {
    const cluster = await ready(4);
    const [a, b] = cluster.names as [string, string];
    const first = cluster.begin(a, cluster.proposal(9n, 1));
    const second = cluster.begin(b, cluster.proposal(9n, 2));
    cluster.run(1000);
    const kinds = [first.outcome?.kind, second.outcome?.kind];
    expect(kinds.sort()).toEqual(['denied', 'signed']);
    cluster.assertNoDoubleSign();
  });

  it('comes with the signature of its extension: the same one again, and a new one for another extension', async () => {
    const cluster = await ready(5);
    const leader = cluster.leader() as string;
    const vote = cluster.vote({ height: 3n, type: 'precommit' });
    const extension = (text: string) =>
      encodeExtensionSignBytes({ height: 3n, round: 0, chainId: CHAIN, extension: new TextEncoder().encode(text) });
    const first = cluster.ask(leader, vote, extension('one'));
    const again = cluster.ask(leader, vote, extension('one'));
    const other = cluster.ask(leader, vote, extension('two'));
    expect(again).toEqual(first);
    if (first.kind !== 'signed' || other.kind !== 'signed') throw new Error('expected signatures');
    expect(other.signature).toEqual(first.signature);
    expect(cluster.verifies(extension('one'), first.extensionSignature as Uint8Array)).toBe(true);
    expect(cluster.verifies(extension('two'), other.extensionSignature as Uint8Array)).toBe(true);
    expect(cluster.ask(leader, cluster.vote({ height: 4n }), extension('one')).kind).toBe('denied');
  });

  it('is denied for an absurd height or round, and the message names the limit', async () => {
    const cluster = await ready(6, { chainHeight: 999_999n });
    const leader = cluster.leader() as string;
    expect(cluster.ask(leader, cluster.vote({ height: 1_000_000n })).kind).toBe('signed');
    expect(cluster.ask(leader, cluster.vote({ height: 1_000_900n }))).toMatchObject({
      kind: 'denied',
      code: 'HEIGHT_TOO_HIGH',
      message: expect.stringMatching(
        /^height 1000900 is above 10001[0-9]{2}, .* quorumsign state allow-jump chain-1 --to 1000900 on every/,
      ),
    });
    expect(cluster.ask(leader, cluster.vote({ height: 1_000_001n, round: 1001 }))).toMatchObject({
      kind: 'denied',
      message: expect.stringContaining('roundMax'),
    });
    expect(cluster.ask(leader, cluster.vote({ height: 1_000_001n })).kind).toBe('signed');
  });
});

describe('raw bytes', () => {
  const bytes = encodeCelestiaRawBytes({ chainId: CHAIN, rawBytes: Uint8Array.of(1, 2, 3), uniqueId: 'fibre-1' });
  const policy = { celestia: ['fibre'] };

  async function withPolicy(seed: number, names: readonly number[]): Promise<CoreCluster> {
    const cluster = await ready(seed);
    for (const at of names) cluster.rawBytes.set(cluster.names[at] as string, policy);
    cluster.restartAll();
    expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
    cluster.run(300);
    return cluster;
  }

  it('are signed through any cosigner, and again with the same signature', async () => {
    const cluster = await withPolicy(51, [0, 1, 2]);
    for (const name of cluster.names) {
      const outcome = cluster.askRaw(name, 'celestia', bytes);
      if (outcome.kind !== 'signed') throw new Error(outcome.kind);
      expect(cluster.verifies(bytes, outcome.signature)).toBe(true);
      expect(cluster.askRaw(name, 'celestia', bytes)).toEqual(outcome);
    }
  });

  it('need no leader: two cosigners are enough while the third is dead', async () => {
    const cluster = await withPolicy(52, [0, 1, 2]);
    cluster.kill(cluster.leader() as string);
    const [name] = cluster.members.filter((each) => each.core !== undefined);
    expect(cluster.askRaw(name?.name as string, 'celestia', bytes).kind).toBe('signed');
  });

  it('are denied if they are off, and given up if too few cosigners have them on', async () => {
    const cluster = await withPolicy(53, [0]);
    expect(cluster.askRaw(cluster.names[1] as string, 'celestia', bytes)).toMatchObject({ kind: 'denied' });
    expect(cluster.askRaw(cluster.names[0] as string, 'celestia', bytes)).toMatchObject({
      kind: 'gave-up',
      reason: expect.stringContaining('raw bytes'),
    });
  });

  it('are signed by the honest cosigners if one sends bad shares, and that one is named', async () => {
    const cluster = await withPolicy(54, [0, 1, 2]);
    const [asked, liar] = cluster.names as [string, string];
    cluster.tamper = (from, _to, frame) => {
      if (from !== liar) return;
      for (const share of frame.shareReplies.flatMap((reply) => reply.shares)) share.fill(7);
    };
    for (let i = 0; i < 8; i++) {
      const other = encodeCelestiaRawBytes({ chainId: CHAIN, rawBytes: Uint8Array.of(i), uniqueId: 'fibre-1' });
      expect(cluster.askRaw(asked, 'celestia', other).kind).toBe('signed');
    }
    const named = cluster.member(asked).events.filter((event) => event.kind === 'bad-share');
    for (const event of named) expect(event).toMatchObject({ culprits: [liar] });
    expect(named.length).toBeGreaterThan(0);
  });

  it('are signed once for several requests at the same time', async () => {
    const cluster = await withPolicy(55, [0, 1, 2]);
    const name = cluster.names[0] as string;
    const ask = () => cluster.beginRaw(name, 'celestia', bytes);
    const [withdrawn, second, third] = [ask(), ask(), ask()];
    withdrawn.withdraw();
    cluster.run(1000, () => second.outcome !== undefined && third.outcome !== undefined);
    expect(second.outcome).toMatchObject({ kind: 'signed' });
    expect(third.outcome).toEqual(second.outcome);
    expect(withdrawn.outcome).toBeUndefined();
  });
});

describe('a chain that is set while running', () => {
  const other = 'chain-2';
  const floor = (height: bigint): MarkRecord => ({
    height,
    round: 2 ** 31 - 1,
    step: 'precommit',
    signBytes: undefined,
    chainId: other,
    timeMs: 0,
  });
  const setAll = (cluster: CoreCluster, floored?: MarkRecord) => {
    for (const name of cluster.names) {
      cluster.input(name, (core) =>
        core.setChain({ ...(cluster.chains.get(name) as CoreChain), chainId: other }, floored),
      );
    }
    cluster.run(200);
  };

  it('signs, beside the others', async () => {
    const cluster = await ready(61);
    const vote = cluster.vote({ height: 1n, chainId: other });
    expect(cluster.ask(cluster.names[0] as string, vote).kind).toBe('denied');
    setAll(cluster);
    expect(cluster.ask(cluster.names[1] as string, vote).kind).toBe('signed');
    expect(cluster.ask(cluster.names[1] as string, cluster.vote({ height: 4n })).kind).toBe('signed');
  });

  it.each([
    [true, 'signed'],
    [false, 'denied'],
  ])('begins at any height only if its key is known never to have signed: %s', async (neverSigned, kind) => {
    const cluster = await ready(65);
    for (const name of cluster.names)
      cluster.input(name, (core) =>
        core.setChain({ ...(cluster.chains.get(name) as CoreChain), chainId: other, neverSigned }),
      );
    cluster.run(200);
    expect(cluster.ask('c1', cluster.vote({ height: 1000n, chainId: other })).kind).toBe(kind);
  });

  it('signs nothing at or below its floor, which is on disk', async () => {
    const cluster = await ready(62);
    setAll(cluster, floor(100n));
    for (const name of cluster.names) {
      expect(foldRecords(cluster.member(name).disk).marks).toContainEqual(floor(100n));
    }
    const ask = (height: bigint) => cluster.ask(cluster.names[0] as string, cluster.vote({ height, chainId: other }));
    expect(ask(100n).kind).toBe('denied');
    expect(ask(101n).kind).toBe('signed');
    setAll(cluster, floor(50n));
    expect(ask(102n).kind).toBe('signed');
    setAll(cluster, floor(110n));
    expect(ask(110n).kind).toBe('denied');
    expect(ask(111n).kind).toBe('signed');
  });

  it('keeps its key: another one is refused', async () => {
    const cluster = await ready(63);
    const [name] = cluster.names as [string];
    const chain = cluster.chains.get(name) as CoreChain;
    const group = { ...chain.group, groupKey: new Uint8Array(32) };
    expect(() => cluster.input(name, (core) => core.setChain({ ...chain, group }))).toThrow(
      /already signs with another key/,
    );
  });

  it('takes its new limits at once', async () => {
    const cluster = await ready(64, { chainHeight: 0n });
    cluster.ask(cluster.names[0] as string, cluster.vote({ height: 5n }));
    const far = cluster.vote({ height: 5000n });
    expect(cluster.ask(cluster.names[0] as string, far).kind).toBe('denied');
    for (const name of cluster.names) {
      const chain = cluster.chains.get(name) as CoreChain;
      cluster.input(name, (core) => core.setChain({ ...chain, limits: { ...chain.limits, heightJump: 10_000 } }));
    }
    expect(cluster.ask(cluster.names[0] as string, far).kind).toBe('signed');
  });
});

describe('durable before answered', () => {
  it('a leader with a slow disk answers only when its own entry is on disk, even if others made the shares', async () => {
    const cluster = await ready(7, { keepsLeader: true });
    const leader = cluster.leader() as string;
    cluster.ask(leader, cluster.vote({ height: 1n }));
    cluster.run(100);
    // So slow that the signer set of the two others is asked too, which comes last.
    cluster.slowDisks.set(leader, 1200);
    const vote = cluster.vote({ height: 2n });
    const before = cluster.nowMs;
    const asked = cluster.begin(leader, vote);
    expect(cluster.run(2500, () => asked.outcome !== undefined)).toBe(true);
    expect(asked.outcome?.kind).toBe('signed');
    expect(cluster.nowMs - before).toBeGreaterThan(1200);
    expect(cluster.member(leader).events.some((event) => event.kind === 'hedged')).toBe(true);
    const onDisk = foldRecords(cluster.member(leader).disk).raft.entries;
    expect(onDisk.some((entry) => Buffer.from(entry.data).includes(Buffer.from(vote)))).toBe(true);
  });

  it('a leader waits for its own entry even if its disk once had as many entries, which were then cut off', async () => {
    const cluster = await ready(23, { keepsLeader: true });
    const old = cluster.leader() as string;
    cluster.ask(old, cluster.vote({ height: 1n }));
    cluster.run(100);
    const others = cluster.names.filter((name) => name !== old);
    for (const other of others) cluster.partition(old, other);
    // Nobody answers these requests, and their node gives up. They fill its log, and its disk.
    for (let height = 2n; height <= 20n; height++) {
      const asked = cluster.begin(old, cluster.vote({ height }));
      cluster.run(2);
      asked.withdraw();
    }
    const tail = foldRecords(cluster.member(old).disk).raft.entries.at(-1)?.index as bigint;
    expect(cluster.run(3000, () => others.includes(cluster.leader() as string))).toBe(true);
    cluster.heal();
    const next = cluster.leader() as string;
    expect(cluster.ask(next, cluster.vote({ height: 30n })).kind).toBe('signed');
    cluster.run(200);
    expect(cluster.input(next, (core) => core.transferLeadership(old))).toBeUndefined();
    expect(cluster.run(2000, () => cluster.leader() === old)).toBe(true);
    cluster.run(100);
    const entries = foldRecords(cluster.member(old).disk).raft.entries;
    expect(entries.at(-1)?.index as bigint).toBeLessThan(tail);
    cluster.slowDisks.set(old, 1200);
    const vote = cluster.vote({ height: 31n });
    const asked = cluster.begin(old, vote);
    expect(cluster.run(2500, () => asked.outcome !== undefined)).toBe(true);
    expect(asked.outcome?.kind).toBe('signed');
    const onDisk = foldRecords(cluster.member(old).disk).raft.entries;
    expect(onDisk.some((entry) => Buffer.from(entry.data).includes(Buffer.from(vote)))).toBe(true);
  });
});

describe('a threshold of half or less', () => {
  it('is refused: two messages could each reach it', async () => {
    await expect(CoreCluster.create({ seed: 8, members: 4, threshold: 2 })).rejects.toThrow(
      /expected a threshold above half of 4/,
    );
    await expect(CoreCluster.create({ seed: 8, members: 2, threshold: 1 })).rejects.toThrow(
      /expected a threshold above half of 2/,
    );
  });
});

describe('losses', () => {
  it('a killed leader only delays the request, and earlier votes still get their signature', async () => {
    const cluster = await ready(10);
    const leader = cluster.leader() as string;
    const other = follower(cluster);
    const first = cluster.ask(other, cluster.vote({ height: 1n }));
    cluster.run(100);
    const asked = cluster.begin(other, cluster.vote({ height: 2n }));
    cluster.kill(leader);
    const before = cluster.nowMs;
    expect(cluster.run(2500, () => asked.outcome !== undefined)).toBe(true);
    expect(asked.outcome?.kind).toBe('signed');
    expect(cluster.nowMs - before).toBeLessThan(500);
    expect(cluster.ask(other, cluster.vote({ height: 1n, seconds: 77n }))).toMatchObject({ kind: first.kind });
    cluster.assertNoDoubleSign();
  });

  it('a killed follower is replaced within the same request', async () => {
    const cluster = await ready(11);
    const leader = cluster.leader() as string;
    cluster.ask(leader, cluster.vote({ height: 1n }));
    const asked = cluster.begin(leader, cluster.vote({ height: 2n }));
    cluster.kill(follower(cluster));
    expect(cluster.run(1000, () => asked.outcome !== undefined)).toBe(true);
    expect(asked.outcome?.kind).toBe('signed');
  });

  it('without a quorum a request is held to its deadline and then given up, never denied', async () => {
    const cluster = await ready(12);
    const leader = cluster.leader() as string;
    for (const name of cluster.names) if (name !== leader) cluster.kill(name);
    const outcome = cluster.ask(leader, cluster.vote({ height: 1n }), undefined, 4000);
    expect(outcome.kind).toBe('gave-up');
    for (const name of cluster.names) if (name !== leader) cluster.start(name);
    cluster.run(2000, () => cluster.leader() !== undefined);
    expect(cluster.ask(cluster.leader() as string, cluster.vote({ height: 1n })).kind).toBe('signed');
    cluster.assertNoDoubleSign();
  });

  it('a cluster goes on after a restart of all cosigners, and remembers its signatures', async () => {
    const cluster = await ready(13);
    const signed = cluster.ask(cluster.leader() as string, cluster.vote({ height: 5n }));
    cluster.run(200);
    for (const name of cluster.names) cluster.kill(name);
    for (const name of cluster.names) cluster.start(name);
    expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
    const leader = cluster.leader() as string;
    expect(cluster.ask(leader, cluster.vote({ height: 5n, seconds: 40n }))).toEqual(signed);
    expect(cluster.ask(leader, cluster.vote({ height: 5n, block: 2 })).kind).toBe('denied');
    expect(cluster.ask(leader, cluster.vote({ height: 6n })).kind).toBe('signed');
  });

  it('the majority side of a partition signs', async () => {
    const cluster = await ready(14);
    const leader = cluster.leader() as string;
    for (const name of cluster.names) if (name !== leader) cluster.partition(leader, name);
    const other = follower(cluster);
    expect(cluster.ask(other, cluster.vote({ height: 1n })).kind).toBe('signed');
    cluster.heal();
    cluster.run(1000);
    expect(cluster.ask(leader, cluster.vote({ height: 2n })).kind).toBe('signed');
    cluster.assertNoDoubleSign();
  });
});

describe('margin', () => {
  it('the sender of a bad share is named and left out, and the request is still answered', async () => {
    const cluster = await ready(20);
    const leader = cluster.leader() as string;
    const margin = cluster.names.filter((name) => name !== leader).slice(0, 1);
    cluster.tamper = (from, _to, frame) => {
      if (!margin.includes(from)) return;
      for (const reply of frame.shareReplies) for (const share of reply.shares) share[0] = (share[0] ?? 0) ^ 1;
    };
    for (let height = 1n; height <= 5n; height++) {
      expect(cluster.ask(leader, cluster.vote({ height })).kind).toBe('signed');
    }
    const bad = cluster.member(leader).events.filter((event) => event.kind === 'bad-share');
    expect(bad.length).toBeGreaterThan(0);
    expect(bad.every((event) => event.kind === 'bad-share' && event.culprits.join() === margin.join())).toBe(true);
  });
});

const SEEDS = [...Array.from({ length: 30 }, (_, at) => 100 + at), 249];
it.each(SEEDS)('schedule %i never signs two messages at one HRS, and answers everything once faults end', schedule);

async function schedule(seed: number): Promise<void> {
  const [members, threshold] = seed % 3 === 0 ? [4, 3] : seed % 3 === 1 ? [5, 3] : [3, 2];
  const cluster = await CoreCluster.create({ seed, members, threshold, delayMs: 5 });
  let height = 1n;
  for (let step = 0; step < 60; step++) {
    const name = cluster.names[cluster.random(cluster.names.length)] as string;
    const up = cluster.member(name).core !== undefined;
    switch (cluster.random(8)) {
      case 0:
        if (up) cluster.kill(name);
        break;
      case 1:
      case 2:
        for (const each of cluster.names) if (cluster.member(each).core === undefined) cluster.start(each);
        break;
      case 3: {
        const other = cluster.names[cluster.random(cluster.names.length)] as string;
        if (other !== name) cluster.partition(name, other);
        break;
      }
      case 4:
        cluster.heal();
        break;
      default:
        if (cluster.random(2) === 0) height++;
        for (const each of cluster.names) {
          if (cluster.member(each).core === undefined || cluster.random(2) === 0) continue;
          const bytes = cluster.vote({ height, block: 1 + cluster.random(2), seconds: BigInt(cluster.random(3)) });
          cluster.begin(each, bytes);
        }
    }
    cluster.run(cluster.random(150));
    cluster.assertNoDoubleSign();
  }
  cluster.heal();
  for (const each of cluster.names) if (cluster.member(each).core === undefined) cluster.start(each);
  cluster.heal();
  cluster.run(6000, () => cluster.leader() !== undefined);
  cluster.run(300);
  // A candidate that was cut off may be deposing the leader just now. Any member holds a vote until the next one leads.
  const last = cluster.ask('c1', cluster.vote({ height: height + 1n }));
  if (last.kind !== 'signed') throw new Error(`a new height was not signed: ${JSON.stringify(last)}`);
  cluster.assertNoDoubleSign();
}

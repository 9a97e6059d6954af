import { describe, expect, it } from 'vitest';
import { CoreCluster } from './core-cluster.js';
import { startAnew } from './first-store.js';

async function running(seed: number, options: { members?: number; threshold?: number } = {}): Promise<CoreCluster> {
  const cluster = await CoreCluster.create({ seed, ...options });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  for (let height = 1n; height <= 10n; height++) cluster.ask(cluster.leader() as string, cluster.vote({ height }));
  cluster.run(500);
  return cluster;
}

/** Restarts a follower on the disk that it had two votes ago. @returns its name */
function rollBack(cluster: CoreCluster): string {
  const name = cluster.names.find((each) => each !== cluster.leader()) as string;
  const member = cluster.member(name);
  const [disk, batches] = [[...member.disk], member.batches];
  for (let height = 11n; height <= 12n; height++) cluster.ask(cluster.leader() as string, cluster.vote({ height }));
  cluster.run(500);
  cluster.kill(name);
  cluster.run(20);
  [member.disk, member.batches] = [disk, batches];
  cluster.start(name);
  return name;
}

describe('a cosigner that comes back on an older disk', () => {
  it('is refused by the others, and stops when any one peer proves that the disk is older', async () => {
    const cluster = await running(1);
    const name = rollBack(cluster);
    expect(cluster.run(1000, () => cluster.member(name).stopped !== undefined)).toBe(true);
    expect(cluster.member(name).stopped).toMatch(/older than it was.*members change --renew c\d --out change.json/s);
    const [other] = cluster.names.filter((each) => each !== name) as [string];
    expect(cluster.run(1000, () => cluster.core(other).status().fenced.includes(name))).toBe(true);
    expect(cluster.core(other).status().connected).not.toContain(name);
  });

  it('is noticed even if all cosigners were restarted before', async () => {
    const cluster = await running(2);
    for (const each of cluster.names) {
      cluster.kill(each);
      cluster.run(20);
      cluster.start(each);
      cluster.run(1500, () => cluster.leader() !== undefined);
    }
    const name = rollBack(cluster);
    expect(cluster.run(1000, () => cluster.member(name).stopped !== undefined)).toBe(true);
  });
});

describe('an honest cosigner', () => {
  it('is not stopped by one liar that claims to remember more', async () => {
    const cluster = await running(6, { members: 4, threshold: 3 });
    const [liar, victim] = ['c4', 'c1'];
    cluster.tamper = (from, to, frame) => {
      if (from !== liar || to !== victim || frame.remembered === undefined) return;
      if (frame.remembered.position !== undefined) frame.remembered.position.batches += 1000n;
    };
    cluster.kill(victim);
    cluster.run(50);
    cluster.start(victim);
    cluster.run(2000);
    expect(cluster.member(victim).stopped).toBeUndefined();
    expect(cluster.ask(victim, cluster.vote({ height: 20n })).kind).toBe('signed');
  });

  it('comes back after every kind of restart', async () => {
    const cluster = await running(7);
    for (let round = 0; round < 12; round++) {
      const name = cluster.names[round % 3] as string;
      cluster.kill(name);
      cluster.run(round * 7);
      cluster.start(name);
      expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
      const vote = cluster.vote({ height: 20n + BigInt(round) });
      expect(cluster.ask(cluster.leader() as string, vote).kind).toBe('signed');
    }
    expect(cluster.members.map(({ stopped }) => stopped)).toEqual([undefined, undefined, undefined]);
    expect(cluster.members.flatMap(({ events }) => events.filter(({ kind }) => kind === 'fenced'))).toEqual([]);
  });
});

describe('a first store', () => {
  it('takes part when a whole cluster begins with empty volumes', async () => {
    const cluster = await CoreCluster.create({ seed: 8 });
    for (const name of cluster.names) cluster.kill(name);
    cluster.run(50);
    for (const name of cluster.names) startAnew(cluster, name, 5n);
    expect(cluster.run(5000, () => cluster.leader() !== undefined)).toBe(true);
    expect(cluster.names.map((name) => cluster.core(name).status().isJoining)).toEqual([false, false, false]);
    expect(cluster.ask('c1', cluster.vote({ height: 6n })).kind).toBe('signed');
  });

  it('waits until the last of the others has started', async () => {
    const cluster = await CoreCluster.create({ seed: 9 });
    for (const name of cluster.names) cluster.kill(name);
    cluster.run(50);
    for (const name of ['c1', 'c2']) startAnew(cluster, name, 5n);
    cluster.run(4000);
    expect(cluster.leader()).toBeUndefined();
    expect(cluster.member('c1').events).toContainEqual({ kind: 'waits', others: ['c3'], isRecovered: false });
    startAnew(cluster, 'c3', 5n);
    expect(cluster.run(5000, () => cluster.leader() !== undefined)).toBe(true);
  });

  it('is refused if a peer remembers an earlier one', async () => {
    const cluster = await running(10);
    const name = cluster.names.find((each) => each !== cluster.leader()) as string;
    startAnew(cluster, name, 12n);
    expect(cluster.run(2000, () => cluster.member(name).stopped !== undefined)).toBe(true);
    expect(cluster.member(name).stopped).toMatch(/remembers another store of this cosigner/);
  });

  it('is refused for good, however often and in whatever order the cosigners are restarted', async () => {
    const cluster = await running(11);
    const name = cluster.names.find((each) => each !== cluster.leader()) as string;
    for (let start = 0; start < 40; start++) {
      // Now and then the volume is emptied again.
      if (start % 5 === 0) startAnew(cluster, name, 12n);
      else {
        cluster.kill(name);
        cluster.member(name).stopped = undefined;
        cluster.start(name);
      }
      const other = cluster.names.filter((each) => each !== name)[start % 2] as string;
      if (start % 3 === 0) cluster.kill(other);
      cluster.run(400);
      if (start % 3 === 0) cluster.start(other);
      cluster.run(400);
      expect(cluster.member(name).stopped, `start ${start}`).toMatch(/^FENCED/);
      expect(cluster.core(name).status().isJoining).toBe(true);
    }
    expect(cluster.run(2000, () => cluster.leader() !== undefined)).toBe(true);
    expect(cluster.ask(cluster.leader() as string, cluster.vote({ height: 20n })).kind).toBe('signed');
  });
});

it('a store that was refused once stays refused when its cosigner can reach no other', async () => {
  const cluster = await running(12);
  const name = rollBack(cluster);
  expect(cluster.run(1000, () => cluster.member(name).stopped !== undefined)).toBe(true);
  cluster.run(100);
  cluster.kill(name);
  cluster.member(name).stopped = undefined;
  for (const other of cluster.names.filter((each) => each !== name)) cluster.partition(name, other);
  cluster.start(name);
  expect(cluster.run(1000, () => cluster.member(name).stopped !== undefined)).toBe(true);
  expect(cluster.member(name).stopped).toMatch(/^FENCED: .*older than it was/);
});

it('a share that waits for the disk stays there when another cosigner proves that this disk was put back', async () => {
  const cluster = await CoreCluster.create({ seed: 2 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  for (let height = 1n; height <= 10n; height++) cluster.ask(cluster.leader() as string, cluster.vote({ height }));
  cluster.run(500);
  const leader = cluster.leader() as string;
  const [name, knows] = cluster.names.filter((each) => each !== leader) as [string, string];
  const member = cluster.member(name);
  const [disk, batches] = [[...member.disk], member.batches];
  // While the leader is away, the two others sign. So only `knows` remembers the batches since.
  cluster.kill(leader);
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  for (let height = 11n; height <= 14n; height++)
    expect(cluster.ask(cluster.leader() as string, cluster.vote({ height, block: 1 })).kind).toBe('signed');
  cluster.run(500);
  cluster.kill(name);
  cluster.kill(knows);
  cluster.run(20);
  [member.disk, member.batches] = [disk, batches];
  cluster.slowDisks.set(name, 400);
  cluster.partition(name, knows);
  cluster.partition(leader, knows);
  cluster.start(name);
  cluster.start(leader);
  expect(cluster.run(8000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(1500);
  if (cluster.leader() === name) cluster.input(name, (core) => core.transferLeadership(leader));
  expect(cluster.run(8000, () => cluster.leader() === leader)).toBe(true);
  cluster.run(1000);
  const asked = cluster.begin(leader, cluster.vote({ height: 14n, block: 2 }));
  // The request has arrived, and the disk takes 400 ms.
  cluster.run(20);
  cluster.cut.delete([name, knows].sort().join('-'));
  cluster.start(knows);
  expect(cluster.run(300, () => member.stopped !== undefined || cluster.core(name).status().isJoining)).toBe(true);
  const refused: string[] = [];
  cluster.tamper = (from, _, frame) => {
    if (from !== name) return;
    expect(frame.shareReplies.flatMap(({ shares }) => shares)).toEqual([]);
    refused.push(...frame.shareReplies.map((reply) => reply.refused));
  };
  cluster.run(2000);
  expect(refused).toContain('not admitted by the others yet');
  expect(asked.outcome?.kind).not.toBe('signed');
});

/** Whole clusters with one node and 1 s blocks, by a virtual clock. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { ClusterView } from '../../src/signing/cluster/cluster-view.js';
import { CHAIN, CoreCluster } from '../core-cluster.js';

const HANGS_MS = 1e9;

async function voting() {
  const cluster = await CoreCluster.create({ seed: 4 });
  cluster.restartAll();
  cluster.run(1000);
  const leader = cluster.leader() as string;
  const [first, second] = cluster.names.filter((name) => name !== leader) as [string, string];
  let height = 0n;
  /** @returns for each block: `.` signed at once, `s` signed slowly, `X` not signed */
  const blocks = (through: string, count: number) =>
    Array.from({ length: count }, () => {
      const sinceMs = cluster.nowMs;
      const asked = cluster.begin(through, cluster.vote({ height: ++height }), undefined, 'node');
      cluster.run(3000, () => asked.outcome !== undefined);
      const tookMs = cluster.nowMs - sinceMs;
      cluster.run(Math.max(0, 1000 - tookMs));
      return asked.outcome?.kind !== 'signed' ? 'X' : tookMs < 100 ? '.' : 's';
    }).join('');
  expect(blocks(leader, 5)).toBe('.....');
  const status = (name: string) => cluster.core(name).status();
  return { cluster, leader, first, second, blocks, status };
}

it('a leader whose disk hangs gives up the lead without waiting for its disk', async () => {
  const { cluster, leader, first, blocks, status } = await voting();
  cluster.slowDisks.set(leader, HANGS_MS);
  // The others are told nothing, so the move is the leader's own.
  cluster.tamper = (_from, _to, { pulse }) => pulse && Object.assign(pulse, { diskMs: 1 });
  expect(blocks(leader, 4)).toBe('s...');
  expect(status(leader).role).toBe('follower');
  expect(blocks(first, 2)).toBe('..');
});

it('the others take over from a leader that sends heartbeats and answers nothing', async () => {
  const { cluster, leader, second, blocks, status } = await voting();
  cluster.tamper = (_from, to, frame) => to === leader && frame.forwardRequests.splice(0);
  expect(blocks(second, 4)).toBe('s...');
  expect(status(second).sick).toMatchObject([{ name: leader, cause: 'silent' }]);
});

it('the lead follows the node only to a cosigner that answers', async () => {
  const { cluster, leader, second, blocks, status } = await voting();
  const { term } = status(leader);
  cluster.tamper = (from, _to, frame) =>
    from === second && Object.assign(frame, { shareRequests: [], shareReplies: [], forwardReplies: [] });
  expect(blocks(second, 25)).not.toContain('X');
  expect(status(leader)).toMatchObject({ role: 'leader', term });
  cluster.tamper = undefined;
  expect(blocks(second, 20)).toBe('.'.repeat(20));
  expect(status(second).role).toBe('leader');
});

it.each([200, 700, 1500])('a cluster whose disks are all slow signs on without elections: %i ms', async (ms) => {
  const { cluster, leader, blocks, status } = await voting();
  const { term } = status(leader);
  for (const name of cluster.names) cluster.slowDisks.set(name, ms);
  expect(blocks(leader, 15)).toBe('s'.repeat(15));
  for (const name of cluster.names) expect(status(name)).toMatchObject({ term, sick: [] });
});

it('a sick member that is needed for t stays in use', async () => {
  const { cluster, leader, first, blocks, status } = await voting();
  cluster.slowDisks.set(first, 700);
  blocks(leader, 3);
  expect(status(first).sick).toMatchObject([{ name: first, needed: false }]);
  cluster.kill(leader);
  // Until the reset arrives, it rightly takes the leader for a stand-in.
  cluster.run(1);
  expect(blocks(first, 2)).toMatch(/s$/);
  const { term, sick } = status(first);
  expect(sick).toMatchObject([{ name: first, needed: true }]);
  expect(blocks(first, 12)).toBe('s'.repeat(12));
  expect([status(first).term, cluster.member(first).passed]).toEqual([term, []]);
});

it('a member that recovers is used again', async () => {
  const { cluster, leader, first, blocks, status } = await voting();
  cluster.slowDisks.set(leader, 20_000);
  blocks(first, 1);
  cluster.slowDisks.clear();
  blocks(first, 15);
  expect(status(first).sick).toMatchObject([{ name: leader, cause: 'disk', lasting: true }]);
  expect(blocks(leader, 35)).toBe('.'.repeat(35));
  expect(status(first)).toMatchObject({ leader, sick: [] });
});

it('a late write is never taken for a finished one', async () => {
  const { cluster, leader, first, second, blocks, status } = await voting();
  cluster.kill(second);
  cluster.slowDisks.set(first, 15_000);
  const [{ mark }] = status(first).chains;
  expect(blocks(leader, 1)).toBe('X');
  cluster.slowDisks.clear();
  expect(blocks(leader, 4)).toBe('XXXX');
  expect(status(first).chains[0].mark).toEqual(mark);
  cluster.run(8000);
  expect(blocks(leader, 2)).toBe('..');
  cluster.assertNoDoubleSign();
});

it('nothing piles up behind a write that hangs, and its member still finds the next leader', async () => {
  const { cluster, leader, first, second, blocks } = await voting();
  cluster.slowDisks.set(first, HANGS_MS);
  blocks(leader, 12);
  const { entries } = cluster.core(first).restorable().raft;
  cluster.input(leader, (core) => core.transferLeadership(second));
  cluster.run(300);
  expect(blocks(first, 3)).toBe('...');
  expect(cluster.core(first).restorable().raft.entries).toEqual(entries);
});

it('a disk that hangs is found while no chain is asked', async () => {
  const { cluster, first, status } = await voting();
  cluster.run(3000);
  cluster.slowDisks.set(first, HANGS_MS);
  cluster.run(17_000);
  for (const name of cluster.names)
    expect(status(name).sick).toMatchObject([{ name: first, cause: 'disk', lasting: true }]);
});

it('a sick member gives up its nodes, and ever more rarely if they come back', async () => {
  const { cluster, leader, blocks } = await voting();
  cluster.slowDisks.set(leader, 700);
  blocks(leader, 2);
  expect(cluster.member(leader).passed).toEqual(['node']);
  blocks(leader, 40);
  expect(cluster.member(leader).passed).toHaveLength(3);
});

it('a cosigner that starts alone writes nothing, so an old disk cannot catch up with the fence', async () => {
  const { cluster, first, status } = await voting();
  for (const name of cluster.names) cluster.kill(name);
  cluster.start(first);
  cluster.run(1000);
  const { batches } = status(first).position;
  cluster.run(20_000);
  expect(status(first).position.batches).toBe(batches);
});

it('the lead is not handed to a member that stays sick', async () => {
  const { cluster, leader, first, blocks } = await voting();
  cluster.slowDisks.set(first, HANGS_MS);
  blocks(leader, 13);
  expect(cluster.core(leader).transferLeadership(first)).toContain(`${first} is sick (disk)`);
});

it('a new sickness begins with the short pauses again', async () => {
  const { cluster, leader, blocks } = await voting();
  for (const _ of [1, 2]) {
    cluster.slowDisks.set(leader, 700);
    blocks(leader, 12);
    cluster.slowDisks.clear();
    blocks(leader, 70);
  }
  expect(cluster.member(leader).passed).toHaveLength(6);
});

it('a request that is given up names a sick member, without a look at the other chains', async () => {
  const { cluster, leader, first, second, blocks } = await voting();
  cluster.slowDisks.set(first, HANGS_MS);
  blocks(leader, 3);
  cluster.kill(second);
  // Under overload each chain's request is given up, so the work would grow with the square of the chains.
  const scans = vi.spyOn(ClusterView.prototype, 'sick');
  onTestFinished(() => scans.mockRestore());
  const outcome = cluster.ask(leader, cluster.vote({ height: 9n }));
  expect(outcome).toMatchObject({ kind: 'gave-up', reason: expect.stringContaining(`${first} is sick (disk)`) });
  expect(scans).not.toHaveBeenCalled();
});

const withoutAnswers = (name: string) => (from: string, _to: string, frame: object) =>
  from === name && Object.assign(frame, { shareRequests: [], shareReplies: [], forwardReplies: [] });

it.each(['first', 'second'] as const)('a mute follower is named until it answers, at no cost: %s', async (which) => {
  const { cluster, leader, blocks, status, [which]: mute } = await voting();
  cluster.tamper = withoutAnswers(mute);
  expect(blocks(leader, 28)).toBe('.'.repeat(28));
  expect(status(leader).sick).toMatchObject([{ name: mute, cause: 'mute', lasting: true, needed: false }]);
  expect(status(leader).signers?.healthy).not.toContain(mute);
  cluster.tamper = undefined;
  expect(blocks(leader, 15)).toBe('.'.repeat(15));
  for (const name of cluster.names) expect(status(name).sick).toEqual([]);
});

it.each<[string, (cluster: CoreCluster, follower: string, leader: string) => void]>([
  ['is far', (cluster) => Object.assign(cluster, { apartMs: 200 })],
  ['has a disk that hangs', (cluster, follower) => cluster.slowDisks.set(follower, HANGS_MS)],
  ['refuses all', (cluster, follower) => cluster.input(follower, (core) => core.closeEpoch('00', () => {}))],
  ['lacks the chain', (cluster, follower) => cluster.input(follower, (core) => core.removeChain(CHAIN))],
  [
    'has not read its frames',
    (cluster, follower) => {
      cluster.isFull = (_from, to) => to === follower;
    },
  ],
  [
    'gets no request from its leader',
    (cluster, _, leader) => Object.assign(cluster, { tamper: withoutAnswers(leader) }),
  ],
])('a follower is not called mute if it %s', async (_, strike) => {
  const { cluster, leader, second, status } = await voting();
  strike(cluster, second, leader);
  for (let seconds = 0; seconds < 30; seconds++) {
    cluster.run(1000);
    expect(cluster.names.flatMap((name) => status(name).sick?.map(({ cause }) => cause))).not.toContain('mute');
  }
});

it('a mute follower is no stand-in for a slow leader', async () => {
  const { cluster, leader, second, blocks, status } = await voting();
  cluster.tamper = withoutAnswers(second);
  blocks(leader, 18);
  cluster.slowDisks.set(leader, 700);
  blocks(leader, 4);
  expect(cluster.member(leader).passed).toEqual([]);
  expect(status(second).role).toBe('follower');
});

it.each([
  ['gets no CPU time steps aside', false],
  ['is behind with its own work stays, however few votes that signs', true],
])('a leader that %s', async (_, isWorking) => {
  const { cluster, leader, status } = await voting();
  if (isWorking) cluster.working.add(leader);
  const member = cluster.member(leader);
  const { run } = member;
  for (let stall = 0; stall < 20; stall++) {
    const unread: Parameters<typeof run>[0][] = [];
    member.run = (input) => void unread.push(input);
    cluster.run(230);
    member.run = run;
    for (const input of unread) run(input);
    cluster.run(10);
  }
  const sick = isWorking ? [] : [{ name: leader, cause: 'cpu' }];
  for (const name of cluster.names) expect(status(name).sick).toMatchObject(sick);
  expect([status(leader).role === 'leader', member.passed.length === 0]).toEqual([isWorking, isWorking]);
});

it('work excuses no slow disk', async () => {
  const { cluster, leader, blocks, status } = await voting();
  cluster.working.add(leader);
  cluster.slowDisks.set(leader, 700);
  blocks(leader, 3);
  expect(status(leader)).toMatchObject({ role: 'follower', sick: [{ name: leader, cause: 'disk' }] });
});

it.each([
  ['is cut off lets its node go as soon as an idle one', true],
  ['gets pulses, but no echo in time, keeps its node', false],
])('a busy leader that %s', async (_, isCutOff) => {
  const { cluster, leader, blocks } = await voting();
  for (const name of cluster.names) cluster.working.add(name);
  blocks(leader, 2);
  if (isCutOff) cluster.isFull = (from, to) => from === leader || to === leader;
  cluster.tamper = (_from, _to, frame) => {
    if (frame.pulse) frame.pulse.echoMs = undefined;
    frame.shareReplies = [];
  };
  cluster.begin(leader, cluster.vote({ height: 8n }), undefined, 'node');
  cluster.run(850);
  expect(cluster.member(leader).passed.length > 0).toBe(isCutOff);
});

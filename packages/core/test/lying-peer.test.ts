/**
 * What a member that lies, or is only half configured, can send without being the leader. The
 * others must go on.
 */

import { FRAME_BYTES_MAX as TRANSPORT_BYTES_MAX } from '@quorumsign/net/peer';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Frame, Refusal } from '../src/gen/cosigner/cosigner.js';
import { FIRST_EPOCH } from '../src/signing/epoch.js';
import { ENTRY_BYTES_MAX, encodeRaftMessage } from '../src/signing/wire/frame-codec.js';
import { FRAME_BYTES_MAX, Outbox } from '../src/signing/wire/outbox.js';
import { emptyFrame, splitFrame } from '../src/signing/wire/split-frame.js';
import { CHAIN, CoreCluster } from './core-cluster.js';

async function ready(seed: number, members: number, threshold: number): Promise<CoreCluster> {
  const cluster = await CoreCluster.create({ seed, members, threshold });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(200);
  return cluster;
}

/** Changes the next frame from one member to another. */
function tamperOnce(cluster: CoreCluster, from: string, to: string, add: (frame: Frame) => void): void {
  let done = false;
  cluster.tamper = (sender, receiver, frame) => {
    if (done || sender !== from || receiver !== to) return;
    done = true;
    add(frame);
  };
  expect(cluster.run(2000, () => done)).toBe(true);
  cluster.run(100);
  cluster.tamper = undefined;
}

describe('a frame', () => {
  it('is no larger than the transport accepts', () => {
    expect(FRAME_BYTES_MAX).toBe(TRANSPORT_BYTES_MAX);
  });

  it('that is too large leaves as several, with the same items in the same order', async () => {
    const sizeOf = (frame: Frame) => Frame.encode(frame).finish().length;
    const correctedFloors = fc.array(fc.bigInt({ min: 1n, max: 1n << 60n }), { maxLength: 40 });
    const replies = fc.array(fc.string({ maxLength: 60 }), { maxLength: 40 });
    await fc.assert(
      fc.property(
        correctedFloors,
        replies,
        fc.integer({ min: 80, max: 400 }),
        (forwardWithdrawn, refused, bytesMax) => {
          const shareReplies = refused.map((each, at) => ({
            session: BigInt(at + 1),
            shares: [],
            refused: each,
            refusal: Refusal.BY_RULE,
          }));
          const marks = { term: 3n, complete: true, marks: [] };
          const frame = { ...emptyFrame(), forwardWithdrawn, shareReplies, marks };
          const fragments = splitFrame(frame, bytesMax, sizeOf);
          const things = (fragment: Frame) =>
            fragment.shareReplies.length + fragment.forwardWithdrawn.length + (fragment.marks ? 1 : 0);
          for (const fragment of fragments) expect(sizeOf(fragment) <= bytesMax || things(fragment) === 1).toBe(true);
          expect(fragments.flatMap((fragment) => fragment.shareReplies)).toEqual(shareReplies);
          expect(fragments.flatMap((fragment) => fragment.forwardWithdrawn)).toEqual(forwardWithdrawn);
          expect(fragments.flatMap((fragment) => fragment.marks ?? [])).toEqual([marks]);
          // The marks come after the shares, because a receiver processes them in this order.
          const at = (has: (fragment: Frame) => boolean) => fragments.findLastIndex(has);
          expect(at((fragment) => fragment.shareReplies.length > 0)).toBeLessThanOrEqual(
            at((fragment) => fragment.marks !== undefined),
          );
        },
      ),
    );
  });

  it('that is split loses no field, also one that is added later', () => {
    // The outbox puts the first three on each fragment, and a ceremony has frames of its own.
    const { epoch, version, features, ceremony, ...fields } = emptyFrame();
    const nested = { shareCopies: { copies: ['copy'] }, pauses: { notes: ['note'] } };
    const filled = Object.entries(fields).map(([name, empty]) => [name, Array.isArray(empty) ? [name] : name]);
    const frame = { ...emptyFrame(), ...Object.fromEntries(filled), ...nested };
    expect(frame.probeReply).toBe('probeReply');
    const fragments = splitFrame(frame, 1, () => 1);
    for (const name of Object.keys(fields))
      expect(
        fragments.map((fragment) => fragment[name]),
        name,
      ).toContainEqual(frame[name]);
  });

  it('that is too large leaves in fragments, and without an item that fits in no frame', () => {
    const outbox = new Outbox(new Uint8Array());
    const refusal = Refusal.BY_RULE;
    const reply = (session: bigint, bytes: number) => ({ session, shares: [], refused: 'x'.repeat(bytes), refusal });
    for (let session = 1n; session <= 5n; session++) outbox.urgentFrame('a').shareReplies.push(reply(session, 40_000));
    outbox.urgentFrame('b').shareReplies.push(reply(1n, 1), reply(2n, 5 << 20), reply(3n, 1));
    const sent: [string, bigint[]][] = [];
    const cut = outbox.flush(false, (peer, bytes) => {
      expect(bytes.length).toBeLessThanOrEqual(FRAME_BYTES_MAX);
      sent.push([peer, Frame.decode(bytes).shareReplies.map(({ session }) => session)]);
    });
    expect(sent).toEqual([
      ['a', [1n, 2n, 3n]],
      ['a', [4n, 5n]],
      ['b', [1n]],
      ['b', [3n]],
    ]);
    expect(cut).toEqual(['b']);
  });

  it.each([
    ['too many empty share requests', Array(4097).fill({ session: 1n, index: 0n, term: 0n, messages: [] }), []],
    [
      'a forwarded request that names too many members',
      [],
      [
        {
          ...{ id: 1n, chainId: '', signBytes: new Uint8Array(), extensionSignBytes: new Uint8Array(), deadlineMs: 1 },
          ...{ wantsExtension: false, node: '', reached: Array(4097).fill(1) },
        },
      ],
    ],
  ])('with %s is dropped, and gets no answers', async (_, shareRequests, forwardRequests) => {
    const cluster = await ready(1, 3, 2);
    const leader = cluster.leader() as string;
    const [liar] = cluster.names.filter((name) => name !== leader) as [string];
    tamperOnce(cluster, liar, leader, (frame) => {
      frame.shareRequests = shareRequests;
      frame.forwardRequests = forwardRequests;
    });
    expect(cluster.member(leader).events).toContainEqual({
      kind: 'bad-frame',
      peer: liar,
      reason: 'FRAME_TOO_LONG: expected at most 4096 requests or replies of a kind, found 4097',
    });
    expect(cluster.ask(leader, cluster.vote({ height: 1n })).kind).toBe('signed');
  });
});

describe('a member without commitments', () => {
  it.each([
    [3, 2],
    [5, 3],
    [7, 5],
  ])('of %i is left out: any other %i sign', async (members, threshold) => {
    const cluster = await ready(2, members, threshold);
    const leader = cluster.leader() as string;
    const silent = cluster.names.filter((name) => name !== leader).slice(0, members - threshold);
    cluster.tamper = (from, _to, frame) => {
      if (silent.includes(from)) frame.nonceBatches = [];
    };
    for (const name of silent) {
      cluster.kill(name);
      cluster.start(name);
    }
    cluster.run(500);
    const honest = cluster.names.find((name) => name !== leader && !silent.includes(name)) as string;
    for (let height = 1n; height <= 20n; height++) {
      expect(cluster.ask(leader, cluster.vote({ height })).kind, `height ${height}`).toBe('signed');
      if (height % 7n !== 0n) continue;
      // After a restart, the commitments of the honest member are void. And on the new connections,
      // the silent members are not known to be slow.
      for (const name of [honest, ...silent]) {
        cluster.kill(name);
        cluster.start(name);
      }
      cluster.run(30);
    }
  });
});

describe('a leader', () => {
  it('cannot append an entry that is too large for the frames of the next leader', async () => {
    const cluster = await ready(3, 4, 3);
    const leader = cluster.leader() as string;
    const [to] = cluster.names.filter((name) => name !== leader) as [string];
    const { term } = cluster.core(leader).status();
    const last = () => cluster.core(to).restorable().raft.entries.at(-1)?.index ?? 0n;
    const before = last();
    const data = new Uint8Array(ENTRY_BYTES_MAX + 1);
    const entries = [{ index: before + 1n, term, data }];
    const append = { type: 'append', from: leader, to, term, previousIndex: before, previousTerm: term } as const;
    tamperOnce(cluster, leader, to, (frame) =>
      frame.raft.unshift(encodeRaftMessage({ ...append, commit: 0n, entries })),
    );
    expect(cluster.member(to).events).toContainEqual(expect.objectContaining({ kind: 'bad-frame', peer: leader }));
    expect(last()).toBe(before);
  });

  it("whose log is far ahead gets an answer that says where the follower's log ends", async () => {
    const cluster = await ready(8, 4, 3);
    const leader = cluster.leader() as string;
    const [to] = cluster.names.filter((name) => name !== leader) as [string];
    const { term } = cluster.core(leader).status();
    const append = { type: 'append', from: leader, to, term, previousIndex: 1n << 32n, previousTerm: term } as const;
    const hints: bigint[] = [];
    let isSent = false;
    cluster.tamper = (from, receiver, frame) => {
      if (from === to && receiver === leader) hints.push(...frame.raft.map(({ hintIndex }) => hintIndex));
      if (isSent || from !== leader || receiver !== to) return;
      isSent = true;
      frame.raft = [encodeRaftMessage({ ...append, commit: 0n, entries: [] })];
    };
    // A limit on uncommitted entries once kept the member from answering this. Then nobody signed
    // any more (simulator, seed 1991).
    expect(cluster.run(500, () => hints.some((hint) => hint > 0n))).toBe(true);
    expect(cluster.member(to).events.filter(({ kind }) => kind === 'bad-frame')).toEqual([]);
  });

  it('proposes an open intent again if its entry was compacted', async () => {
    const cluster = await CoreCluster.create({ seed: 5, keepsLeader: true });
    cluster.run(1000);
    const leader = cluster.leader() as string;
    for (const name of cluster.names) {
      const chain = cluster.chains.get(name);
      if (chain === undefined) throw new Error('no chain');
      cluster.input(name, (core) => core.setChain({ ...chain, chainId: 'chain-2' }, undefined));
    }
    // An intent of the second chain that stays open, because everybody refuses its shares.
    cluster.tamper = (_from, _to, frame) => {
      for (const request of frame.shareRequests) request.messages = [];
    };
    const open = cluster.vote({ height: 1n, chainId: 'chain-2' });
    const asked = cluster.begin(leader, open);
    cluster.run(3000, () => asked.outcome !== undefined);
    expect(asked.outcome).toMatchObject({ kind: 'gave-up' });
    cluster.tamper = undefined;
    for (let height = 1n; height <= 60n; height++) cluster.ask(leader, cluster.vote({ height }));
    expect(cluster.core(leader).restorable().raft.snapshot?.index).toBeGreaterThan(10n);
    expect(cluster.leader()).toBe(leader);
    expect(cluster.ask(leader, open).kind).toBe('signed');
  });
});

describe('a member that has signed nothing', () => {
  it('signs again after a pause of many heights, like the others', async () => {
    const cluster = await CoreCluster.create({ seed: 6, chainHeight: 0n });
    expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
    const leader = cluster.leader() as string;
    const vote = (height: bigint) => cluster.vote({ height });
    const idle = cluster.names.find((name) => name !== leader) as string;
    cluster.kill(idle);
    for (let height = 1n; height <= 10n; height++) cluster.ask(leader, vote(height));
    cluster.start(idle);
    cluster.run(500);
    expect(
      cluster
        .core(idle)
        .status()
        .chains.find(({ chainId }) => chainId === CHAIN)?.mark,
    ).toBeUndefined();
    // 200 heights in 200 seconds.
    cluster.run(200_000);
    cluster.kill(cluster.names.find((name) => name !== leader && name !== idle) as string);
    cluster.run(200);
    expect(cluster.input(cluster.leader() as string, (core) => core.transferLeadership(idle))).toBeUndefined();
    expect(cluster.run(2000, () => cluster.leader() === idle)).toBe(true);
    cluster.run(200);
    expect(cluster.ask(idle, vote(210n)).kind).toBe('signed');
    expect(cluster.ask(idle, vote(100_000n))).toMatchObject({ kind: 'denied' });
  });
});

it('4,096 urgent requests for nonces in one frame do not keep a cosigner busy: it serves 16 of them at once', async () => {
  const cluster = await ready(1, 4, 3);
  const leader = cluster.leader() as string;
  const liar = cluster.names.find((name) => name !== leader) as string;
  let commitments = 0;
  cluster.tamper = (_, to, { nonceBatches }) => {
    if (to === liar) commitments += nonceBatches.reduce((sum, batch) => sum + batch.commitments.length, 0);
  };
  const nonceRequests = new Array(4096).fill({ chainId: CHAIN, signerSet: [1, 2, 3], count: 3 });
  const epoch = Buffer.from(FIRST_EPOCH.name, 'hex');
  cluster.deliver(liar, leader, Frame.encode({ ...emptyFrame(), epoch, nonceRequests }).finish());
  expect(commitments).toBe(16 * 3);
});

import { describe, expect, it } from 'vitest';
import { Frame, RaftMessage_Type as RaftType } from '../src/gen/cosigner/cosigner.js';
import { PROBES } from '../src/signing/wire/features.js';
import { encodeRaftMessage } from '../src/signing/wire/frame-codec.js';
import { emptyFrame } from '../src/signing/wire/split-frame.js';
import { CoreCluster } from './core-cluster.js';

async function settled({ apartMs = 0, prepare = () => {}, ...options } = {}) {
  const cluster = await CoreCluster.create({ seed: 1, delayMs: 1, ...options });
  cluster.apartMs = apartMs;
  prepare(cluster);
  cluster.run(3000);
  const leader = cluster.leader();
  const followers = cluster.names.filter((name) => name !== leader);
  let height = 0n;
  const begin = (name) => cluster.begin(name, cluster.vote({ height: ++height }));
  /** @returns the time until the signature */
  const signMs = (name, asked = begin(name)) => {
    const sinceMs = cluster.nowMs;
    cluster.run(2400, () => asked.outcome !== undefined);
    expect(asked.outcome?.kind).toBe('signed');
    return cluster.nowMs - sinceMs;
  };
  signMs(followers[0]);
  cluster.run(1000);
  const before = cluster.core(leader).status().term;
  const newTerms = (names = cluster.names) =>
    Math.max(...names.map((name) => Number(cluster.core(name).status().term - before)));
  /** A follower's vote waits during each pause. */
  const pauseLeader = (pausesMs) => {
    for (const pauseMs of pausesMs) {
      const wake = stop(cluster, leader);
      const asked = begin(followers[0]);
      cluster.run(pauseMs);
      wake();
      signMs(followers[0], asked);
      cluster.run(6000);
    }
  };
  return { cluster, leader, followers, begin, signMs, newTerms, pauseLeader };
}

/** The process gets no CPU, and keeps its connections. @returns the function that wakes it */
function stop(cluster, name) {
  const member = cluster.member(name);
  const { run } = member;
  const unread = [];
  member.run = (input) => unread.push(input);
  return () => {
    member.run = run;
    for (const input of unread) run(input);
  };
}

/** What the wire shows of release 0.4.0. */
const asOlder = (names) => (cluster) => {
  cluster.tamper = (from, to, frame) => {
    if (names.includes(from)) frame.features &= ~PROBES;
    if (names.includes(from) || names.includes(to)) frame.probe = undefined;
  };
};

function count(cluster, isCounted, run) {
  let frames = 0;
  cluster.isFull = (from, to, frame) => {
    if (isCounted(frame, from, to)) frames++;
    return false;
  };
  run();
  return frames;
}
const hasHeartbeat = (frame) => frame.raft.some(({ type }) => type === RaftType.HEARTBEAT);

describe('a leader that hangs', () => {
  it.each([
    [3, 2],
    [5, 3],
  ])('is replaced within 100 ms by %i members, whichever follower has the vote', async (members, threshold) => {
    for (let at = 0; at < members - 1; at++) {
      const { cluster, leader, followers, signMs, newTerms } = await settled({ seed: at + 1, members, threshold });
      // The signers of this vote have a longer log than the others.
      signMs(leader);
      stop(cluster, leader);
      expect(signMs(followers[at])).toBeLessThan(100);
      expect(newTerms(followers)).toBe(1);
    }
  });

  it('is probed with the vote itself by a follower that is seldom asked, as behind a relay', async () => {
    const { cluster, leader, followers, signMs } = await settled();
    cluster.run(10_000);
    stop(cluster, leader);
    expect(signMs(followers[0])).toBeLessThan(75);
  });

  it('costs at most seven more round trips between distant members', async () => {
    const { cluster, leader, followers, signMs } = await settled({ apartMs: 80 });
    stop(cluster, leader);
    expect(signMs(followers[0])).toBeLessThan(100 + 7 * 80);
  });

  it('is replaced if it has hung in the middle of the vote', async () => {
    const { cluster, leader, followers, begin, signMs } = await settled();
    cluster.slowDisks.set(leader, 30);
    const asked = begin(followers[0]);
    cluster.run(10);
    stop(cluster, leader);
    expect(signMs(followers[0], asked)).toBeLessThan(120);
  });

  it('is told from one that keeps a vote waiting, which gets ever fewer probes', async () => {
    const { cluster, leader, followers, signMs } = await settled();
    cluster.slowDisks.set(leader, 280);
    const isProbe = ({ probe }, from, to) => probe && from === followers[0] && to === leader;
    expect(count(cluster, isProbe, () => signMs(followers[0]))).toBeOneOf([1, 2, 3, 4]);
  });

  it('is replaced if the follower with the vote had lost it before', async () => {
    const { cluster, leader, followers, begin, signMs } = await settled();
    cluster.partition(leader, followers[0]);
    const asked = begin(followers[0]);
    cluster.run(20);
    stop(cluster, leader);
    expect(signMs(followers[0], asked)).toBeLessThan(200);
  });

  it('is replaced as soon as ever after one of its replies was lost', async () => {
    const { cluster, leader, followers, signMs } = await settled();
    cluster.run(10_000);
    let lost = 0;
    cluster.tamper = (from, _, frame) => {
      if (from === leader && frame.probeReply && ++lost <= 2) frame.probeReply = undefined;
    };
    signMs(followers[0]);
    cluster.run(2000);
    expect(lost).toBeGreaterThan(0);
    stop(cluster, leader);
    expect(signMs(followers[0])).toBeLessThan(100);
  });

  it('is replaced without any vote, when its lease ends', async () => {
    const { cluster, leader, followers } = await settled();
    stop(cluster, leader);
    expect(cluster.run(2000, () => followers.some((name) => cluster.core(name).status().role === 'leader'))).toBe(true);
  });
});

describe.each([0, 100, 200, 300, 400])('a leader that is heard, but %i ms later hears nobody,', (laterMs) => {
  it.each([
    [3, 2, true],
    [3, 2, false],
    [5, 3, true],
  ])(
    'is replaced by %i members that it has made patient (t = %i, an own node: %s)',
    async (members, threshold, hasNode) => {
      const { cluster, leader, followers, pauseLeader, signMs, newTerms } = await settled({
        members,
        threshold,
        heartbeatMs: 100,
      });
      cluster.working.add(leader);
      // Its pauses teach the followers to wait longer than from one of its frames to the next.
      pauseLeader([60, 80, 110, 160, 250]);
      cluster.run(laterMs);
      expect(newTerms()).toBe(0);
      cluster.isFull = (_, to) => to === leader;
      if (hasNode) cluster.begin(leader, cluster.vote({ height: 7n }), undefined, 'node');
      expect(signMs(followers[0])).toBeLessThan(700);
      expect(newTerms(followers)).toBe(1);
    },
  );

  it('is replaced by distant members', async () => {
    const { cluster, leader, followers, signMs } = await settled({ apartMs: 80, heartbeatMs: 100 });
    cluster.run(laterMs);
    cluster.isFull = (_, to) => to === leader;
    expect(signMs(followers[0])).toBeLessThan(700 + 7 * 80);
  });

  it('is replaced by distant members in time, although its own node makes it send many pulses', async () => {
    const { cluster, leader, followers, signMs } = await settled({ apartMs: 80, heartbeatMs: 100 });
    cluster.run(laterMs);
    cluster.isFull = (_, to) => to === leader;
    cluster.begin(leader, cluster.vote({ height: 2n }), undefined, 'node');
    expect(signMs(followers[0])).toBeLessThan(1700);
  });
});

describe.each([4, 5])('a leader of %i that keeps only one follower', (members) => {
  it.each([0, 470, 940])('is replaced by the three that reach each other (%i ms later)', async (laterMs) => {
    for (const hasNode of [false, true]) {
      for (const asker of [1, 2]) {
        const { cluster, leader, followers, signMs } = await settled({ members, threshold: 3, heartbeatMs: 100 });
        for (const name of followers.slice(3)) cluster.kill(name);
        cluster.run(laterMs);
        for (const name of followers.slice(0, 2)) cluster.partition(leader, name);
        if (hasNode) cluster.begin(leader, cluster.vote({ height: 2n }), undefined, 'node');
        expect(signMs(followers[asker])).toBeLessThan(700);
      }
    }
  });
});

describe('a follower that deposes the leader with a short log', () => {
  it.each([
    [3, 2],
    [5, 3],
  ])('leaves %i members without one for less than an election timeout', async (members, threshold) => {
    for (let seed = 1; seed <= 4; seed++) {
      const { cluster, followers, begin, signMs, newTerms } = await settled({ seed, members, threshold });
      cluster.tamper = (_from, to, frame) => {
        if (to !== followers[0] || newTerms() > 0) return;
        frame.raft = frame.raft.filter(({ type }) => type !== RaftType.APPEND);
        for (const reply of frame.forwardReplies) reply.notLeader = true;
      };
      const asked = begin(followers[0]);
      cluster.run(2000, () => newTerms() > 0);
      expect(signMs(followers[0], asked)).toBeLessThan(300);
      expect(newTerms()).toBe(2);
    }
  });
});

describe('no term is lost to', () => {
  it.each([
    [3, 2],
    [5, 3],
  ])('a hand-over that one of %i members hears of late, while many of its votes wait', async (members, threshold) => {
    const { cluster, leader, followers, signMs, newTerms } = await settled({ members, threshold });
    const [late, next] = followers;
    cluster.stallsUntilMs = (from, to) => (from === next && to === late ? cluster.nowMs + 60 : 0);
    cluster.input(leader, (core) => core.transferLeadership(next));
    cluster.run(500, () => cluster.core(leader).status().role !== 'leader');
    const vote = cluster.vote({ height: 5n });
    const asked = ['a', 'b', 'c', 'd'].map((node) => cluster.begin(late, vote, undefined, node));
    expect(cluster.run(500, () => cluster.core(late).status().role === 'candidate')).toBe(false);
    for (const each of asked) signMs(late, each);
    expect([cluster.leader(), newTerms()]).toEqual([next, 1]);
  });

  it.each([
    ['a leader with a sudden burst of work', false, 50],
    ['a busy leader that is often behind', true, 200],
  ])('%s, which reads 900 ms late while its own frames keep coming', async (_, isBusy, gapMs) => {
    const { cluster, leader, followers, begin, signMs, newTerms, pauseLeader } = await settled();
    if (isBusy) {
      cluster.working.add(leader);
      pauseLeader([60, 80, 110, 160]);
      for (let times = 0; times < 3; times++) {
        cluster.input(leader, (core) => core.tick(400));
        cluster.run(600);
      }
    }
    const readMs = cluster.nowMs + 900;
    cluster.stallsUntilMs = (_, to) => (to === leader ? readMs : 0);
    const asked = begin(followers[0]);
    let hasProbed = false;
    cluster.tamper = (from, _, { probe }) => {
      hasProbed ||= probe && from === followers[1];
    };
    expect(cluster.run(200, () => hasProbed)).toBe(true);
    const frame = Frame.encode({ ...emptyFrame(), features: PROBES }).finish();
    for (let ms = 0; ms < 900; ms += gapMs) {
      for (const name of followers) cluster.deliver(leader, name, frame);
      cluster.run(gapMs);
    }
    signMs(followers[0], asked);
    cluster.run(1000);
    expect(newTerms()).toBe(0);
  });

  it('links of the leader that stall for 900 ms while only its own node waits', async () => {
    const { cluster, leader, signMs, newTerms } = await settled({ heartbeatMs: 100 });
    const healedMs = cluster.nowMs + 900;
    cluster.stallsUntilMs = (...ends) => (ends.includes(leader) ? healedMs : 0);
    expect(signMs(leader)).toBeGreaterThanOrEqual(900);
    cluster.run(1000);
    expect(newTerms()).toBe(0);
  });

  it('far followers whose disks all keep a vote waiting for a second', async () => {
    const { cluster, leader, followers, signMs, newTerms } = await settled({ apartMs: 200 });
    for (const name of followers) cluster.slowDisks.set(name, 1000);
    expect(signMs(leader)).toBeGreaterThan(1000);
    expect(newTerms()).toBe(0);
  });

  it('a pause of the only follower that is left', async () => {
    const { cluster, leader, followers, begin, signMs, newTerms } = await settled();
    cluster.kill(followers[1]);
    const wake = stop(cluster, followers[0]);
    const asked = begin(leader);
    cluster.run(900);
    wake();
    signMs(leader, asked);
    cluster.run(200);
    expect(newTerms([leader, followers[0]])).toBe(0);
  });

  it('a pause of the leader for 60 ms', async () => {
    const { cluster, leader, followers, signMs, newTerms } = await settled();
    const wake = stop(cluster, leader);
    const [asked] = followers.map((name) => cluster.begin(name, cluster.vote({ height: 5n })));
    cluster.run(60);
    wake();
    expect(signMs(followers[0], asked)).toBeLessThan(10);
    cluster.run(500);
    expect(newTerms()).toBe(0);
  });

  it('pauses of a busy leader that grow to 400 ms, although a hang is found as soon as ever minutes later', async () => {
    const { cluster, leader, followers, pauseLeader, signMs, newTerms } = await settled();
    pauseLeader([60, 80, 110, 160, 250, 400]);
    expect(newTerms()).toBe(0);
    cluster.run(130_000);
    stop(cluster, leader);
    expect(signMs(followers[0])).toBeLessThan(100);
  });

  it('a machine that stalls all members while a probe is open', async () => {
    const { cluster, leader, followers, begin, signMs, newTerms } = await settled();
    const wake = stop(cluster, leader);
    const asked = begin(followers[0]);
    cluster.run(25);
    cluster.nowMs += 500;
    cluster.run(5);
    wake();
    signMs(followers[0], asked);
    expect(newTerms()).toBe(0);
  });

  it('followers that are behind with their frames', async () => {
    const { cluster, leader, followers, begin, signMs, newTerms } = await settled();
    const wake = stop(cluster, leader);
    const asked = begin(followers[0]);
    cluster.run(25);
    for (let ticks = 0; ticks < 30; ticks++) {
      cluster.nowMs += 10;
      for (const name of followers) cluster.input(name, (core) => core.tick(10));
    }
    cluster.run(5);
    wake();
    signMs(followers[0], asked);
    expect(newTerms()).toBe(0);
  });

  it('a leader whose disk keeps a vote waiting', async () => {
    const { cluster, leader, followers, signMs, newTerms } = await settled();
    cluster.slowDisks.set(leader, 250);
    expect(signMs(followers[0])).toBeGreaterThan(250);
    expect(newTerms()).toBe(0);
  });

  it('a far leader, which gets no probe for an ordinary vote', async () => {
    const { cluster, followers, signMs, newTerms } = await settled({ apartMs: 200 });
    expect(
      count(
        cluster,
        ({ probe }) => probe,
        () => signMs(followers[0]),
      ),
    ).toBe(0);
    expect(newTerms()).toBe(0);
  });

  it('one link that stalls', async () => {
    const { cluster, leader, followers, begin, newTerms } = await settled();
    const [cutOff, other] = followers;
    cluster.isFull = (from, to) => from !== other && to !== other;
    begin(cutOff);
    cluster.run(2000, () => cluster.core(other).leader !== leader);
    expect(cluster.core(cutOff).leader).toBeUndefined();
    cluster.isFull = undefined;
    cluster.run(600);
    expect(cluster.names.map((name) => cluster.core(name).leader)).toEqual([leader, leader, leader]);
    expect(newTerms()).toBe(0);
  });

  it('a follower that sends probes and pre-votes without a reason', async () => {
    const { cluster, leader, followers, newTerms } = await settled();
    const [liar, honest] = followers;
    const term = cluster.core(leader).status().term + 1n;
    const preVote = encodeRaftMessage({ type: 'pre-vote', term, lastIndex: 1000n, lastTerm: term, force: false });
    const frame = Frame.encode({ ...emptyFrame(), probe: true, raft: [preVote], features: PROBES }).finish();
    const grants = count(
      cluster,
      ({ raft }) => raft.some(({ type }) => type === RaftType.PRE_VOTE_REPLY),
      () => {
        for (let times = 0; times < 200; times++) {
          cluster.deliver(liar, honest, frame);
          cluster.run(7);
        }
      },
    );
    expect([grants, newTerms(), cluster.core(honest).leader]).toEqual([0, 0, leader]);
  });
});

it('a leader without votes sends a fifth of the heartbeats, unless a peer runs release 0.4.0', async () => {
  const perSecond = async (prepare) => {
    const { cluster, followers } = await settled({ prepare });
    return (
      count(
        cluster,
        (frame, _, to) => to === followers[0] && hasHeartbeat(frame),
        () => cluster.run(10_000),
      ) / 10
    );
  };
  expect(await perSecond()).toBeCloseTo(4, 0);
  expect(await perSecond(asOlder(['c3']))).toBeGreaterThanOrEqual(19);
});

it('a leader of release 0.4.0, which answers no probe, has an election timeout from its last heartbeat', async () => {
  // The second one makes the leader send heartbeats at the pace of that release.
  const { cluster, leader, followers, signMs } = await settled({ prepare: asOlder(['c1', 'c3']) });
  expect(leader).toBe('c1');
  stop(cluster, leader);
  const waitedMs = signMs(followers[0]);
  expect(waitedMs).toBeGreaterThan(240);
  expect(waitedMs).toBeLessThan(350);
});

it('a follower joins the pre-vote of one that sends no probes, once it misses the leader itself', async () => {
  const { cluster, leader, followers, signMs } = await settled();
  cluster.tamper = (_, to, frame) => {
    if (to !== leader) frame.probe = undefined;
  };
  stop(cluster, leader);
  expect(signMs(followers[0])).toBeLessThan(160);
});

it('a silent leader of release 0.4.0 gets no second election timeout when a follower of that release campaigns', async () => {
  const { cluster, leader } = await settled({ prepare: asOlder(['c1', 'c2']) });
  for (const name of [leader, 'c2']) stop(cluster, name);
  cluster.run(450);
  const { term } = cluster.core('c3').status();
  const raft = [encodeRaftMessage({ type: 'pre-vote', term: term + 1n, lastIndex: 99n, lastTerm: term, force: false })];
  cluster.deliver('c2', 'c3', Frame.encode({ ...emptyFrame(), raft }).finish());
  expect(cluster.run(20, () => cluster.core('c3').leader === undefined)).toBe(true);
});

it('a leader that has once paused for 900 ms is still replaced within two election timeouts', async () => {
  const { cluster, leader, followers, begin, signMs } = await settled();
  cluster.kill(followers[1]);
  const wake = stop(cluster, leader);
  const asked = begin(followers[0]);
  cluster.run(900);
  wake();
  signMs(followers[0], asked);
  cluster.run(2000);
  stop(cluster, leader);
  begin(followers[0]);
  expect(cluster.run(650, () => cluster.core(followers[0]).leader === undefined)).toBe(true);
});

describe.each([0, 60, 120, 180])('no follower waits for the next rare heartbeat, %i ms later,', (laterMs) => {
  it('after a dropped frame', async () => {
    const { cluster, leader, followers, signMs } = await settled();
    cluster.kill(followers[1]);
    cluster.run(500 + laterMs);
    let frames = 0;
    cluster.isFull = (from) => from === leader && frames++ === 0;
    signMs(leader);
    frames = 0;
    cluster.run(300, () => frames > 0);
    expect(signMs(leader)).toBeLessThan(120);
  });

  it('when it returns behind the start of the log', async () => {
    const { cluster, leader, followers, signMs } = await settled();
    cluster.kill(followers[1]);
    for (let votes = 0; votes < 25; votes++) signMs(leader);
    cluster.run(2000 + laterMs);
    cluster.start(followers[1]);
    expect(cluster.run(20, () => cluster.core(followers[1]).leader === leader)).toBe(true);
  });
});

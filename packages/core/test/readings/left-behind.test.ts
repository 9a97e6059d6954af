import { describe, expect, it } from 'vitest';
import { LeftBehind } from '../../src/signing/readings/left-behind.js';
import { LookBack } from '../../src/signing/readings/look-back.js';

const chainId = 'chain-1';

describe('the look back', () => {
  function endpoint({ votes = [] as bigint[], earliest = 1n, limited = 0 } = {}) {
    const state = { nowMs: 0, read: [] as bigint[], changes: 0 };
    const waiting: (() => void)[] = [];
    const look = new LookBack({
      nowMs: () => state.nowMs,
      read: (_, height, done) => {
        state.read.push(height);
        const shown = height < earliest ? 'missing' : votes.includes(height) ? 'signed' : 'unsigned';
        waiting.push(() => done(limited-- > 0 ? 'later' : shown));
      },
      changed: () => state.changes++,
    });
    const poll = (height, more = {}) => look.polled([{ name: 'rpc', state: 'live', height, ...more }]);
    const run = (reads = 10_000) => {
      for (let at = 0; at < reads && waiting.length > 0; at++) waiting.shift()?.();
    };
    poll(2000n);
    return { look, state, poll, run };
  }

  it('reads nothing for a vote at the tip', () => {
    const { look, state } = endpoint();
    for (const height of [1999n, 2000n, 2001n]) look.want(height);
    expect(state.read).toEqual([]);
  });

  it('clears the heights whose commits have no vote', () => {
    const { look, state, run } = endpoint({ votes: [1499n], limited: 2 });
    look.want(1500n);
    run();
    expect([look.coverage.unreadBelow, state.changes, new Set(state.read).size]).toEqual([[1500n], 1, 499]);
  });

  it.each([1500n, 1501n, 1777n, 1998n])('finds a vote at %i, and clears nothing', (vote) => {
    const { look, state, run } = endpoint({ votes: [vote] });
    look.want(1500n);
    run();
    expect([look.coverage.unreadBelow, state.read.at(-1)]).toEqual([[1999n], vote]);
  });

  it('clears no pruned height, and does not ask for each', () => {
    const { look, state, run } = endpoint({ earliest: 1990n });
    look.want(10n);
    run();
    expect(look.coverage.unreadBelow).toEqual([1990n]);
    expect(state.read.length).toBeLessThan(25);
  });

  it('finds a vote in the lowest commit that is not pruned', () => {
    const { look, state, run } = endpoint({ earliest: 1234n, votes: [1234n] });
    look.want(10n);
    run();
    expect([look.coverage.unreadBelow, state.read.at(-1)]).toEqual([[1999n], 1234n]);
  });

  it('goes on while a node follows it, begins again for a lower one, and ends when nobody asks', () => {
    const { look, state, run } = endpoint();
    look.want(100n);
    run(3);
    look.want(101n);
    look.want(50n);
    run(2);
    state.nowMs = 31_000;
    run();
    expect([state.read, look.coverage.unreadBelow]).toEqual([[100n, 101n, 102n, 103n, 50n, 51n], [1999n]]);
  });

  it('takes skipped and owed commits for unread, also during a search', () => {
    const { look, poll, run } = endpoint();
    poll(2020n);
    expect(look.coverage.unreadBelow).toEqual([1999n]);
    look.want(1990n);
    poll(2200n);
    run();
    expect(look.coverage.unreadBelow).toEqual([2199n]);
    poll(2210n, { unread: 8 });
    expect(look.coverage.unreadBelow).toEqual([2209n]);
  });

  it('remembers an endpoint that fails, until another one is live', () => {
    const { look, poll } = endpoint();
    poll(2000n, { state: 'failing' });
    expect(look.coverage).toEqual({ unreadBelow: [1999n], tip: 2000n, hasSilent: true });
    look.polled([
      { name: 'rpc', state: 'failing', height: 2000n },
      { name: 'other', state: 'live', height: 5000n },
    ]);
    expect(look.coverage.unreadBelow).toEqual([4999n]);
  });

  it('reads the endpoints of a halted chain, and lets them refuse nothing', () => {
    const { look, state, poll, run } = endpoint({ votes: [1500n] });
    poll(2000n, { state: 'stale' });
    look.want(1499n);
    run();
    expect(state.read).toEqual([1499n, 1500n]);
    expect(look.coverage).toEqual({ unreadBelow: [1999n, 0n], tip: undefined, hasSilent: false });
  });

  it('asks a silent endpoint for its newest commits, once at a time', () => {
    const { look, state, poll } = endpoint();
    poll(undefined, { state: 'failing' });
    look.want(5n);
    look.want(6n);
    expect(state.read).toEqual([undefined]);
  });
});

describe('a height that the chain has left behind', () => {
  function leader(own: bigint[], peers: bigint[][] = [], margin = 0) {
    const state = { nowMs: 0, tip: 2000n, wanted: [] as bigint[] };
    const rule = new LeftBehind({
      nowMs: () => state.nowMs,
      margin,
      own: () => ({ unreadBelow: own, tip: own.length > 0 ? state.tip : undefined, hasSilent: false }),
      isUnvotedReset: () => false,
      peers: () => peers,
      want: ({ height }) => state.wanted.push(height),
    });
    const ask = (height, laterMs = 0) => {
      state.nowMs += laterMs;
      rule.asked({ chainId, height });
      return rule.judge({ chainId, height });
    };
    /** The verdicts for 70 s, in which the chain makes one block a second. */
    const follow = (from, perBlock) =>
      Array.from({ length: 70 }, (_, at) => {
        state.tip++;
        return ask(from + BigInt(at * perBlock), 1000);
      });
    return { rule, state, ask, follow };
  }

  it('does not concern a vote at the tip', () => {
    const { ask, state } = leader([1999n], [[1999n]]);
    expect([ask(1999n), ask(2001n), state.wanted]).toEqual(['free', 'free', []]);
  });

  it('waits once for the commits, and then is refused at once, so that its node can catch up', () => {
    const { ask, state } = leader([1999n]);
    expect([ask(1000n), ask(1000n, 1400), ask(1000n, 100), ask(1001n, 10)].join()).toBe('waits,waits,refused,refused');
    expect(new Set(state.wanted)).toEqual(new Set([1000n, 1001n]));
  });

  it('only waits if another endpoint has not passed it, and again for a lower height or after a resume', () => {
    const { ask, rule } = leader([1999n, 990n]);
    expect([ask(1000n), ask(1000n, 1500), ask(1001n, 1000), ask(995n), ask(996n, 1500)].join()).toBe(
      'waits,free,free,waits,free',
    );
    rule.resumed(chainId);
    expect(ask(1002n)).toBe('waits');
  });

  it.each([
    [[[1999n], []], 0, 'refused'],
    [[[1999n], []], 1, 'free'],
    [[[1999n], [1999n]], 1, 'refused'],
  ])('without an endpoint, takes the word of more peers than may lie (%#)', (peers, margin, verdict) => {
    const { ask } = leader([], peers, margin);
    expect([ask(1000n), ask(1000n, 1500)]).toEqual(['waits', verdict]);
  });

  it('is signed after a minute in which the node has kept pace with endpoints that lie', () => {
    const verdicts = leader([1999n]).follow(1000n, 1);
    expect([verdicts.lastIndexOf('refused'), verdicts.at(-1)]).toEqual([59, 'free']);
  });

  it('stays refused while the node catches up, or stands still', () => {
    expect(leader([1999n]).follow(1000n, 2)).not.toContain('free');
    expect(leader([1999n]).follow(1000n, 0)).not.toContain('free');
  });

  it('counts no pace from before the first endpoint, or from before a resume', () => {
    const own: bigint[] = [];
    const { rule, ask, follow } = leader(own);
    follow(1000n, 2);
    own.push(1999n);
    expect(ask(1140n, 500)).toBe('waits');
    expect(follow(1141n, 1).at(-1)).toBe('free');
    rule.resumed(chainId);
    expect(ask(1211n, 1000)).toBe('waits');
  });

  it('is not delayed by an endpoint that begins to lie beside a signing cluster, but is after an outage', () => {
    const own = [900n];
    const { ask, follow } = leader(own);
    follow(1000n, 1);
    own[0] = 1999n;
    expect([ask(1070n, 1000), ask(1010n), ask(1009n, 61_000)]).toEqual(['free', 'waits', 'waits']);
    expect(ask(1071n)).toBe('waits');
  });
});

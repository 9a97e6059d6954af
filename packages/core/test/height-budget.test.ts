import { floorMark } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { heightProblem, neverSignedBudget } from '../src/signing/signer/chain-heights.js';
import { beginBudget } from '../src/signing/signer/height-budget.js';
import { CHAIN, DAY_MS, HOUR_MS, Judge, MINUTE_MS, START_MS, seasoned } from './height-judge.js';

/** Two more sentries at the tip, which ask a moment later: so they are one height behind. */
const IN_STEP = [1n, 1n];

/**
 * A node asks for each old height, until it is at the tip of a chain that goes on.
 *
 * @returns how many heights were refused
 */
function catchUp(judge: Judge, behind: number, { blockMs, nodeMs }: { blockMs: number; nodeMs: number }) {
  return judge.run((behind * blockMs) / (blockMs - nodeMs), nodeMs);
}

describe('an honest chain loses no vote', () => {
  it.each([100, 200, 1000, 6000, 60_000])('with blocks of %i ms, and raises no alarm', (blockMs) => {
    const judge = new Judge();
    expect(judge.run(20_000, blockMs, { lags: IN_STEP })).toBe(0);
    expect([...judge.alarms]).toEqual([]);
  });

  it.each([
    { blockMs: 6000, nodeMs: 5 },
    { blockMs: 6000, nodeMs: 1000 },
    { blockMs: 6000, nodeMs: 4000 },
    { blockMs: 400, nodeMs: 20 },
    { blockMs: 200, nodeMs: 90 },
  ])('when its node catches up after 8 hours, with blocks of $blockMs ms at $nodeMs ms each', (speeds) => {
    const judge = new Judge();
    judge.run(10_000, speeds.blockMs);
    judge.restart(8 * HOUR_MS);
    expect(catchUp(judge, (8 * HOUR_MS) / speeds.blockMs, speeds)).toBe(0);
    expect(judge.run(2000, speeds.blockMs)).toBe(0);
    expect([...judge.alarms]).toEqual([]);
  });

  it.each([
    ['nothing else happens', () => {}],
    ['the cosigner restarts', (judge: Judge) => judge.restart(2000)],
    ['the node is away for two more days', (judge: Judge) => judge.wait(2 * DAY_MS)],
  ])('when its node asks for some old heights, %s, and the node skips to the tip', (_, happens) => {
    const judge = seasoned();
    const [height, sinceMs] = [judge.height, judge.wallMs];
    judge.wait(8 * HOUR_MS);
    expect(judge.run(1000, 1000)).toBe(0);
    happens(judge);
    expect(judge.run(1000, 1000)).toBe(0);
    // The chain went as fast as any can meanwhile.
    expect(judge.run(100, 6000, { first: height + BigInt(((judge.wallMs - sinceMs) / 105) | 0) })).toBe(0);
  });

  it.each([2600, 400])('in the two days after an upgrade cuts blocks from 6 s to %i ms', (blockMs) => {
    const judge = seasoned(6000, IN_STEP);
    expect(judge.run((2 * DAY_MS) / blockMs, blockMs, { lags: IN_STEP })).toBe(0);
    expect([...judge.alarms]).toEqual(['pace']);
    expect(judge.signs.alarm(CHAIN)).toBeUndefined();
  });

  it('after a launch with slow first blocks, even if most sentries lag', () => {
    const judge = new Judge();
    judge.run(1, HOUR_MS);
    judge.run(30, MINUTE_MS);
    expect(judge.run((3 * DAY_MS) / 1000, 1000, { lags: [5n, 5n] })).toBe(0);
    expect([...judge.alarms]).toEqual(['nodes']);
  });

  it('with blocks on demand', () => {
    const judge = new Judge();
    let lost = 0;
    for (let day = 0; day < 7; day++)
      lost += judge.run(20, HOUR_MS, { lags: IN_STEP }) + judge.run(20_000, 500, { lags: IN_STEP });
    expect(lost).toBe(0);
  });

  it('after three weeks in jail, across an upgrade to faster blocks', () => {
    const judge = seasoned(6000, IN_STEP);
    judge.wait(21 * DAY_MS);
    const first = judge.height + BigInt((21 * DAY_MS) / 400);
    expect(judge.run(DAY_MS / 400, 400, { first, lags: IN_STEP })).toBe(0);
  });

  it.each([2n, 10n])('in a day in which two of three sentries lag by %i heights', (lag) => {
    const judge = seasoned(6000, IN_STEP);
    expect(judge.run(DAY_MS / 6000, 6000, { lags: [lag, lag] })).toBe(0);
    expect([...judge.alarms]).toEqual(['nodes']);
  });

  it('when two of three sentries die after an upgrade to faster blocks, from 3 s later on', () => {
    const judge = seasoned(6000, IN_STEP);
    judge.run(5000, 400, { lags: IN_STEP });
    const first = judge.height + 1n;
    judge.run(8, 400, { first });
    expect(judge.run(1000, 400, { first: first + 8n })).toBe(0);
  });

  it('when two slow sentries have fallen behind for hours, and a healthy one comes back', () => {
    const judge = seasoned(6000, IN_STEP);
    const tip = judge.height + BigInt((4 * HOUR_MS) / 6000);
    judge.run((4 * HOUR_MS) / 8000, 8000, { lags: IN_STEP });
    const lag = tip - judge.height;
    expect(lag).toBe(600n);
    expect(judge.run(100, 6000, { first: tip, lags: [lag, lag] })).toBe(0);
  });

  it('when its only node has fallen behind for hours, and is replaced at once', () => {
    const judge = seasoned(400);
    const tip = judge.height + BigInt((4 * HOUR_MS) / 400);
    judge.run((4 * HOUR_MS) / 500, 500);
    expect(judge.run(100, 400, { first: tip })).toBe(0);
  });

  it('when all cosigners stop for 200 blocks, and their stores have signatures but no budget', () => {
    const judge = new Judge({ floor: 1000n });
    judge.hear(1000n, judge.wallMs - 200 * 200);
    judge.heights.follow(CHAIN);
    expect(judge.run(40, 200, { first: 1201n })).toBe(0);
  });

  it('with a budget that has learned a pace by the hour', () => {
    const judge = new Judge({ floor: 1000n, budget: { ...beginBudget(1000n, START_MS - HOUR_MS), pace: 600 } });
    expect(judge.run(5000, 400, { first: 10_000n })).toBe(0);
  });

  it.each([-DAY_MS, 0, DAY_MS])(
    'at a cosigner that rarely signs, if the clocks of the nodes are off by %i ms',
    (ms) => {
      const judge = new Judge();
      judge.run(1, 1000);
      for (let height = 2n; height <= 900n; height++) {
        judge.hear(height, judge.wallMs + ms);
        judge.wait(1000);
      }
      judge.hear(901n, judge.wallMs + ms);
      judge.restart(10 * HOUR_MS);
      judge.heights.follow(CHAIN);
      expect(judge.run(1000, 1000, { first: 36_901n })).toBe(0);
    },
  );

  it.each([-DAY_MS, DAY_MS])('when the clock jumps by %i ms in a pause', (byMs) => {
    const judge = seasoned();
    judge.wait(HOUR_MS);
    judge.wallMs += byMs;
    expect(judge.run(100, 6000, { first: judge.height + 30_000n })).toBe(0);
    judge.restart(HOUR_MS);
    expect(judge.run(100, 6000, { first: judge.height + 30_000n })).toBe(0);
  });

  it('when the clock was set back while the cosigner was down for hours', () => {
    const judge = seasoned();
    judge.restart(-DAY_MS);
    expect(judge.run(100, 6000, { first: judge.height + 3000n })).toBe(0);
    expect(judge.ask(judge.height + 1_000_000n)).toBe(false);
  });
});

describe('the ceiling', () => {
  it('refuses a height far above the chain, however long the chain has been signed for', () => {
    const judge = seasoned();
    judge.run((7 * DAY_MS) / 6000, 6000);
    expect(judge.ask(judge.height + 500n)).toBe(false);
    expect(judge.run(10, 6000)).toBe(0);
  });

  it('comes down again a day after a pause of weeks', () => {
    const judge = seasoned();
    judge.wait(21 * DAY_MS);
    judge.run(DAY_MS / 6000 + 10, 6000, { first: judge.height + 302_400n });
    expect(judge.ask(judge.height + 500n)).toBe(false);
  });

  it.each([
    ['takes all that it can get', (judge: Judge) => judge.useUp()],
    ['takes one height after the other', (judge: Judge) => judge.run(10, 0)],
    ['has the cosigner restart', (judge: Judge) => [judge.restart(), judge.useUp()]],
  ])('gives the only node 10 heights a second, if it %s', (_, attack) => {
    const judge = seasoned();
    const before = judge.height;
    for (let ms = 0; ms < 10 * MINUTE_MS; ms += 250) {
      attack(judge);
      judge.wait(250);
    }
    expect(Number(judge.height - before)).toBeGreaterThan(5000);
    expect(Number(judge.height - before)).toBeLessThan(6500);
  });

  it('comes down after a pause although the cosigner restarts every few hours', () => {
    const judge = seasoned();
    judge.wait(8 * HOUR_MS);
    judge.run(1, 6000, { first: judge.height + 4800n });
    for (let restarts = 0; restarts < 5; restarts++) {
      judge.run((6 * HOUR_MS) / 6000, 6000);
      judge.restart(2000);
    }
    expect(judge.ask(judge.height + 1000n)).toBe(false);
  });

  it('is lifted by weeks at most, if the timestamp of the first signature is ancient', () => {
    const judge = new Judge({ floor: 1000n });
    judge.hear(1001n, 0);
    expect([judge.ask(100_000_000n), judge.ask(20_000_000n)]).toEqual([false, true]);
  });

  it.each([
    ['old', 0, [false, true]],
    ['new', 42 * DAY_MS, [false, false]],
  ])(
    'counts the six weeks that a new store has waited only if the first signature is as old: %s',
    (_, atMs, passes) => {
      const judge = new Judge();
      const timeMs = judge.wallMs + atMs;
      judge.wait(42 * DAY_MS);
      judge.hear(1001n, timeMs);
      expect([judge.ask(37_000_000n), judge.ask(36_000_000n)]).toEqual(passes);
    },
  );

  it('is lifted a little by a clock that is a little behind', () => {
    const judge = seasoned();
    judge.restart(-70_000);
    expect(judge.ask(judge.height + 10_000n)).toBe(false);
  });

  it('rises to a fresh signature of the others, and not to an old one', () => {
    const judge = seasoned();
    const far = judge.height + 50_000n;
    expect(judge.heights.believes(judge.hear(far, judge.wallMs - MINUTE_MS))).toBe(false);
    expect(judge.heights.believes(judge.hear(far))).toBe(true);
    expect(judge.run(100, 6000, { first: far + 1n })).toBe(0);
  });

  it('raises an alarm if a node stays above it while another one is signed for', () => {
    const judge = seasoned();
    judge.run(20, 6000, { lags: [-1_000_000n] });
    expect(judge.signs.alarm(CHAIN)).toMatchObject({ sign: 'ceiling' });
  });

  it.each([{ kind: 'left-out' }, { kind: 'too-high', highest: 5n }] as const)(
    'a refusal names the command, and says that the node needs a restart: $kind',
    (verdict) => {
      expect(heightProblem(verdict, { chainId: CHAIN, height: 9n })).toMatch(
        /state allow-jump chain-1 --to 9 on every cosigner\. A node never repeats a refused vote.*restart the node/,
      );
    },
  );
});

describe('a node that races ahead', () => {
  /** @returns how far the mark is above the chain after an hour */
  function raced(judge: Judge, honest: readonly (readonly [node: string, cosigner: string])[], lie = () => {}): number {
    let chain = judge.height;
    for (let block = 0; block < 600; block++) {
      chain++;
      for (const [node, cosigner] of honest) judge.ask(chain, node, cosigner);
      lie();
      judge.useUp();
      judge.wait(6000);
    }
    return Number(judge.height - chain);
  }

  it('of two honest ones gains no more than the chain itself makes, and raises an alarm', () => {
    const judge = seasoned();
    const honest = [
      ['one', 'beta'],
      ['two', 'beta'],
    ] as const;
    expect(raced(judge, honest)).toBeLessThan(600 + 250);
    expect([...judge.alarms]).toEqual(['nodes']);
  });

  it('of one honest node is held by the ceiling alone, and raises an alarm within two minutes', () => {
    const judge = seasoned();
    for (let ms = 0; ms < 2 * MINUTE_MS; ms += 1000) {
      judge.useUp();
      judge.wait(1000);
    }
    expect(judge.signs.alarm(CHAIN)).toMatchObject({ sign: 'pace' });
    expect(raced(seasoned(), [['one', 'beta']])).toBeGreaterThan(35_000);
  });

  it('is not helped by the nodes that a liar invents, where a liar is tolerated', () => {
    const judge = new Judge({ hasMargin: true });
    judge.run(DAY_MS / 6000, 6000);
    const honest = [
      ['one', 'beta'],
      ['two', 'gamma'],
    ] as const;
    const invent = () => {
      for (const node of ['one', 'two', 'x', 'y', 'z'])
        judge.signs.asked({ chainId: CHAIN, height: judge.height + 10n ** 9n, round: 0 }, { cosigner: 'alpha', node });
    };
    expect(raced(judge, honest, invent)).toBeLessThan(600 + 250);
  });

  it('is not mistaken for a node that has moved from cosigner to cosigner', () => {
    const judge = seasoned();
    for (const cosigner of ['beta', 'gamma']) judge.ask(judge.height, 'one', cosigner);
    expect(judge.ask(judge.height + 300n)).toBe(true);
  });
});

describe('with a new store', () => {
  it.each([
    ['the next height above the floor is signed', 1000n, 1001n, 0],
    ['the first height of a new chain is signed', 0n, 1n, 0],
    ['one height is left out where the floor is far below the chain', 1000n, 5_000_000n, 1],
    ['one height is left out where the floor is two below the chain', 1000n, 1002n, 1],
  ])('%s', (_, floor, first, lost) => {
    expect(new Judge({ floor }).run(10, 6000, { first })).toBe(lost);
  });

  it('the tip is left out, and no more, if most sentries lag', () => {
    const judge = new Judge({ floor: 1000n });
    expect(judge.run(10, 6000, { first: 5000n, lags: [10n, 10n] })).toBe(1);
  });

  it.each([4900n, 4999n])('sentries that lag below the floor of %i do not hold up the tip', (floor) => {
    const judge = new Judge({ floor });
    expect(judge.run(100, 6000, { first: 5000n, lags: [300n, 300n] })).toBe(floor === 4999n ? 0 : 1);
  });

  it('a node may catch up through the time since the floor was made', () => {
    const judge = new Judge({ floor: 1000n });
    judge.wait(HOUR_MS);
    expect(judge.run(3600, 5)).toBe(0);
  });

  it('an older height from a lagging node does not replace the one that was left out', () => {
    const judge = new Judge({ floor: 1000n });
    const signed = [5000n, 4990n, 4991n, 5000n, 5001n].map((height) => judge.ask(height));
    expect(signed).toEqual([false, false, false, false, true]);
  });

  it('a node that is a little ahead holds the chain up, and the refusal says how that ends', () => {
    const judge = new Judge({ floor: 1000n });
    expect([6000n, 5000n, 5001n].map((height) => judge.ask(height))).toEqual([false, false, false]);
    expect(heightProblem({ kind: 'left-out' }, { chainId: CHAIN, height: 5001n })).toMatch(
      /unless a node has asked for a higher one.*allow-jump chain-1 --to 5001/,
    );
    judge.heights.allow(CHAIN, 5001n);
    expect(judge.ask(5002n)).toBe(true);
  });

  it('a faulty node does not keep the cosigner from finding the height of the chain', () => {
    const judge = new Judge({ floor: 1000n });
    expect([1n << 50n, 5000n, 5001n].map((height) => judge.ask(height))).toEqual([false, false, true]);
  });

  it('a signature of the others shows where the chain is', () => {
    const judge = new Judge({ floor: 1000n });
    judge.hear(7000n);
    expect([judge.ask(7101n), judge.ask(7100n)]).toEqual([false, true]);
  });
});

describe('a key that never signed', () => {
  const created = () => new Judge({ budget: neverSignedBudget(START_MS) });

  it.each([100n, 25_000_000n])('begins at height %i, and has a ceiling from then on', (first) => {
    const judge = created();
    judge.restart(2 * DAY_MS);
    expect(judge.run(10, 6000, { first })).toBe(0);
    expect(judge.ask(first + 2_000_000n)).toBe(false);
  });

  it('may have a node that catches up from the genesis, if the cosigners start late', () => {
    const judge = created();
    judge.restart(8 * HOUR_MS);
    expect(judge.run(20_000, 5)).toBe(0);
  });

  it('leaves the first height out when its store is older than three days', () => {
    const judge = created();
    judge.restart(3 * DAY_MS);
    expect(judge.run(10, 6000, { first: 100n })).toBe(1);
  });

  it('does not begin at a height that no chain can have', () => {
    expect(created().ask(9_000_000_000_000n)).toBe(false);
  });

  it('leaves the first height out when it has got a floor since', () => {
    const judge = created();
    judge.mark = floorMark(50n, CHAIN, judge.wallMs);
    expect(judge.run(10, 6000, { first: 100n })).toBe(1);
  });

  it('does not begin at the height of a node that is far above two others', () => {
    const judge = created();
    for (const node of ['two', 'three'])
      judge.signs.asked({ chainId: CHAIN, height: 100n, round: 0 }, { cosigner: 'beta', node });
    expect(judge.ask(9_000_000n)).toBe(false);
  });
});

describe('an operator', () => {
  it('allows a height, which also ends the alarm of a faster chain', () => {
    const judge = seasoned();
    judge.run(1000, 500);
    expect(judge.signs.alarm(CHAIN)?.sign).toBe('pace');
    const first = judge.height + 50_000n;
    expect(judge.ask(first)).toBe(false);
    judge.heights.allow(CHAIN, first);
    expect(judge.run(10_000, 500, { first, lags: [0n] })).toBe(0);
    expect(judge.signs.alarm(CHAIN)).toBeUndefined();
  });

  it('who allows the height of a node that catches up takes no room away', () => {
    const judge = seasoned(400);
    judge.wait(8 * HOUR_MS);
    const tip = judge.height + BigInt((8 * HOUR_MS) / 400);
    judge.run(500, 20);
    judge.heights.allow(CHAIN, judge.height);
    expect(judge.run(100, 400, { first: tip })).toBe(0);
  });

  it.each([0, 10])('who corrects a mistyped height after %i votes has the ceiling back at once', (votes) => {
    const judge = seasoned();
    judge.heights.allow(CHAIN, 50_000_000n);
    judge.run(votes, 6000);
    judge.heights.allow(CHAIN, judge.height + 1n);
    expect(judge.ask(judge.height + 2000n)).toBe(false);
  });

  it('who allows a height that the pace explains keeps that pace', () => {
    const judge = seasoned();
    judge.heights.allow(CHAIN, judge.height + 1n);
    expect(judge.heights.of(CHAIN).pace).toBeCloseTo(600, -1);
  });

  it('ends the hold on a faster chain whose other sentries cannot keep up', () => {
    const judge = seasoned();
    let [tip, slow] = [judge.height, judge.height];
    const block = (at: number) => {
      if (at % 4 === 0) slow++;
      for (const node of ['two', 'three']) judge.ask(slow, node);
      const isSigned = judge.ask(++tip);
      judge.wait(1000);
      return isSigned;
    };
    const blocks = (count: number) => Array.from({ length: count }, (_, at) => block(at));
    expect(blocks(3000).at(-2)).toBe(false);
    judge.restart(1000);
    judge.heights.allow(CHAIN, tip);
    expect(blocks(1000)).not.toContain(false);
  });

  it('who allows too much by a typo has the ceiling back a day later', () => {
    const judge = seasoned();
    judge.heights.allow(CHAIN, 50_000_000n);
    judge.run(100, 6000);
    expect(judge.heights.canBeAt({ chainId: CHAIN, height: 50_000_000n })).toBe(true);
    judge.run(DAY_MS / 6000, 6000);
    expect(judge.ask(judge.height + 1000n)).toBe(false);
  });

  it('who raises the floor says that the chain has passed it', () => {
    const judge = seasoned();
    judge.heights.raised(CHAIN, 90_000n);
    judge.mark = floorMark(90_000n, CHAIN, judge.wallMs);
    expect(judge.run(10, 6000)).toBe(0);
  });
});

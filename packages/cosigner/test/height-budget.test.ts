import { describe, expect, it } from 'vitest';
import { ChainHeights, heightProblem } from '../src/core/signer/chain-heights.js';
import { afterHeight, beginBudget, lineOf } from '../src/core/signer/height-budget.js';
import type { HeightBudget } from '../src/core/storage/records.js';

const CHAIN = 'chain-1';
const HOUR_MS = 3_600_000;

/** One cosigner, its mark, and a clock that the test moves. */
class Signer {
  nowMs = 1_700_000_000_000;
  mark: bigint;
  /** The highest signature that the others reported, and its time. */
  result: { readonly height: bigint; readonly timeMs: number } | undefined;
  heights: ChainHeights;

  constructor(floor = 0n, restored: ReadonlyMap<string, HeightBudget> = new Map()) {
    this.mark = floor;
    this.heights = this.#open(restored);
  }

  #open(restored: ReadonlyMap<string, HeightBudget>): ChainHeights {
    return new ChainHeights(
      {
        marked: () => this.mark,
        signed: () => this.result,
        heightJump: () => 100,
        wallMs: () => this.nowMs,
        remember: () => {},
      },
      restored,
    );
  }

  /** Restarts with the state on its disk. */
  restart(): void {
    this.heights = this.#open(new Map(this.heights.all()));
  }

  /** @returns whether it was signed */
  ask(height: bigint): boolean {
    if (this.heights.judge({ chainId: CHAIN, height }).kind !== 'within') return false;
    if (height > this.mark) {
      const before = this.mark;
      this.mark = height;
      this.heights.moved({ chainId: CHAIN, height }, before);
    }
    return true;
  }

  /** The chain goes on. @returns how many of its heights were signed */
  follow(heights: number, blockMs: number, first = this.mark + 1n): number {
    let signed = 0;
    for (let at = 0; at < heights; at++) {
      if (this.ask(first + BigInt(at))) signed++;
      this.nowMs += blockMs;
    }
    return signed;
  }

  /** Takes as many heights as it can get now. */
  useUp(): void {
    for (let step = 1n << 40n; step > 0n; step /= 2n) this.ask(this.mark + step);
  }
}

describe('an hour of a node that takes every height it can get', () => {
  const attacked = (warmUp: number, attack: (signer: Signer) => void): number => {
    const signer = new Signer();
    signer.follow(warmUp, 6000);
    const before = signer.mark;
    for (let ms = 0; ms < HOUR_MS; ms += 250) {
      attack(signer);
      signer.nowMs += 250;
    }
    return Number(signer.mark - before);
  };

  it.each([30, 700, 5000])('costs at most two hours of votes on a chain of 6 s blocks, after %i of them', (warmUp) => {
    expect(attacked(warmUp, (signer) => signer.useUp())).toBeLessThanOrEqual(1200);
  });

  it('costs no more votes with restarts, or if the node takes one height after the other', () => {
    expect(
      attacked(700, (signer) => {
        signer.restart();
        signer.useUp();
      }),
    ).toBeLessThanOrEqual(1200);
    expect(attacked(700, (signer) => signer.ask(signer.mark + 1n))).toBeLessThanOrEqual(1200);
  });
});

describe('a chain is signed for', () => {
  it('after hours in which nobody signed, even if the last signature before them is reported first', () => {
    const signer = new Signer();
    signer.follow(100, 6000);
    signer.result = { height: signer.mark + 1n, timeMs: signer.nowMs };
    signer.nowMs += 10 * HOUR_MS;
    signer.restart();
    signer.heights.follow(CHAIN);
    expect(signer.follow(10, 6000, signer.mark + 6000n)).toBe(10);
  });

  it.each([200, 1000, 6000, 60_000])('at every height, with blocks of %i ms', (blockMs) => {
    const signer = new Signer();
    expect(signer.follow(5000, blockMs)).toBe(5000);
  });

  it.each([1000, 6000])('when it becomes 1.5 times as fast, with blocks of %i ms', (blockMs) => {
    const signer = new Signer();
    signer.follow((3 * HOUR_MS) / blockMs, blockMs);
    expect(signer.follow(10_000, blockMs / 1.5)).toBe(10_000);
  });

  it('by a cosigner that rarely signs, even if the clocks of the nodes are a minute behind', () => {
    const signer = new Signer();
    for (let height = 1n; height <= 900n; height++, signer.nowMs += 1000) {
      if (height <= 300n && height % 10n === 0n) signer.ask(height);
      signer.result = { height, timeMs: signer.nowMs - 60_000 };
      signer.heights.follow(CHAIN);
    }
    expect(signer.follow(1000, 1000, 901n)).toBe(1000);
  });

  it('by a cosigner that is asked for every second height, even if the clocks of the nodes are ahead', () => {
    const signer = new Signer();
    for (let height = 1n; height <= 5000n; height++, signer.nowMs += 1000) {
      if (height % 2n === 0n) expect(signer.ask(height), `height ${height}`).toBe(true);
      signer.result = { height, timeMs: signer.nowMs + 2000 };
    }
  });

  it('when its first blocks were slow', () => {
    const signer = new Signer();
    signer.follow(5, 60_000);
    expect(signer.follow(5000, 1000)).toBe(5000);
  });

  it('when the clock was set an hour ahead during its first heights, while others signed', () => {
    const signer = new Signer();
    signer.follow(3, 1000);
    signer.nowMs += HOUR_MS;
    expect(signer.follow(5000, 1000, signer.mark + 30n)).toBe(5000);
  });

  it('after a day without cosigners', () => {
    const signer = new Signer();
    signer.follow(2000, 6000);
    const missed = 86_400n / 6n;
    signer.nowMs += 86_400_000;
    signer.restart();
    expect(signer.follow(100, 6000, signer.mark + missed)).toBe(100);
  });

  it('after a clock that was a day ahead was corrected', () => {
    const signer = new Signer();
    signer.follow(2000, 6000);
    signer.nowMs += 86_400_000;
    signer.follow(100, 6000);
    signer.nowMs -= 86_400_000;
    expect(signer.follow(2000, 6000)).toBe(2000);
  });

  it('except at one height, when the clock was corrected while the cosigner was down for hours', () => {
    const signer = new Signer();
    signer.follow(2000, 6000);
    signer.nowMs -= 86_400_000;
    signer.restart();
    expect(signer.follow(100, 6000, signer.mark + 3000n)).toBe(99);
  });
});

it.each([
  [50, /needs a higher limits\.heightJump/],
  [1000, /on every cosigner$/],
])('a refusal names the setting for test chains only if the chain is that fast: blocks of %i ms', (blockMs, text) => {
  const signer = new Signer();
  signer.follow(400, blockMs);
  const message = { chainId: CHAIN, height: signer.mark + 1_000_000n };
  const verdict = signer.heights.judge(message);
  if (verdict.kind === 'within') throw new Error('expected a refusal');
  expect(heightProblem(verdict, message)).toMatch(text);
});

describe('with a new store', () => {
  it.each([
    ['the next height above the floor is signed', 1000n, 1001n, 10],
    ['the first height of a new chain is signed', 0n, 1n, 10],
    ['one height is left out where the floor is far below the chain', 1000n, 5_000_000n, 9],
    ['one height is left out where the floor is two below the chain', 1000n, 1002n, 9],
  ])('%s', (_, floor, first, signed) => {
    expect(new Signer(floor).follow(10, 6000, first)).toBe(signed);
  });

  it('an older height from a lagging node does not replace the one that was left out', () => {
    const signer = new Signer(1000n);
    expect([5000n, 4990n, 4991n, 5000n, 5001n].map((height) => signer.ask(height))).toEqual([
      false,
      false,
      false,
      false,
      true,
    ]);
  });

  it('a faulty node does not keep the cosigner from finding the height of the chain', () => {
    const signer = new Signer(1000n);
    expect([1n << 50n, 5000n, 5001n].map((height) => signer.ask(height))).toEqual([false, false, true]);
  });

  it('a signature of the others shows where the chain is', () => {
    const signer = new Signer(1000n);
    signer.result = { height: 7000n, timeMs: signer.nowMs };
    expect(signer.ask(7101n)).toBe(false);
    expect(signer.ask(7100n)).toBe(true);
  });
});

describe('an operator', () => {
  it('raises the budget to a height, and the pace of the chain is learned again', () => {
    const signer = new Signer();
    signer.follow(3000, 6000);
    const far = signer.mark + 50_000n;
    expect(signer.ask(far)).toBe(false);
    signer.heights.allow(CHAIN, far);
    expect(signer.follow(10_000, 500, far)).toBe(10_000);
  });

  it('an operator who raises the floor says that the chain has passed it', () => {
    const signer = new Signer();
    signer.follow(100, 6000);
    signer.heights.raised(CHAIN, 9000n);
    signer.mark = 9000n;
    expect(signer.follow(10, 6000)).toBe(10);
  });
});

describe('the line', () => {
  it('moves down to a signed height below it, and does not move for one above it', () => {
    const budget = { ...beginBudget(100n, 0), pace: 600 };
    const [minute, pulled] = [600_000, afterHeight(budget, 150n, 600_000)];
    expect(lineOf(budget, minute)).toBe(270n);
    expect(lineOf(pulled, minute)).toBe(150n);
    expect(lineOf(afterHeight(budget, 300n, minute), minute)).toBe(270n);
  });
});

import { describe, expect, it } from 'vitest';
import { liveHeights } from '../../src/signing/readings/height-readings.js';
import { CHAIN, type Judge, seasoned } from '../height-judge.js';

const BLOCK_MS = 6000;

function witness(judge: Judge, heights: bigint[], blockMs = BLOCK_MS, ageMs = 0) {
  judge.heightReadings.hear(CHAIN, { readings: heights.map((height) => ({ height, ageMs })), blockMs });
}

describe('with a live endpoint', () => {
  it('a hostile node beside two honest ones gets nothing of its own, even when the chain has come near', () => {
    const judge = seasoned(BLOCK_MS, [0n]);
    const start = judge.height;
    for (let height = start + 1n; height <= start + 8n; height++) {
      witness(judge, [height - 1n]);
      expect(judge.ask(start + 6n, 'hostile'), `at ${height}`).toBe(false);
      for (const node of ['one', 'sentry-0']) expect(judge.ask(height, node)).toBe(true);
      expect(judge.height).toBe(height);
      judge.wait(BLOCK_MS);
    }
  });

  it('the only node is stopped when it races ahead of the pace too', () => {
    const judge = seasoned();
    const start = judge.height;
    for (let left = 3000; left > 0; left--) {
      witness(judge, [start + BigInt(Math.floor((3000 - left) / 60))]);
      judge.ask(judge.height + 1n);
      judge.wait(100);
    }
    // In these five minutes the chain has made 50 blocks, and the ceiling has risen by 3,000.
    expect(judge.height - start).toBeLessThan(300n);
  });

  it('a much faster chain on which most sentries lag loses no vote', () => {
    const judge = seasoned(BLOCK_MS, [5n, 5n]);
    let lost = 0;
    for (let left = 2000; left > 0; left--) {
      witness(judge, [judge.height - 50n, judge.height - 2n], 200, 450);
      lost += judge.run(1, 200, { lags: [5n, 5n] });
    }
    expect(lost).toBe(0);
    expect(judge.alarms).not.toContain('pace');
  });

  it('that lies, no vote is lost, and an alarm names the endpoints', () => {
    const judge = seasoned();
    let lost = 0;
    for (let left = 30; left > 0; left--) {
      witness(judge, [1n]);
      lost += judge.run(1, BLOCK_MS);
    }
    expect(lost).toBe(0);
    expect([...judge.alarms]).toEqual(['endpoints']);
  });

  it('that has gone silent, its last height counts no more', () => {
    const judge = seasoned(BLOCK_MS, [5n, 5n]);
    witness(judge, [judge.height]);
    expect(judge.run(20, BLOCK_MS, { lags: [5n, 5n] })).toBe(0);
    expect(judge.heightReadings.of(CHAIN)).toBeUndefined();
  });

  it('a node that has raced is served again when it is the only one left', () => {
    const judge = seasoned(BLOCK_MS, [0n]);
    const start = judge.height;
    witness(judge, [start]);
    expect(judge.ask(start + 9n, 'third')).toBe(false);
    witness(judge, [start + 1n]);
    expect(judge.ask(start + 2n, 'third')).toBe(true);
  });
});

describe('a floor from the chain', () => {
  const at = (...heights: bigint[]) =>
    liveHeights({ readings: heights.map((height) => ({ height, ageMs: 0 })), blockMs: 1000 });

  it('is above all that the other signer can have signed, however old the reading', () => {
    expect(at(100n)?.reach).toBe(102n);
    expect(liveHeights({ readings: [{ height: 100n, ageMs: 700 }], blockMs: 200 })?.reach).toBe(105n);
  });
});

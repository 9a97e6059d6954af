import { describe, expect, it } from 'vitest';
import { NodeSpread } from '../../src/cosigner/node-spread.js';

const used = (name: string, { inUseForMs = 5_000, pending = 0 } = {}) => ({ name, inUseForMs, pending });
const standby = (name: string) => ({ name, inUseForMs: undefined, pending: 0 });
const NOW_MS = 1_000_000;
const at = (nowMs: number) => ({ nowMs, peers: ['beta'] });

describe('a cosigner that serves all nodes of a chain', () => {
  it('disconnects one of them', () => {
    expect(new NodeSpread().toGiveUp('c', [used('a'), used('b')], at(NOW_MS))?.name).toBe('b');
    expect(new NodeSpread().toGiveUp('c', [used('a'), used('b'), used('d')], at(NOW_MS))?.name).toBe('d');
  });

  it.each([
    ['has only one', [used('a')]],
    ['has none', []],
    ['is standby at one', [used('a'), standby('b')]],
    ['has had one for less than 5 s', [used('a'), used('b', { inUseForMs: 4_999 })]],
    ['has a request of each', [used('a', { pending: 1 }), used('b', { pending: 1 })]],
  ])('disconnects none when it %s', (_when, nodes) => {
    expect(new NodeSpread().toGiveUp('c', nodes, at(NOW_MS))).toBeUndefined();
  });

  it('disconnects none while no other cosigner is connected', () => {
    const now = { nowMs: NOW_MS, peers: [] };
    expect(new NodeSpread().toGiveUp('c', [used('a'), used('b')], now)).toBeUndefined();
  });

  it('disconnects one that has no running request', () => {
    expect(new NodeSpread().toGiveUp('c', [used('a'), used('b', { pending: 1 })], at(NOW_MS))?.name).toBe('a');
  });

  it('tries again only after ten minutes if no other cosigner kept the node', () => {
    const spread = new NodeSpread();
    spread.toGiveUp('c', [used('a'), used('b')], at(NOW_MS));
    expect(spread.toGiveUp('c', [used('a'), used('b')], at(NOW_MS + 599_999))).toBeUndefined();
    expect(spread.toGiveUp('c', [used('a'), used('b')], at(NOW_MS + 600_000))?.name).toBe('b');
  });

  it('tries again as soon as another cosigner has connected', () => {
    const spread = new NodeSpread();
    spread.toGiveUp('c', [used('a'), used('b')], at(NOW_MS));
    expect(spread.toGiveUp('c', [used('a'), used('b')], { nowMs: NOW_MS + 6_000, peers: [] })).toBeUndefined();
    expect(spread.toGiveUp('c', [used('a'), used('b')], at(NOW_MS + 7_000))?.name).toBe('b');
  });

  it('counts a node as kept after ten seconds without it', () => {
    for (const [awayMs, next] of [
      [9_999, undefined],
      [10_000, 'b'],
    ] as const) {
      const spread = new NodeSpread();
      spread.toGiveUp('c', [used('a'), used('b')], at(NOW_MS));
      spread.toGiveUp('c', [used('a'), standby('b')], at(NOW_MS + awayMs));
      expect(spread.toGiveUp('c', [used('a'), used('b')], at(NOW_MS + 16_000))?.name).toBe(next);
    }
  });

  it('decides for each chain separately', () => {
    const spread = new NodeSpread();
    spread.toGiveUp('c', [used('a'), used('b')], at(NOW_MS));
    expect(spread.toGiveUp('d', [used('e'), used('f')], at(NOW_MS))?.name).toBe('f');
  });
});

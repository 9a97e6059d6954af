import { expect, it } from 'vitest';
import { NodePassing } from '../src/signing/requests/node-passing.js';

/** Every block is missed. @returns the heights at which the node is disconnected */
function passedAt({
  blocks = 10,
  blockMs = 1000,
  tookMs = 5,
  isSigned = true,
  hasStandIn = true,
  sickFrom = Infinity,
}) {
  const passed: number[] = [];
  const missed: bigint[] = [];
  const view = {
    isSidelined: () => missed.length >= sickFrom,
    hasStandIn: () => hasStandIn,
    isOutOfReach: () => false,
  };
  const passing = new NodePassing('a', view, () => passed.push(missed.length));
  for (let height = 1; height <= blocks; height++) {
    const nowMs = height * blockMs;
    passing.asked({ chainId: 'one', height: BigInt(height) }, 'node', nowMs)(isSigned, nowMs + tookMs);
    missed.push(BigInt(height));
    passing.missed('one', missed, nowMs + tookMs);
    passing.tick(nowMs + tookMs);
  }
  return passed;
}

it('a node whose prompt votes miss the blocks is passed on, ever more seldom', () => {
  expect(passedAt({ blocks: 800 })).toEqual([3, 6, 21, 141, 741]);
});

it.each([
  ['the cluster was slow', { tookMs: 400 }],
  ['the votes were refused', { isSigned: false }],
  ['it only catches up', { blockMs: 50 }],
  ['no healthy peer could take it', { hasStandIn: false }],
])('a node that misses blocks stays if %s', (_, options) => {
  expect(passedAt(options)).toEqual([]);
});

it('an endpoint that invents misses does not keep a node at a sick cosigner', () => {
  expect(passedAt({ blocks: 200, sickFrom: 200 }).at(-1)).toBe(200);
});

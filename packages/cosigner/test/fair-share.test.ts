import { expect, it } from 'vitest';
import { FairShare, SMALL_BYTES_MAX, WAIT_MS_MAX } from '../src/shell/fair-share.js';

/** All nodes of a chain ask at once, again and again for a minute. @returns the wait of each time */
function waits({ bytes = 1024 * 1024, takesMs = 100, pauseMs = 0, nodes = 1, isAlone = false }) {
  const share = new FairShare();
  const request = { chainId: 'large-1', bytes };
  const found = [];
  for (let nowMs = 0; nowMs < 60_000; nowMs += takesMs + pauseMs) {
    if (!isAlone) expect(share.asked({ chainId: 'other-1', bytes }, nowMs)).toBe(0);
    found.push(share.asked(request, nowMs));
    nowMs += found.at(-1);
    for (let node = 0; node < nodes; node++) share.ended(request, nowMs, nowMs + takesMs);
  }
  return found;
}

it.each([1, 4])('a chain that floods from %i nodes gets a third of the time', (nodes) => {
  expect((waits({ nodes }).length * 100) / 60_000).toBeCloseTo(1 / 3, 1);
});

it('no request waits until its node hangs up', () => {
  expect(Math.max(...waits({ bytes: 4 * 1024 * 1024, takesMs: 1000 }))).toBe(WAIT_MS_MAX);
});

it.each([
  ['asks alone', { isAlone: true }],
  ['has small requests', { bytes: SMALL_BYTES_MAX }],
  ['has three sentries, each with a megabyte in every block of a second', { nodes: 3, takesMs: 300, pauseMs: 700 }],
  ['has fast blocks and distant cosigners', { bytes: 256 * 1024, takesMs: 200, pauseMs: 200 }],
  ['waits for a leader', { takesMs: 2500 }],
])('a chain never waits if it %s', (_, load) => {
  expect(Math.max(...waits(load))).toBe(0);
});

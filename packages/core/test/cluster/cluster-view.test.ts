import { expect, it } from 'vitest';
import { oneView } from './one-view.js';

/** What one chain of normal priority weighs. */
const NORMAL = 2 ** 13;
const RESET = { chains: [{ chainId: 'x', life: 1, resets: 1 }] };

it.each([
  ['AWAY', ({ state }) => Object.assign(state, { away: 'b' })],
  ['NOT_ADMITTED', ({ state }) => Object.assign(state, { joining: 'b' })],
  ['NOT_SERVED', ({ serves }) => serves('b', 'y')],
  ['OTHER_RESET_NUMBER', ({ view }) => view.heardResets('b', RESET)],
  ['HELD', ({ holds }) => holds('b', 'x')],
])('says %s of a member that cannot sign', (reason, change) => {
  const one = oneView();
  expect(one.view.canSign('b', 'x')).toEqual({ ok: true });
  change(one);
  expect([one.view.canSign('b', 'x'), one.view.canSign('c', 'x')]).toEqual([{ ok: false, reason }, { ok: true }]);
});

it('counts a chain under the reset number of the leader, and sees a hold under another reset number', () => {
  const { view, holds } = oneView();
  for (const peer of 'bc') view.heardResets(peer, RESET);
  expect(view.candidates().map(({ worth }) => worth / NORMAL)).toEqual([1, 2, 2]);
  holds('c', 'x');
  expect(view.candidates()[1]?.worth).toBe(NORMAL);
});

it('takes its own hold for that of the cluster, until the peers say otherwise', () => {
  const { view, holds } = oneView({ held: 'x' });
  expect(view.needsOtherLeader('a', 'x')).toBe(false);
  for (const peer of 'bc') holds(peer, 'x', false);
  expect(view.needsOtherLeader('a', 'x')).toBe(true);
});

it('counts no chain that a Byzantine member invents', () => {
  const { view, serves } = oneView();
  serves('b', 'xyz');
  expect(view.candidates()[1]?.worth).toBe(2 * NORMAL);
  expect(view.shortage('z')).toContain('not served by a and c');
});

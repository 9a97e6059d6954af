import { expect, it } from 'vitest';
import { BlockTimes } from '../../src/signing/cluster/block-times.js';
import { DelayMeter } from '../../src/signing/cluster/delay-meter.js';
import { Vitals } from '../../src/signing/cluster/vitals.js';
import { oneView } from './one-view.js';

it.each([
  ['a member is away', { away: 'c' }],
  ['a member is not admitted', { joining: 'c' }],
  ['a member hears too few others', { delays: { c: { linkMs: undefined } } }],
  ['the last write of another member was slow too', { delays: { c: { latestMs: 400 } } }],
])('no verdict comes from a partial view: %s', (_, lack) => {
  const { state, view, run, to } = oneView({ slow: 'a', slowMs: 700, ...lack });
  run(5000);
  expect([view.ailment('a'), to]).toEqual([undefined, []]);
  Object.assign(state, { away: '', joining: '', delays: {} });
  run(100);
  expect([view.ailment('a'), to]).toEqual([{ cause: 'disk', delayMs: 700 }, ['b']]);
});

it('a verdict outlasts a delay that hovers at the limit', () => {
  const { state, view, run } = oneView({ slow: 'b' });
  const isSickAfter = (slowMs: number, forMs: number) => {
    state.slowMs = slowMs;
    run(forMs);
    return view.ailment('b') !== undefined;
  };
  expect([isSickAfter(190, 20_000), isSickAfter(210, 100), isSickAfter(190, 20_000)]).toEqual([false, true, true]);
  expect([isSickAfter(1, 9000), isSickAfter(1, 1000)]).toEqual([true, false]);
});

it.each([
  [true, []],
  [false, ['b']],
])('a leader that lacks CPU time stays only if its work explains that: %s', (isBusy, moves) => {
  const { run, to } = oneView({ delays: { a: { cpuMs: 400, linkMs: 500, isBusy } } });
  run(300);
  expect(to).toEqual(moves);
});

it.each([
  ['nobody', true],
  ['a', false],
  ['b', false],
])('overdue echoes send a node away only while no member is busy: %s', (name, isOutOfReach) => {
  const { view } = oneView({ delays: { [name]: { isBusy: true } } });
  view.judge({ slowMs: 200, unheardMs: 600 });
  expect(view.isOutOfReach('x')).toBe(isOutOfReach);
});

it.each([
  [0.04, false],
  [0.3, true],
])('a cosigner that works for %f of the time is busy, until its meters have forgotten that: %s', (part, isBusy) => {
  let nowMs = 0;
  const workedMs = () => part * Math.min(nowMs, 2000);
  const vitals = new Vitals({ options: { name: 'a', threshold: 2, tickMs: 10 }, nowMs: () => nowMs, workedMs });
  const isBusyAt = (untilMs: number) => {
    for (; nowMs < untilMs; nowMs += 100) vitals.beat({ peers: [], withholds: false, nodeWaitsMs: 0, slowMs: 150 });
    return vitals.of('a')?.isBusy;
  };
  expect([600, 6900, 7200].map(isBusyAt)).toEqual([isBusy, isBusy, false]);
});

it('a sick member is needed if one chain has too few others', () => {
  const { view, serves, run } = oneView({ slow: 'b', slowMs: 700 });
  serves('c', 'x');
  run(100);
  expect([view.isSidelined('b', 'x'), view.isSidelined('b', 'y'), view.sick()[0]?.needed]).toEqual([true, false, true]);
});

it('one hiccup is no delay, however many writes it holds up, and a second one is', () => {
  const meter = new DelayMeter();
  for (const tookMs of [3000, 2000, 1000, 900]) meter.add(tookMs, 3000);
  expect(meter.delayMs(3000)).toBe(0);
  meter.add(1, 3100);
  meter.add(600, 5000);
  expect([meter.delayMs(5000), meter.delayMs(8000)]).toEqual([600, 1]);
});

it.each([
  [100, 150],
  [1200, 200],
  [6000, 500],
])('with blocks of %i ms, a delay of %i ms is too long', (blockMs, slowMs) => {
  const times = new BlockTimes();
  for (let height = 1; height <= 6; height++) times.asked('x', BigInt(height), height * blockMs);
  expect(times.slowMs(6 * blockMs)).toBe(slowMs);
});

it.each([
  ['both links stall by turns', 'bcb', 1, 1000, 220],
  ['one link stalls', 'bbb', 1, 1000, 0],
  ['the peers have stalled themselves', 'bcb', 200, 1000, 0],
  ['one hiccup holds up all links', 'bcb', 1, 0, 0],
])('packet loss is told from other delays: %s', (_, peers, latestMs, apartMs, scatteredMs) => {
  let nowMs = 1000;
  const vitals = new Vitals({ options: { name: 'a', threshold: 2, tickMs: 10 }, outbox: {}, nowMs: () => nowMs });
  for (const peer of 'bc') vitals.heard(peer, { sentMs: nowMs, echoMs: nowMs, latestMs: 0 });
  for (const peer of peers) {
    nowMs += apartMs;
    vitals.heard(peer, { sentMs: nowMs, echoMs: nowMs - 220, latestMs });
  }
  expect(vitals.scatteredMs).toBe(scatteredMs);
});

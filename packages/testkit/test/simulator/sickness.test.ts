import { expect, it } from 'vitest';
import { drawPlan } from '../../src/simulator/draw-plan.js';
import type { Illness } from '../../src/simulator/plan.js';
import { runPlan } from '../../src/simulator/world.js';

async function play(...illnesses: Illness[]) {
  const plan = drawPlan(1, { sick: 1, size: [3, 2], curve: 'fast' });
  const served = new Set<string>();
  const { violation } = await runPlan({ ...plan, durationMs: 20_000, sickness: { atMs: 6500, illnesses } }, (event) => {
    if (event.kind === 'asked' && event.node === 'steady-node') served.add(event.cosigner);
  });
  return { rule: violation?.rule, cosigners: served.size };
}

it.each(['far', 'far-from-node', 'starved-cpu', 'lossy'] as const)(
  'a node goes to a cosigner that answers it much faster: %s',
  async (kind) => {
    expect(await play({ kind, ms: 300, at: 'node' })).toEqual({ rule: undefined, cosigners: 2 });
  },
);

it('a node does not wait for its deadline at a second cosigner that is cut off', async () => {
  const illnesses = (['hears-nothing', 'sends-nothing'] as const).map(
    (kind): Illness => ({ kind, ms: 0, at: 'leader' }),
  );
  const plan = { ...drawPlan(298, { sick: 1, curve: 'fast' }), sickness: { atMs: 7553.7, illnesses } };
  expect((await runPlan(plan)).violation).toBeUndefined();
});

it('the checker fails a schedule that has fewer than t healthy members', async () => {
  const slow: Illness = { kind: 'slow-disk', ms: 700, at: 'follower' };
  expect((await play(slow, slow)).rule).toBe('t healthy members sign at their speed');
});

it.each([61, 312])('a node leaves a cosigner whose links stall, before any verdict: seed %d', async (seed) => {
  const { tally } = await runPlan(drawPlan(seed, { sick: 1, curve: 'fast' }));
  expect(Object.keys(tally ?? {})).toEqual([expect.stringMatching(/^lossy cost [012]$/)]);
});

it('a healthy cluster with round trips of 180 ms keeps its node', async () => {
  const drawn = drawPlan(1, { sick: 1, size: [3, 2], curve: 'fast' });
  const network = { ...drawn.network, latencyMs: 90 };
  const plan = { ...drawn, network, blockMs: 6000, durationMs: 60_000, sickness: { atMs: 6500, illnesses: [] } };
  const served = new Set<string>();
  await runPlan(plan, (event) => {
    if (event.kind === 'asked' && event.node === 'steady-node') served.add(event.cosigner);
  });
  expect(served.size).toBe(1);
});

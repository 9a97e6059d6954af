import { expect, it } from 'vitest';
import { drawPlan } from '../../src/simulator/draw-plan.js';
import { runPlan } from '../../src/simulator/world.js';

/** The test ends as soon as everything has occurred. */
const SEEDS_MAX = 150;
const EXPECTED = {
  act: ['move', 'pause', 'unlist', 'reset', 'rotate', 'replace', 'recover', 'snapshots', 'long-outage'],
  slip: [
    'signer-left-running',
    'early-state',
    'foreign-state',
    'typo-in-command',
    'old-file',
    'old-key-shares',
    'resume-left-waiting',
    'all-machines-at-once',
  ],
  mishap: ['kill', 'isolation', 'stopped-process'],
  refusal: ['SIGNED_ABOVE', 'OTHER_KEY', 'ABOVE_CHAIN', 'HELD_AGAIN'],
  excuse: ['STILL_RUNNING', 'STOLEN_KEY'],
  done: ['pause', 'resume'],
};

it('a careless operator slips and is refused, and no rule is broken', async () => {
  const missing = new Set(Object.entries(EXPECTED).flatMap(([kind, names]) => names.map((name) => `${kind} ${name}`)));
  for (let seed = 1; seed <= SEEDS_MAX && missing.size > 0; seed++) {
    const { violation, tally = {} } = await runPlan(drawPlan(seed, { careless: 1, size: [3, 2] }));
    expect(violation, `seed ${seed}`).toBeUndefined();
    for (const name of Object.keys(tally)) missing.delete(name);
  }
  expect([...missing]).toEqual([]);
}, 60_000);

it('a careless schedule is the same every time', async () => {
  const plan = drawPlan(1, { careless: 1, size: [3, 2] });
  expect(await runPlan(plan)).toEqual(await runPlan(plan));
});

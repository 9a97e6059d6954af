import { describe, expect, it } from 'vitest';
import { isGood, type Problems, runScenario, type Target } from '../../src/chaos/engine.js';
import type { Scenario, Whom } from '../../src/chaos/scenario.js';

const NAMES = ['alpha', 'beta', 'gamma', 'delta', 'epsilon'];
const NOTHING: Problems = { missed: [], refused: [], doubled: [] };

/** A target that writes down what happens to it. */
function target(): Target & { readonly said: string[] } {
  const said: string[] = [];
  const say = (text: string) => {
    said.push(text);
    return Promise.resolve();
  };
  return {
    said,
    names: NAMES,
    threshold: 3,
    leader: () => Promise.resolve('beta'),
    strike: (fault, names) => say(`${fault} ${names.join(' ')}`),
    heal: (fault, names) => say(`heal ${fault} ${names.join(' ')}`),
    untilWhole: () => say('whole'),
  };
}

function scenario(whom: Whom, more: Partial<Scenario> = {}): Scenario {
  return { name: 'a', event: 'a', fault: 'kill', whom, forMs: 70, ...more };
}

async function run(given: Scenario, problems: readonly Problems[] = [], rounds = 1) {
  const on = target();
  const slept: number[] = [];
  let looks = 0;
  const outcome = await runScenario(given, {
    target: on,
    witness: {
      begin: () => {},
      longestGapMs: () => Promise.resolve(40),
      problems: () => problems[Math.min(looks++, problems.length - 1)] ?? NOTHING,
    },
    rounds,
    random: () => 0.5,
    sleep: (ms) => {
      slept.push(ms);
      return Promise.resolve();
    },
    mayStrike: ({ missed }) => missed.length === 0,
  });
  return { outcome, said: on.said, slept };
}

describe('a scenario', () => {
  it('strikes, waits, heals and measures, as often as it is told', async () => {
    const { outcome, said, slept } = await run(scenario('leader'), [], 2);
    const round = ['kill beta', 'heal kill beta', 'whole'];
    expect(said).toEqual(['whole', ...round, ...round]);
    expect(slept).toEqual([150, 70, 150, 70]);
    expect(outcome.gapsMs).toEqual([40, 40]);
  });

  for (const [whom, struck] of [
    ['follower', 'delta'],
    ['all', NAMES.join(' ')],
    ['too-many', 'alpha beta gamma'],
    ['nobody', ''],
  ] as const)
    it(`strikes ${struck === '' ? 'nobody' : struck} of five with threshold 3, if it is for ${whom}`, async () => {
      expect((await run(scenario(whom))).said[1]).toBe(`kill ${struck}`);
    });

  it.each(['missed', 'doubled'])('does not strike a validator that has just %s a vote', async (kind) => {
    expect((await run(scenario('leader'), [NOTHING, { ...NOTHING, [kind]: ['a'] }])).said).toEqual(['whole']);
  });

  it('counts only what went wrong since it began, and ends when it is told to', async () => {
    const before = { ...NOTHING, missed: ['height 1'] };
    const after = { ...NOTHING, missed: ['height 1', 'height 7'] };
    const { outcome } = await run(scenario('leader'), [before, before, after], 5);
    expect(outcome.missed).toEqual(['height 7']);
    expect(outcome.gapsMs).toHaveLength(1);
  });
});

describe('an outcome is good', () => {
  const outcome = { ...NOTHING, scenario: scenario('leader'), gapsMs: [1] };

  it('if nothing was missed, refused or doubled', () => {
    expect(isGood(outcome)).toBe(true);
    for (const kind of ['missed', 'refused', 'doubled'] as const)
      expect(isGood({ ...outcome, [kind]: ['a'] })).toBe(false);
  });

  it('with missed votes only if too few cosigners were left', () => {
    const few = { ...outcome, scenario: scenario('all', { mayMiss: true }) };
    expect(isGood({ ...few, missed: ['a'] })).toBe(true);
    expect(isGood({ ...few, doubled: ['a'] })).toBe(false);
  });
});

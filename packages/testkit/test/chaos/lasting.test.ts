/** The real engine and witness, on a chain in memory with a block a second. */

import { expect, it } from 'vitest';
import { ChainWitness } from '../../src/chaos/chain-witness.js';
import { isGood, runScenario, verdictOf } from '../../src/chaos/engine.js';
import { LASTING_SCENARIOS } from '../../src/chaos/lasting-scenarios.js';

/** The strike comes at height 10, and the healing at 70. The lists have heights. */
interface Given {
  readonly name?: string;
  readonly missed?: readonly number[];
  readonly nil?: readonly number[];
  readonly control?: readonly number[];
  readonly evidence?: readonly number[];
  readonly serving?: readonly string[];
  readonly threshold?: number;
  readonly countsNil?: boolean;
}

async function run({
  name = 'hung-disk-leader',
  missed = [],
  nil = [],
  control = [],
  evidence = [],
  serving = ['beta'],
  threshold = 3,
  countsNil = true,
}: Given) {
  const scenario = LASTING_SCENARIOS.find((each) => each.name === name);
  if (scenario === undefined) throw new Error(`no scenario ${name}`);
  let nowMs = 0;
  const sleep = async (ms: number) => {
    nowMs += ms;
  };
  const chain = {
    latest: async () => 10 + Math.floor(nowMs / 1000),
    commitOf: async (height: number) => ({
      height,
      signedMs: [...missed, ...nil].includes(height) ? undefined : height * 1000,
      ...(nil.includes(height) ? { nilMs: height * 1000 } : {}),
      hasControlMissed: control.includes(height),
      round: 0,
      evidence: Number(evidence.includes(height)),
    }),
  };
  const said: string[] = [];
  const outcome = await runScenario(scenario, {
    target: {
      names: ['alpha', 'beta', 'gamma', 'delta', 'epsilon'],
      threshold,
      leader: async () => 'alpha',
      serving: async () => serving,
      strike: async (fault, names) => void said.push(`${fault} ${names}`),
      heal: async (_fault, names) => void said.push(`heal ${names}`),
      untilWhole: async () => {},
    },
    witness: new ChainWitness({ chain, countsNil, nowMs: () => nowMs, sleep }),
    rounds: 1,
    random: () => 0,
    sleep,
  });
  return { ...outcome, ...outcome.costs?.[0], verdict: verdictOf(outcome), isGood: isGood(outcome), said };
}

it('a block that the control missed too is not ours', async () => {
  expect(await run({ missed: [40], control: [40] })).toMatchObject({ verdict: 'passed', missed: [], later: [] });
  expect(await run({ missed: [40], control: [41] })).toMatchObject({ verdict: 'failed', later: [40] });
});

it('a run in which the control misses many is skipped', async () => {
  const control = [20, 30, 40, 50];
  expect(await run({ missed: control, control })).toMatchObject({ verdict: 'skipped', isGood: false });
  expect((await run({ control: control.slice(1) })).verdict).toBe('passed');
});

it('a double sign fails a run that would be skipped or exempt', async () => {
  expect((await run({ control: [20, 30, 40, 50], evidence: [60] })).verdict).toBe('failed');
  expect((await run({ name: 'stopped-serving', evidence: [60] })).verdict).toBe('failed');
});

it('two misses at the onset pass, a third fails', async () => {
  expect(await run({ missed: [10, 14] })).toMatchObject({ verdict: 'passed', atOnset: [10, 14] });
  expect(await run({ missed: [11, 12, 13] })).toMatchObject({ verdict: 'failed', atOnset: [11, 12, 13] });
});

it('one later miss fails', async () => {
  for (const height of [15, 70])
    expect(await run({ missed: [height] })).toMatchObject({ verdict: 'failed', later: [height] });
});

it('a miss on healing fails', async () => {
  expect(await run({ missed: [71] })).toMatchObject({ verdict: 'failed', later: [], onHealing: [71] });
});

it('a vote for nil counts as signed only on request', async () => {
  expect((await run({ nil: [40] })).later).toEqual([]);
  expect((await run({ nil: [40], countsNil: false })).later).toEqual([40]);
});

it('the serving cosigner is struck', async () => {
  expect((await run({ name: 'far-link-serving', serving: ['delta'] })).said).toEqual(['far-link delta', 'heal delta']);
  await expect(run({ name: 'far-link-serving', serving: [] })).rejects.toThrow("a node's cosigner");
});

it('the follower that is struck has no node', async () => {
  expect((await run({ name: 'far-link-follower' })).said[0]).toBe('far-link gamma');
});

it('two faults strike two cosigners at once, also if one has both roles', async () => {
  const name = 'deaf-link-leader+mute-link-serving';
  expect((await run({ name, serving: ['delta'] })).said).toEqual([
    'deaf-link alpha',
    'mute-link delta',
    'heal alpha',
    'heal delta',
  ]);
  expect((await run({ name, serving: ['alpha'] })).said[1]).toBe('mute-link beta');
  await expect(run({ name, threshold: 4 })).rejects.toThrow('cannot spare two');
});

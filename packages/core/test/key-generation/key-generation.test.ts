import { describe, expect, it } from 'vitest';
import { rememberCurve } from '../../../../test/support/remember-curve.js';
import { CHAIN, frost, GenerationCluster } from './generation-cluster.js';

rememberCurve();

/** All use shares of one key, and the command has shown that key. */
function expectKey(cluster: GenerationCluster, outcome: ReturnType<GenerationCluster['generate']>): void {
  expect(outcome).toHaveProperty('publicKey');
  const [first] = cluster.machines;
  for (const { name, final, held } of cluster.machines) {
    if (final === undefined) throw new Error(`${name} has no key`);
    expect(final.group).toEqual(first?.final?.group);
    frost.checkShare(final.share, final.group);
    expect(held).toBeUndefined();
  }
  expect(first?.final?.group.groupKey).toEqual('publicKey' in outcome ? outcome.publicKey : undefined);
}

describe('cosigners that make a key together', () => {
  it.each([
    [2, 3],
    [3, 5],
  ])('all use shares of it when the command shows it: %i of %i', (threshold, count) => {
    const cluster = new GenerationCluster(count, threshold);
    const outcome = cluster.generate('b');
    expectKey(cluster, outcome);
    expect(cluster.at('a').final?.group).toMatchObject({ threshold, epoch: 1 });
  });

  it('show the same key when the command is typed again, also on another one', () => {
    const cluster = new GenerationCluster(3, 2);
    const outcome = cluster.generate('a');
    cluster.settle();
    expect(cluster.generate('c')).toEqual(outcome);
    cluster.kill('b');
    cluster.start('b');
    expect(cluster.generate('b')).toEqual(outcome);
  });

  it('name those that are away, or have no entry for the chain', () => {
    const cluster = new GenerationCluster(3, 2);
    cluster.kill('b');
    cluster.at('c').refusal = 'no entry';
    expect(cluster.generate('a')).toEqual({
      problem: 'all 3 cosigners must take part; b: it is not connected; c: no entry',
    });
    cluster.start('b');
    cluster.at('c').refusal = undefined;
    expectKey(cluster, cluster.generate('a'));
  });

  it('take part in one run at a time', () => {
    const cluster = new GenerationCluster(3, 2);
    let second = '';
    cluster.before = (message) => {
      // The first run is in its middle.
      if (message === 12)
        cluster.at('b').machine?.generate(CHAIN, (outcome) => {
          second = 'problem' in outcome ? outcome.problem : '';
        });
    };
    expectKey(cluster, cluster.generate('a'));
    expect(second).toMatch(/^a key for new-1 is being made at this moment/);
  });

  it('make another key if one of them lost its share before anybody used it', () => {
    const cluster = new GenerationCluster(3, 2);
    cluster.changeQuestion = (from, _, { look }) => {
      // Nobody hears anything of the others after all have their shares on disk.
      if (look !== undefined && cluster.machines.every(({ held }) => held !== undefined)) cluster.kill(from);
    };
    expect(cluster.generate('a')).toHaveProperty('problem');
    cluster.changeQuestion = () => {};
    cluster.deliver();
    const before = cluster.at('a').held?.group.groupKey;
    expect(before).toBeDefined();
    cluster.at('c').held = undefined;
    for (const { name } of cluster.machines) cluster.start(name);
    expectKey(cluster, cluster.generate('a'));
    expect(cluster.at('a').final?.group.groupKey).not.toEqual(before);
  });

  it('make no other key while one of them uses its share, and say what to do', () => {
    const cluster = new GenerationCluster(3, 2);
    const outcome = cluster.generate('a');
    cluster.kill('c');
    cluster.at('c').final = undefined;
    cluster.start('c');
    for (const name of ['a', 'c']) {
      const refused = cluster.generate(name);
      expect('problem' in refused && refused.problem).toMatch(/^a uses a key for new-1, and of that c has no share/);
    }
    expect(cluster.at('a').final?.group.groupKey).toEqual('publicKey' in outcome && outcome.publicKey);
  });

  it('use no share while the disk of one of them hangs', () => {
    const cluster = new GenerationCluster(3, 2);
    cluster.hanging = 'c';
    const outcome = cluster.generate('a');
    expect('problem' in outcome && outcome.problem).toBe('not done after 30 s; look at the log of c');
    expect(cluster.machines.map(({ final }) => final)).toEqual([undefined, undefined, undefined]);
    expect(cluster.at('a').held).toBeDefined();
  });

  it('do not finish with shares of an earlier epoch', () => {
    const cluster = new GenerationCluster(3, 2);
    cluster.change = (_, __, answer) => {
      if (answer.progress !== undefined) answer.progress.transcript = new Uint8Array();
    };
    expect(cluster.generate('a')).toHaveProperty('problem');
    const old = cluster.at('a').held?.group.groupKey;
    expect(old).toBeDefined();
    cluster.change = () => {};
    cluster.epoch = 2;
    expectKey(cluster, cluster.generate('a'));
    expect(cluster.at('a').final?.group.groupKey).not.toEqual(old);
  });
});

it('a cosigner that is alone is told how to make a key by itself', () => {
  expect(new GenerationCluster(1, 1).generate('a')).toMatchObject({ problem: expect.stringMatching(/--out DIR/) });
});

describe('one that is killed at any message', () => {
  const MESSAGES_MAX = 1000;

  /** Kills the victims at each message in turn, and types the command again when they are back. */
  function killAtEach(count: number, threshold: number, victims: readonly string[], every: number): number {
    for (let at = 1; at <= MESSAGES_MAX; at += every) {
      const cluster = new GenerationCluster(count, threshold, at);
      cluster.before = (message) => {
        if (message === at) for (const name of victims) cluster.kill(name);
      };
      const first = cluster.generate('a');
      if (cluster.messages < at) return at;
      cluster.before = () => {};
      cluster.settle();
      for (const name of victims) cluster.start(name);
      const again = cluster.generate('c');
      expectKey(cluster, again);
      // A key that was shown once stays.
      if ('publicKey' in first) expect(again).toEqual(first);
      // The operator learns which one it was.
      else if (!victims.includes('a')) expect(first.problem).toMatch(new RegExp(`\\b${victims[0]}(:| did not begin)`));
    }
    throw new Error(`expected a run of at most ${MESSAGES_MAX} messages`);
  }

  it.each([
    ['the one where the command was typed', ['a'], 1],
    ['another one', ['b'], 1],
    ['all of them', ['a', 'b', 'c'], 3],
  ])('(%s) does no harm: it works when the command is typed again', (_, victims, every) => {
    expect(killAtEach(3, 2, victims, every)).toBeGreaterThan(20);
  });

  it.each([
    ['the one where the command was typed', 'a'],
    ['another one', 'd'],
  ])('(of five, %s) does no harm either', (_, victim) => {
    expect(killAtEach(5, 3, [victim], 1)).toBeGreaterThan(50);
  });
});

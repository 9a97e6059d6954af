/** A chain with two keys, in the cores of a cluster. */

import { nextKeyId } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { createVerifier } from '../../../home/src/verifier.js';
import type { Outcome, RawOutcome } from '../../src/signing/types.js';
import { decodeFrame } from '../../src/signing/wire/peer-decoding.js';
import { CHAIN, EpochCluster, voteOf } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];
const verify = createVerifier();

function addNextKey(cluster: EpochCluster, names = ABC): Uint8Array {
  const dealt = cluster.dealChain(nextKeyId(CHAIN), ABC, 2);
  for (const [name, chain] of dealt) {
    if (!names.includes(name)) continue;
    expect(cluster.input(name, (core) => core.setChain(chain))).toBeUndefined();
    cluster.keepChain(name, chain);
  }
  return dealt.get('a')?.group.groupKey ?? expect.fail('no key');
}

function rotating(newcomers: string[] = [], holders = ABC) {
  const cluster = new EpochCluster(ABC, 2, newcomers);
  cluster.run(1000);
  cluster.lead('a');
  expect(cluster.vote('a', 1n)).toBe('signed');
  const keys = { old: cluster.group.groupKey, next: addNextKey(cluster, holders) };
  const wait = (answer: () => Outcome | undefined, height: bigint, block = 1): string | undefined => {
    cluster.until(() => answer() !== undefined);
    const outcome = answer();
    if (outcome?.kind !== 'signed') return outcome?.kind;
    return Object.entries(keys).find(([, key]) => verify(key, voteOf(height, block), outcome.signature))?.[0];
  };
  /** @returns the name of the key that has signed, or the kind of the refusal */
  const vote = (name: string, height: bigint, key?: Uint8Array, block = 1) =>
    wait(cluster.ask(name, height, block, 0, key), height, block);
  const switchAt = (height: bigint, names = ABC) => {
    for (const name of names) cluster.input(name, (core) => core.setSwitch(CHAIN, height));
  };
  const remove = (name: string, key: Uint8Array) => cluster.input(name, (core) => core.removeKey(CHAIN, key));
  return { cluster, keys, wait, vote, switchAt, remove };
}

describe('one mark for both keys', () => {
  it('refuses a conflict across keys, and a lower height', () => {
    const { keys, vote } = rotating();
    expect(vote('a', 5n, keys.old)).toBe('old');
    expect([vote('b', 5n, keys.next, 2), vote('a', 4n, keys.next)]).toEqual(['denied', 'denied']);
    expect(vote('b', 6n, keys.next)).toBe('next');
    expect(vote('c', 6n, keys.old, 2)).toBe('denied');
  });

  it('refuses it by the marks alone, when all have died before the result was in a log', () => {
    const { cluster, keys, vote } = rotating();
    expect(vote('a', 5n, keys.old)).toBe('old');
    for (const name of ABC) cluster.kill(name);
    for (const name of ABC) cluster.start(name);
    cluster.run(3000);
    expect(vote('a', 5n, keys.next, 2)).toBe('denied');
    expect(
      cluster
        .core('a')
        .status()
        .chains.map(({ chainId }) => chainId),
    ).toEqual([CHAIN]);
  });

  it('never gives a node the signature of the other key', () => {
    const { keys, vote, remove } = rotating();
    expect(vote('a', 5n, keys.old)).toBe('old');
    expect([vote('a', 5n, keys.next), vote('b', 5n, keys.next), vote('b', 5n, keys.old)]).toEqual([
      'denied',
      'denied',
      'old',
    ]);
    for (const name of ABC) expect(remove(name, keys.old)).toBeUndefined();
    expect([vote('a', 5n), vote('a', 5n, undefined, 2)]).toEqual(['next', 'denied']);
  });
});

describe('the switch', () => {
  it('is in the store, and counts after a restart without being told again', () => {
    const { cluster, vote, switchAt } = rotating();
    switchAt(3n);
    cluster.run(100);
    for (const name of ABC) cluster.kill(name);
    for (const name of ABC) cluster.start(name);
    cluster.run(3000);
    expect([vote('a', 2n), vote('a', 3n)]).toEqual(['old', 'next']);
  });

  it('of another next key does not count', () => {
    const { cluster, vote } = rotating();
    for (const name of ABC) cluster.input(name, (core) => core.setSwitch(CHAIN, 2n, new Uint8Array(32)));
    expect(vote('a', 2n)).toBe('old');
  });

  it('goes by height if no key is named, and needs no agreement on that height', () => {
    const { keys, vote, switchAt } = rotating();
    switchAt(4n, ['a']);
    switchAt(2n, ['b']);
    expect([vote('a', 3n), vote('a', 4n), vote('c', 5n, keys.next)]).toEqual(['old', 'next', 'next']);
  });

  it('survives a leader change, also with a request under way', () => {
    const { cluster, keys, vote, wait } = rotating();
    expect(vote('b', 4n, keys.old)).toBe('old');
    const answer = cluster.ask('b', 5n, 1, 0, keys.next);
    cluster.until(() => cluster.core('a').status().chains[0]?.mark?.height === 5n);
    cluster.kill('a');
    expect([wait(answer, 5n), vote('c', 5n, keys.next), vote('c', 4n, keys.next, 2)]).toEqual([
      'next',
      'next',
      'denied',
    ]);
  });

  it('leaves out a cosigner that lacks the key, also if it leads', () => {
    const { cluster, keys, vote } = rotating([], ['b', 'c']);
    expect(vote('b', 2n, keys.old)).toBe('old');
    expect(vote('b', 3n, keys.next)).toBe('next');
    expect(cluster.core('a').status().role).toBe('follower');
  });

  it('signs raw bytes with the key that is named, and remembers a signature for each key', () => {
    const { cluster, keys } = rotating();
    const policy = {
      limits: cluster.core('a').signedChain(CHAIN)?.limits ?? expect.fail(),
      rawBytes: { 'sign-bytes': ['hello'] },
    };
    for (const name of ABC) cluster.input(name, (core) => core.setChain({ chainId: CHAIN, ...policy }));
    const bytes = new TextEncoder().encode('hello world');
    for (const key of [keys.next, keys.old]) {
      const outcomes: RawOutcome[] = [];
      cluster.input('b', (core) =>
        core.signRaw({ chainId: CHAIN, kind: 'sign-bytes', bytes, key }, (each) => outcomes.push(each)),
      );
      cluster.until(() => outcomes.length > 0);
      expect(outcomes.map((each) => each.kind === 'signed' && verify(key, bytes, each.signature))).toEqual([true]);
    }
  });

  it('is named in no frame of a chain with one key', () => {
    const cluster = new EpochCluster(ABC, 2);
    cluster.run(1000);
    cluster.lead('a');
    const named: (Uint8Array | undefined)[] = [];
    cluster.overhear = (bytes) => {
      const { shareRequests, forwardRequests } = decodeFrame(bytes);
      named.push(...[...shareRequests, ...forwardRequests].map(({ key }) => key));
    };
    expect(cluster.vote('b', 1n)).toBe('signed');
    expect(named).toEqual([undefined, undefined]);
  });
});

it('a refresh and a member change carry a pending key, with the one mark', () => {
  const { cluster, keys, vote, switchAt } = rotating(['d']);
  switchAt(9n, [...ABC, 'd']);
  cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
  cluster.until(() => ABC.every((name) => cluster.core(name).status().change === undefined));
  expect([vote('a', 8n), vote('a', 9n)]).toEqual(['old', 'next']);
  cluster.authorise(cluster.change(['a', 'b', 'd'], 2, ['a', 'b']), [...ABC, 'd']);
  cluster.run(3000);
  expect(cluster.epochs()).toEqual([3, 3, 0, 3]);
  cluster.kill('a');
  expect([vote('d', 9n, keys.old, 2), vote('d', 10n)]).toEqual(['denied', 'next']);
  expect(
    cluster
      .core('d')
      .status()
      .chains.map(({ chainId }) => chainId),
  ).toEqual([CHAIN]);
});

describe('removing the old key', () => {
  it('costs no vote while only some have removed it, and a second rotation works like the first', () => {
    const { cluster, keys, vote, switchAt, remove } = rotating();
    switchAt(2n);
    expect(remove('a', keys.old)).toBeUndefined();
    expect([vote('a', 2n), vote('b', 3n, keys.next)]).toEqual(['next', 'next']);
    cluster.lead('b');
    expect([vote('a', 4n), vote('a', 5n, keys.old)]).toEqual(['next', 'denied']);
    for (const name of ['b', 'c']) expect(remove(name, keys.old)).toBeUndefined();
    Object.assign(keys, { third: addNextKey(cluster) });
    expect(vote('c', 6n)).toBe('next');
    switchAt(7n);
    expect(vote('c', 7n)).toBe('third');
  });

  it('does not end a cosigner whose share of it waits for the disk', () => {
    const { cluster, keys, wait, vote, switchAt, remove } = rotating();
    switchAt(3n);
    const answer = cluster.ask('a', 2n, 1, 0, keys.old);
    expect(remove('a', keys.old)).toBeUndefined();
    wait(answer, 2n);
    expect(vote('a', 3n, keys.next)).toBe('next');
  });

  it('is refused during a change, for a foreign key, and for the only key', () => {
    const { cluster, keys, remove } = rotating();
    cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ['a']);
    expect(remove('a', keys.old)).toContain('is not over');
    expect(remove('b', new Uint8Array(32))).toContain('not one of two keys');
    expect(remove('b', keys.next)).toBeUndefined();
    expect(remove('b', keys.old)).toContain('not one of two keys');
  });
});

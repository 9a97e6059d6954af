import { switchHeightOf } from '@quorumsign/home';
import { addressOf } from '@quorumsign/home/keystore';
import { ManualChainWatch } from '@quorumsign/testkit/manual-watch';
import { describe, expect, it } from 'vitest';
import type { RpcAnswer } from '../src/chain-watch/chain-watch.js';
import type { Rotation } from '../src/cosigner/rotations.js';
import { PAGES_MAX } from '../src/rotation/read-validators.js';
import { NEEDED_WAIT_MS_MAX, SwitchFinder, WAIT_MS_MAX } from '../src/rotation/switch-finder.js';
import { foundAt, givenAt, merged, newRecord, SERIALS_AHEAD_MAX } from '../src/rotation/switch-words.js';
import { judgeTrials } from '../src/rotation/try-endpoints.js';

const CHAIN = 'chain-1';
const [oldKey, nextKey] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
const KEY = Buffer.from(nextKey).toString('base64');
const ROTATION: Rotation = {
  oldKey,
  nextKey,
  fromHeight: undefined,
  signedHeight: 9n,
  isSwitched: false,
  signsWithNext: false,
};
const NONE = newRecord(CHAIN, KEY);
const settle = () => new Promise((resolve) => setImmediate(resolve));

/** A chain whose block 98 replaces the key, from height 100 on. */
function setUp() {
  const watch = new ManualChainWatch();
  const chain = {
    tip: 0n,
    record: NONE,
    asked: [] as string[],
    nowMs: 0,
    timers: [] as { atMs: number; run(): void }[],
  };
  const answers: Record<string, (height: string | undefined, page: number) => unknown> = {
    validators: () => setOf(chain.tip + 1n, chain.tip >= 99n ? nextKey : oldKey),
    block_results: (height) => ({
      height,
      validator_updates: height === '98' ? [{ pub_key: { Sum: { value: { ed25519: KEY } } }, power: '1' }] : null,
    }),
  };
  watch.onRequest = (_chainId, method, { height, page }): RpcAnswer => {
    chain.asked.push(method);
    return { result: answers[method]?.(height?.toString(), Number(page)), endpoint: 'e' };
  };
  const finder = new SwitchFinder({
    watch,
    heights: {
      rotationOf: () => ROTATION,
      recordOf: () => chain.record,
      found: (_chainId, height, key) => {
        chain.record = foundAt(chain.record, height, key);
      },
    },
    clock: {
      nowMs: () => chain.nowMs,
      setTimer: (delayMs, run) => {
        chain.timers.push({ atMs: chain.nowMs + delayMs, run });
        return () => {};
      },
    },
  });
  const commit = (height: bigint) => {
    chain.tip = height;
    chain.nowMs += 1000;
    watch.showEndpoint(CHAIN, { name: 'e', state: 'live', height });
  };
  /** A node votes at a height, commits it, and asks for the key. @returns the height of the switch */
  const block = async (height: bigint, votes = true) => {
    commit(height - 1n);
    for (let steps = votes ? 3 : 0; steps > 0; steps--) {
      finder.voting(CHAIN, height);
      await settle();
    }
    commit(height);
    await finder.look(CHAIN, height + 1n);
    return switchHeightOf(chain.record);
  };
  return { watch, chain, answers, finder, commit, block };
}

function setOf(height: bigint, key: Uint8Array, total = '1') {
  return { block_height: `${height}`, total, validators: [{ address: addressOf(key) }] };
}

describe('the height of the switch', () => {
  it('is known from the results of a block before the node asks, with one request a block, and none after', async () => {
    const { chain, block } = setUp();
    expect([await block(98n), await block(99n), await block(100n)]).toEqual([undefined, 100n, 100n]);
    expect(chain.asked).toEqual(['block_results', 'block_results']);
  });

  it('is read in the form of CometBFT 1.0, and not from an update that takes the power away', async () => {
    const { answers, block } = setUp();
    answers.block_results = (height) => ({
      height,
      validator_updates: [{ pub_key_bytes: KEY, ...(height === '98' && { power: '5' }) }],
    });
    expect([await block(98n), await block(99n)]).toEqual([undefined, 100n]);
  });

  it.each([[null], ['<html>'], [{ height: '98' }], [{ height: '7', validator_updates: null }]])(
    'comes from the validator set if the results are %j',
    async (result) => {
      const { answers, block } = setUp();
      answers.block_results = () => result;
      expect([await block(98n), await block(99n)]).toEqual([undefined, 100n]);
    },
  );

  it('is found on a later page, and an endless set is given up', async () => {
    const { chain, answers, block } = setUp();
    answers.validators = () => setOf(100n, oldKey, '99999999');
    expect(await block(99n, false)).toBeUndefined();
    expect(chain.asked).toHaveLength(PAGES_MAX);
    answers.validators = (_height, page) => setOf(100n, page === 2 ? nextKey : new Uint8Array(32), '180');
    expect(await block(99n, false)).toBe(100n);
  });

  it('is taken back when a lie ends, and found again', async () => {
    const { answers, block } = setUp();
    const honest = { ...answers };
    answers.block_results = (height) => ({ height, validator_updates: [{ pub_key_bytes: KEY, power: '1' }] });
    expect(await block(50n)).toBe(51n);
    Object.assign(answers, honest);
    expect([await block(51n, false), await block(99n)]).toEqual([undefined, 100n]);
  });

  it('stays while the validator is outside the set', async () => {
    const { answers, block } = setUp();
    expect(await block(99n)).toBe(100n);
    answers.validators = () => setOf(201n, new Uint8Array(32));
    expect(await block(200n, false)).toBe(100n);
  });

  it('is asked for again if the endpoint is a block behind', async () => {
    const { chain, finder, commit } = setUp();
    commit(98n);
    const looked = finder.look(CHAIN, 100n);
    await settle();
    commit(99n);
    chain.timers.at(-1)?.run();
    await looked;
    expect(switchHeightOf(chain.record)).toBe(100n);
  });

  it("is the operator's, if one is given: no endpoint is asked", async () => {
    const { chain, block } = setUp();
    chain.record = givenAt(foundAt(NONE, 7n, 'next'), 120n);
    expect([await block(99n), chain.asked]).toEqual([120n, []]);
  });
});

it('a node waits only briefly for an endpoint that hangs, and not for one that has failed', async () => {
  const { watch, chain, finder, commit } = setUp();
  commit(99n);
  watch.request = () => new Promise(() => {});
  const looked = finder.look(CHAIN, 100n);
  expect(chain.timers.map(({ atMs }) => atMs - chain.nowMs)).toEqual([WAIT_MS_MAX]);
  chain.timers.pop()?.run();
  await looked;
  watch.showEndpoint(CHAIN, { name: 'e', state: 'failing' });
  await finder.look(CHAIN, 100n);
  expect(chain.timers).toEqual([]);
});

it('a node waits longer if the wrong key would halt the chain', () => {
  const { watch, chain, finder, commit } = setUp();
  commit(99n);
  watch.showNeeded(CHAIN, true);
  watch.request = () => new Promise(() => {});
  void finder.look(CHAIN, 100n);
  expect(chain.timers.map(({ atMs }) => atMs - chain.nowMs)).toEqual([NEEDED_WAIT_MS_MAX]);
});

it('the trial before a rotation names each unfit endpoint, and advises to wait only if none is fit', () => {
  const good = { endpoint: 'good', height: 100n, ms: 900, hasResults: true };
  const unfit = [
    { ...good, endpoint: 'lags', height: 95n },
    { ...good, endpoint: 'slow', ms: 1500, hasResults: false },
    { endpoint: 'down', problem: 'it cannot be reached' },
  ];
  const judge = (trials) => judgeTrials(trials, { isNeeded: true, endpoints: [] }, 100n);
  expect(judge([good, { ...good, ms: 5, hasResults: false }])).toEqual([]);
  expect(judge([good, ...unfit]).map((each) => each.split(' ')[0])).toEqual(['lags', 'slow', 'down']);
  expect(judge(unfit).at(-1)).toContain('could halt the chain');
});

it('many requests for the key are one request to the endpoint', async () => {
  const { chain, finder, commit } = setUp();
  commit(50n);
  for (let left = 20; left > 0; left--) await finder.look(CHAIN, 51n);
  expect(chain.asked).toEqual(['validators']);
});

describe('the words of two cosigners', () => {
  const [early, late] = [foundAt(NONE, 100n, 'next'), foundAt(NONE, 101n, 'next')];

  it.each([
    ['the earlier of two finds', early, late, 100n],
    ['a correction', early, foundAt(early, 105n, 'old'), undefined],
    ["an operator's word", foundAt(late, 90n, 'next'), givenAt(NONE, 120n), 120n],
    ["an operator's later word", givenAt(NONE, 120n), givenAt(givenAt(NONE, 120n), 130n), 130n],
    ['a height that was taken back', givenAt(early, 120n), givenAt(givenAt(early, 120n), undefined), undefined],
  ])('end at %s, in either order', (_name, a, b, height) => {
    expect([merged(a, b), merged(b, a)].map(switchHeightOf)).toEqual([height, height]);
  });

  it('do not count for another key, or with a serial that nobody could pass', () => {
    const withSerial = (serial: number) => merged(NONE, { ...NONE, given: { serial, height: '5' } });
    expect([merged(NONE, { ...early, key: 'other' }), withSerial(SERIALS_AHEAD_MAX + 1)]).toEqual([NONE, NONE]);
    expect(switchHeightOf(withSerial(SERIALS_AHEAD_MAX))).toBe(5n);
  });
});

import { generateKeyPairSync } from 'node:crypto';
import { parseSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { MockChain } from '../../../../test/support/mock-rpc.mjs';
import { rpcFailed } from '../../src/chain-watch/trouble.js';
import { World } from './world.js';

const range = (from: number, to: number, inclusion: string) =>
  Array.from({ length: to - from + 1 }, (_, index) => `${from + index} ${inclusion}`);

describe('the verdicts', () => {
  it('are signed, nil, missed and outside, once for each height', async () => {
    const world = new World();
    const alpha = await world.start();
    for (const inclusion of ['signed', 'nil', 'missed', 'outside', 'outside'] as const) await world.run(1, inclusion);
    await world.clock.advance(1000);
    expect(alpha.verdicts(31)).toEqual(['31 signed', '32 nil', '33 missed', '34 outside']);
    expect(alpha.view).toMatchObject({ isActive: false, blockMs: expect.closeTo(1000, -3) });
    expect(alpha.precommits.map(({ height }) => Number(height)).sort()).toEqual(range(10, 32, '').map(Number));
    expect(parseSignBytes(alpha.precommits.at(-1)?.signBytes ?? new Uint8Array())).toMatchObject({
      height: 32n,
      blockId: undefined,
      timestamp: { nanos: expect.toSatisfy((nanos: number) => nanos % 1e6 === 780) },
    });
    expect(alpha.warnings).toEqual([]);
  });

  it('begin with 20 old blocks, and the view keeps 100', async () => {
    const world = new World();
    const alpha = await world.start();
    expect(alpha.views.haveLooked).toBe(true);
    expect(alpha.verdicts(0)).toEqual(range(10, 29, 'signed'));
    await world.run(90);
    expect(alpha.blocks.filter(({ isOld }) => isOld).at(-1)?.height).toBe(30n);
    expect(alpha.view?.blocks).toHaveLength(100);
  });

  it('are old up to the tip, also if the last signature is far below it', async () => {
    const world = new World();
    world.chain.addPast(10, 1, 'missed');
    // The slow look reports old signatures before any height.
    world.delaysMs.set('a', 200);
    const alpha = await world.start(['a'], ['alpha', 'beta']);
    await world.clock.advance(8000);
    await world.run(5);
    for (const { blocks } of [alpha, world.cosigner('beta')])
      expect(blocks.find(({ isOld }) => !isOld)?.height).toBe(41n);
  });

  it('do not come from the seen commit, which only proves a signature', async () => {
    const world = new World();
    const alpha = await world.start();
    world.chain.add('missed', { seen: 'signed' });
    await world.clock.advance(2000);
    expect(alpha.precommits.at(-1)?.height).toBe(31n);
    expect(alpha.verdicts(31)).toEqual([]);
    world.chain.add('signed', { seen: 'missed' });
    await world.clock.advance(2000);
    await world.run(1);
    await world.clock.advance(2000);
    expect(alpha.verdicts(31)).toEqual(['31 missed', '32 signed']);
  });

  it('find the validator among more than 100, and read a set only when it is new and needed', async () => {
    const world = new World({ validators: 180 });
    const alpha = await world.start();
    const pages = () =>
      world
        .endpoint()
        .calls.flatMap(({ method, params }) => (method === 'validators' && params.height ? params.page : []));
    await world.run(2, 'missed');
    for (const set of ['x', 'x', 'y']) world.chain.add('missed', { set });
    await world.run(4, 'outside');
    expect(alpha.verdicts(31).slice(0, 7)).toEqual([...range(31, 35, 'missed'), ...range(36, 37, 'outside')]);
    expect(pages().length).toBeLessThanOrEqual(6);
    expect(pages()).toContain('2');
  });

  it('believe one slow endpoint with a signature, and not two fast ones without', async () => {
    const world = new World();
    world.endpoint('a').faults.hides = true;
    world.endpoint('b').faults.hides = true;
    world.delaysMs.set('c', 700);
    const alpha = await world.start(['a', 'b', 'c']);
    await world.run(15);
    expect(alpha.verdicts(15).slice(0, 25)).toEqual(range(15, 39, 'signed'));
    expect(alpha.verdicts(0).join()).not.toContain('missed');
  });

  it('take a signature that comes after the verdict into the view', async () => {
    const world = new World();
    world.endpoint('a').faults.hides = true;
    const alpha = await world.start();
    expect(alpha.verdicts(29)).toEqual(['29 missed']);
    alpha.watch(['a', 'b']);
    await world.clock.advance(100);
    expect(alpha.view?.blocks.at(-1)).toEqual({ height: 29n, inclusion: 'signed' });
    expect(alpha.verdicts(29)).toHaveLength(1);
  });

  it('catch up after a gap, with at most 100 blocks', async () => {
    const world = new World();
    const alpha = await world.start();
    world.errors.set('a', rpcFailed('down', 'it is down'));
    await world.run(150, 'missed');
    world.errors.clear();
    await world.clock.advance(10_500);
    expect(alpha.verdicts(30)).toEqual(range(80, 179, 'missed'));
  });

  it('begin when the chain gets its key, and go on with two keys', async () => {
    const world = new World();
    const alpha = (await world.start([])).watch(['a'], []);
    await world.run(1);
    expect([alpha.endpoint()?.state, alpha.blocks]).toEqual(['live', []]);
    alpha.watch(['a']);
    await world.clock.advance(100);
    expect(alpha.verdicts(0)).toEqual(range(11, 30, 'signed'));
    alpha.watch(['a'], [new MockChain().publicKey, world.chain.publicKey]);
    await world.run(4);
    expect(alpha.verdicts(31).slice(0, 3)).toEqual(range(31, 33, 'signed'));
  });

  it('begin anew when the chain does', async () => {
    const world = new World();
    const { privateKey } = generateKeyPairSync('ed25519');
    const [first, second] = [0, 1].map(() => new MockChain({ privateKey, nowMs: world.wallMs })) as [
      MockChain,
      MockChain,
    ];
    first.addPast(500, 1000);
    world.endpoint().chain = first;
    const alpha = (await world.start([])).watch(['a'], [first.publicKey]);
    await world.clock.advance(1000);
    world.endpoint().chain = second;
    for (let count = 0; count < 90; count++) await world.clock.advance(second.add() && 1000);
    expect(alpha.view?.blocks.at(-1)?.height).toBeOneOf([88n, 89n]);
    expect(alpha.endpoint()?.state).toBe('live');
  });
});

describe('a bad endpoint beside a good one', () => {
  it.each([
    ['stale', { staysAt: 30 }, 'stale', 'it stays at height 30'],
    ['catching up', { isCatchingUp: true }, 'catching-up', 'it is catching up'],
    ['pruned', { earliest: 28 }, 'live', 'it may be pruned'],
    ['of another chain', { chainId: 'other-2' }, 'other-chain', 'another chain, other-2'],
    ['echoing its token as a chain id', { chainId: 'SECRET' }, 'other-chain', 'another chain.'],
    ['forging a signature', { forges: true }, 'failing', 'forged signature'],
    ['at an absurd height', { shift: 1e15 }, 'failing', 'cannot be right'],
    ['with a result of another shape', { results: { commit: { canonical: 1 } } }, 'failing', "not CometBFT's"],
    ['without /validators', { results: { validators: [] }, hides: true }, 'live', 'cannot tell a missed block'],
  ])('%s: one warning that names it, and the same verdicts', async (_, faults, state, words) => {
    const world = new World();
    world.endpoint('bad').faults = faults;
    const alpha = await world.start(['bad', 'good']);
    await world.run(3, 'missed');
    await world.run(14);
    expect(alpha.endpoint('bad')).toMatchObject({ state, problem: expect.stringContaining(words) });
    expect(alpha.endpoint('good')).toMatchObject({ state: 'live', problem: undefined });
    expect(alpha.warnings).toEqual([expect.stringMatching(/"endpoint":"bad"/)]);
    expect(alpha.warnings.join()).not.toContain('SECRET');
    expect(alpha.verdicts(0).slice(0, 35)).toEqual([
      ...range(10, 30, 'signed'),
      ...range(31, 33, 'missed'),
      ...range(34, 44, 'signed'),
    ]);
  });

  it('at an absurd height moves no verdict of a validator without signatures, even when it is alone', async () => {
    const world = new World({ inclusion: 'missed' });
    world.endpoint('bad').faults.shift = 1e15;
    const alpha = await world.start(['bad', 'good']);
    world.errors.set('good', rpcFailed('down', 'it is down'));
    await world.run(70, 'missed');
    world.errors.clear();
    await world.run(15, 'missed');
    expect(alpha.verdicts(0)).toEqual(range(10, Number(alpha.blocks.at(-1)?.height), 'missed'));
    expect(alpha.blocks.length).toBeGreaterThan(100);
    expect(alpha.endpoint('bad')?.problem).toContain('cannot be right');
  });

  it('that was alone at the start loses its absurd blocks at the first signature', async () => {
    const world = new World();
    world.endpoint('bad').faults.shift = 1e15;
    const alpha = await world.start(['bad']);
    alpha.watch(['bad', 'good']);
    await world.run(2);
    expect(alpha.view?.blocks.map(({ inclusion }) => inclusion)).toEqual(expect.not.arrayContaining(['missed']));
    expect(alpha.view?.blocks.at(-1)?.height).toBeOneOf([30n, 31n]);
    expect(alpha.endpoint('bad')?.height).toBeUndefined();
  });

  it('that jumps keeps its last height', async () => {
    const world = new World({ inclusion: 'outside' });
    const alpha = await world.start();
    world.endpoint().faults.shift = 1e6;
    await world.run(2, 'outside');
    expect(alpha.endpoint()).toMatchObject({
      state: 'failing',
      height: 30n,
      problem: expect.stringContaining('jumped'),
    });
  });
});

describe('the polls', () => {
  it.each([100, 1000, 6000, 20_000])(
    'see a precommit before two more blocks of %d ms, with under 3 requests a block',
    async (blockMs) => {
      const world = new World({ blockMs });
      const alpha = await world.start();
      world.endpoint().calls = [];
      await world.run(40);
      const late = alpha.precommits.filter(({ height, chainHeight }) => height > 30n && chainHeight > height + 1n);
      expect([late, alpha.warnings]).toEqual([[], []]);
      expect(alpha.precommits.at(-1)?.height).toBeGreaterThanOrEqual(69n);
      expect(world.endpoint().calls.length / 40).toBeLessThan(blockMs > 15_000 ? 4.5 : 2.8);
    },
  );

  it('keep the pace of a chain whose block times run ahead, as with time_iota_ms', async () => {
    const world = new World({ blockMs: 300 });
    const alpha = await world.start();
    world.endpoint().calls = [];
    for (let count = 1; count <= 40; count++) {
      world.chain.add('outside', { timeMs: world.wallMs() + count * 5000 });
      await world.clock.advance(300);
    }
    expect(alpha.view).toMatchObject({ blockMs: expect.closeTo(300, -2), endpoints: [{ state: 'live' }] });
    expect(world.endpoint().calls.length / 40).toBeLessThan(3);
  });

  it('back off on a halted chain, and notice within 2 s that it goes on', async () => {
    const world = new World({ blockMs: 100 });
    const alpha = await world.start();
    await world.clock.advance(20_000);
    world.endpoint().calls = [];
    await world.clock.advance(100_000);
    expect(world.endpoint().calls.length).toBeLessThan(80);
    expect(alpha.endpoint()).toMatchObject({ state: 'stale', height: 30n });
    expect(alpha.endpoint()?.ageMs).toBeLessThan(2000);
    await world.run(18);
    expect(alpha.endpoint()?.state).toBe('live');
    expect(alpha.warnings).toHaveLength(1);
  });

  it('find a chain that was halted before the start stale, and read its last blocks', async () => {
    const world = new World();
    await world.clock.advance(3_600_000);
    const alpha = await world.start();
    expect([alpha.endpoint()?.state, alpha.blocks.length]).toEqual(['stale', 20]);
  });

  it('wait for the first block, and are not slowed by the time of the genesis file', async () => {
    const world = new World({ past: 0 });
    const alpha = await world.start();
    expect(alpha.endpoint()?.problem).toBe('it has no block yet');
    world.chain.add('signed', { timeMs: 1e12 });
    await world.run(8);
    expect(alpha.verdicts(0).slice(0, 7)).toEqual(range(1, 7, 'signed'));
  });

  it('wait as long as Retry-After says, and ever longer without it', async () => {
    const world = new World();
    world.errors.set('a', rpcFailed('rate-limit', 'HTTP 429', 50_000));
    world.errors.set('b', rpcFailed('rate-limit', 'HTTP 429'));
    await world.start(['a', 'b']);
    await world.clock.advance(49_000);
    expect(['a', 'b'].map((name) => world.endpoint(name).calls.length)).toEqual([1, 5]);
  });

  it('leave only the timer of the tick when their chain is gone', async () => {
    const world = new World();
    (await world.start()).watcher.set([], 0);
    await world.clock.advance(10);
    expect(world.clock.timers).toBe(1);
  });
});

describe('a single question', () => {
  it('gets the first usable answer, without its large members', async () => {
    const world = new World();
    const { watcher } = await world.start(['a', 'b', 'c']);
    world.delaysMs.set('a', 4000);
    world.endpoint('c').faults.results = { block_results: { height: '7', txs_results: 'x'.repeat(200_000) } };
    world.chain.add();
    const answers = Promise.all([
      watcher.request('mock-1', 'block_results', { height: '7' }),
      watcher.request('mock-1', 'commit', {}),
      watcher.request('mock-1', 'unknown', {}),
    ]);
    await world.clock.advance(5000);
    expect(await answers).toEqual([
      { result: { height: '7' }, endpoint: 'c' },
      {
        result: expect.objectContaining({
          signed_header: expect.objectContaining({ header: expect.objectContaining({ height: '31' }) }),
        }),
        endpoint: 'b',
      },
      { problem: expect.stringContaining('a: it answers /unknown with the error -32603') },
    ]);
  });

  it('finds the verdict of an old height, where a signature beats its absence', async () => {
    const world = new World();
    world.endpoint('a').faults.hides = true;
    world.endpoint('b').faults.earliest = 3;
    const { watcher } = await world.start(['a', 'b']);
    const answers = Promise.all([2n, 3n, 30n, 99n].map((height) => watcher.readBlock('mock-1', height)));
    await world.clock.advance(100);
    expect(await answers).toEqual([
      { height: 2n, inclusion: 'missed' },
      { height: 3n, inclusion: 'signed' },
      { problem: expect.stringContaining('the next block is not there yet') },
      { problem: expect.stringContaining('no commit of height 99') },
    ]);
  });
});

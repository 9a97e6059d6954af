/** Endpoints as providers run them: with a rate limit, or behind a balancer. */

import { expect, it } from 'vitest';
import { type Cause, rpcFailed } from '../../src/chain-watch/trouble.js';
import { World } from './world.js';

/** Runs `front` before each call of the endpoint. */
function before(world: World, front: (params) => void) {
  const endpoint = world.endpoint();
  const answer = endpoint.answer.bind(endpoint);
  endpoint.answer = (method, params) => {
    front(params);
    return answer(method, params);
  };
}

/** Lets `rate` calls a second through, `burst` of them at once, and counts the others. */
function limit(world: World, rate: number, burst: number, cause: Cause): { readonly refused: number } {
  const bucket = { left: burst, atMs: 0, refused: 0 };
  before(world, () => {
    bucket.left = Math.min(burst, bucket.left + ((world.clock.nowMs() - bucket.atMs) * rate) / 1000);
    bucket.atMs = world.clock.nowMs();
    if (bucket.left < 1 && ++bucket.refused) throw rpcFailed(cause, 'it limits');
    bucket.left--;
  });
  return bucket;
}

it.each([1000, 6000, 100])('a cosigner makes at most 3 requests for a block of %d ms', async (blockMs) => {
  const world = new World({ blockMs });
  const alpha = await world.start();
  await world.run(10);
  world.endpoint().calls = [];
  await world.run(25);
  await world.run(1, 'missed');
  await world.run(24);
  expect(world.endpoint().calls.length / 50).toBeLessThanOrEqual(3);
  expect(alpha.verdicts(0).filter((verdict) => !verdict.endsWith('signed'))).toEqual(['66 missed']);
});

it.each([
  { count: 3, rate: 3, burst: 3, seeing: 3 },
  { count: 5, rate: 3, burst: 3, seeing: 5 },
  { count: 5, rate: 10, burst: 1, seeing: 5 },
  { count: 3, rate: 1, burst: 1, seeing: 3 },
  { count: 5, rate: 1, burst: 1, seeing: 3 },
])('of $count cosigners that share $rate requests a second, $seeing see a signature at once', async (row) => {
  const world = new World({ blockMs: 6000, inclusion: 'missed' });
  limit(world, row.rate, row.burst, 'rate-limit');
  await world.start(['a'], ['alpha', 'beta', 'gamma', 'delta', 'epsilon'].slice(0, row.count));
  await world.run(30, 'missed');
  await world.run(1, 'signed');
  const seeing = [...world.cosigners.values()].filter(({ precommits }) => precommits.length > 0);
  expect(seeing.length).toBeGreaterThanOrEqual(row.seeing);
});

it.each([
  [3, 3, 'rate-limit'],
  [10, 1, 'unavailable'],
  [1, 1, 'rate-limit'],
] as const)('one that allows %d requests a second, %d at once, gives every verdict', async (rate, burst, cause) => {
  const world = new World({ blockMs: 6000 });
  const bucket = limit(world, rate, burst, cause);
  const alpha = await world.start();
  await world.run(2);
  for (let left = 30; left > 0; left--) {
    expect(alpha.endpoint()?.state).toBe('live');
    await world.run(1);
  }
  expect(alpha.verdicts(30).slice(0, 30)).toEqual(Array.from({ length: 30 }, (_, at) => `${30 + at} signed`));
  expect(bucket.refused).toBeLessThan(world.endpoint().calls.length / 4);
});

it('the tip alone makes it live, and the commits come when they can', async () => {
  const world = new World();
  let isLimited = true;
  before(world, ({ height }) => {
    if (isLimited && height) throw rpcFailed('slow', 'it is slow');
  });
  const alpha = await world.start();
  await world.run(3);
  expect(alpha.endpoint()).toMatchObject({
    state: 'live',
    problem: 'it is slow',
    unread: expect.toSatisfy((count) => count > 20),
  });
  isLimited = false;
  await world.run(3);
  expect(alpha.endpoint()?.unread).toBeUndefined();
  expect(alpha.verdicts(30).slice(0, 3)).toEqual(['30 signed', '31 signed', '32 signed']);
});

it('a first look that a rate limit cuts short has shown the newest signature', async () => {
  const world = new World();
  world.chain.add('missed');
  before(world, () => {
    if (world.endpoint().calls.length >= 3) throw rpcFailed('rate-limit', 'it limits', 10_000);
  });
  expect((await world.start()).precommits).toMatchObject([{ height: 30n }]);
});

it('the first look lasts until the last commits are read, though the endpoint is live before', async () => {
  const world = new World();
  world.delaysMs.set('a', 700);
  const alpha = await world.start();
  await world.run(4);
  expect([alpha.endpoint()?.state, alpha.views.haveLooked]).toEqual(['live', false]);
  await world.run(5);
  expect(alpha.views.haveLooked).toBe(true);
});

it('a single question waits for Retry-After too', async () => {
  const world = new World();
  const { watcher } = await world.start();
  world.errors.set('a', rpcFailed('rate-limit', 'HTTP 429', 50_000));
  await world.run(2);
  world.endpoint().calls = [];
  const answer = watcher.readCommit('mock-1', 'a');
  await world.clock.advance(100);
  expect([await answer, world.endpoint().calls]).toMatchObject([{ problem: 'HTTP 429' }, []]);
});

it.each([1, 4, 8])('behind a balancer with a node %d blocks back, no verdict stays unknown', async (lag) => {
  const world = new World();
  const alpha = await world.start();
  let turn = 0;
  before(world, () => {
    world.endpoint().faults.staysAt = world.chain.height - (turn++ % 2 === 0 ? 0 : lag);
  });
  for (let count = 0; count < 60; count++) {
    world.chain.add(count % 3 ? 'signed' : 'missed', { set: `${count}` });
    await world.clock.advance(1000);
  }
  expect(alpha.verdicts(31).slice(0, 50)).toEqual(
    Array.from({ length: 50 }, (_, at) => `${31 + at} ${at % 3 ? 'signed' : 'missed'}`),
  );
});

it('a question goes to the current endpoint, and not to one that lags or only claims more', async () => {
  const world = new World();
  world.endpoint('lags').faults.staysAt = 25;
  world.endpoint('claims').faults.shift = 5;
  const { watcher } = await world.start(['lags', 'current', 'claims']);
  const answer = watcher.request('mock-1', 'commit', {});
  await world.clock.advance(100);
  expect(await answer).toMatchObject({ result: { signed_header: { header: { height: '30' } } }, endpoint: 'current' });
});

it('all cosigners tell a block that many missed from one that only the usual ones missed', async () => {
  const world = new World({ validators: 50, past: 0 });
  const add = async (inclusion, absent) => {
    world.chain.add(inclusion, { absent });
    await world.clock.advance(1000);
  };
  await world.start(['a'], ['alpha', 'beta']);
  for (let count = 0; count < 10; count++) await add('signed', 6);
  for (const absent of [6, 14, 8]) await add('missed', absent);
  for (let count = 0; count < 4; count++) await add('signed', 14);
  for (const { blocks } of world.cosigners.values())
    expect(blocks.filter((each) => each.isWithOthers).map(({ height }) => height)).toEqual([12n]);
});

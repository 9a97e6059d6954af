import { expect, it } from 'vitest';
import { rpcFailed } from '../src/chain-watch/trouble.js';
import { awaitQuiet, type NoQuiet, type QuietDeps } from '../src/readings/await-quiet.js';
import { World } from './chain-watch/world.js';

/** The signer has signed all 60 blocks so far. */
async function start(endpoints = ['a']): Promise<World> {
  const world = new World({ past: 60 });
  await world.start(endpoints);
  return world;
}

/** `turn` makes one block a second until the wait ends. */
async function wait(
  world: World,
  turn: () => unknown = () => world.chain.add('missed'),
  deps: Partial<QuietDeps> = {},
): Promise<bigint | NoQuiet | undefined> {
  const { views, watcher } = world.cosigner('alpha');
  const last = { height: 60n, timeMs: world.wallMs() };
  let found: bigint | NoQuiet | undefined;
  void awaitQuiet(world.chain.chainId, {
    watch: { view: views.view.bind(views), readCommit: watcher.readCommit.bind(watcher) },
    clock: world.clock,
    now: () => new Date(world.wallMs()),
    lastSigned: () => last,
    ...deps,
  }).then((result) => {
    found = result;
  });
  for (let second = 0; second < 70 && found === undefined; second++) {
    await world.clock.advance(1000);
    turn();
  }
  return found;
}

const refusal = (text: RegExp): object => ({ problem: expect.stringMatching(text) });

it('takes a floor after two quiet blocks', async () => {
  const world = new World({ past: 50 });
  await world.start();
  await world.run(10);
  expect(await wait(world)).toBe(63n);
});

it.each([
  ['signed', { stillSigns: true, ...refusal(/still signs/) }],
  ['missed', 63n],
] as const)('reads canonical commits behind a balancer, where they say %s', async (inclusion, expected) => {
  const world = await start();
  const endpoint = world.endpoint();
  const answer = endpoint.answer.bind(endpoint);
  let turn = 0;
  endpoint.answer = (method, params) => {
    endpoint.faults.staysAt = world.chain.height - (params?.height === undefined ? 0 : ++turn % 2);
    return answer(method, params);
  };
  expect(await wait(world, () => world.chain.add(inclusion, { seen: 'missed' }))).toEqual(expected);
});

it('takes no seen commit for a canonical one', async () => {
  const world = await start();
  const endpoint = world.endpoint();
  const answer = endpoint.answer.bind(endpoint);
  endpoint.answer = (method, params) => {
    endpoint.faults.staysAt = Number(params?.height ?? world.chain.height);
    return answer(method, params);
  };
  expect(await wait(world, () => world.chain.add('signed', { seen: 'missed' }))).toEqual(refusal(/canonical commit/));
});

it('is not held up by endpoints that lag, lie or go down', async () => {
  const world = await start(['a', 'old', 'liar', 'down']);
  world.endpoint('old').faults = { staysAt: 30 };
  world.endpoint('liar').faults = { shift: 900 };
  const named: string[] = [];
  const turn = (): void => {
    world.errors.set('down', rpcFailed('down', 'it cannot be reached'));
    world.chain.add('missed');
  };
  expect(await wait(world, turn, { lagging: (names) => named.push(...names) })).toBe(63n);
  expect(named).toEqual(['old']);
});

it('knows a gap from the blocks before the wait', async () => {
  const world = await start();
  await world.run(5, 'missed');
  await world.run(35);
  expect(await wait(world, undefined, { lastSigned: () => undefined })).toBe(107n);
});

it('blames no signature that was known at the word', async () => {
  const world = await start();
  const last = { height: 60n, timeMs: world.wallMs() + 30_000 };
  expect(await wait(world, undefined, { lastSigned: () => last })).toBe(63n);
});

it('says why it gives up', async () => {
  expect(await wait(await start(), () => {})).toEqual(refusal(/a: lagging at height 60, dated 60 s ago/));
  expect(await wait(await start(), undefined, { clocksApartMs: () => 5000 })).toEqual(refusal(/clocks .* differ/));
  const world = await start();
  const ahead = (): number => world.chain.add('missed', { timeMs: world.wallMs() + 3800 });
  expect(await wait(world, ahead)).toEqual(refusal(/in the future/));
});

it('sees no quiet without a key', async () => {
  const world = await start();
  world.cosigner('alpha').watch(['a'], []);
  expect(await wait(world)).toEqual(refusal(/has no key/));
});

it('ends with its command', async () => {
  const gone = new AbortController();
  expect(await wait(await start(), () => gone.abort(), { signal: gone.signal })).toEqual(refusal(/was ended/));
});

import { expect, it } from 'vitest';
import { rpcFailed } from '../../src/chain-watch/trouble.js';
import { World } from './world.js';

it.each([
  [4, 14, false, 1],
  [4, 15, true, 1],
  [181, 10, false, 1],
  [181, 899, false, 2],
  [181, 900, true, 2],
])('of %i validators, one with power %i is needed: %s', async (validators, power, isNeeded, requests) => {
  const world = new World({ validators });
  world.chain.power = power;
  await world.start(['a'], ['alpha', 'beta']);
  await world.run(1);
  expect([...world.cosigners.values()].map(({ view }) => view?.isNeeded)).toEqual([isNeeded, isNeeded]);
  await world.run(5);
  expect(world.endpoint().calls.filter(({ method }) => method === 'validators')).toHaveLength(2 * requests);
});

it('asks again after a failure, and keeps the answer and the height while the endpoint is down', async () => {
  const world = new World({ validators: 3 });
  world.endpoint().faults = { results: { validators: [] } };
  const alpha = await world.start();
  expect(alpha.view?.isNeeded).toBeUndefined();
  world.endpoint().faults = {};
  await world.clock.advance(3000);
  world.errors.set('a', rpcFailed('down', 'it cannot be reached'));
  await world.clock.advance(310_000);
  expect(alpha.view).toMatchObject({ isNeeded: true, endpoints: [{ state: 'failing', height: 30n }] });
});

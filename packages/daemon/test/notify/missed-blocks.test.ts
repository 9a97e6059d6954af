// The real checks and notifiers beside random outages. `PATTERNS=10000 npx vitest run missed-blocks` draws more.

import { expect, it } from 'vitest';
import { createCluster, drawPattern, isOwed, NAMES } from '../../../../test/support/outage-patterns.mjs';
import { WEBHOOK, World } from './world.js';

const PATTERNS = Number(process.env.PATTERNS ?? 100);
/** These say nothing of blocks. */
const OF_COSIGNERS = ['cosigner-away', 'not-ready'];

const HEARTBEAT = { service: 'heartbeat', secret: 'http://127.0.0.1/beat' };
/** As the manual has the operator set it. */
const ALARM_SECONDS = 180;

/** @returns the code of the first message that `matters`, or the alarm of the heartbeat's service */
async function listen(moments, matters) {
  const [world, statusAt] = [new World([WEBHOOK, HEARTBEAT]), createCluster(moments)];
  world.phases = [0, 1, 2];
  for (const [second, { startedAt }] of moments.entries()) {
    for (const name of NAMES) {
      if (startedAt[name] === undefined) world.cosigners.delete(name);
      else if (!world.cosigners.has(name)) world.start(name);
    }
    await world.pass(
      1,
      (name) => statusAt(name, second, { toldOutages: world.cosigners.get(name).toldOutages() }).findings,
    );
    const message = world.messages.find((each) => each && matters(each));
    if (message) return message.code;
    const beat = world.tries.findLast(({ url }) => url === HEARTBEAT.secret);
    if (second - (beat?.second ?? 0) > ALARM_SECONDS) return 'no heartbeat';
  }
}

it(
  'missed blocks that add up end in a message, whatever the outages and restarts',
  async () => {
    const untold = [];
    for (let [seed, owed] = [1, 0]; owed < PATTERNS && seed <= 3 * PATTERNS; seed++) {
      const moments = drawPattern(seed);
      if (!isOwed(moments)) continue;
      owed++;
      if (!(await listen(moments, ({ code }) => !OF_COSIGNERS.includes(code)))) untold.push(seed);
      if (owed === PATTERNS) return expect(untold).toEqual([]);
    }
    expect.unreachable('too few patterns have misses that add up');
  },
  Math.max(120_000, 300 * PATTERNS),
);

it(
  'a validator that misses one block in a hundred hears nothing',
  async () => {
    for (let seed = 1; seed <= PATTERNS / 20; seed++)
      expect(await listen(drawPattern(seed, { isHealthy: true }), () => true), `seed ${seed}`).toBeUndefined();
  },
  Math.max(120_000, 300 * PATTERNS),
);

it('an outage that ends right after its message has no second one for its misses', async () => {
  const [world, [calm]] = [new World(), drawPattern(1)];
  world.phases = [0, 1, 2];
  const moments = [];
  const statusAt = createCluster(moments);
  for (let [second, blocks] = [0, calm.blocks]; second < 200; second++) {
    const outage = world.messages.length === 0 ? { cause: 'no-node', after: 20 } : undefined;
    blocks += outage ? 'm' : 's';
    moments.push({ ...calm, blocks, outage });
    await world.pass(
      1,
      (name) => statusAt(name, second, { toldOutages: world.cosigners.get(name).toldOutages() }).findings,
    );
  }
  expect(world.told).toEqual(['firing no-votes', 'resolved no-votes']);
});

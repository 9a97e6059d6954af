import { describe, expect, it } from 'vitest';
import type { EpochedStatus } from '../../../core/src/epochs/epoched-types.js';
import { nameChange } from '../../../core/src/epochs/planning/epoch-change.js';
import { planChange } from '../../../core/src/epochs/planning/plan-change.js';
import type { EpochChange } from '../../../core/src/gen/cosigner/cosigner.js';
import { EpochCluster } from '../../../core/test/epochs/epoch-cluster.js';
import { hashes } from '../../../home/src/hashes.js';
import { ScheduledRefresh } from '../../src/cosigner/scheduled-refresh.js';

const DAY_MS = 86_400_000;
const START_MS = 1_700_000_000_000;
const NAMES = ['a', 'b', 'c'];
const NOTHING = { remove: [], add: [], renew: [], threshold: undefined };
const addressOf = (name: string) => `${name}:1`;

/** Real cores, each with a schedule of 30 days. All are in an epoch that began at the start. */
function scheduled(everyMs: (name: string) => number | undefined = () => 30 * DAY_MS) {
  const cluster = new EpochCluster(NAMES, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  const clock = { days: 0, minutes: 0 };
  const log: string[] = [];
  const say = (fields: object, text?: string) => log.push(`${text} ${JSON.stringify(fields)}`);
  const sick = [];
  const aside = new Set<string>();
  const waits = new Map<string, string>();
  const command = async (name: string, run: (core: ReturnType<EpochCluster['core']>) => string | undefined) => {
    const problem = cluster.input(name, run);
    if (problem !== undefined) throw new Error(problem);
  };
  const schedules = NAMES.map((name) => {
    const refresh = new ScheduledRefresh({
      name,
      logger: { debug: say, info: say, warn: say, error: say },
      nowMs: () => clock.minutes * 60_000,
      wallMs: () => START_MS + clock.days * DAY_MS,
      cosigner: {
        epochStatus: () => ({ ...cluster.core(name).status(), begunMs: START_MS, sick }),
        authoriseChange: (change) => command(name, (core) => core.changeEpoch(change, () => {})),
        withdrawFromChange: () => command(name, (core) => core.withdrawFromChange(() => {})),
        assertNoKeyAside: async () => {
          if (aside.has(name)) throw new Error('chain-2 would be left behind');
        },
      },
      refreshWaitsFor: () => waits.get(name),
      propose: () => {
        const proposed = cluster.input(name, (core) => core.proposeChange(NOTHING, addressOf, true));
        if ('problem' in proposed) throw new Error(proposed.problem);
        return proposed;
      },
    });
    refresh.set(everyMs(name));
    return refresh;
  });
  const look = async () => {
    for (let round = 0; round < 3; round++) {
      for (const [at, schedule] of schedules.entries())
        if (cluster.member(NAMES[at] ?? '').core !== undefined) await schedule.look();
      cluster.run(200);
    }
  };
  return { cluster, clock, look, log, aside, waits, sick };
}

it('all cosigners are in the next epoch with new shares when the interval is over, and not before', async () => {
  const { cluster, clock, look } = scheduled();
  clock.days = 29;
  await look();
  expect(cluster.epochs()).toEqual([1, 1, 1]);
  clock.days = 30;
  await look();
  expect(cluster.epochs()).toEqual([2, 2, 2]);
  expect(cluster.vote('b', 5n)).toBe('signed');
});

it.each([
  ['the leader', 'a'],
  ['a follower', 'b'],
])('a refresh waits while %s has a reason, says it, and costs no vote', async (_, name) => {
  const { cluster, clock, look, log, waits } = scheduled();
  cluster.lead('a');
  waits.set(name, 'c has no backup');
  clock.days = 30;
  await look();
  expect(cluster.epochs()).toEqual([1, 1, 1]);
  expect(log).toContain('the shares are not refreshed now {"reason":"c has no backup"}');
  expect(cluster.vote('b', 5n)).toBe('signed');
  waits.clear();
  await look();
  expect(cluster.epochs()).toEqual([2, 2, 2]);
});

it('nothing is refreshed while a member is away', async () => {
  const { cluster, clock, look } = scheduled();
  clock.days = 40;
  const away = NAMES.find((name) => cluster.core(name).status().role !== 'leader') as string;
  cluster.kill(away);
  cluster.run(1000);
  await look();
  for (const name of NAMES.filter((each) => each !== away)) expect(cluster.core(name).status().proposals).toEqual([]);
  cluster.start(away);
  cluster.run(500);
  await look();
  expect(cluster.epochs()).toEqual([2, 2, 2]);
});

it('a refresh for which another cosigner has no schedule is given up after a minute, and tried again later', async () => {
  const permitted = new Map<string, number>();
  const { cluster, clock, look, log } = scheduled((name) => (name === 'a' ? 30 * DAY_MS : permitted.get(name)));
  cluster.lead('a');
  clock.days = 30;
  await look();
  expect(cluster.core('a').status().change).toMatchObject({ withdrawn: false });
  clock.minutes = 2;
  await look();
  expect(cluster.core('a').status().change?.withdrawn ?? true).toBe(true);
  expect(log.join('\n')).toContain('is keys.refresh set on every cosigner?');
  expect(cluster.vote('b', 5n)).toBe('signed');
  const before = cluster
    .core('a')
    .status()
    .proposals.map(({ id }) => id);
  await look();
  expect(
    cluster
      .core('a')
      .status()
      .proposals.map(({ id }) => id),
  ).toEqual(before);
  clock.minutes = 20;
  await look();
  expect(
    cluster
      .core('a')
      .status()
      .proposals.map(({ id }) => id),
  ).not.toEqual(before);
});

describe('a refresh that is held up says so in the log', () => {
  it('when the leader has a key on disk that it cannot pass on, every ten minutes', async () => {
    const { cluster, clock, look, log, aside } = scheduled();
    cluster.lead('a');
    aside.add('a');
    clock.days = 30;
    await look();
    expect(log).toEqual(['the shares are not refreshed now {"reason":"chain-2 would be left behind"}']);
    clock.minutes = 10;
    await look();
    expect([log.length, cluster.core('b').status().proposals]).toEqual([2, []]);
    aside.clear();
    await look();
    expect(cluster.epochs()).toEqual([2, 2, 2]);
  });

  it('when a cosigner has other keys, on that cosigner and on the leader', async () => {
    const { cluster, clock, look, log } = scheduled();
    cluster.lead('a');
    for (const [name, chain] of cluster.dealChain('chain-2', NAMES, 2))
      if (name !== 'c') cluster.input(name, (core) => core.setChain(chain));
    clock.days = 30;
    await look();
    expect(log.join('\n')).toMatch(/not refreshed now .*has no share of chain-2/);
    clock.minutes = 2;
    await look();
    expect(log.join('\n')).toMatch(/given up.*"missing":\["c"\].*chain-2/);
    expect(cluster.epochs()).toEqual([1, 1, 1]);
  });

  it('when the disk of a cosigner hangs', async () => {
    const { cluster, clock, look, log, sick } = scheduled();
    sick.push({ name: 'c', cause: 'disk', delayMs: 60_000 });
    clock.days = 30;
    await look();
    clock.minutes = 1;
    await look();
    expect([cluster.epochs(), log]).toEqual([[1, 1, 1], [expect.stringContaining('waits for c')]]);
  });

  it('when a cosigner is away for longer than a restart takes', async () => {
    const { cluster, clock, look, log } = scheduled();
    cluster.lead('a');
    cluster.kill('c');
    cluster.run(1000);
    clock.days = 30;
    await look();
    expect(log).toEqual([]);
    clock.minutes = 1;
    await look();
    expect(log).toEqual([expect.stringContaining('waits for c')]);
  });
});

describe('a schedule is no permission', () => {
  const proposed = (alter: (change: EpochChange) => void) => {
    const { cluster, clock, look } = scheduled((name) => (name === 'a' ? undefined : 30 * DAY_MS));
    const { status } = { status: cluster.core('b').status() as EpochedStatus };
    const shareSet = cluster.member('a').shareSets[0];
    if (shareSet === undefined) throw new Error('no shares');
    const change = planChange(
      { cluster: 'c', shareSet, present: NAMES, addressOf },
      NOTHING,
      new Uint8Array(16),
    ) as EpochChange;
    const altered = { ...change, scheduled: true, members: change.members.map((member) => ({ ...member })) };
    alter(altered);
    const named = nameChange(altered, hashes.sha256);
    for (const name of ['b', 'c']) {
      const core = cluster.core(name);
      const before = core.status.bind(core);
      core.status = () => ({ ...before(), proposals: [named] });
    }
    return { cluster, clock, look, status };
  };

  it.each<[string, (change: EpochChange) => void]>([
    ['for another threshold', (change) => Object.assign(change, { threshold: 3 })],
    ['for a member less', (change) => change.members.pop()],
    ['for another member', (change) => Object.assign(change.members[2] ?? {}, { name: 'd' })],
    ['for a new store of a member', (change) => Object.assign(change.members[2] ?? {}, { identifier: 9 })],
    ['for another address', (change) => Object.assign(change.members[2] ?? {}, { address: 'elsewhere:1' })],
    ['for what an operator proposes', (change) => Object.assign(change, { scheduled: false })],
  ])('%s', async (_, alter) => {
    const { cluster, clock, look } = proposed(alter);
    clock.days = 29;
    await look();
    expect(cluster.core('b').status().change).toBeUndefined();
  });

  it('for a refresh long before its time; for one a little early it is', async () => {
    const { cluster, clock, look } = proposed(() => {});
    clock.days = 26;
    await look();
    expect(cluster.core('b').status().change).toBeUndefined();
    clock.days = 27;
    await look();
    expect(cluster.core('b').status().change).toBeDefined();
  });
});

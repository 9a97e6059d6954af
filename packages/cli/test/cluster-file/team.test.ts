// Alice and Bob run one cluster, which goes through these tests in their order.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { actOf } from '../../src/acts.js';
import { guardOnCall } from '../../src/channel/on-call.js';
import { perform } from '../../src/channel/perform.js';
import { leave } from '../../src/cluster-file/operations/leave.js';
import { planText } from '../../src/cluster-file/plan/text.js';
import { TABLE } from '../../src/command-table/table.js';
import { testContext } from '../context.js';
import { ALL } from '../running-cluster.js';
import { GONE, Lab } from './lab.js';

const { MockReceivers } = await import(new URL('../../../../test/support/mock-receivers.mjs', import.meta.url).href);
let lab: Lab;
const mocks = new MockReceivers();

/** As the command line does it, before it runs a command. */
function gives(user, name, given = {}, reason = undefined) {
  const row = TABLE.find((each) => each.name === name);
  lab.context.act = actOf(row, given, testContext(undefined, { environment: { USER: user } }), reason);
}
const apply = (user, more = {}) => {
  gives(user, 'cluster apply', {}, `a reason of ${user}`);
  return lab.apply(more);
};
const actsOn = async (name) =>
  (await lab.cluster.must(name, 'history', '--acts', '-o', 'json'))
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line));
const lastOnEach = () => Promise.all(ALL.map(async (name) => (await actsOn(name)).at(-1)));
const messages = () => mocks.got.webhook.filter(({ state }) => state === 'act');

beforeAll(async () => {
  lab = await Lab.create();
  await mocks.start();
  const { webhook, pagerduty } = mocks.save(lab.desk);
  lab.file.notify = { webhook, pagerduty };
  lab.addChain('main-1');
  await apply('alice');
  await lab.forward('resume', 'main-1', '--never-signed');
});
beforeEach(() => {
  lab.between = (_call, pass) => pass();
  for (const list of [mocks.got.webhook, mocks.got.pagerduty, mocks.changes]) list.length = 0;
});
afterAll(() => lab.cluster.end().then(() => mocks.stop()));

describe('who did what', () => {
  it('a pause is on each cosigner, with its person and reason, and gives one message that wakes nobody', async () => {
    gives('bob', 'pause', { chainId: 'main-1' }, 'an upgrade');
    await lab.forward('pause', 'main-1');
    const entries = await lastOnEach();
    const { through } = entries[0];
    expect(entries).toMatchObject(Array(3).fill({ what: 'pause main-1', by: /^bob@/, reason: 'an upgrade', through }));
    await expect.poll(messages).toMatchObject([{ wakes: false, cause: /^bob@.* pause main-1$/, detail: /an upgrade/ }]);
    await expect.poll(() => mocks.changes).toMatchObject([/pause main-1/]);
    const [{ text }] = await lab.forward('history', '--acts');
    expect(text.match(/.*pause main-1.*/g)).toMatchObject([/Reason: an upgrade {2}\[on alpha, beta, gamma\]$/]);
    expect(await lab.cluster.must('gamma', 'history')).toMatch(/started.*pause main-1/s);
  });

  it('a command in one home reaches the others, and one that is refused says so', async () => {
    expect((await lab.cluster.command('beta', 'pause', 'no-such-1', '--reason', 'a typo')).code).not.toBe(0);
    const failed = { what: 'pause no-such-1', through: 'beta', failure: 'REFUSED' };
    expect(await lastOnEach()).toMatchObject(Array(3).fill(failed));
    await expect.poll(messages).toHaveLength(1);
  });

  it('a command for each machine gives one message, and one that only looks leaves nothing', async () => {
    gives('bob', 'config reload');
    await lab.forward('config reload');
    gives('bob', 'status');
    await lab.forward('status');
    expect(await lastOnEach()).toMatchObject(Array(3).fill({ what: 'config reload' }));
    await expect.poll(messages).toHaveLength(1);
  });

  it('the dry run of an export wakes someone before it joins the key', async () => {
    gives('bob', 'keys export', { dryRun: true });
    let before = [];
    const approve = async () => {
      before = messages();
      return false;
    };
    const out = join(lab.desk, 'out');
    await leave(lab.context, { file: lab.save(), only: [], chainId: 'main-1', to: 'cometbft', out, approve });
    expect(before).toMatchObject([{ wakes: true, cause: /keys export --dry-run/ }]);
    expect(mocks.got.pagerduty).toMatchObject([{ wakes: true }]);
  });

  it('another cosigner sends a message that the first cannot deliver', async () => {
    mocks.instead.webhook = (response) => {
      mocks.instead = {};
      response.writeHead(500).end();
    };
    await lab.cluster.must('alpha', 'config', 'reload');
    await expect
      .poll(() =>
        messages()
          .map(({ cosigner }) => cosigner)
          .sort(),
      )
      .toEqual(['beta', 'gamma']);
  });

  it('a stopped cosigner records and sends by itself', async () => {
    await lab.cluster.stopOne('gamma');
    await lab.cluster.command('gamma', 'state', 'reset', 'main-1', '--reset-number', '7');
    expect((await actsOn('gamma')).at(-2)).toMatchObject({
      what: 'state reset main-1 --reset-number 7',
      through: 'gamma',
    });
    expect(messages()).toMatchObject([{ wakes: true, cosigner: 'gamma' }]);
    await apply('alice');
  });

  it('audit verify finds an act that was changed, or removed at the beginning', async () => {
    const file = join(lab.cluster.home('beta'), 'audit/acts/000000000001.jsonl');
    const text = readFileSync(file, 'utf8');
    const verify = async (changed) => {
      writeFileSync(file, changed);
      const { code, out } = await lab.cluster.command('beta', 'audit', 'verify');
      return `${code} ${out}`;
    };
    expect(await verify(text.replace('bob@', 'eve@'))).toMatch(/^2 among the acts, entry \d+ was changed/);
    expect((await lab.forward('history', '--acts'))[0].text).toMatch(/bob@.*\[on alpha, gamma\]/);
    expect(await verify(text.slice(text.indexOf('\n') + 1))).toMatch(
      /^2 among the acts, the first entries are missing/,
    );
    expect(await verify(text)).toMatch(/^0 .* acts since .* none was changed/);
  });
});

describe('two laptops', () => {
  it('a plan has both values and the last apply, and an old file is refused also beside a new edit', async () => {
    const old = structuredClone(lab.file);
    lab.file.chains[0].priority = 'high';
    expect(planText(await lab.plan())).toMatch(
      /^Last applied by "alice@.*of alice".*priority of main-1: not set → "high"/s,
    );
    await apply('bob');
    const { steps, refusals } = await lab.plan({ ...old, settings: { keys: { refresh: '30d' } } });
    expect(steps).toEqual([]);
    expect(refusals).toMatchObject([/priority of main-1: "high" → not set would undo what "bob@/, /--go-back/]);
  });

  it('going back takes one flag, and a machine that has missed it catches up without', async () => {
    lab.file.chains[0].priority = undefined;
    lab.between = (call, pass) => (call.machine === 'gamma' ? Promise.resolve(GONE) : pass());
    await apply('alice', { goBack: true });
    lab.between = (_call, pass) => pass();
    expect(await apply('bob')).toMatchObject({ refusals: [], later: [] });
    expect(readFileSync(join(lab.cluster.home('gamma'), 'quorumsign.yaml'), 'utf8')).not.toContain('priority');
  });

  it('a retired secret is refused', async () => {
    const file = join(lab.desk, lab.file.notify.webhook);
    const old = readFileSync(file, 'utf8');
    writeFileSync(file, `${old.trim()}?new`);
    await apply('alice');
    writeFileSync(file, old);
    expect((await lab.plan()).refusals[0]).toMatch(/secret of notify for webhook .* would undo what "alice@/);
    writeFileSync(file, `${old.trim()}?new`);
  });
});

describe('an on-call key', () => {
  const there = testContext(undefined);
  const guard = guardOnCall('carol', there);
  const ask = (request) => guard(request, (each) => perform(each, () => {}, lab.cluster.home('beta'), there));

  it('gets a report without the settings, and takes no lease', async () => {
    const { result } = await ask({ part: { do: 'report' } });
    expect(result).toMatchObject({ isOnCall: true, status: { ready: true } });
    for (const key of ['config', 'loaded', 'tokens', 'revisions', 'homeKey']) expect(result).not.toHaveProperty(key);
    expect(await ask({ part: { do: 'lock', run: 'run' } })).toMatchObject({ code: 3, refusal: { code: 'ON_CALL' } });
    expect(existsSync(join(lab.cluster.home('beta'), 'apply.lock'))).toBe(false);
  });

  it('cannot resume', async () => {
    const operation = { do: 'resume', chainId: 'main-1', neverSigned: true };
    expect(await ask({ operation, output: 'json' })).toMatchObject({ code: 3, refusal: { code: 'ON_CALL' } });
  });

  it('cannot pause under another name, or without an entry, and gives one message for many chains', async () => {
    const act = { ...(await actsOn('beta')).at(-1), what: 'pause --all', urgency: 'silent' };
    for (const _chain of [1, 2]) await ask({ operation: { do: 'pause', chainId: 'main-1' }, output: 'json', act });
    const entry = { by: 'carol, on call', what: 'pause main-1, as a part of pause --all' };
    expect((await actsOn('gamma')).slice(-2)).toMatchObject([entry, entry]);
    await expect.poll(messages).toHaveLength(1);
  });
});

it('the threshold is lowered only on purpose', async () => {
  lab.file.cosigners.push(await lab.entry('delta'), await lab.entry('omega'));
  lab.file.threshold = 4;
  await apply('alice');
  lab.file.threshold = 3;
  expect((await lab.plan()).refusals).toMatchObject([/threshold is 4.*--go-back/]);
  expect(await apply('alice', { goBack: true })).toMatchObject({ refusals: [], later: [] });
  expect(JSON.parse(await lab.cluster.must('omega', 'status', '-o', 'json')).threshold).toBe(3);
});

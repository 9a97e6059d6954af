import { beforeEach, describe, expect, it } from 'vitest';
import { answer, finding, hang, NAMES, WEBHOOK, World } from './world.js';

const silent = (chainId: string) => finding('no-votes', { chainId });
const SILENT = [silent('main-1')];
const BOTH = ['firing no-votes', 'resolved no-votes'];
let world: World;
beforeEach(() => {
  world = new World();
});

describe('who sends', () => {
  it('one incident gives one message from three cosigners', async () => {
    for (const phases of ['000', '012', '210', '100'])
      for (const lateSeconds of [0, 3, 6]) {
        world = new World();
        world.phases = [...phases].map(Number);
        await world.pass(lateSeconds, (name) => (name === 'alpha' ? [] : SILENT));
        await world.pass(200, SILENT);
        await world.pass(100);
        expect(world.told, `${phases} ${lateSeconds}`).toEqual(BOTH);
        expect(world.messages[1]).toMatchObject({ key: world.messages[0]?.key, chainIds: ['main-1'], wakes: false });
      }
  });

  it('a change of sender repeats nothing, and the new one sends the end', async () => {
    await world.pass(60, SILENT);
    world.cosigners.delete('alpha');
    await world.pass(200, SILENT);
    await world.pass(60);
    expect(world.messages.map(({ cosigner, state }) => `${cosigner} ${state}`)).toEqual([
      'alpha firing',
      'beta resolved',
    ]);
  });

  it('a rolling restart neither repeats an incident nor forgets its end', async () => {
    await world.pass(60, SILENT);
    for (const name of NAMES) {
      world.start(name);
      await world.pass(6, SILENT);
    }
    await world.pass(200, SILENT);
    await world.pass(60);
    expect(world.told).toEqual(BOTH);
  });

  it('the sender dies before delivery, and another sends', async () => {
    world.answer = (name) => (name === 'alpha' && world.cosigners.delete(name) ? hang() : answer(200));
    await world.pass(60, SILENT);
    expect(world.messages).toMatchObject([{ cosigner: 'beta' }]);
  });

  it('without a quorum the survivor sends', async () => {
    for (const name of ['alpha', 'beta']) world.cosigners.delete(name);
    await world.pass(200, [finding('cannot-sign')]);
    for (const name of ['alpha', 'beta']) world.start(name);
    await world.pass(60);
    expect(world.told).toEqual(['firing cannot-sign', 'resolved cannot-sign']);
  });

  it('cosigners that are cut off all send, with one key, and the end comes once', async () => {
    world.hears = () => false;
    await world.pass(60, [finding('cannot-sign')]);
    world.hears = () => true;
    await world.pass(200);
    expect(world.told).toEqual([...Array(3).fill('firing cannot-sign'), 'resolved cannot-sign']);
    expect(new Set(world.messages.map(({ key }) => key)).size).toBe(1);
  });

  it.each([
    ['has no route', () => ({ failure: 'no route' })],
    ['is refused', () => answer(403)],
    ['never gives up its turn', hang],
  ])('a cosigner that %s does not silence the others', async (_title, ofAlpha) => {
    world.answer = (name) => (name === 'alpha' ? ofAlpha() : answer(200));
    await world.pass(90, SILENT);
    expect(world.told).toContain('firing no-votes');
  });

  it('operators with receivers of their own each get the message', async () => {
    world.start('alpha', []);
    world.start('gamma', [{ ...WEBHOOK, secret: 'http://127.0.0.1/other' }]);
    await world.pass(200, SILENT);
    expect(world.messages).toMatchObject([{ cosigner: 'beta' }, { cosigner: 'gamma' }]);
  });
});

describe('what is sent', () => {
  it('a short finding, a hidden one and a note give no message', async () => {
    await world.pass(25, SILENT);
    await world.pass(200, [finding('rpc', { hiddenBy: 'x' }), finding('upgrade-planned', { severity: 'note' })]);
    await world.pass(25, SILENT);
    expect(world.told).toEqual([]);
  });

  it('a cause that hides an announced finding does not call it over', async () => {
    const cause = finding('cannot-sign', { hides: ['no-votes'] });
    await world.pass(60, SILENT);
    await world.pass(100, [cause, { ...silent('main-1'), hiddenBy: cause.code }]);
    await world.pass(100, [cause]);
    expect(world.told).toEqual(['firing no-votes', 'firing cannot-sign']);
    await world.pass(60);
    expect(world.told.slice(2).sort()).toEqual(['resolved cannot-sign', 'resolved no-votes']);
  });

  it('the warnings of a chain wait for the end of its outage, and no others do', async () => {
    const warnings = ['main-1', 'side-1'].map((chainId) => finding('rpc', { severity: 'warning', chainId }));
    const chains = () => world.messages.flatMap(({ code, chainIds }) => (code === 'rpc' ? chainIds : []));
    await world.pass(200, [...warnings, { ...silent('main-1'), hides: ['miss-rate'] }]);
    expect(chains()).toEqual(['side-1']);
    await world.pass(100, warnings);
    expect(chains()).toEqual(['side-1', 'main-1']);
  });

  it('a warning that explains an outage is sent in its place', async () => {
    const halt = finding('upgrade-halt', { severity: 'warning', chainId: 'main-1', hides: ['no-votes'] });
    await world.pass(100, [halt, { ...silent('main-1'), hides: ['miss-rate'], hiddenBy: halt.code }]);
    expect(world.messages).toMatchObject([{ code: halt.code, wakes: false }]);
  });

  it('a near jail is not over when the validator is jailed', async () => {
    for (const code of ['near-jail', 'jailed'])
      await world.pass(100, [finding(code, { chainId: 'main-1', hides: ['miss-rate'] })]);
    expect(world.told).toEqual(['firing near-jail', 'firing jailed']);
  });

  it('what only one cosigner sees is sent, and does not end by its death', async () => {
    await world.pass(200, (name) => (name === 'gamma' ? [finding('disk-space')] : []));
    world.cosigners.delete('gamma');
    await world.pass(200);
    expect(world.told).toEqual(['firing disk-space']);
    world.start('gamma');
    await world.pass(60);
    expect(world.told.at(-1)).toBe('resolved disk-space');
  });

  it('two codes for the trouble of one cosigner give one message', async () => {
    await world.pass(200, (name) => [finding(name === 'beta' ? 'not-ready' : 'cosigner-away', { subject: 'beta' })]);
    expect(world.told).toHaveLength(1);
  });

  it('a low-priority chain wakes nobody, and does not cover for another', async () => {
    world.low.add('test-1');
    await world.pass(45, [silent('test-1')]);
    await world.pass(45, [silent('test-1'), ...SILENT]);
    expect(world.messages).toMatchObject([
      { chainIds: ['test-1'], wakes: false },
      { chainIds: ['main-1'], wakes: true },
    ]);
  });

  it('200 chains with one fault give one message', async () => {
    const all = Array.from({ length: 200 }, (_, at) => silent(`chain-${at}`));
    await world.pass(200, () => all.slice(0, 10 * world.second));
    await world.pass(60);
    expect(world.told).toEqual(BOTH);
    expect(world.messages.map(({ chainIds }) => chainIds.length)).toEqual([200, 200]);
  });

  it('a chain that fails again beside an open incident has a message and a key of its own', async () => {
    for (const chainIds of ['ab', 'b', 'ab']) await world.pass(100, [...chainIds].map(silent));
    expect(world.messages).toMatchObject([{ chainIds: ['a', 'b'] }, { chainIds: ['a'], state: 'firing' }]);
    expect(world.messages[0]?.key).not.toBe(world.messages[1]?.key);
  });

  it.each([
    [12, 2],
    [60, 4],
    [110, 4],
  ])('flapping every %i s for an hour gives %i messages', async (seconds, count) => {
    await world.pass(3600, () => (world.second % (2 * seconds) < seconds ? SILENT : []));
    await world.pass(600);
    expect(world.told).toEqual(
      Array(count / 2)
        .fill(BOTH)
        .flat(),
    );
  });

  it('an open incident is repeated once a day', async () => {
    await world.pass(60, SILENT);
    for (const hours of [23, 2, 20, 5]) {
      await world.pass(3, SILENT);
      world.second += 3600 * hours;
      await world.pass(60, SILENT);
    }
    expect(world.messages).toMatchObject([0, 1, 2].map((reminders) => ({ state: 'firing', wakes: true, reminders })));
  });

  it('an outage that only a dead cosigner has seen excuses no misses at the others', async () => {
    await world.pass(60, (name) => (name === 'gamma' ? [finding('cannot-sign')] : []));
    expect(world.cosigners.get('gamma').toldOutages()).toEqual(['']);
    world.cosigners.delete('gamma');
    await world.pass(600);
    expect(world.told).toEqual(['firing cannot-sign']);
    expect(world.cosigners.get('alpha').toldOutages()).toEqual([]);
  });

  it('a reminder speaks of its own chain', async () => {
    const both = ['one', 'two'].map((chainId) => finding('jailed', { chainId, cause: chainId }));
    await world.pass(300, both.slice(0, 1));
    await world.pass(90, both);
    world.second += 87_000;
    await world.pass(90, both);
    expect(world.messages.map(({ chainIds, cause }) => [...chainIds, cause].join())).toEqual([
      'one,one',
      'two,two',
      'one,one',
      'two,two',
    ]);
  });

  it('misses are told although outages that are each too short always hide them', async () => {
    const rate = finding('miss-rate', { severity: 'warning', chainId: 'one', hiddenBy: 'an outage' });
    const outage = () =>
      finding(`outage-${Math.floor(world.second / 24) % 3}`, { chainId: 'one', hides: ['miss-rate'] });
    await world.pass(150, () => [outage(), rate]);
    expect(world.told).toEqual(['firing miss-rate']);
  });

  it('a lasting outage wakes again while the end of a flapping one waits', async () => {
    await world.pass(240, () => (world.second % 120 < 60 ? SILENT : []));
    expect(world.told).toEqual([...BOTH, 'firing no-votes']);
    await world.pass(1800, SILENT);
    expect(world.messages.slice(3)).toMatchObject([{ state: 'firing', wakes: true }]);
  });

  it("one cosigner's bad entry swallows no later outage", async () => {
    const bad = finding('bad-entry', { chainId: 'main-1', hides: ['config'] });
    for (const more of [[], SILENT, [], SILENT]) await world.pass(60, [bad, ...more]);
    expect(world.told).toEqual(['firing bad-entry', ...BOTH, 'firing no-votes']);
  });

  it('each full disk has its own message', async () => {
    await world.pass(200, (name) => [finding('disk-space', { apart: name })]);
    expect(world.told).toHaveLength(3);
  });

  it('an ended incident is forgotten', async () => {
    await world.pass(60, SILENT);
    await world.pass(5000);
    for (const each of world.cosigners.values()) expect(each.report().receivers).toMatchObject([{ incidents: [] }]);
  });
});

describe('delivery', () => {
  const problems = () => world.cosigners.get('alpha')?.problems();

  it.each([
    ['Retry-After', answer(429, { 'retry-after': '25' })],
    ["Discord's body", answer(429, {}, '{"retry_after":24.5}')],
    ["Telegram's body", answer(429, {}, '{"ok":false,"parameters":{"retry_after":25}}')],
  ])('429 is obeyed by the whole cluster: %s', async (_title, limit) => {
    world.answer = () => (world.second < (world.tries[0]?.second ?? 0) + 25 ? limit : answer(200));
    await world.pass(200, SILENT);
    expect([world.tries.length, world.told]).toEqual([2, ['firing no-votes']]);
  });

  it('5xx is retried ever more slowly, and is a finding until it is over', async () => {
    world.answer = () => answer(503);
    await world.pass(600, SILENT);
    expect(world.tries.length).toBeLessThan(30);
    expect(problems()).toEqual([{ service: 'webhook', problem: 'it answers HTTP 503' }]);
    world.answer = () => answer(200);
    await world.pass(500, SILENT);
    expect([world.told, problems()]).toEqual([['firing no-votes'], []]);
  });

  it('4xx is retried rarely, and a new token gets what is open', async () => {
    world.answer = (_name, url) => answer(url === WEBHOOK.secret ? 404 : 200);
    await world.pass(600, SILENT);
    expect(world.tries.map(({ name }) => name)).toEqual([...NAMES, ...NAMES, ...NAMES]);
    expect(problems()?.[0]?.problem).toContain('HTTP 404');
    for (const each of world.cosigners.values()) each.configure([{ ...WEBHOOK, secret: 'http://127.0.0.1/new' }]);
    await world.pass(60, SILENT);
    expect([world.told, problems()]).toEqual([['firing no-votes'], []]);
  });

  it("a minute of 403 delays a page by a minute, and is then nobody's problem", async () => {
    world.answer = () => answer(world.second < 60 ? 403 : 200);
    await world.pass(120, SILENT);
    expect(world.told).toEqual(['firing no-votes']);
    expect([...world.cosigners.values()].flatMap((each) => each.problems())).toEqual([]);
  });

  it('a receiver that takes each message but answers too late gets few copies', async () => {
    world.answer = () => ({ failure: 'late', wasSent: true });
    await world.pass(3600, SILENT);
    expect(world.tries).toHaveLength(12);
  });

  it.each([WEBHOOK, { service: 'webhook', problem: 'it is empty' }])(
    'the heartbeat stops when no receiver works: %j',
    async (broken) => {
      const heartbeat = { service: 'heartbeat', secret: 'http://127.0.0.1/beat' };
      const beats = () => world.tries.filter(({ url, second }) => url === heartbeat.secret && second > 60);
      world = new World([broken, heartbeat]);
      world.answer = (_name, url) => answer(url === WEBHOOK.secret ? 404 : 200);
      await world.pass(600, SILENT);
      expect(beats()).toEqual([]);
      for (const each of world.cosigners.values())
        each.configure([{ ...WEBHOOK, secret: 'http://127.0.0.1/new' }, heartbeat]);
      await world.pass(30, SILENT);
      expect(beats()).toHaveLength(1);
    },
  );

  it('a hung receiver holds one request of each cosigner, and delays no other', async () => {
    const many = Array.from({ length: 30 }, (_, at) => finding(`code-${at}`));
    const beside = new World([{ service: 'slack', secret: 'http://127.0.0.1/hung' }, WEBHOOK]);
    beside.answer = (_name, url) => (url === WEBHOOK.secret ? answer(200) : hang());
    for (const each of [world, beside]) await each.pass(300, many);
    expect(world.told).toHaveLength(30);
    expect(beside.tries.filter(({ url }) => url === WEBHOOK.secret)).toEqual(world.tries);
    expect(beside.tries).toHaveLength(33);
  });

  it('a file that breaks is a finding, and its last token stays in use', async () => {
    for (const each of world.cosigners.values()) each.configure([{ service: 'webhook', problem: 'EIO' }]);
    await world.pass(60, SILENT);
    expect([world.told, problems()?.length]).toEqual([['firing no-votes'], 1]);
  });

  it('the heartbeat stops when the cluster cannot sign, and goes on with one cosigner dead', async () => {
    world = new World([{ ...WEBHOOK, service: 'heartbeat' }]);
    await world.pass(180);
    world.cosigners.delete('alpha');
    await world.pass(180);
    world.canSign = false;
    await world.pass(180);
    expect(world.tries.map(({ name }) => name).join()).toBe('alpha,alpha,beta,beta,beta');
  });
});

describe('a service', () => {
  it('Healthchecks answers 200 for a check that it does not know', async () => {
    const world = new World([{ service: 'heartbeat', secret: 'http://127.0.0.1/beat' }]);
    world.answer = () => answer(200, {}, 'OK (not found)');
    await world.pass(90);
    const alpha = world.cosigners.get('alpha');
    expect(alpha.problems()).toMatchObject([{ problem: expect.stringContaining('no such check') }]);
    expect(await alpha.test()).toMatchObject([{ delivered: false }]);
  });

  it("Telegram's new id of a group gets the message, and is a finding until the setting has it", async () => {
    const world = new World([{ service: 'telegram', secret: '1:x', api: 'http://127.0.0.1', chat: '-4' }]);
    const moved = answer(400, {}, JSON.stringify({ parameters: { migrate_to_chat_id: -1005 } }));
    world.answer = () => (world.tries.length === 1 ? moved : answer(200));
    await world.pass(60, SILENT);
    expect(world.messages).toMatchObject([{ chat_id: '-1005' }]);
    expect(world.cosigners.get('alpha').problems()).toMatchObject([{ problem: expect.stringContaining('-1005') }]);
  });

  it('cosigners that keep restarting call no heartbeat', async () => {
    const world = new World([{ service: 'heartbeat', secret: 'http://127.0.0.1/beat' }]);
    for (let round = 0; round < 5; round++) {
      for (const name of NAMES) world.start(name);
      await world.pass(50);
    }
    expect(world.tries).toEqual([]);
  });

  it('each test has a key of its own, or PagerDuty would not ring again', async () => {
    const world = new World();
    for (world.second of [0, 600]) await world.cosigners.get('alpha').test();
    expect(new Set(world.messages.map(({ key }) => key)).size).toBe(2);
  });
});

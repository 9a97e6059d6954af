import { describe, expect, it } from 'vitest';
import { ANSWER_BYTES_MAX, decodeAnswer, encodeAnswer, encodeQuestion } from '../src/sharing/messages.js';
import { type TestCosigner, World } from './world.js';

const NAMES = ['alpha', 'beta', 'gamma', 'delta', 'epsilon'];

async function settled(count = 3, blockMs = 1000) {
  const world = new World({ blockMs });
  await world.start(['a'], NAMES.slice(0, count));
  await world.run(Math.ceil(3000 / blockMs));
  const all = [...world.cosigners.values()];
  const pollers = (of = all) => of.filter((each) => each.endpoint()?.readBy === undefined);
  expect(pollers()).toHaveLength(1);
  const [poller] = pollers() as [TestCosigner];
  return { world, all, pollers, poller, others: all.filter((each) => each !== poller) };
}

/** Every height from the tenth on has one verdict, up to nearly the tip. */
function expectAllBlocks({ blocks }: TestCosigner, tip: number): void {
  expect(blocks.map(({ height }) => Number(height))).toEqual(blocks.map((_, index) => 10 + index));
  expect(blocks.at(-1)?.height).toBeGreaterThanOrEqual(tip);
}

describe('cosigners that share an endpoint', () => {
  it.each([
    [3, 1000],
    [5, 6000],
    [5, 100],
  ])('%d of them make at most 3 requests for a block of %d ms, and all have the verdicts', async (count, blockMs) => {
    const { world, all, poller, others } = await settled(count, blockMs);
    const beganMs = world.clock.nowMs();
    world.endpoint().calls = [];
    for (const each of all) each.asked.clear();
    await world.run(25);
    const missed = world.chain.height + 1;
    await world.run(1, 'missed');
    await world.run(24);
    expect(world.endpoint().calls.length / 50).toBeLessThanOrEqual(3);
    const questions = Math.max(...all.flatMap(({ asked }) => [...asked.values()]));
    expect(questions / ((world.clock.nowMs() - beganMs) / 1000)).toBeLessThanOrEqual(4);
    for (const each of all) {
      expectAllBlocks(each, world.chain.height - 6);
      expect(each.verdicts(0).filter((verdict) => !verdict.endsWith('signed'))).toEqual([`${missed} missed`]);
      expect(each.warnings).toEqual([]);
    }
    for (const each of others) expect(each.endpoint()).toMatchObject({ state: 'live', readBy: poller.name });
  });

  it('a poller whose clock is ahead does not make the endpoint stale for the others', async () => {
    const { world, poller, others } = await settled();
    poller.aheadMs = 600_000;
    await world.run(8);
    for (const each of others) expect(each.endpoint()?.state).toBe('live');
  });

  it('the poller dies, and another takes over within a few seconds', async () => {
    const { world, pollers, poller, others } = await settled();
    poller.watcher.stop();
    world.cosigners.delete(poller.name);
    await world.run(4);
    for (const each of others) expect(each.endpoint()?.height).toBeGreaterThanOrEqual(world.chain.height - 1);
    await world.run(3);
    expect(pollers(others)).toHaveLength(1);
    for (const each of others) expectAllBlocks(each, world.chain.height - 2);
  });

  it('no missed block is lost when a slow cosigner hands the polling to a fast one', async () => {
    const { world, poller, others } = await settled(3, 100);
    const [fast, slow] = others as [TestCosigner, TestCosigner];
    slow.extraMs = 900;
    poller.watcher.stop();
    world.cosigners.delete(poller.name);
    await world.run(70, 'missed');
    expect(slow.endpoint()?.readBy).toBe(fast.name);
    expectAllBlocks(slow, world.chain.height - 8);
  });

  it('the only one that reaches it polls for all', async () => {
    const { world, all, pollers, others } = await settled();
    for (const each of all) each.unreachable = each === others[1] ? [] : ['a'];
    await world.run(50);
    expect(pollers()).toEqual([others[1]]);
    for (const each of all) expectAllBlocks(each, world.chain.height - 2);
  });

  it('one that never reached it gets the old blocks too, and sees only the endpoints that it lists', async () => {
    const world = new World({ inclusion: 'missed' });
    await world.start(['a', 'b'], ['alpha']);
    const beta = await world.start([], ['beta']);
    beta.unreachable = ['a'];
    beta.watch(['a']);
    await world.run(4, 'missed');
    expect(beta.view?.endpoints).toMatchObject([{ name: 'a', state: 'live', readBy: 'alpha' }]);
    expect(beta.blocks.length).toBeGreaterThanOrEqual(20);
  });

  it('share a halted chain too', async () => {
    const { world, all, pollers } = await settled();
    await world.clock.advance(60_000);
    expect(pollers()).toHaveLength(1);
    expect(all.map((each) => each.endpoint()?.state)).toEqual(['stale', 'stale', 'stale']);
    await world.run(2);
    expect(all.map((each) => each.endpoint()?.state)).toEqual(['live', 'live', 'live']);
  });

  it('ask a peer that does not know the question once in 10 s, and tell none a URL', async () => {
    const { world, poller, others } = await settled();
    const [old, asker] = others as [TestCosigner, TestCosigner];
    let said = '';
    old.tamper = () => undefined;
    poller.tamper = (answer) => {
      said += answer;
      return answer;
    };
    await world.run(20);
    asker.asked.clear();
    await world.run(20);
    expect(asker.asked.get(old.name)).toBeLessThanOrEqual(3);
    expect(said).toContain('signature');
    expect(said).not.toMatch(/SECRET|a\.test/);
  });
});

describe('a lying poller', () => {
  const hide = (answer: string) => answer.replace(/"precommits":\[[^\]]*\]/g, '"precommits":[],"absence":"missed"');
  const freeze = (answer: string) =>
    answer.replace(/\{"id":"[^"]*","finding":.*?\]\}\},/g, '').replace(/"(height|readTo)":"\d+"/g, '"$1":"32"');
  it.each([
    ['forges a signature', (answer: string) => answer.replace(/"signature":"..../g, '"signature":"AAAA'), 'forged'],
    [
      'moves a signature to another height',
      (answer: string) => answer.replace(/"finding":\{"height":"/g, '$&1'),
      'forged',
    ],
    ['hides signatures', hide, 'leaves out the signature'],
    ['holds blocks back', freeze, 'does not report height'],
    ['invents a height', (answer: string) => answer.replace(/("state":"live".*?"height":")/, '$1999'), 'a jump'],
  ])('that %s is found out, and the others poll themselves', async (_, tamper, words) => {
    const { world, poller, others } = await settled();
    poller.tamper = tamper;
    await world.run(16);
    for (const each of others) {
      expect(each.warnings.filter((line) => line.includes(poller.name) && line.includes(words))).toHaveLength(1);
      expect(each.endpoint()?.readBy).not.toBe(poller.name);
      expectAllBlocks(each, world.chain.height - 2);
      expect(each.view?.blocks.filter(({ inclusion }) => inclusion !== 'signed')).toEqual([]);
      expect(each.precommits.length).toBeGreaterThanOrEqual(world.chain.height - 11);
    }
  });

  it.each(['null', '<html>', '{"version":1,"entries":[{"id":5}]}'])('that answers %s counts as gone', async (text) => {
    const { world, poller, others } = await settled();
    poller.tamper = () => text;
    await world.run(6);
    for (const each of others) expectAllBlocks(each, world.chain.height - 2);
  });
});

describe('the messages', () => {
  it('fit the limits of a peer with 256 chains of 8 endpoints, and leave the rest for the next question', () => {
    const last = { run: crypto.randomUUID(), number: 4096 };
    const entries = Array.from({ length: 4096 }, (_, index) => ({
      number: 4096 - index,
      json: JSON.stringify({ id: `${4096 - index}`.padEnd(400) }),
    }));
    const content = encodeAnswer(last, entries);
    const answer = decodeAnswer(content);
    expect(encodeQuestion(last).length).toBeLessThan(2048);
    expect(content.length).toBeLessThan(ANSWER_BYTES_MAX + 200);
    expect(answer).toMatchObject({ hasMore: true, readings: { number: answer?.entries.length } });
    expect(Number(answer?.entries.at(-1)?.id)).toBe(answer?.entries.length);
  });
});

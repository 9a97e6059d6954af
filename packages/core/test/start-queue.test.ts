import { expect, it } from 'vitest';
import { StartQueue, UNDER_WAY_MAX } from '../src/signing/requests/start-queue.js';

const BLOCK_MS = 1000;
const DEADLINE_MS = 2500;
const VOTE_MS = 5;
/** Chains whose two votes a block take all of the leader's time. */
const CAPACITY = BLOCK_MS / VOTE_MS / 2;
const SECONDS = 20;

function setUp(priorityOf = (_chainId) => undefined) {
  const world = { nowMs: 0, held: new Set() };
  const queue = new StartQueue({
    nowMs: () => world.nowMs,
    roundTripMs: () => 0,
    isHeld: (each) => world.held.has(each),
    priorityOf,
  });
  const ask = (chainId, step = 'prevote', more = {}) => {
    const request = {
      message: { chainId, step },
      arrivedMs: world.nowMs,
      deadlineMs: world.nowMs + DEADLINE_MS,
      ...more,
    };
    world.held.add(request);
    queue.defers(request, Number.POSITIVE_INFINITY);
    return request;
  };
  return { world, queue, ask };
}

/** Each node asks for one vote at a time, and its chain goes on without it. */
function play(count, priorityOf = undefined) {
  const { world, queue, ask } = setUp(priorityOf);
  const chains = Array.from({ length: count }, (_, id) => ({
    id,
    dueMs: (id * BLOCK_MS) / count,
    inTime: 0,
    missed: 0,
  }));
  let givenUp = 0;
  while (world.nowMs < SECONDS * 1000) {
    for (const chain of chains) if (chain.dueMs <= world.nowMs) chain.asked ??= ask(chain.id);
    const taken = queue.wantsTurn ? queue.take() : [];
    world.nowMs += Math.max(1, taken.length) * VOTE_MS;
    const expired = [...world.held].filter((each) => each.deadlineMs < world.nowMs && !taken.includes(each));
    givenUp += expired.length;
    for (const request of [...taken, ...expired]) {
      const chain = chains[request.message.chainId];
      const passed = Math.floor((world.nowMs - chain.dueMs) / BLOCK_MS);
      world.held.delete(request);
      chain.asked = passed === 0 && request.message.step === 'prevote' ? ask(chain.id, 'precommit') : undefined;
      chain.inTime += Number(passed === 0);
      chain.missed += passed;
      if (chain.asked === undefined) chain.dueMs += Math.max(1, passed) * BLOCK_MS;
    }
  }
  const inTime = chains.reduce((sum, each) => sum + each.inTime, 0);
  return { chains, givenUp, useful: (inTime * VOTE_MS) / (SECONDS * 1000) };
}

it('within its capacity no chain misses a block, whatever its priority', () => {
  const { chains } = play(0.95 * CAPACITY, (id) => ['high', 'normal', 'low'][id % 3]);
  expect(chains.filter(({ missed }) => missed > 0)).toEqual([]);
});

it('at twice its capacity most of the time goes to votes that count, and a halted chain would get its vote', () => {
  const { useful, givenUp } = play(2 * CAPACITY);
  expect(useful).toBeGreaterThan(0.5);
  expect(givenUp).toBe(0);
});

it.each([
  ['high', undefined],
  [undefined, 'low'],
])('at twice its capacity ten chains of priority %s miss nothing beside %s', (few, many) => {
  const { chains } = play(2 * CAPACITY, (id) => (id % 20 === 0 ? few : many));
  expect(chains.filter(({ id, missed }) => id % 20 === 0 && missed > 0)).toEqual([]);
  expect(chains.some(({ missed }) => missed > 0)).toBe(true);
});

it('a large extension goes after the small ones, and one is enough for a turn', () => {
  const { queue, ask } = setUp();
  for (const id of ['large-1', 'large-2']) ask(id, 'precommit', { extension: { bytes: { length: 1 << 20 } } });
  for (let id = 0; id < 9; id++) ask(id);
  const turn = () => queue.take().map(({ message }) => message.chainId);
  expect([turn(), turn(), turn()]).toEqual([[0, 1, 2, 3, 4, 5, 6, 7], ['large-1', 8], ['large-2']]);
});

it('the steps of one chain keep their order', () => {
  const { world, queue, ask } = setUp();
  const first = ask('one');
  world.nowMs = 1000;
  for (let id = 0; id < 20; id++) ask(id);
  const second = ask('one', 'precommit');
  expect(queue.take().filter(({ message }) => message.chainId === 'one')).toEqual([first, second]);
});

it('votes wait here while a member is behind, but not behind votes that are stuck', () => {
  const { world, queue, ask } = setUp();
  for (let id = 0; id < 100; id++) ask(id);
  const begun = Array.from({ length: 20 }, () => (queue.wantsTurn ? queue.take() : [])).flat();
  expect(begun).toHaveLength(UNDER_WAY_MAX);
  world.nowMs = 600;
  expect(queue.wantsTurn).toBe(true);
});

it.each([
  ['normal', 'high', 0],
  ['low', 'normal', 2100],
])('a halted chain of priority %s gets its last call beside a crowd of %s', (own, crowd, crowdWaitsMs) => {
  const { world, queue, ask } = setUp((id) => (id === 'halted' ? own : crowd));
  const halted = ask('halted');
  world.nowMs = 2100 - crowdWaitsMs;
  for (let id = 0; id < 50; id++) ask(id);
  world.nowMs = 2100;
  expect(queue.take()).toContain(halted);
});

it.each([
  [70_000, 200, true],
  [1 << 20, 1900, false],
  [1 << 20, 2100, true],
])('an extension of %i bytes that has waited %i ms joins a full turn: %s', (length, waitedMs, joins) => {
  const { world, queue, ask } = setUp();
  const large = ask('large', 'precommit', { extension: { bytes: { length } } });
  world.nowMs = waitedMs;
  for (let id = 0; id < 50; id++) ask(id);
  const taken = queue.take();
  expect([taken.includes(large), taken.length]).toEqual([joins, 8]);
});

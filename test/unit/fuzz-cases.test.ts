import { expect, test } from 'vitest';

const load = (name: string) => import(new URL(`../fuzz/${name}.mjs`, import.meta.url).href);
const { deframe, framedRequests } = await load('framing');
const { Oracle } = await load('oracle');
const { Random } = await load('random');
const { Target } = await load('target');
const { encode } = await load('wire');

test('a large extension behind an altered prefix is cut to messages that can be judged in time', () => {
  const { messages, rest } = deframe(framedRequests(new Random(573882, 'unix', 4506), 'fuzz-unix', 1000n));
  expect([messages.length, rest]).toEqual([2000, 'none']);
});

test.each([
  ['follow a height whose signature never arrived', 900n, 901n],
  ['do not follow a height that nobody asked for', 800n, 1n],
])('the cases %s', (_, told, next) => {
  const oracle = new Oracle('fuzz-unix', Buffer.alloc(32));
  oracle.ask(prevote(900n));
  oracle.follow(told);
  expect(new Target('unix', 1, oracle).next().height).toBe(next);
});

function prevote(height: bigint) {
  const vote = [
    { field: 1, varint: 1n },
    { field: 2, varint: height },
  ];
  const request = [
    { field: 1, fields: vote },
    { field: 2, bytes: Buffer.from('fuzz-unix') },
  ];
  return encode([{ field: 3, fields: request }]);
}

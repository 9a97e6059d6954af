import { expect, it, vi } from 'vitest';
import { Recall } from '../src/history/recall.js';

it('goes on without Redis, warns once, and asks for the same chains until it answers', async () => {
  const [one, two, mark] = [{ chainId: 'one' }, { chainId: 'two' }, { height: 7n }];
  const read = vi.fn().mockRejectedValue(new Error('connection refused'));
  const warn = vi.fn();
  const recall = new Recall(read, { warn });
  await recall.ask([one]);
  expect(await recall.askAgain()).toBe(false);
  expect(warn).toHaveBeenCalledExactlyOnceWith({ reason: 'connection refused' }, expect.any(String));
  await recall.ask([two]);

  read.mockClear().mockResolvedValue(new Map([['one', mark]]));
  expect(await Promise.all([recall.askAgain(), recall.askAgain()])).toEqual([true, false]);
  expect(await recall.askAgain()).toBe(false);
  expect(read).toHaveBeenCalledExactlyOnceWith([one, two]);
  expect([...recall.signed]).toEqual([['one', mark]]);
});

it('keeps an answer only for the chains that have the reset number of the question', async () => {
  const answer = ['never', 'same', 'first', 'further'].map((chainId) => [chainId, { height: 7n }]);
  const recall = new Recall(async () => new Map(answer), { warn: vi.fn() });
  await recall.ask([]);
  const asked = new Map(['same', 'further'].map((chainId) => [chainId, { life: 1 }]));
  recall.dropOtherLives(asked, [
    { chainId: 'never' },
    { chainId: 'same', resetNumber: 1 },
    { chainId: 'first', resetNumber: 1 },
    { chainId: 'further', resetNumber: 2 },
  ]);
  expect([...recall.signed.keys()]).toEqual(['never', 'same']);
});

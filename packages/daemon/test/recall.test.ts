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

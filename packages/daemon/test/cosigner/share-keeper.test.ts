import { silentLogger } from '@quorumsign/base';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { EpochChange } from '../../../core/src/gen/cosigner/cosigner.js';
import { ShareKeeper } from '../../src/cosigner/share-keeper.js';

const SHARE_SET = { epoch: { number: 2, name: 'next' }, members: [], threshold: 2, chains: [] };
const LONG_MS = 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A keeper that has begun to write. The test ends each of its `writes`. */
function writing() {
  const writes: { resolve(): void; reject(error: Error): void }[] = [];
  const write = () => new Promise<void>((resolve, reject) => writes.push({ resolve, reject }));
  const files = { write, remove: async () => {}, hold: async () => {}, use: async () => {} };
  const kept = vi.fn();
  new ShareKeeper({ files, logger: silentLogger, kept }).write(SHARE_SET, EpochChange.decode(new Uint8Array()));
  return { writes, kept };
}

it('new shares count as kept only when their write has ended', async () => {
  const { writes, kept } = writing();
  await vi.advanceTimersByTimeAsync(LONG_MS);
  expect(kept).not.toHaveBeenCalled();
  writes[0]?.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect(kept.mock.calls).toEqual([['next']]);
});

it('new shares do not count as kept on a full disk, and are written again', async () => {
  const { writes, kept } = writing();
  await vi.advanceTimersByTimeAsync(0);
  writes[0]?.reject(new Error('ENOSPC'));
  await vi.advanceTimersByTimeAsync(LONG_MS);
  expect(kept).not.toHaveBeenCalled();
  writes[1]?.resolve();
  await vi.advanceTimersByTimeAsync(0);
  expect(kept.mock.calls).toEqual([['next']]);
});

it('new shares do not overtake a removal, which could destroy them', async () => {
  const write = vi.fn(async () => {});
  const remove = () => new Promise<void>((resolve) => setTimeout(resolve, LONG_MS));
  const keeper = new ShareKeeper({ files: { write, remove }, logger: silentLogger, kept: () => {} });
  keeper.remove({ number: 1, name: '' }, ['chain']);
  keeper.write(SHARE_SET, EpochChange.decode(new Uint8Array()));
  await vi.advanceTimersByTimeAsync(LONG_MS - 1);
  expect(write).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(write).toHaveBeenCalledOnce();
});

it('a removal counts as under way until it has ended, and its failure is kept', async () => {
  const remove = () => new Promise<void>((_, reject) => setTimeout(reject, LONG_MS, new Error('EACCES')));
  const keeper = new ShareKeeper({ files: { remove }, logger: silentLogger, kept: () => {} });
  keeper.remove({ number: 1, name: '' }, ['chain']);
  await vi.advanceTimersByTimeAsync(LONG_MS - 1);
  expect([keeper.isRemoving, keeper.removalProblem]).toEqual([true, undefined]);
  await vi.advanceTimersByTimeAsync(1);
  expect([keeper.isRemoving, keeper.removalProblem]).toEqual([false, 'EACCES']);
});

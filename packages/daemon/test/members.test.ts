import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { memberCommands } from '../src/admin/members.js';

const STATUS = { epoch: { number: 2, name: 'next' }, members: [], connected: [], proposals: [] };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function shownWhileRemoving(ms, problem = undefined) {
  const endMs = Date.now() + ms;
  const oldShares = () => ({ areGoing: Date.now() < endMs, problem });
  const shown = vi.fn();
  void memberCommands('alpha', '', { epochStatus: () => STATUS, oldShares })
    .show({})
    .then(shown);
  return shown;
}

it('the end of a change is shown only when the old shares are gone', async () => {
  const shown = shownWhileRemoving(1000);
  await vi.advanceTimersByTimeAsync(999);
  expect(shown).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(shown.mock.calls).toMatchObject([[{ epoch: 2, change: null, isEnding: false }]]);
});

it('beside a disk that hangs, the members are shown before a client gives up', async () => {
  const shown = shownWhileRemoving(3_600_000);
  await vi.advanceTimersByTimeAsync(4000);
  expect(shown.mock.calls).toMatchObject([[{ isEnding: true }]]);
});

it('old shares that could not be destroyed are shown', async () => {
  const shown = shownWhileRemoving(0, 'EACCES');
  await vi.advanceTimersByTimeAsync(0);
  expect(shown.mock.calls).toMatchObject([[{ notDestroyed: 'EACCES' }]]);
});

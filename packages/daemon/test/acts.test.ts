import { mkdtempDisposableSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@quorumsign/base';
import { appendAct, recentActs, verifyActs } from '@quorumsign/home/history';
import { expect, it, vi } from 'vitest';
import { Acts } from '../src/acts/acts.js';

const folder = () => mkdtempDisposableSync(join(tmpdir(), 'quorumsign-acts-'));
const act = (id, what = 'pause main-1') => ({
  kind: 'act',
  id: `${id}`,
  what,
  by: 'bob',
  urgency: 'message',
  login: '',
  through: 'gamma',
});

function actsIn(directory) {
  const [askOthers, announce] = [vi.fn(async () => []), vi.fn(async () => [])];
  const deps = { name: 'alpha', directory, cosigner: { askOthers }, notify: { announce }, logger: silentLogger };
  return { acts: new Acts({ ...deps, now: () => new Date() }), askOthers, announce };
}

it('a peer cannot name another as the source of an act, or fill the disk, or silence the others', async () => {
  using directory = folder();
  const { acts } = actsIn(directory.path);
  for (let id = 0; id < 300; id++) await acts.hear('beta', { act: act(id % 2), sends: false });
  await expect(acts.hear('beta', { act: act(100), sends: false })).rejects.toThrow('too many');
  await acts.hear('gamma', { act: act(101), sends: false });
  expect((await recentActs(directory.path, '')).map(({ through }) => through)).toEqual(['beta', 'beta', 'gamma']);
});

it('an act that the disk does not take still reaches the others and the receivers, once', async () => {
  using directory = folder();
  writeFileSync(join(directory.path, 'file'), '');
  const { acts, askOthers, announce } = actsIn(join(directory.path, 'file'));
  for (const _request of [1, 2]) await acts.record(act(1));
  expect([askOthers.mock.calls.length, announce.mock.calls.length]).toEqual([1, 1]);
});

it('commands that write at once leave one chain, also across files', async () => {
  using directory = folder();
  const long = (id) => ({ ...act(id, 'x'.repeat(500)), by: 'x'.repeat(500), reason: 'x'.repeat(500) });
  for (let id = 0; id < 100; id += 4)
    await Promise.all([0, 1, 2, 3, 3].map((more) => appendAct(directory.path, long(id + more), new Date())));
  expect(readdirSync(directory.path)).toHaveLength(2);
  expect(await verifyActs(directory.path)).toMatchObject({ entries: 100, problems: [] });
});

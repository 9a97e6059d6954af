/** What a caller of an operation relies on: it is asked before anything is lost, and nothing is printed. */

import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../src/config/load-config.js';
import { dealToMembers, planSplit, writeSplit } from '../src/key-commands/split-keys.js';
import { readState } from '../src/state/read-state.js';
import { findResetTarget, resetState } from '../src/state/reset-state.js';
import { homeContext, makeCluster } from './homes.js';

const context = homeContext({ stderr: { write: (text) => expect.unreachable(text) } });

async function makeHome(): Promise<{ home: string; out: string }> {
  const folder = await mkdtemp(join(tmpdir(), 'quorumsign-operations-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await makeCluster(join(folder, 'cluster'));
  return { home: join(folder, 'cluster', 'alpha'), out: join(folder, 'out') };
}

it('a reset writes only after the approval', async () => {
  const { home } = await makeHome();
  const target = await findResetTarget({ home, config: await loadConfig(home) }, 'one');
  const request = { ...target, claim: { floor: 3n, resetNumber: 1 }, refute: async () => undefined };
  const before = await readState(home);
  await expect(
    resetState(context, { ...request, approve: () => Promise.reject(new Error('declined')) }),
  ).rejects.toThrow('declined');
  expect((await readState(home)).marks).toEqual(before.marks);
  expect(await resetState(context, { ...request, approve: async () => {} })).toMatchObject({
    kind: 'plan',
    resetNumber: 1,
  });
  expect((await readState(home)).marks).toMatchObject([{ chainId: 'one', height: '3' }]);
});

it('a split that fails leaves no share, on disk or in memory', async () => {
  const { home, out } = await makeHome();
  const chains = [{ chainId: 'two', node: [] }];
  const target = await planSplit({ home, config: await loadConfig(home), chains, out, isRescued: false });
  const dealt = await dealToMembers(context, { target, keyFile: undefined });
  const written = writeSplit(context, {
    target,
    keys: [{ ...dealt, keyId: 'two' }],
    passphrase: undefined,
    homeKeys: undefined,
    isHelm: false,
    readme: '',
    onWritten: () => {
      throw new Error('interrupted');
    },
  });
  await expect(written).rejects.toThrow('interrupted');
  expect(await readdir(join(out, '..'))).toEqual(['cluster']);
  expect(dealt.shares.map((share) => share.exportBytes())).toEqual(Array(3).fill(new Uint8Array(32)));
});

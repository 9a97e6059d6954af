import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it, vi } from 'vitest';
import { run } from '../src/index.js';
import { testContext } from './context.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-paused-'));
afterAll(() => rm(folder, { recursive: true }));

it('a paused start leaves the store to other commands, and ends at SIGTERM', async () => {
  const out = join(folder, 'cluster');
  const cosigners = ['alpha', 'beta'].flatMap((name, at) => ['--cosigner', `${name}=10.0.${at + 1}.5:7070`]);
  const args = ['--chain-id', 'one', '--threshold', '2', '--never-signed', '--plaintext-shares', '--out', out];
  expect(await run(['cluster', 'create', ...args, ...cosigners], testContext(folder))).toBe(0);
  const home = join(out, 'alpha');
  let end = (_signal: string) => {};
  const stopped = new Promise<string>((resolve) => {
    end = resolve;
  });
  const context = testContext(folder, { stopRequested: () => stopped });
  const code = run(['start', '--paused', '--home', home], context);
  await vi.waitUntil(() => context.err.includes('paused'), { timeout: 10_000 });
  const reset = testContext(folder);
  expect(await run(['state', 'reset', 'one', '--reset-number', '1', '--yes', '--home', home], reset), reset.err).toBe(
    0,
  );
  expect(reset.out).toContain('alpha has reset number 1 for one');
  end('SIGTERM');
  expect(await code).toBe(0);
});

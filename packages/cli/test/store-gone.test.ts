/** Somebody removes the store of a cosigner that runs. The system keeps the open files for it. */

import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAdminServer } from '@quorumsign/daemon';
import { createCosigner } from '@quorumsign/daemon/cosigner';
import { expect, it, onTestFinished } from 'vitest';
import { run } from '../src/index.js';
import { testContext } from './context.js';
import { freePort } from './ports.js';

it('a cosigner whose store is removed stops', async () => {
  const { folder, home } = await createHome();
  const running = testContext(folder, {
    createCosigner: async (config, deps) => {
      const cosigner = await createCosigner(config, deps);
      // A real process ends after a stop for safety. Here the cosigner would go on dialling its peers.
      onTestFinished(() => cosigner.stop());
      return cosigner;
    },
  });
  const ended = run(['start', '--home', home], running);
  await expect.poll(() => running.err, { timeout: 60_000 }).toContain('"started"');
  await rm(join(home, 'store'), { recursive: true });
  expect(await ended).toBe(3);
  expect(running.err).toMatch(/STORE_GONE: .*store was removed or replaced while this cosigner ran/);
  await rm(folder, { recursive: true });
});

it.each(['recover --floor 60 --yes', 'store init --never-signed', 'state reset one --reset-number 1 --yes'])(
  '%s makes no store while a cosigner runs in the home, even if its store was removed',
  async (command) => {
    const { folder, home, context } = await createHome();
    const admin = await createAdminServer({
      socketPath: join(home, 'admin.sock'),
      status: () => {
        throw new Error('a status that cannot be shown');
      },
    });
    await rm(join(home, 'store'), { recursive: true });
    const again = [...command.split(' '), '--home', home];
    expect(await run(again, context)).toBe(5);
    expect(context.err).toContain('STORE_LOCKED');
    expect((await readdir(home)).filter((name) => name.startsWith('store'))).toEqual([]);
    await admin.stop();
    await rm(folder, { recursive: true });
  },
);

async function createHome() {
  const folder = await mkdtemp(join(tmpdir(), 'quorumsign-gone-'));
  const context = testContext(folder);
  const [peer, http] = [await freePort(), await freePort()];
  const args = 'cluster create --chain-id one --threshold 2 --plaintext-shares --floor 50'.split(' ');
  for (const each of [`alpha=127.0.0.1:${peer}`, 'beta=127.0.0.1:7071', 'gamma=127.0.0.1:7072'])
    args.push('--cosigner', each);
  const out = join(folder, 'cluster');
  expect(await run([...args, '--http', `alpha=127.0.0.1:${http}`, '--out', out], context)).toBe(0);
  return { folder, home: join(out, 'alpha'), context };
}

/** Homes on a real tmpfs. `home/test/file-system.test.ts` has the other file systems. */

import { existsSync } from 'node:fs';
import { cp, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { isInMemory } from '../../../test/support/temporary-on-disk.mjs';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';

describe.skipIf(!isInMemory('/dev/shm'))('a tmpfs', () => {
  let memory: string;
  let cluster: RunningCluster;
  beforeEach(async () => {
    memory = await mkdtemp('/dev/shm/quorumsign-');
  });
  afterEach(async () => {
    await cluster.end();
    await rm(memory, { recursive: true });
  });

  async function moveToMemory(name: string): Promise<void> {
    await cp(cluster.home(name), join(memory, name), { recursive: true });
    await rm(cluster.home(name), { recursive: true });
    await symlink(join(memory, name), cluster.home(name));
  }
  const refusal = { code: 1, err: expect.stringMatching(/is on tmpfs.*local disk/) };

  it('takes homes that are to be copied, but not the only copy of a new key', async () => {
    cluster = await RunningCluster.empty(false);
    const key = join(memory, 'key');
    await writeFile(key, Buffer.alloc(32, 7).toString('base64'), { mode: 0o600 });
    const create = (...flags: string[]) =>
      cluster.command(
        ...['alpha', 'cluster', 'create', '--chain-id', 'c', '--threshold', '2', '--plaintext-shares'],
        ...['--cosigner', 'a=127.0.0.1:1', '--cosigner', 'b=127.0.0.1:2', ...flags],
      );
    expect(await create('--out', join(memory, 'new'))).toMatchObject(refusal);
    expect(existsSync(join(memory, 'new'))).toBe(false);
    expect(await create('--out', join(memory, 'split'), '--key', key, '--floor', '5')).toMatchObject({ code: 0 });
    expect(await create('--out', join(memory, 'keyless'), '--no-key')).toMatchObject({ code: 0 });
    expect(await create('--helm', join(memory, 'secrets'))).toMatchObject({ code: 0 });
  });

  it('gets no store from an operator', async () => {
    cluster = await RunningCluster.create();
    await rm(join(cluster.home('alpha'), 'store'), { recursive: true });
    await moveToMemory('alpha');
    expect(await cluster.command('alpha', 'store', 'init', '--never-signed')).toMatchObject(refusal);
    expect(await cluster.command('alpha', 'recover', '--floor', '5', '--wait', '1s', '--yes')).toMatchObject(refusal);
    expect(existsSync(join(cluster.home('alpha'), 'store'))).toBe(false);
  });

  it('a home that is already there still starts, is named as a fault, and takes part in no new key', async () => {
    cluster = await RunningCluster.create(false, ['--no-key']);
    await moveToMemory('beta');
    await cluster.start();
    const generate = (name: string) => cluster.command(name, 'keys', 'generate', '--chain-id', 'main-1');
    for (const name of ['alpha', 'beta'])
      await vi.waitFor(async () => expect(await generate(name)).toMatchObject(refusal), PATIENCE);
    for (const name of ALL) expect(await cluster.onDisk(name)).toEqual([]);
    expect(await cluster.must('beta', 'status')).toContain('is on tmpfs');
    expect((await cluster.command('beta', 'doctor')).out).toMatch(/ERROR +file system .*is on tmpfs/);
    expect(await cluster.command('beta', 'config', 'check')).toMatchObject({ code: 0 });
  });
});

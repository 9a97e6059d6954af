import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cosigner } from '@quorumsign/daemon/cosigner';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../src/index.js';
import { main } from '../src/main.js';
import { fakeCosigner, testContext } from './context.js';
import { freePort } from './ports.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-fatal-'));
afterAll(() => rm(folder, { recursive: true }));

async function createHome(): Promise<string> {
  const out = await mkdtemp(join(folder, 'c'));
  const cosigners = ['alpha', 'beta', 'gamma'].flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
  const http = ['--http', `alpha=127.0.0.1:${await freePort()}`];
  const args = [
    'cluster',
    'create',
    '--chain-id',
    'chain-1',
    '--threshold',
    '2',
    '--plaintext-shares',
    '--never-signed',
  ];
  expect(await run([...args, ...cosigners, ...http, '--out', out], testContext(folder))).toBe(0);
  return join(out, 'alpha');
}

/** A cosigner that has stopped for safety, but still has something open. */
function deadCosigner(calls: string[]): Cosigner {
  return fakeCosigner({
    fatal: Promise.resolve({ exitCode: 3, reason: 'the disk is gone' }),
    start: async () => void calls.push('start'),
    stop: async () => void calls.push('stop'),
  });
}

describe('a cosigner that stops for safety', () => {
  it('ends the process at once with its exit code, and is not stopped in order', async () => {
    const home = await createHome();
    const calls: string[] = [];
    const context = testContext(folder, {
      createCosigner: async (_config, { store }) => {
        // The store stays locked until the process ends, and this process goes on.
        onTestFinished(() => store?.close());
        return deadCosigner(calls);
      },
    });
    const exits: number[] = [];
    await main(['start', '--home', home, '--yes'], context, (code) => exits.push(code));
    expect(exits).toEqual([3]);
    expect(calls).toEqual(['start']);
    expect(context.err).toMatch(/"level":"fatal".*the disk is gone/);
  });

  it.each(['running', 'starting', 'stopping'])(
    'a failure while stopping keeps exit code 3: it was %s',
    async (when) => {
      const home = await createHome();
      let die = (): void => {};
      const fatal: Cosigner['fatal'] = new Promise((resolve) => {
        die = () => resolve({ exitCode: 3, reason: 'the disk is gone' });
      });
      const failVolume = async (): Promise<void> => {
        // The admin socket can no longer be removed, as on a volume that has become read-only.
        rmSync(join(home, 'admin.sock'));
        mkdirSync(join(home, 'admin.sock', 'stuck'), { recursive: true });
        die();
        if (when === 'starting') throw new Error('a consequence');
      };
      const kept: number[] = [];
      const context = testContext(folder, {
        createCosigner: async (_config, { store }) => {
          onTestFinished(() => store?.close());
          return fakeCosigner({ fatal, [when === 'stopping' ? 'stop' : 'start']: failVolume });
        },
        stopRequested: () => (when === 'stopping' ? Promise.resolve('SIGTERM') : new Promise(() => {})),
        keepExitCode: (code) => kept.push(code),
      });
      expect(await run(['start', '--home', home], context), context.err).toBe(3);
      expect(context.err.trimEnd().split('\n').at(-1)).toContain('the disk is gone');
      expect(kept).toEqual([3]);
    },
  );

  it.each(['throw new Error()', 'Promise.reject(new Error())', 'process.exit(1)'])('keeps its code after %s', (end) => {
    const built = new URL('../dist/system-context.js', import.meta.url);
    const script = `(await import('${built}')).systemContext().keepExitCode(3); setImmediate(() => { ${end}; });`;
    expect(spawnSync(process.execPath, ['--input-type=module', '--eval', script]).status).toBe(3);
  });

  it('ends the process with the returned exit code, as every command does', async () => {
    const exits: number[] = [];
    await main(['start', '--home', join(folder, 'nowhere')], testContext(folder), (code) => exits.push(code));
    await main(['--help'], testContext(folder), (code) => exits.push(code));
    expect(exits).toEqual([2, 0]);
  });
});

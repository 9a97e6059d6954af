import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cosigner } from '@quorumsign/cosigner';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { run } from '../src/index.js';
import { main } from '../src/main.js';
import { fakeCosigner, testContext } from './context.js';
import { freePort } from './ports.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-fatal-'));
afterAll(() => rm(folder, { recursive: true }));

async function createHome(): Promise<string> {
  const out = join(folder, 'cluster');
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

  it('ends the process with the returned exit code, as every command does', async () => {
    const exits: number[] = [];
    await main(['start', '--home', join(folder, 'nowhere')], testContext(folder), (code) => exits.push(code));
    await main(['--help'], testContext(folder), (code) => exits.push(code));
    expect(exits).toEqual([2, 0]);
  });
});

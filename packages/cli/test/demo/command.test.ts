import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { isInMemory } from '../../../../test/support/temporary-on-disk.mjs';
import { run } from '../../src/program.js';
import { testContext } from '../context.js';
import { PROGRAM, runProgram } from '../program.js';

const PATIENCE = { timeout: 100_000, interval: 20 };

/** Starts the demo in a process group and a temporary directory of its own, as a terminal would. */
async function startDemo(flags: readonly string[], environment: Readonly<Record<string, string>> = {}) {
  const directory = await mkdtemp(join(tmpdir(), 'qs-demo-'));
  const env = { ...process.env, ...environment, TMPDIR: directory };
  const child = spawn(PROGRAM, ['demo', ...flags], { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let out = '';
  child.stdout.on('data', (bytes) => {
    out += bytes;
  });
  const ended = Promise.all([once(child, 'close'), text(child.stderr)]).then(([[code], err]) => ({ code, out, err }));
  /** @returns false if no process of the group is left */
  const signalAll = (signal: NodeJS.Signals | 0): boolean => {
    try {
      return process.kill(-Number(child.pid), signal);
    } catch {
      return false;
    }
  };
  onTestFinished(async () => {
    signalAll('SIGKILL');
    await rm(directory, { recursive: true });
  });
  return {
    child,
    directory,
    ended,
    signalAll,
    says: (words: string) => vi.waitFor(() => expect(out).toContain(words), PATIENCE),
    leavesNothing: async () => {
      await ended;
      await vi.waitFor(() => expect(signalAll(0), 'a process is left').toBe(false), PATIENCE);
      expect(await readdir(directory)).toEqual([]);
    },
  };
}

type Demo = Awaited<ReturnType<typeof startDemo>>;

describe('demo', () => {
  it.skipIf(!isInMemory('/dev/shm'))('runs where the temporary directory is in memory', async () => {
    const { out, err } = await runProgram(['demo', '--block-time', '20ms'], {
      environment: { ...process.env, TMPDIR: '/dev/shm' },
    });
    expect(out, err).toMatch(/^double signs +0$/m);
  });

  it("signs on loopback with a key of its own, whatever the operator's environment names", async () => {
    const real = { QUORUMSIGN_KEY: '/nowhere/key.json', QUORUMSIGN_FROM: '/nowhere' };
    const demo = await startDemo(['--block-time', '20ms'], real);
    await demo.says('three cosigners run');
    const [made = ''] = await readdir(demo.directory);
    const config = await readFile(join(demo.directory, made, 'cluster/alpha/quorumsign.yaml'), 'utf8');
    expect([...new Set(config.match(/[^\s"/]+(?=:\d+")/g))]).toEqual(['127.0.0.1']);
    const { code, out, err } = await demo.ended;
    expect(out, err).toMatch(/kill -9 of the leader.*has caught up/s);
    expect(out).toMatch(/1 signed, the other refused: conflicting-data/);
    expect(out).toMatch(/^double signs +0$/m);
    // On a slow machine a vote may be late, and nothing else may be wrong.
    expect(out).not.toMatch(/^!! (?!.*signed after)/m);
    expect(code).toBe(out.includes('\n!! ') ? 1 : 0);
    await demo.leavesNothing();
  });

  it.each<[string, string, (demo: Demo) => unknown]>([
    ['Ctrl-C while it makes the cluster', 'making a 2-of-3 cluster', (demo) => demo.signalAll('SIGINT')],
    ['Ctrl-C while it signs', 'height   4', (demo) => demo.signalAll('SIGINT')],
    ['a closed terminal', 'three cosigners run', (demo) => demo.signalAll('SIGHUP')],
    ['a closed pipe', 'three cosigners run', (demo) => demo.child.stdout.destroy()],
    [
      'two signals to itself alone',
      'three cosigners run',
      ({ child }) => child.kill('SIGINT') && child.kill('SIGTERM'),
    ],
  ])('leaves no process and no file after %s', async (_what, words, interrupt) => {
    const demo = await startDemo(['--block-time', '200ms']);
    await demo.says(words);
    interrupt(demo);
    await demo.leavesNothing();
    const { code, out } = await demo.ended;
    expect(code).toBe(1);
    expect(out).not.toContain('double signs');
  });

  it('says what to do if it cannot write its files', async () => {
    const { code, err } = await runProgram(['demo'], { environment: { TMPDIR: '/nowhere' } });
    expect({ code, err }).toEqual({ code: 2, err: expect.stringMatching(/cannot write in \/nowhere.*Set TMPDIR/) });
  });

  it.each(['fast', '5', '2m'])('refuses --block-time %s', async (value) => {
    const context = testContext(undefined);
    expect(await run(['demo', '--block-time', value], context)).toBe(2);
    expect(context.err).toContain('--block-time needs a duration');
  });
});

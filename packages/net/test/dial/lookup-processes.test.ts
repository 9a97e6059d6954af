import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@quorumsign/base';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import {
  LOOKUP_MS_MAX,
  LOOKUPS_PER_PROCESS,
  LookupProcesses,
  START_AGAIN_MS,
} from '../../src/dial/lookup-processes.js';
import { TestClock } from './fake-dns.js';

// The child is real, and its resolver is not. A lookup of `dead-…` blocks a thread of the pool for
// ever, as `getaddrinfo` would: it opens a pipe that has no writer. Every other lookup needs a
// thread too. test/processes/dns.mjs does the same with glibc.
const directory = await mkdtemp(join(tmpdir(), 'quorumsign-lookup-'));
const program = join(directory, 'node');
await once(spawn('mkfifo', [join(directory, 'pipe')]), 'exit');
await writeFile(
  join(directory, 'resolver.cjs'),
  `const fs = require('node:fs/promises');
   require('node:dns/promises').lookup = async (host) => {
     await (host.startsWith('dead-') ? fs.open(__dirname + '/pipe') : fs.stat(__dirname));
     if (host === 'missing') throw Object.assign(new Error(), { code: 'ENOTFOUND' });
     return (host === 'environment' ? Object.keys(process.env) : ['127.0.0.2', '::1']).map((address) => ({ address }));
   };`,
);
await writeFile(program, `#!/bin/sh\nexec '${process.execPath}' -r '${directory}/resolver.cjs' "$@"\n`, {
  mode: 0o700,
});

const made: LookupProcesses[] = [];
afterEach(() => {
  for (const each of made.splice(0)) each.close();
});
afterAll(() => rm(directory, { recursive: true }));

function setUp(changes: { program?: string; environment?: Record<string, string> } = {}) {
  const clock = new TestClock({ flows: false });
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_fields: unknown, message: string) => void warnings.push(message) };
  const lookups = new LookupProcesses({ clock, logger, environment: {}, program, ...changes });
  made.push(lookups);
  const codeOf = (host: string) => lookups.lookup(host).catch(({ code }: NodeJS.ErrnoException) => code);
  return { clock, warnings, lookups, codeOf };
}

const gone = (pids: number[]) =>
  vi.waitFor(() => pids.forEach((pid) => void expect(() => process.kill(pid, 0)).toThrow('ESRCH')), 30_000);

describe('lookups in a child process', () => {
  it('give every address, or the code of the error', async () => {
    const { lookups, codeOf } = setUp();
    expect(lookups.pids).toEqual([]);
    expect(await lookups.lookup('node')).toEqual(['127.0.0.2', '::1']);
    expect(await codeOf('missing')).toBe('ENOTFOUND');
  });

  it.each([2, LOOKUPS_PER_PROCESS - 1, LOOKUPS_PER_PROCESS])(
    'names that get no answer do not starve a healthy name: %i of them',
    async (count) => {
      const { lookups, codeOf, clock } = setUp();
      const dead = Array.from({ length: count }, (_, at) => codeOf(`dead-${at}`));
      expect(await lookups.lookup('node')).toHaveLength(2);
      const { pids } = lookups;
      expect(pids).toHaveLength(count < LOOKUPS_PER_PROCESS ? 1 : 2);
      lookups.close();
      expect(new Set(await Promise.all([...dead, codeOf('node')]))).toEqual(new Set(['ECANCELED']));
      expect(clock.timers).toBe(0);
      await gone(pids);
    },
  );

  it('get the settings of the resolver, and no other variable', async () => {
    const { lookups } = setUp({
      environment: { RES_OPTIONS: 'ndots:1', QUORUMSIGN_PASSPHRASE: 'a', NODE_OPTIONS: '' },
    });
    const names = await lookups.lookup('environment');
    expect(names).toContain('RES_OPTIONS');
    expect(names.filter((name) => /PASSPHRASE|NODE_OPTIONS|HOME/.test(name))).toEqual([]);
  });

  it('go on in a new child after the old one was killed, or hung', async () => {
    const { lookups, codeOf, clock } = setUp();
    await lookups.lookup('node');
    const killed = codeOf('dead-0');
    for (const pid of lookups.pids) process.kill(pid, 'SIGKILL');
    expect(await killed).toBe('ECANCELED');
    const hung = codeOf('dead-1');
    expect(await lookups.lookup('node')).toHaveLength(2);
    await clock.skip(LOOKUP_MS_MAX);
    expect(await hung).toBe('ETIMEDOUT');
    expect(await lookups.lookup('node')).toHaveLength(2);
  });

  it.each([
    ['is missing', join(directory, 'missing')],
    ['ends at once', 'false'],
  ])('run in this process if the program %s', async (_title, other) => {
    const { lookups, warnings, clock } = setUp({ program: other });
    // Node.js answers for an IP address itself, and asks no resolver.
    for (let round = 0; round < 2; round++) expect(await lookups.lookup('127.0.0.2')).toEqual(['127.0.0.2']);
    expect(warnings).toHaveLength(1);
    await clock.skip(START_AGAIN_MS);
    await lookups.lookup('127.0.0.2');
    expect(warnings).toHaveLength(2);
  });
});

/** `doctor` and the health watch on real homes. */

import { appendFile, cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAdminServer } from '@quorumsign/daemon';
import type { StatusJson } from '@quorumsign/daemon/status';
import { loadConfig } from '@quorumsign/home';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { run } from '../../packages/cli/src/program.js';
import { testContext } from '../../packages/cli/test/context.js';
import { freePort } from '../../packages/cli/test/ports.js';
import { findingOf } from '../../packages/daemon/src/checks/check.js';
import { CHECK_FAILED, RUNNING_CHECKS } from '../../packages/daemon/src/checks/table.js';
import { HealthWatch, type HealthWatchDeps } from '../../packages/daemon/src/health/health-watch.js';
import { PLAIN, statusOf } from '../../packages/daemon/test/watched-chain.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-doctor-'));
const home = join(folder, 'home');
beforeAll(async () => {
  const args = 'cluster create --chain-id one --threshold 2 --plaintext-shares --never-signed'.split(' ');
  for (const name of ['alpha', 'beta']) args.push('--cosigner', `${name}=127.0.0.1:${await freePort()}`);
  expect(await run([...args, '--out', join(folder, 'made')], testContext(folder))).toBe(0);
});
beforeEach(async () => {
  await rm(home, { recursive: true, force: true });
  await cp(join(folder, 'made', 'alpha'), home, { recursive: true });
});
afterAll(() => rm(folder, { recursive: true }));

async function doctor(running?: StatusJson): Promise<{ grade: string; code?: string; text: string }[]> {
  const commands = { '/cluster': async () => running && { ...running, others: [] } };
  const admin =
    running &&
    (await createAdminServer({ socketPath: join(home, 'admin.sock'), status: () => running, routes: commands }));
  const context = testContext(folder);
  expect(await run(['doctor', '--home', home, '-o', 'json'], context).finally(() => admin?.stop())).toBe(2);
  return JSON.parse(context.out).findings;
}

async function watching(checks?: HealthWatchDeps['checks'], chain = PLAIN) {
  let nowMs = Date.now();
  let tick = (): void => {};
  const logged: string[] = [];
  const log = (_fields: object, text: string): void => void logged.push(text);
  const every = (_ms: number, callback: () => void) => {
    tick = callback;
    return () => {};
  };
  const context = { now: () => new Date(nowMs), every, environment: {} };
  const watch = new HealthWatch(await loadConfig(home), { home, logger: { info: log, warn: log }, context, checks });
  const chains = [{ chainId: 'one', heightAlarm: { sign: 'pace' as const, height: 5000n, nodes: new Map() } }];
  const status = () =>
    watch.judge(watch.recall(structuredClone({ ...statusOf('alpha', chain), peers: [] })), [], { chains });
  /** Lets minutes pass until the expectation holds. */
  const until = (holds: () => void) =>
    vi.waitFor(
      () => {
        try {
          holds();
        } catch (error) {
          nowMs += 60_000;
          tick();
          throw error;
        }
      },
      { timeout: 20_000 },
    );
  watch.start(status);
  return {
    watch,
    status,
    logged,
    until,
    codes: () =>
      status()
        .findings?.map(({ code, subject }) => (code === 'check-failed' ? `${subject}?` : code))
        .sort(),
  };
}

it.each([
  ['shares/one.share', 'key-shares'],
  ['store', 'store'],
  ['tls/key.pem', 'certificate'],
  ['tls/node-identity.key', 'node-identity'],
])('whatever stops a start is bad in doctor: no %s', async (path, code) => {
  await rm(join(home, path), { recursive: true });
  expect(await run(['start', '--home', home], testContext(folder))).not.toBe(0);
  expect(await doctor()).toContainEqual(expect.objectContaining({ grade: 'bad', code }));
});

it('doctor passes on every finding of a running cosigner', async () => {
  const known = [...RUNNING_CHECKS, CHECK_FAILED].map((check) => findingOf(check, { cause: `<${check.code}>` }));
  const findings = [
    ...known,
    { code: 'of-a-later-release', severity: 'critical', cause: '<new>', next: '', hides: [] },
  ];
  const texts = (await doctor({ ...statusOf('alpha', PLAIN), findings })).map(({ text }) => text).join();
  expect(findings.filter(({ cause }) => !texts.includes(cause))).toEqual([]);
});

it('a typo in the file is a finding of its own, and the others go on with the running configuration', async () => {
  const { status, until, codes } = await watching();
  await appendFile(join(home, 'quorumsign.yaml'), '\nbakup: { required: true }\n');
  await rm(join(home, 'tls', 'key.pem'));
  await until(() => expect(codes()).toEqual(['certificate', 'config', 'heights']));
  expect(status().warnings).toContainEqual(
    expect.objectContaining({ kind: 'config', text: expect.stringContaining('bakup') }),
  );
  expect((await doctor(status())).flatMap(({ code }) => code ?? []).sort()).toEqual([
    'certificate',
    'config',
    'heights',
  ]);
  await cp(join(folder, 'made', 'alpha'), home, { recursive: true });
  await until(() => expect(codes()).toEqual(['heights']));
});

it('a check that throws or hangs stops no other', async () => {
  const row = { severity: 'warning', next: 'wait', kind: 'disk' } as const;
  const ofHome = { ...row, also: ['watch'] } as const;
  const hang = vi.fn(() => new Promise<never>(() => {}));
  const homeChecks = [
    { ...ofHome, code: 'hangs', run: hang },
    { ...ofHome, code: 'rejects', run: () => Promise.reject(new Error('EIO')) },
    { ...ofHome, code: 'throws-at-once', run: () => expect.fail('a bug') },
    { ...ofHome, code: 'works', run: async () => [{ cause: 'full' }] },
  ];
  const running = [
    { ...row, code: 'throws', run: () => expect.fail('a bug') },
    { ...row, code: 'works-too', run: () => [{ cause: 'late' }] },
  ];
  const { until, codes, logged } = await watching({ home: homeChecks, running });
  await until(() =>
    expect([codes(), logged.filter((line) => line.startsWith('full')).length]).toEqual([
      ['hangs?', 'rejects', 'throws-at-once', 'throws?', 'works', 'works-too'],
      1,
    ]),
  );
  expect(hang).toHaveBeenCalledOnce();
});

it('two nodes that differ in a digit are two findings', async () => {
  const nodes = ['tcp://10.0.1.9:1', 'tcp://10.0.2.9:1'].map((address) => ({
    address,
    connected: true,
    standby: false,
  }));
  const progress = { quietMs: 0, signed: { ageMs: 0, node: '' }, gapMs: null, unsigned: null };
  const { watch, until, logged } = await watching(
    { home: [], running: RUNNING_CHECKS.filter(({ code }) => code === 'node-silent') },
    { ...PLAIN, nodes, progress },
  );
  for (const { address } of nodes) {
    watch.asked('one', address);
    await until(() => expect(logged.join()).toContain(address));
  }
  expect(logged).toHaveLength(2);
});

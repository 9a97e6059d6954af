import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ALL } from '../running-cluster.js';
import { Lab } from './lab.js';
import { kinds } from './planned.js';

const { MockReceivers, SECRET } = await import(
  new URL('../../../../test/support/mock-receivers.mjs', import.meta.url).href
);

it('apply carries the tokens, a new one needs no restart, and none is in a log, status, plan or error', async () => {
  const [lab, mocks] = [await Lab.create(), await new MockReceivers().start()];
  onTestFinished(() => lab.cluster.end().then(() => mocks.stop()));
  const { heartbeat: _heartbeat, ...notify } = mocks.save(lab.desk);
  Object.assign(lab.file, {
    notify,
    chains: [{ chainId: 'main-1', key: 'generate', rpc: 'none' }],
  });
  const shown: unknown[] = [await lab.plan(), await lab.apply()];
  const copy = join(lab.cluster.home('beta'), 'notify', 'slack');
  expect([lab.questions, statSync(copy).mode & 0o777]).toEqual([1, 0o600]);
  expect(readFileSync(join(lab.desk, '.gitignore'), 'utf8')).toContain('/secrets/slack\n');
  for (const messages of Object.values(mocks.got)) messages.length = 0;
  expect(await lab.forward('notify test')).toMatchObject(Array(3).fill({ code: 0 }));
  for (const service of Object.keys(notify)) expect(mocks.got[service], service).toHaveLength(3);

  writeFileSync(join(lab.desk, notify.slack), `${mocks.url}/revoked/${SECRET}`);
  const changed = await lab.apply();
  expect(kinds(changed)).toEqual(Array(3).fill('tokens'));
  expect(changed.steps.filter(({ kind }) => kind === 'backup')).toHaveLength(3);
  expect((await lab.plan()).steps).toEqual([]);
  rmSync(join(lab.cluster.home('beta'), 'notify', 'webhook'));
  const tested = await lab.cluster.command('beta', 'notify', 'test');
  expect(tested.code).toBe(1);
  expect(tested.out).toMatch(/telegram: delivered\nslack: NOT DELIVERED: .*404.*webhook: NOT DELIVERED: no such file/s);
  const ofAlpha = () => lab.cluster.must('alpha', 'status', '-o', 'json');
  const findings = async () => JSON.stringify(JSON.parse(await ofAlpha()).findings);
  await expect.poll(findings, { timeout: 60_000, interval: 300 }).toContain('beta has trouble with notify.slack');
  shown.push(tested, await ofAlpha());

  lab.file.notify = {};
  expect(kinds(await lab.apply())).not.toContain('restart');
  expect(existsSync(copy)).toBe(false);
  expect((await lab.cluster.command('beta', 'notify', 'test')).err).toContain('beta has no receiver');
  shown.push(
    lab.told,
    lab.heard,
    lab.calls.map(({ argv }) => argv),
    ALL.map((name) => lab.cluster.log(name)),
  );
  expect(JSON.stringify(shown)).not.toContain(SECRET);
});

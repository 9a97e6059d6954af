// A refresh is worth only as much as the destruction of the old key shares.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { ShareKeeper } from '../../../daemon/src/cosigner/share-keeper.js';
import { Lab } from './lab.js';

let lab: Lab;

beforeAll(async () => {
  lab = await Lab.create();
  lab.addChain('main-1');
  await lab.apply();
});
afterEach(() => {
  vi.restoreAllMocks();
  lab.between = (_call, pass) => pass();
});
afterAll(() => lab.cluster.end());

/** Alters what beta reports once the next change is over there. */
function afterChange(alter) {
  let first: number | undefined;
  lab.between = async ({ machine, what }, pass) => {
    const outcome = await pass();
    if (machine !== 'beta' || what !== 'report') return outcome;
    const report = JSON.parse(outcome.stdout);
    first ??= report.epoch.number;
    if (report.epoch.number === first || report.changes.change !== null) return outcome;
    return { ...outcome, stdout: JSON.stringify({ ...report, ...alter(report) }) };
  };
}

it('shares that stay on a disk are named by the refresh, the plan and the status, and backups are still fetched', async () => {
  vi.spyOn(ShareKeeper.prototype, 'removalProblem', 'get').mockReturnValue('EPERM');
  const refusal = { code: 1, refusal: { code: 'UNCONFIRMED', message: /old key shares.*EPERM/ } };
  expect(await lab.forward('keys refresh')).toMatchObject([{ result: { epoch: 2 } }, refusal, refusal, refusal]);
  expect(readdirSync(join(lab.desk, 'backups')).filter((name) => name.includes('-epoch-2-'))).toHaveLength(3);
  expect((await lab.plan()).later.join()).toMatch(/beta could not destroy its old key shares.*EPERM/);
  expect((await lab.cluster.command('beta', 'status')).out).toMatch(/beta could not destroy.*EPERM/);
});

it('a refresh waits for a slow disk', async () => {
  let looks = 0;
  afterChange(({ changes }) => ({ changes: { ...changes, isEnding: ++looks < 10 } }));
  expect(await lab.forward('keys refresh')).toMatchObject([{ code: 0 }]);
  expect(looks).toBeGreaterThanOrEqual(10);
});

it('a refresh names a cosigner that stops before it has confirmed', async () => {
  afterChange(() => ({ status: undefined, changes: undefined }));
  expect(await lab.forward('keys refresh')).toMatchObject([
    { code: 0 },
    { name: 'beta', code: 1, refusal: { message: /has stopped/ } },
  ]);
});

// Commands for the whole cluster that have no other test of their own.

import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { PROGRAM } from '../program.js';
import { ALL } from '../running-cluster.js';
import { GONE, Lab } from './lab.js';

const lab = await Lab.create();
beforeAll(async () => {
  lab.file.chains.push(
    { chainId: 'main-1', key: 'generate', rpc: 'none' },
    { chainId: 'test-1', key: 'generate', rpc: 'none' },
  );
  await lab.apply();
});
afterAll(() => lab.cluster.end());

it.each([
  ['history', [], 3],
  ['audit verify', [], 3],
  ['certs show', [], 3],
  ['config reload', [], 3],
  ['state show', [], 3],
  ['state allow-jump', ['main-1', '--to=900'], 3],
  ['backup create', [], 1],
  ['members show', [], 1],
  ['leader transfer', [], 1],
])('%s %j has %i good answers', async (command, flags, count) => {
  expect(await lab.forward(command, ...flags)).toMatchObject(Array(count).fill({ code: 0 }));
});

it('a command beside the file means its cluster, unless there is a home', () => {
  const env = { PATH: process.env.PATH, HOME: lab.desk };
  const said = () => String(spawnSync(PROGRAM, ['members', 'change', '--renew=beta'], { cwd: lab.desk, env }).stderr);
  expect(said()).toContain('quorumsign cluster apply -f cluster.yaml');
  mkdirSync(join(lab.desk, '.quorumsign'));
  expect(said()).toContain('--out FILE is missing');
});

it.each([
  ['--reset-number', ['--reset-number=abc']],
  ['--floor', ['--reset-number=1', '--floor=abc']],
  ['--forget-up-to', ['--reset-number=1', '--forget-up-to=abc']],
  ['--accept-floor', ['--reset-number=1', '--accept-floor=abc']],
])('a reset with a mistyped %s is refused before any login', async (flag, flags) => {
  lab.calls.length = 0;
  const outcome = await lab.forward('state reset', 'test-1', ...flags).catch((error: unknown) => error);
  expect(lab.calls.map(({ what }) => what)).toEqual([]);
  expect(outcome).toMatchObject({ code: 'USAGE', message: expect.stringContaining(`${flag}: expected`) });
});

it('a reset restarts one cosigner at a time, and none that another chain needs', async () => {
  const reset = () => lab.forward('state reset', 'test-1', '--reset-number=1', '--forget-up-to=9');
  await expect(lab.forward('state reset', 'test-1')).rejects.toThrow('resetNumber');
  lab.approve = async () => {
    expect(lab.told).toMatch(/alpha forgets its votes.*NOTHING checks/s);
    await lab.cluster.must('alpha', 'resume', 'test-1', '--floor=9', '--yes');
  };
  await expect(reset()).rejects.toThrow('may STILL BE SIGNED');
  lab.approve = async () => {};
  lab.calls.length = 0;
  expect(await reset()).toMatchObject(Array(3).fill({ result: { resetNumber: 1, repeated: false } }));
  const turns = () => lab.calls.filter(({ what }) => /^(stop|activate)/.test(what)).map(({ machine }) => machine);
  expect(turns()).toEqual(ALL.flatMap((name) => [name, name]));

  await lab.cluster.stopOne('gamma');
  lab.calls.length = 0;
  const { sleep } = lab.context;
  lab.context.sleep = () => Promise.reject(new Error('it waits'));
  await expect(reset()).rejects.toThrow('it waits');
  lab.context.sleep = sleep;
  expect(turns()).toEqual([]);
  expect(lab.calls.filter(({ what }) => what === 'state reset')).toMatchObject([{ machine: 'gamma' }]);
}, 180_000);

it('another machine takes a pause that was lost on the way', async () => {
  let pauses = 0;
  lab.between = async ({ what }, pass) => (what === 'pause main-1' && pauses++ === 0 ? GONE : pass());
  expect(await lab.forward('pause', 'main-1')).toMatchObject([{ code: 0, next: [{ command: ['resume', 'main-1'] }] }]);
  expect(pauses).toBe(2);
});

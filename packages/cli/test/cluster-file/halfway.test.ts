// Settings that do not take effect, and machines that are lost in the middle of a job.

import { rmSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { planText } from '../../src/cluster-file/plan/text.js';
import { ALL } from '../running-cluster.js';
import { BadDay } from './bad-day.js';
import type { Lab } from './lab.js';

let day: BadDay;
let lab: Lab;
const touched = () => [
  ...new Set(lab.calls.flatMap(({ what, machine }) => (/settings|activate/.test(what) ? machine : []))),
];

beforeEach(async () => {
  day = await BadDay.create();
  lab = day.lab;
});
afterEach(() => day.end());

it('a machine lost during the first apply is replaced', async () => {
  await day.cut('accept alpha');
  await day.lose('gamma', 'delta');
  expect(await day.converge()).toEqual([expect.stringContaining('begin again from the key files')]);
});

it('without the key file, the homes of a first apply are kept', async () => {
  await day.cut('accept alpha');
  rmSync(lab.file.chains[0].keyFile ?? '');
  await day.lose('gamma', 'delta');
  expect(await day.converge()).toEqual([expect.stringContaining('keep every home')]);
});

it('a reload that is refused in part brings no removed chain back', async () => {
  for (const id of ['side-1', 'side-2']) lab.addChain(id);
  await lab.apply();
  lab.calls.length = 0;
  lab.file.chains.pop();
  lab.file.remove = { chains: ['side-2'] };
  lab.file.chains[0].rpc = day.badRpc;
  lab.file.chains[1].priority = 'high';
  await expect(lab.apply()).rejects.toThrow('missing.pem');
  const [name] = touched();
  expect(day.configOf(name)).not.toMatch(/missing.pem|side-2/);
  expect(day.configOf(name)).toContain('priority: high');
  expect(lab.cluster.cosigner(name)?.status().chains).toHaveLength(2);
  expect((await lab.plan()).later).toEqual([]);

  // An entry that stays bad takes no other change back with it, also not in a second run.
  await lab.cluster.stopOne(name);
  expect((await lab.apply({ only: [name] })).later.join()).toContain('cannot use its entry');
  lab.file.chains[1].priority = 'low';
  for (const _run of [1, 2]) {
    await expect(lab.apply({ only: [name] })).rejects.toThrow('also refused without these changes');
    expect(day.configOf(name)).toContain('priority: low');
  }
});

describe('in a cluster that runs', () => {
  beforeEach(async () => {
    await day.converge();
    lab.calls.length = 0;
    lab.told = '';
  });

  it('a refused reload leaves the settings that run on disk, and apply says why', async () => {
    const before = ALL.map((name) => day.configOf(name));
    lab.file.chains[0].rpc = day.badRpc;
    await expect(lab.apply()).rejects.toThrow(/missing\.pem.*has the settings that run/);
    expect(ALL.map((name) => day.configOf(name))).toEqual(before);
    // Beside a setting that waits for a restart.
    lab.file.settings = { signing: { deadline: '3s' } };
    await expect(lab.apply()).rejects.toThrow('missing.pem');
    expect(ALL.map((name) => day.configOf(name))).toEqual(before);
  });

  it('a setting with which a cosigner does not start is taken back, and the others are not touched', async () => {
    const before = ALL.map((name) => day.configOf(name));
    day.listenAt(day.takenPort);
    // The run that restarts it has never seen the old file.
    await day.cut(1);
    await expect(lab.apply()).rejects.toThrow(/does not start.*http.*taken back.*runs again/s);
    expect(touched()).toHaveLength(1);
    expect(ALL.map((name) => day.configOf(name))).toEqual(before);
    for (const name of ALL) await lab.cluster.must(name, 'leader', 'show');

    await lab.cluster.stopOne('beta');
    await expect(lab.apply()).rejects.toThrow(/beta does not start.*runs again/s);
    expect(ALL.map((name) => day.configOf(name))).toEqual(before);
  });

  it('a setting that fails the check before a restart is taken back without a stop', async () => {
    const { between } = lab;
    lab.between = async (call, pass) =>
      call.what === 'config check' ? { code: 1, stdout: 'cannot be started', stderr: '' } : between(call, pass);
    lab.file.settings = { signing: { deadline: '3s' } };
    await expect(lab.apply()).rejects.toThrow(/cannot be started.*signing was taken back/s);
    expect(ALL.map((name) => day.configOf(name)).join()).not.toContain('deadline');
    expect(lab.calls.filter(({ what }) => what === 'activate')).toEqual([]);
  });

  it('what was written by hand counts only when it is loaded', async () => {
    lab.file.chains[0].priority = 'high';
    Object.assign(lab.file.cosigners[0].settings ?? {}, { signing: { deadline: '3s' } });
    for (const name of ALL)
      await lab.cluster.configure(name, (text) => text.replace('- chainId: "main-1"\n', '$&    priority: high\n'));
    await lab.cluster.configure('alpha', (text) => `${text}signing: { deadline: 3s }\n`);
    await lab.cluster.must('gamma', 'config', 'reload');
    expect(
      planText(await lab.plan())
        .split('\n')
        .sort(),
    ).toEqual([
      'alpha               restart with its new settings',
      'alpha, beta         change priority of main-1: not set → "high"',
      'alpha, beta, gamma  fetch and check a backup',
    ]);
    expect(await day.converge()).toEqual([]);
    await lab.cluster.must('beta', 'certs', 'renew', '--ca', `${lab.desk}/offline/ca`, ...lab.offlineFlag);
    expect(await day.converge()).toEqual([]);
  });

  it('a machine lost between deliver and accept is replaced', async () => {
    lab.addChain('side-1');
    await day.cut('accept alpha');
    await day.lose('gamma', 'delta');
    expect(await day.converge()).toEqual([]);
  });

  it('a machine lost during a change of members is replaced', async () => {
    await day.replace('gamma', 'delta');
    await day.cut('members apply alpha');
    await day.lose('delta', 'delta');
    expect(await day.converge()).toEqual([]);
  });

  it('a member that was to leave stays for one that is lost', async () => {
    await day.replace('gamma', 'delta');
    await day.cut('members apply alpha');
    await day.lose('beta', 'omega');
    expect(await day.converge()).toEqual([expect.stringContaining('back into the file')]);
  });

  it('an interrupted refresh is finished, or given up for a lost machine', async () => {
    await day.cut('members apply alpha', () => lab.forward('keys refresh'));
    expect(await day.converge()).toEqual([]);
    await lab.cluster.have(ALL, ['2 main-1']);
    await day.cut('members apply beta', () => lab.forward('keys refresh'));
    await day.lose('gamma', 'delta');
    expect(await day.converge()).toEqual([]);
  });

  it('a newcomer that does not start gets the corrected settings', async () => {
    await day.lose('gamma', 'delta');
    day.listenAt(day.takenPort);
    expect(await day.converge()).toEqual([expect.stringContaining('delta does not start')]);
  });
});

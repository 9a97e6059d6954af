// What the runner does only with the operator's approval, and which fetched backups count.

import { appendFileSync, copyFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { applyFile } from '../../src/cluster-file/apply/apply.js';
import { planText } from '../../src/cluster-file/plan/text.js';
import type { Plan } from '../../src/cluster-file/plan/types.js';
import { changes, GONE, Lab } from './lab.js';

let lab: Lab;
let chains: Lab['file']['chains'];
const no = () => Promise.reject(new Error('the operator says no'));
const apply = (approve: (plan: Plan) => Promise<void>) => applyFile(lab.context, { file: lab.save(), approve });
const sent = (kind: string) => lab.calls.flatMap(({ what, machine }) => (what === kind ? machine : []));
const setRoundMax = (roundMax: number) => Object.assign(chains[0] ?? {}, { limits: { roundMax } });

function alter(kind: string, change: (stdout: string) => string): void {
  lab.between = async ({ machine, what }, pass) => {
    const outcome = await pass();
    return machine === 'alpha' && what === kind ? { ...outcome, stdout: change(outcome.stdout) } : outcome;
  };
}

beforeAll(async () => {
  lab = await Lab.create();
  lab.addChain('main-1');
  chains = lab.file.chains;
  await lab.apply();
});
beforeEach(() => {
  lab.between = (_call, pass) => pass();
  lab.approve = async () => {};
  lab.calls.length = 0;
  lab.file.chains = [...chains];
});
afterAll(() => lab.cluster.end());

it('a damaged backup does not count, and one without every key share is not kept', async () => {
  const directory = join(lab.desk, 'backups');
  const own = () => readdirSync(directory).flatMap((name) => (name.startsWith('alpha') ? join(directory, name) : []));
  for (const file of own()) appendFileSync(file, 'x');
  expect((await lab.plan()).steps).toMatchObject([{ kind: 'backup', name: 'alpha' }]);
  for (const file of own()) rmSync(file);
  alter('backup', (answer) => answer.replace(/-\w{8}\.tar/, '-00000000.tar'));
  await expect(lab.apply()).rejects.toThrow('is not what its name says');
  const more = JSON.stringify({ keyId: 'more-1', address: 'A'.repeat(40), dealing: '' });
  for (const [from, to] of [
    ['"keys": [', `$&${more},`],
    ['"number": 1', '"number": 2'],
  ] as const) {
    alter('report', (report) => report.replace(from, to));
    await expect(lab.apply()).rejects.toThrow('lacks a key share');
  }
  expect(own()).toEqual([]);
});

it('a command fetches each outdated backup, and names a machine that is away', async () => {
  lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : pass());
  await lab.forward('pause', 'main-1');
  expect(sent('backup')).toContain('beta');
  expect(lab.told).toContain('no current backup of gamma');
});

it('nothing changes after a no', async () => {
  setRoundMax(500);
  await expect(apply(no)).rejects.toThrow('says no');
  lab.approve = no;
  await expect(lab.forward('resume', '--floor=5', 'main-1')).rejects.toThrow('says no');
  await expect(lab.forward('keys refresh')).rejects.toThrow('says no');
  expect(lab.calls.filter(changes)).toEqual([]);
});

it('a step that was not shown is asked for, and is planned again after the answer', async () => {
  const shown: string[] = [];
  await apply(async (plan) => {
    // Beside two approved steps, that of beta becomes another one while the operator reads.
    if (shown.push(planText(plan)) === 1)
      return await lab.cluster.configure('beta', (text) => text.replace('standBy: true', '$&\n    priority: high'));
    expect(sent('settings')).toEqual([]);
    lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : pass());
  });
  lab.endProcess();
  expect(shown.map((text) => text.includes('priority'))).toEqual([false, true]);
  expect(sent('settings').sort()).toEqual(['alpha', 'beta']);
});

it('only the key that the plan has shown is split', async () => {
  const [shown, other] = [lab.addChain('side-1'), lab.addChain('unused')];
  lab.file.chains.pop();
  await expect(apply(async () => copyFileSync(other.keyFile, shown.keyFile))).rejects.toThrow('has changed');
  expect(sent('deliver')).toEqual([]);
});

it('no cosigner takes a key share before all show theirs', async () => {
  lab.addChain('side-1');
  alter('report', (report) => JSON.stringify({ ...JSON.parse(report), delivery: undefined }));
  await expect(lab.apply()).rejects.toThrow('no cosigner uses the new key shares');
  expect(sent('accept')).toEqual([]);
});

it('a step waits for what it needs', async () => {
  lab.addChain('side-1');
  alter('report', (report) => report.replace('"ready": true', '"ready": false'));
  const context = { ...lab.context, sleep: () => Promise.reject(new Error('it waits')) };
  await expect(applyFile(context, { file: lab.save(), approve: async () => {} })).rejects.toThrow('it waits');
  expect(sent('deliver')).toEqual([]);
});

it('no member approves a proposal that the file does not ask for', async () => {
  const lie = ['members', 'change', '--threshold=3'];
  const json = await lab.cluster.must('alpha', ...lie, '--output=json');
  const file = await lab.cluster.must('alpha', ...lie, '--out=-');
  lab.between = async ({ what }, pass) => {
    const stdout = { 'keys refresh': json, 'members change': file }[what];
    if (what === 'members apply') return GONE;
    return stdout === undefined ? pass() : { code: 0, stdout, stderr: '' };
  };
  await expect(lab.forward('keys refresh')).rejects.toThrow('not those of the file');
  lab.file.cosigners.pop();
  lab.file.remove = { cosigners: ['gamma'] };
  await expect(lab.apply()).rejects.toThrow('has proposed another change');
});

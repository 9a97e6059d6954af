// The pods are played: each is a real `start --from` with Helm's files in a directory, and kubectl is a function.
// `node test/kubernetes/kubernetes.mjs` has real ones. One cluster goes through these tests in their order.

import { cpSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { ALL, PATIENCE } from '../running-cluster.js';
import { GONE, type Lab } from './lab.js';
import { type WorstDay, worstDay } from './worst-day.js';

const BOTH = ['--destroyed=beta', '--destroyed=gamma'];
const POD_PASSPHRASE = '/run/quorumsign/passphrase';
let day: WorstDay;
let lab: Lab;
/** The cosigners whose pod, or whose StatefulSet, has `--paused`. */
const paused = { pods: new Set<string>(), sets: new Set<string>() };
let mayGet = true;

const mounted = (name: string, path = ''): string => join(lab.cluster.folder, 'mounted', name, path);
const inHome = (name: string, path: string): string => join(lab.cluster.home(name), path);

async function replacePod(name: string, isPaused: boolean): Promise<void> {
  await lab.cluster.stopOne(name);
  for (const names of Object.values(paused)) names[isPaused ? 'add' : 'delete'](name);
  mkdirSync(lab.cluster.home(name), { recursive: true, mode: 0o700 });
  const passphrase = name === 'gamma' ? [] : ['--passphrase-file', lab.passphraseFile(name)];
  lab.cluster.launch(name, ['--from', mounted(name), ...(isPaused ? ['--paused'] : passphrase)]);
  await lab.cluster.logs(name, isPaused ? 'paused: no cosigner runs here' : '"msg":"started"');
}

function described(name: string) {
  const spec = (names: Set<string>) => ({
    containers: [{ name: 'cosigner', args: ['start', ...(names.has(name) ? ['--paused'] : [])] }],
  });
  const items = [{ spec: spec(paused.pods) }, { spec: { template: { spec: spec(paused.sets) } } }];
  return { code: mayGet ? 0 : 1, stdout: mayGet ? JSON.stringify({ items }) : '', stderr: mayGet ? '' : 'forbidden' };
}

async function expectRefused(flags: string[], text: string | RegExp): Promise<void> {
  await expect(day.recover(...flags)).rejects.toThrow(text);
  expect([day.asked, day.changed()]).toEqual([[], []]);
}

beforeAll(async () => {
  day = await worstDay({ hasRpc: true });
  ({ lab } = day);
  // gamma has a secret store, and no Secret with its passphrase.
  const { settings = {} } = lab.file.cosigners[2];
  settings.keys = { passphraseCommand: ['/bin/cat', lab.passphraseFile('gamma')] };
  await lab.apply();
  for (const name of ALL)
    for (const path of ['quorumsign.yaml', 'tls']) cpSync(inHome(name, path), mounted(name, path), { recursive: true });
  cpSync(lab.cluster.shares('alpha'), join(lab.cluster.folder, 'alpha-shares'), { recursive: true });
  cpSync(lab.cluster.shares('beta'), join(lab.cluster.folder, 'beta-shares'), { recursive: true });
  lab.file.cosigners = lab.file.cosigners.map(({ name, address }) => ({ name, address, kubectl: { namespace: 'a' } }));
  const { connect } = lab.context;
  lab.context.connect = (entry, wanted) => {
    const machine = connect(entry, wanted);
    const file = entry.name === 'gamma' ? '/missing' : lab.passphraseFile(entry.name);
    const inPod = (argv: readonly string[]) => argv.map((word) => word.replace(POD_PASSPHRASE, file));
    const describe = async () => described(entry.name);
    return { ...machine, run: (argv, options) => machine.run(inPod(argv), options), describe };
  };
}, 120_000);
beforeEach(() => {
  lab.between = (_call, pass) => pass();
});
afterAll(() => day.end());

it('a rehearsal needs neither paused pods nor a CA', async () => {
  const [{ text }] = await day.without(day.files('offline', 'ca'), () => day.recover('--rehearse'));
  expect(text).toMatch(/gamma +restore \S+\n/);
  expect(text).not.toContain('by hand');
});

it('pods are recovered from the file, and none while its cosigner runs', async () => {
  await lab.cluster.stopOne('gamma');
  const voted = day.chain.height + 1;
  expect(await day.votes(voted)).toEqual(['signed']);
  await day.lose('beta', 'gamma');
  // Its certificate is newer than its backup.
  await lab.cluster.must(
    'alpha',
    'certs',
    'renew',
    ...lab.offlineFlag,
    '--ca',
    join(lab.desk, 'offline/ca'),
    '--certificate',
    mounted('beta', 'tls/cert.pem'),
    '--out',
    mounted('renewed'),
  );
  cpSync(mounted('renewed'), mounted('beta', 'tls'), { recursive: true });
  for (const name of ['beta', 'gamma']) await replacePod(name, true);
  await expectRefused(BOTH, 'Kubernetes runs alpha, or may start');
  await expectRefused([...BOTH, '--lost=alpha'], 'Kubernetes runs alpha, or may start');
  // Between two starts of its container, nothing answers.
  await lab.cluster.stopOne('alpha');
  paused.sets.add('alpha');
  await expectRefused(BOTH, 'Kubernetes runs alpha, or may start');
  lab.between = async ({ machine }, pass) => (machine === 'alpha' ? GONE : await pass());
  await expectRefused([...BOTH, '--destroyed=alpha'], 'Kubernetes runs alpha, or may start');
  const [rehearsed] = await day.recover(...BOTH, '--lost=alpha', '--dry-run').catch((error) => [`${error}`]);
  expect(rehearsed).toMatch(/^(?!.*Kubernetes runs).*cosigners must take part/s);
  lab.between = (_call, pass) => pass();
  await replacePod('alpha', true);
  paused.sets.delete('alpha');
  await expectRefused(BOTH, 'Kubernetes runs alpha, or may start');
  paused.sets.add('alpha');
  mayGet = false;
  await expectRefused(BOTH, 'whether the pod of alpha is paused: forbidden');
  mayGet = true;

  // Helm runs while the operator reads the plan, and again while the machines check it.
  const { approve } = lab;
  lab.approve = async () => void paused.sets.delete('beta');
  await expect(day.recover(...BOTH)).rejects.toThrow(/No store was changed.*Kubernetes runs beta/s);
  expect(day.changed().filter((call) => !call.includes('lock'))).toEqual([]);
  paused.sets.add('beta');
  lab.approve = approve;
  lab.between = (call, pass) => {
    if (call.argv.includes('--dry-run')) paused.sets.delete('beta');
    return pass();
  };
  await expect(day.recover(...BOTH)).rejects.toThrow(/No store was changed.*Kubernetes runs beta/s);
  expect(existsSync(inHome('beta', 'store'))).toBe(false);
  for (const path of ['quorumsign.yaml', 'tls/cert.pem'])
    expect(readFileSync(inHome('beta', path), 'utf8')).toBe(readFileSync(mounted('beta', path), 'utf8'));
  paused.sets.add('beta');
  lab.between = (_call, pass) => pass();

  expect(await day.recover(...BOTH)).toMatchObject(ALL.map((name) => ({ name, code: 0 })));
  expect(day.asked).toHaveLength(1);
  expect(lab.told).toContain('LATER: Start alpha, beta, gamma: take each out of cosigners.paused');
  for (const name of ALL) await replacePod(name, false);
  await lab.cluster.have(ALL, ['3 main-1']);
  await vi.waitFor(async () => expect(await lab.apply()).toMatchObject({ refusals: [], later: [] }), PATIENCE);
  await day.expectWhole();
  await day.expectFloor({ old: voted, next: day.chain.height + 1 });
}, 300_000);

it('the first key shares in a forgotten Secret count as old backups', async () => {
  await day.lose(...ALL);
  for (const name of ['alpha', 'beta'])
    cpSync(join(lab.cluster.folder, `${name}-shares`), mounted(name, 'shares'), { recursive: true });
  for (const name of ALL) await replacePod(name, true);
  for (const file of day.files('backups', 'gamma')) rmSync(file);
  await expectRefused([...BOTH, '--destroyed=alpha'], 'are of epoch 1, and the cluster has reached epoch 3');
});

// One cluster goes through these tests in their order.

import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { doPart } from '@quorumsign/daemon/apply';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { planFile } from '../../src/cluster-file/apply/apply.js';
import { initFile } from '../../src/cluster-file/file/init.js';
import { planText } from '../../src/cluster-file/plan/text.js';
import type { Plan } from '../../src/cluster-file/plan/types.js';
import { ALL, PATIENCE } from '../running-cluster.js';
import { type Call, changes, GONE, Lab, VERSION } from './lab.js';

const DONE = { refusals: [], later: [], away: [] };
let lab: Lab;
let key: ReturnType<Lab['addChain']>;
let first: Call[];

const stepsOf = ({ steps }: Plan) =>
  steps.filter(({ kind }) => kind !== 'wait').map(({ kind, name }) => `${kind} ${name}`.trim());
const backups = () =>
  readdirSync(join(lab.desk, 'backups'))
    .filter((name) => !name.startsWith('.'))
    .sort();
const configOf = (name: string) => readFileSync(join(lab.cluster.home(name), 'quorumsign.yaml'), 'utf8');
const chainOf = async (name: string, id: string) =>
  JSON.parse(await lab.cluster.must(name, 'status', '--chain', id, '-o', 'json')).chains[0];
const setRoundMax = (roundMax: number) => Object.assign(lab.file.chains[0] ?? {}, { limits: { roundMax } });

/** One machine's answers of one kind are changed on their way. */
function alter(machine: string, what: string, change: (stdout: string) => string): void {
  lab.between = async (call, pass) => {
    const outcome = await pass();
    return call.machine === machine && call.what === what ? { ...outcome, stdout: change(outcome.stdout) } : outcome;
  };
}

async function expectRefused(planned: Promise<Plan>, text: string): Promise<void> {
  const { steps, refusals } = await planned;
  expect(refusals.join('\n')).toContain(text);
  expect(steps).toEqual([]);
}

beforeAll(async () => {
  lab = await Lab.create();
  lab.goBack = true;
  key = lab.addChain('main-1');
});
beforeEach(() => {
  lab.between = (_call, pass) => pass();
  lab.calls.length = 0;
  lab.questions = 0;
  lab.approve = async () => {};
});
afterAll(() => lab.cluster.end());

describe('a new cluster', () => {
  it('plan changes nothing', async () => {
    lab.save();
    const before = readdirSync(lab.cluster.folder, { recursive: true });
    expect(planText(await lab.plan())).toContain(`split the key of main-1 (${key.address})`);
    expect(lab.calls.filter(changes)).toEqual([]);
    expect(readdirSync(lab.cluster.folder, { recursive: true })).toEqual(before);
  });

  it('apply asks once, and takes the steps of the plan', async () => {
    const planned = stepsOf(await lab.plan());
    const done = await lab.apply();
    expect(done).toMatchObject(DONE);
    expect([...new Set(stepsOf(done))]).toEqual(planned);
    expect(lab.questions).toBe(1);
    first = [...lab.calls];
  });

  it('a second run does nothing', async () => {
    expect(await lab.apply()).toMatchObject({ ...DONE, steps: [] });
    expect([lab.questions, lab.calls.filter(changes)]).toEqual([0, []]);
  });

  it('a whole key reaches no cosigner, and no secret is in an argument or a log', async () => {
    const deliveries = first.filter(({ what }) => what === 'deliver').map(({ stdin }) => JSON.parse(stdin).delivery);
    const shares = deliveries.flatMap(({ keys }) => keys).map(({ share }) => atob(share));
    expect(shares).toEqual(ALL.map(() => expect.stringMatching(/^age-encryption/)));
    const sent = JSON.stringify(first) + lab.told;
    const half = createHash('sha512').update(key.seed).digest();
    for (const secret of [key.seed, half])
      for (const form of ['hex', 'base64'] as const) expect(sent).not.toContain(secret.subarray(3, 30).toString(form));
    expect(sent).not.toContain((await lab.caKey()).split('\n')[1]);
    expect(sent).not.toContain('AGE-SECRET-KEY');
    expect(first.map(({ argv }) => argv).join() + lab.told + lab.heard).not.toMatch(/PRIVATE KEY/);
  });

  it("a home's secret is made on its machine", () => {
    const travelled = JSON.stringify(first) + lab.heard;
    for (const name of ALL) {
      expect(travelled).not.toContain(readFileSync(lab.passphraseFile(name), 'utf8'));
      expect(travelled).not.toContain(readFileSync(join(lab.cluster.shares(name), 'home.key'), 'base64'));
    }
  });

  it('fetched backups open only with the offline key, and are verified', async () => {
    const offline = join(lab.desk, 'offline');
    const [own = '', other = ''] = readdirSync(offline)
      .filter((name) => name.endsWith('.key'))
      .sort();
    const verify = async (...flags: string[]) =>
      (await lab.cluster.command('alpha', 'backup', 'verify', join(lab.desk, 'backups', backups()[0] ?? ''), ...flags))
        .code;
    expect(await verify('--identity', join(offline, own), ...lab.offlineFlag)).toBe(0);
    expect(await verify('--identity', join(offline, other), ...lab.offlineFlag)).toBe(2);
    expect(await verify('--passphrase-file', lab.passphraseFile('alpha'))).toBe(2);
    const ofBeta = backups().find((name) => name.startsWith('beta')) ?? '';
    const text = readFileSync(join(lab.desk, 'backups', ofBeta), 'utf8');
    rmSync(join(lab.desk, 'backups'), { recursive: true });
    alter('alpha', 'backup', () => JSON.stringify({ name: ofBeta.replace('beta', 'alpha'), text }));
    await expect(lab.apply()).rejects.toThrow('BACKUP_WRONG_KEY');
    alter('alpha', 'backup', (answer) => answer.replace('"alpha-', '"../alpha-'));
    await expect(lab.apply()).rejects.toThrow('is not what its name says');
    expect(backups().filter((name) => name.startsWith('alpha'))).toEqual([]);
    lab.between = (_call, pass) => pass();
    renameSync(offline, `${offline}.away`);
    expect(await lab.apply()).toMatchObject(DONE);
    expect(lab.told).toContain('NOT OPENED');
    renameSync(`${offline}.away`, offline);
  });
});

describe('a cluster that runs', () => {
  it('an existing key begins in stand-by', async () => {
    lab.addChain('side-1');
    expect(await lab.apply()).toMatchObject(DONE);
    expect(lab.questions).toBe(1);
    for (const name of ALL)
      for (const id of ['main-1', 'side-1']) expect((await chainOf(name, id)).pause?.cause).toBe('standby');
  });

  it('never resumes, lowers a floor, destroys last shares, or writes over a store or a newer share', async () => {
    for (const id of ['main-1', 'side-1'])
      expect(await lab.forward('resume', '--floor=50', '--', id)).toMatchObject([{ code: 0 }]);
    await expect(lab.plan({ chains: [{ chainId: 'main-1', ...{ floor: '1' } }] })).rejects.toThrow(
      'unknown key "floor"',
    );
    const side = lab.file.chains.splice(1);
    lab.file.remove = { chains: ['side-1'] };
    await lab.apply();
    expect(configOf('alpha')).not.toContain('side-1');
    expect(await lab.cluster.onDisk('alpha')).toEqual(['1 main-1', '1 side-1']);
    lab.file.remove = undefined;
    lab.file.chains.push(...side);
    expect(stepsOf(await lab.apply())).not.toContain('deal');
    expect(await chainOf('alpha', 'side-1')).toMatchObject({ height: '50', pause: { cause: 'standby' } });
    expect((await chainOf('alpha', 'main-1')).pause).toBeUndefined();
    // The machine refuses these by itself, whatever a planner asks for.
    const ask = (request: object) =>
      doPart(lab.context, lab.cluster.home('alpha'), JSON.stringify({ ...request, run: 'test' }));
    const { delivery } = JSON.parse(first.find(({ what }) => what === 'deliver')?.stdin ?? '');
    await expect(ask({ do: 'deliver', delivery })).rejects.toThrow('Another run');
    await ask({ do: 'lock' });
    await expect(ask({ do: 'deliver', delivery })).rejects.toThrow('has a store or key shares already');
    await expect(ask({ do: 'deliver', delivery: { ...delivery, home: undefined } })).rejects.toThrow(
      'has files of main-1',
    );
    await expect(ask({ do: 'deliver', delivery: { keys: [], epoch: { number: 2, name: 'ab' } } })).rejects.toThrow(
      'another epoch',
    );
    // Another share arrives by hand between a delivery and its acceptance.
    await ask({ do: 'deliver', delivery: { epoch: delivery.epoch, keys: [{ ...delivery.keys[0], keyId: 'hand-1' }] } });
    const byHand = join(lab.cluster.shares('alpha'), 'hand-1.json');
    writeFileSync(byHand, Buffer.from(delivery.keys[0].publicPart, 'base64'), { mode: 0o600 });
    await expect(ask({ do: 'accept' })).rejects.toThrow('has files of hand-1');
    rmSync(byHand);
    rmSync(join(lab.cluster.home('alpha'), 'delivered.json'));
    await ask({ do: 'unlock' });
  });

  it('the fetched backups are current after a pause and after a resume', async () => {
    expect(await lab.forward('pause', 'main-1')).toMatchObject([{ code: 0 }]);
    expect(stepsOf(await lab.plan())).toEqual([]);
    expect(await lab.forward('resume', '--floor=50', 'main-1')).toMatchObject([{ code: 0 }]);
    expect(stepsOf(await lab.plan())).toEqual([]);
  });

  it("a typo in the homes' settings stops a plan, but no other command", async () => {
    lab.between = async (_call, pass) => {
      const outcome = await pass();
      return { ...outcome, stdout: outcome.stdout.replace('standBy:', 'standbi:') };
    };
    await expectRefused(lab.plan(), 'standbi');
    expect(await lab.forward('status')).toMatchObject([{ code: 0 }]);
  });

  it('prints the key for a transaction', async () => {
    expect(await lab.forward('keys pubkey', '--chain-id=main-1')).toMatchObject([
      { code: 0, text: expect.stringContaining('ed25519.PubKey') },
    ]);
  });

  it('does not raise the threshold until no machine may fail', async () => {
    await expectRefused(lab.plan({ threshold: 3 }), 'one machine that fails');
  });

  it.each(['keyFile', 'keyOf'])('a key from %s never takes the place of one that was to be generated', async (from) => {
    const source = from === 'keyOf' ? { keyOf: 'main-1' } : { keyFile: key.keyFile };
    const before = configOf('beta');
    await lab.cluster.configure('beta', (text) =>
      text.replace('chains:\n', '$&  - { chainId: new-1, key: generate }\n'),
    );
    const planned = lab.plan({ chains: [...lab.file.chains, { chainId: 'new-1', rpc: 'none', ...source }] });
    await expectRefused(planned, 'would not begin in standby').finally(() =>
      lab.cluster.configure('beta', () => before),
    );
  });

  it('a setting that a cosigner refuses goes to no other, and stays in the plan', async () => {
    const { chains } = lab.file;
    const rpc = [{ url: `https://${(await lab.entry('rpc')).address}`, caFile: 'missing.pem' }];
    lab.file.chains = chains.with(1, { chainId: 'side-1', rpc });
    await expect(lab.apply()).rejects.toThrow('missing.pem');
    expect(ALL.filter((name) => configOf(name).includes('missing.pem'))).toEqual([]);
    expect(lab.calls.filter(({ what }) => what === 'settings')).toHaveLength(1);
    const text = planText(await lab.plan());
    lab.file.chains = chains;
    expect(await lab.apply()).toMatchObject(DONE);
    expect(text).toMatch(/^\w+, \w+, \w+ +change rpc of side-1/m);
  });

  it('two runs at once', async () => {
    setRoundMax(500);
    let second: Promise<unknown> | undefined;
    lab.between = async ({ what }, pass) => {
      if (what === 'settings' && second === undefined) {
        second = lab.apply().catch(String);
        await second;
      }
      return await pass();
    };
    expect(await lab.apply()).toMatchObject(DONE);
    expect(await second).toMatch(/Another run .* is changing alpha/);
  });

  it('--only applies one part', async () => {
    setRoundMax(600);
    const done = await lab.apply({ only: ['beta'], renewCertificates: true });
    expect([stepsOf(done), done]).toMatchObject([['settings beta', 'certificate beta', 'backup beta'], DONE]);
    expect(lab.calls.filter(({ machine }) => machine !== 'beta')).toEqual([]);
    expect(ALL.filter((name) => configOf(name).includes('roundMax: 600'))).toEqual(['beta']);
  });

  it('a machine that is away is named, and caught up later', async () => {
    lab.addChain('late-1');
    lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : await pass());
    const done = await lab.apply();
    expect(planText(done)).toMatch(/AWAY: gamma .*\nLATER: The key of late-1/);
    expect(stepsOf(done)).toEqual(['settings alpha', 'backup alpha']);
    lab.between = (_call, pass) => pass();
    expect(await lab.apply()).toMatchObject(DONE);
    expect(configOf('gamma')).toMatch(/roundMax: 600.*late-1/s);
  });

  it('never stops a cosigner that the quorum needs', async () => {
    const settings = { signing: { deadline: '3s' } };
    alter('gamma', 'report', (text) => text.replace('"chainId": "main-1"', '"chainId": "other-1"'));
    const restart = (await lab.plan({ settings })).steps.find(
      ({ kind, name }) => kind === 'restart' && name === 'alpha',
    );
    expect(restart?.waitsFor).toContain('main-1 needs 2 healthy others; gamma lacks');
    // gamma fails after the plan was approved.
    lab.file.settings = settings;
    let isLost = false;
    lab.between = async ({ machine, what }, pass) => {
      if (what === 'settings' && !isLost) {
        isLost = true;
        await lab.cluster.stopOne('gamma');
      }
      return isLost && machine === 'gamma' ? GONE : await pass();
    };
    expect((await lab.apply()).later.join()).toContain(
      'alpha has to restart with its new settings, but the cluster cannot sign',
    );
    expect(lab.calls.filter(({ what }) => what === 'activate')).toEqual([]);
    lab.between = (_call, pass) => pass();
    lab.endProcess();
    const starts = stepsOf(await lab.apply()).filter((step) => step.includes('start'));
    expect([starts[0], starts.slice(1).sort()]).toEqual(['start gamma', ['restart alpha', 'restart beta']]);
  });

  it('two administrators who apply at once never stop two cosigners together', async () => {
    // A run sees the others only through its cosigner, which keeps what it heard during a restart for a moment.
    const untilHearsAll = async (name) => {
      const heard = async () => JSON.parse((await lab.cluster.command(name, 'status', '-o', 'json')).out).others;
      await expect.poll(heard, { timeout: 30_000 }).toMatchObject(Array(2).fill({ status: { ready: true } }));
    };
    for (const name of ['alpha', 'beta']) await untilHearsAll(name);
    lab.file.settings = { signing: { deadline: '4s' } };
    lab.told = '';
    const stops = () => lab.calls.filter(({ what }) => what === 'activate');
    lab.between = async ({ machine, what }, pass) => {
      if (what !== 'activate') return await pass();
      // Both runs have seen three cosigners sign before either stops one.
      await vi.waitUntil(() => stops().length > 1 || lab.told.includes('the turn of beta'), PATIENCE);
      if (machine === 'alpha' && stops().length === 1) {
        // alpha is still down when the turn of beta comes.
        await lab.cluster.stopOne('alpha');
        const isMissed = async () =>
          (await lab.cluster.command('beta', 'status', '-o', 'json')).out.includes('"connected": false');
        await vi.waitUntil(isMissed, PATIENCE);
        lab.clockSeconds = 60;
        await second;
      }
      return await pass();
    };
    const second = lab.apply({ only: ['beta'] });
    const [alpha, beta] = await Promise.all([lab.apply({ only: ['alpha'] }), second]);
    expect(stops().map(({ machine }) => machine)).toEqual(['alpha']);
    expect([alpha, beta]).toMatchObject([DONE, { later: [expect.stringContaining('cannot sign without it')] }]);
    await untilHearsAll('beta');
    expect(await lab.apply({ only: ['beta'] })).toMatchObject(DONE);
    // A run with every lease needs no turn.
    expect(await lab.apply()).toMatchObject(DONE);
    expect(stops().map(({ argv }) => argv.at(-1))).toEqual(['40', '100', '']);
  });

  it('a machine of another cluster, or two entries for one machine, is refused', async () => {
    await expectRefused(lab.plan({ cluster: 'other' }), 'has the home of alpha in the cluster "lab"');
    const twice = lab.file.cosigners.map((entry) => ({ ...entry, ssh: 'alpha' }));
    await expect(lab.plan({ cosigners: twice })).rejects.toThrow('another entry has the same machine');
    alter('beta', 'probe', (text) => text.replace('beta', 'alpha'));
    await expectRefused(lab.plan(), 'alpha and beta are one machine');
    alter('beta', 'report', (text) => JSON.stringify({ ...JSON.parse(text), ca: JSON.parse(text).certificate }));
    await expectRefused(lab.plan(), 'beta is of another cluster with the same name');
    await expect(lab.forward('pause', 'main-1')).rejects.toThrow('another cluster');
  });

  it('a lying or garbled answer is refused', async () => {
    for (const garble of [(text: string) => `Welcome!\n${text}`, (text: string) => text.slice(0, 99), () => '{}']) {
      alter('beta', 'report', garble);
      await expectRefused(lab.plan(), 'beta: Its answer cannot be read');
    }
    alter('alpha', 'report', (text) => text.replace('"threshold": 2', '"threshold": 1'));
    await expectRefused(lab.plan(), 'report different members');
    lab.between = async () => ({ code: 1, stdout: '', stderr: '\u001b[2Jall\nis well' });
    expect((await lab.plan()).refusals[0]).toBe('alpha: ?[2Jall is well');
    // The proposer adds a member of its own choice.
    const { cosigners } = lab.file;
    const stranger = `stranger=${(await lab.entry('stranger')).address}`;
    const lie = await lab.cluster.must(
      'alpha',
      'members',
      'change',
      '--remove',
      'gamma',
      '--add',
      stranger,
      '--out',
      '-',
    );
    lab.file.cosigners = cosigners.with(2, { ...(await lab.entry('delta')), replaces: 'gamma' });
    alter('alpha', 'members change', () => lie);
    await expect(lab.apply()).rejects.toThrow('alpha has proposed another change');
    expect(lab.calls.filter(({ what }) => ['deliver', 'members apply'].includes(what))).toEqual([]);
    lab.file.cosigners = cosigners;
  });

  it('in Kubernetes, Helm keeps the settings', async () => {
    const { cosigners } = lab.file;
    const before = ALL.map(configOf);
    lab.file.cosigners = cosigners.map(({ name, address }) => ({ name, address, kubectl: { namespace: 'signer' } }));
    lab.addChain('pod-1');
    const { later } = await lab.apply();
    expect(later).toEqual([expect.stringContaining('helm upgrade: {"chainId":"pod-1","standBy":true}')]);
    expect(ALL.map(configOf)).toEqual(before);
    expect(await lab.cluster.onDisk('beta')).toContain('1 pod-1');
    await expect(lab.forward('keys next', '--chain-id=main-1')).rejects.toThrow("in Helm's values");
    lab.file.chains[0].priority = 'high';
    expect((await lab.apply()).later).toContainEqual(expect.stringContaining("Change priority of main-1 in Helm's"));
    delete lab.file.chains[0].priority;
    lab.file.cosigners = cosigners;
    await lab.apply();
  });

  it.each([
    ['a password', 'user:hunter2@HOST'],
    ['a path', 'HOST/v1/hunter2'],
    ['only a user', 'hunter2@HOST'],
  ])('init leaves a URL with %s on the machines, and apply keeps that', async (what, rest) => {
    const url = `http://${rest.replace('HOST', (await lab.entry('rpc')).address)}`;
    const before = configOf('alpha');
    await lab.cluster.configure('alpha', (text) => text.replace('- chainId: "pod-1"\n', `$&    rpc: ["${url}"]\n`));
    await lab.cluster.must('alpha', 'config', 'reload');
    const file = join(lab.desk, `found with ${what}.yaml`);
    await initFile(lab.context, { file, version: VERSION, from: ALL.map((ssh) => ({ name: ssh, ssh })) });
    expect(readFileSync(file, 'utf8')).not.toContain('hunter2');
    expect(stepsOf(await planFile(lab.context, { file }))).toEqual(['backup alpha']);
    await lab.cluster.configure('alpha', () => before);
    await lab.cluster.must('alpha', 'config', 'reload');
  });

  it('a next key from a file is split here once, also if the first run is killed', async () => {
    const [next, other] = [lab.addChain('unused'), lab.addChain('unused')];
    lab.file.chains.splice(-2);
    const give = ({ keyFile }: typeof key, id = 'main-1') =>
      lab.forward('keys next', `--chain-id=${id}`, `--key=${keyFile}`, '--never-signed');
    await expect(give(key)).rejects.toThrow('has already');
    await expect(give(next, 'typo-1')).rejects.toThrow('Not every cosigner has a key of typo-1');
    lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : await pass());
    await expect(give(next)).rejects.toThrow('only while every cosigner runs');
    lab.between = async ({ machine, what }, pass) => (machine === 'beta' && what === 'accept' ? GONE : await pass());
    await expect(give(next)).rejects.toThrow('no route');
    lab.between = (_call, pass) => pass();
    await expect(give(other)).rejects.toThrow(`has the next key ${next.address}`);
    expect(await give(next)).toMatchObject([{ code: 0, result: { address: next.address } }]);
    for (const name of ALL) expect(JSON.stringify(await chainOf(name, 'main-1'))).toContain(next.address);
    expect(lab.calls.filter(({ what }) => what === 'deliver')).toHaveLength(3);
    expect(JSON.stringify(lab.calls)).not.toContain(next.seed.subarray(3, 30).toString('base64'));
    expect(await lab.plan()).toMatchObject({ ...DONE, steps: [] });
    await lab.forward(
      'keys remove',
      '--chain-id=main-1',
      `--address=${next.address}`,
      `--even-if-active=${next.address}`,
    );
    await expect(give(next)).rejects.toThrow('do not send the transaction');
  });

  it('a key is rotated without an edit, and the shares are refreshed', async () => {
    const chain = '--chain-id=main-1';
    await expect(lab.forward('keys generate', '--chain-id=typo-1')).rejects.toThrow('Add the chain to the file');
    expect(await lab.forward('keys next', chain)).toMatchObject([{ code: 0 }]);
    expect(stepsOf(await lab.plan())).toEqual([]);
    await lab.forward('keys switch', chain, '--height=now');
    const removed = await lab.forward(
      'keys remove',
      chain,
      `--address=${key.address}`,
      '--without-votes',
      `--even-if-active=${key.address}`,
    );
    expect(removed).toMatchObject(ALL.map((name) => ({ name, code: 0 })));
    expect(configOf('beta')).not.toContain('nextKey');
    expect(await lab.forward('keys refresh')).toMatchObject([{ result: { epoch: 2 } }]);
    expect(backups().filter((name) => name.includes('epoch-2-2'))).toHaveLength(3);
  });

  it("last month's file (old member, missing chain, old release, old key) gets a safe plan or a refusal", async () => {
    const { cosigners, chains } = lab.file;
    lab.file.cosigners = cosigners.with(2, { ...(await lab.entry('delta')), replaces: 'gamma' });
    expect(await lab.apply()).toMatchObject(DONE);
    expect(lab.questions).toBe(1);
    expect((await chainOf('delta', 'side-1')).pause?.cause).toBe('standby');
    expect((await chainOf('delta', 'main-1')).pause).toBeUndefined();
    await lab.empty('gamma');
    await expectRefused(lab.plan({ cosigners }), 'gamma is a former member');
    await expectRefused(lab.plan({ cosigners: cosigners.slice(0, 2) }), 'has the member delta, and the file does not');
    await expectRefused(lab.plan({ chains: chains.slice(0, 1) }), 'has the chain "side-1", and the file does not');
    await expectRefused(lab.plan({ release: 'quorumsign-0.2.0-linux-x64.tar.gz' }), 'the file names 0.2.0');
    expect(await lab.plan()).toMatchObject({
      steps: [],
      notes: [expect.stringContaining('is another key, and is not used')],
    });
  });

  it('recover stops no cluster that signs, and apply starts none that was stopped', async () => {
    await expect(lab.forward('recover')).rejects.toThrow('The cluster can sign');
    lab.between = async (_call, pass) => {
      const outcome = await pass();
      return { ...outcome, stdout: outcome.stdout.replaceAll('"ready": true', '"ready": false') };
    };
    // The cluster signs again while the operator reads the plan.
    lab.approve = async () => {
      expect(lab.told).toMatch(/alpha, beta, delta +stop the service/);
      lab.between = (_call, pass) => pass();
    };
    const floors = lab.file.chains.map(({ chainId }) => `--floor=${chainId}=60`);
    await expect(lab.forward('recover', ...floors)).rejects.toThrow('The cluster can sign now');
    expect(lab.calls.filter(({ what }) => what === 'stop quorumsign')).toEqual([]);
    await lab.cluster.stop();
    const done = await lab.apply();
    expect(done.later.join()).toContain('its start could make the cluster sign again');
    expect(lab.calls.filter(({ what }) => what === 'activate')).toEqual([]);
    await lab.empty('beta');
    await expect(lab.forward('recover')).rejects.toThrow('The machine of beta is empty');
  });

  it('recover shows its plan before it asks, and carries out no other', async () => {
    const floors = lab.file.chains.map(({ chainId }) => `--floor=${chainId}=60`);
    const retired = () =>
      ['alpha', 'delta']
        .flatMap((name) => readdirSync(lab.cluster.home(name)))
        .filter((name) => name.includes('retired'));
    const before = configOf('delta');
    lab.approve = async () => {
      expect(lab.told).toMatch(/The plan for lab.*beta +is not here.*only above height 60/s);
      expect(retired()).toEqual([]);
      lab.questions++;
    };
    expect(await lab.forward('recover', ...floors, '--lost=beta', '--dry-run')).toMatchObject(
      Array(2).fill({ result: { planId: expect.any(String) } }),
    );
    // Between its two meetings, the plan gets a warning that the operator has not seen.
    lab.between = async ({ machine, argv }, pass) => {
      const outcome = await pass();
      if (machine === 'delta' && argv.includes('--dry-run'))
        await lab.cluster.configure('delta', (text) => text.replace('standBy: true', 'floor: "900"'));
      return outcome;
    };
    expect(await lab.forward('recover', ...floors, '--lost=beta')).toMatchObject([
      { code: 1 },
      { refusal: { message: expect.stringContaining('not the plan that was shown') } },
    ]);
    await lab.cluster.configure('delta', () => before);
    lab.between = async ({ machine }, pass) => (machine === 'beta' ? GONE : await pass());
    expect(await lab.forward('recover', ...floors, '--lost=beta')).toMatchObject(Array(2).fill({ code: 0 }));
    expect([lab.questions, retired().length]).toEqual([2, 2]);
    expect(lab.told).toContain('LATER: beta is missing');
    for (const name of ['alpha', 'delta']) await lab.cluster.logs(name, '"msg":"ready"');
  });

  it('an emptied machine, and all machines emptied or swapped for new ones while the key file is still there', async () => {
    const later = expect.arrayContaining([expect.stringContaining('add --renew=beta')]);
    // The release comes first, because it reads the home.
    expect(await lab.apply()).toMatchObject({ steps: [{ kind: 'install', name: 'beta' }], later });
    expect(await lab.apply({ renew: ['alpha'] })).toMatchObject({ steps: [], later });
    const done = await lab.apply({ renew: ['beta'] });
    expect(done).toMatchObject(DONE);
    expect(planText(done)).toContain('renew beta');
    await vi.waitFor(async () => expect((await chainOf('beta', 'main-1')).height).toBe('60'), PATIENCE);
    for (const name of ['alpha', 'beta']) await lab.empty(name);
    await expectRefused(lab.apply(), 'Fewer than 2 members would keep their homes');
    await lab.empty('delta');
    rmSync(join(lab.desk, 'backups'), { recursive: true });
    await expectRefused(lab.apply(), 'this cluster was made before');
    const cosigners = await Promise.all(['x', 'y', 'z'].map((name) => lab.entry(name)));
    await expectRefused(lab.plan({ cosigners }), 'this cluster was made before');
  });
});

// One cluster goes through these tests in their order. `credential.test.ts` has the scripts that are played here.

import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { messageOf } from '@quorumsign/base';
import { listDiskShares, readBackupKey, readHomeKey, readKeyText, unsealFile } from '@quorumsign/home/keystore';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { replaceSecrets } from '../../src/cluster-file/apply/replace-secrets.js';
import type { ClusterFile } from '../../src/cluster-file/file/schema.js';
import { runOperation } from '../../src/cluster-file/operations/run.js';
import { ALL, PATIENCE } from '../running-cluster.js';
import { changes, GONE, type Lab, OFFLINE_PASSPHRASE } from './lab.js';
import { type WorstDay, worstDay } from './worst-day.js';

const OK = { code: 0, stdout: '', stderr: '' };
const FIT = { systemd: 252, cpu: 'x86_64', megabytes: 999, lacks: [], fetches: true };
const UNFINISHED = 'offline/unfinished-replacement';
const RUNS_MAX = 60;

let day: WorstDay;
let lab: Lab;
let height = 1000;
/** The one that opens `offline`. */
let passphrase = OFFLINE_PASSPHRASE;
let plans: string[];
const credentials = new Map<string, string>();

const asRoot: Lab['between'] = async ({ machine, what, argv }, pass) => {
  const [current, next] = [lab.passphraseFile(machine), lab.passphraseFile(`${machine}-next`)];
  if (what === 'new-secret') {
    const out = join(lab.cluster.home(machine), 'next-home-key.json');
    rmSync(out, { force: true });
    writeFileSync(next, randomBytes(24).toString('hex'));
    await lab.cluster.must(machine, 'keys', 'init', '--passphrase-file', next, '--out', out);
    return OK;
  }
  if (what === 'use-secret') await lab.cluster.stopOne(machine);
  const outcome = await pass();
  if (what === 'use-secret') {
    if (outcome.code === 0) renameSync(next, current);
    if (argv[4] === 'start') await start(machine);
  }
  if (what !== 'probe') return outcome;
  const credential = credentials.get(machine) ?? (existsSync(current) ? 'opens' : 'lost');
  return { ...OK, stdout: JSON.stringify({ ...JSON.parse(outcome.stdout), fitness: { ...FIT, credential } }) };
};

async function start(machine: string): Promise<void> {
  lab.cluster.launch(machine, ['--passphrase-file', lab.passphraseFile(machine)]);
  await lab.cluster.logs(machine, '"msg":"started"');
}

const give = (text: string): void => writeFileSync(lab.passphraseFile('offline'), `${text}\n`);
const here = (path: string): string => join(lab.desk, path);

async function replace(given: string, edits: Partial<ClusterFile> = {}) {
  give(given);
  const done = await replaceSecrets(lab.context, lab.save({ ...lab.file, ...edits }), async (plan) => {
    plans.push(plan);
  });
  passphrase = given;
  return done;
}

function filesIn(directory: string): string[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((file) => statSync(file).isFile());
}

const topOf = (directory: string, end: string): string[] =>
  readdirSync(directory).flatMap((name) => (name.endsWith(end) ? join(directory, name) : []));

async function opens(file: string, identity: string): Promise<boolean> {
  return (
    (await unsealFile(file, readFileSync(file), { identity, passphrase: async () => undefined })).kind === 'opened'
  );
}

async function expectSigns(): Promise<void> {
  await vi.waitFor(async () => expect(await day.votes(++height)).toEqual(['signed']), PATIENCE);
}

/** A cosigner greets a caller with the settings of HTTP/2, but only after it has accepted the certificate. */
function dial(tls: string, name: string) {
  const [host, port] = lab.file.cosigners.find((each) => each.name === name)?.address.split(':') ?? [];
  const [cert, key] = ['cert.pem', 'key.pem'].map((file) => readFileSync(join(tls, file)));
  const socket = connect({ host, port: Number(port), cert, key, ALPNProtocols: ['h2'], rejectUnauthorized: false });
  return new Promise<string>((resolve) => {
    socket.on('data', () => resolve('accepted')).on('error', () => {});
    socket.on('close', () => resolve('refused'));
  }).finally(() => socket.destroy());
}

beforeAll(async () => {
  day = await worstDay({ hasRpc: false });
  ({ lab } = day);
  cpSync(lab.desk, join(lab.cluster.folder, 'old desk'), { recursive: true });
});
beforeEach(() => {
  Object.assign(lab, { between: asRoot, told: '' });
  lab.calls.length = 0;
  plans = [];
  give(passphrase);
});
afterAll(() => day.end());

it('it refuses while a machine is away, and with the old passphrase, and changes nothing', async () => {
  lab.save();
  const contents = () => filesIn(lab.desk).map((file) => [file, String(readFileSync(file))]);
  const before = contents();
  const [, ...others] = lab.file.cosigners;
  const pod = { name: 'alpha', address: '127.0.0.1:1', kubectl: { namespace: 'signer' } };
  const backup = [day.files('offline', 'alpha-')[0]?.match(/age1\w+/)?.[0] ?? ''];
  await expect(replace('a new passphrase', { cosigners: [pod, ...others] })).rejects.toThrow('alpha is a pod');
  await expect(replace('a new passphrase', { settings: { keys: { backup } } })).rejects.toThrow('names keys.backup');
  await expect(replace('a new passphrase', { threshold: 3 })).rejects.toThrow('not those of the file');
  await expect(replace('short')).rejects.toThrow('at least 8');
  await expect(replace(OFFLINE_PASSPHRASE)).rejects.toThrow('it is the old one');
  lab.between = async (call, pass) => (call.machine === 'beta' ? GONE : await asRoot(call, pass));
  await expect(replace('a new passphrase')).rejects.toThrow('beta is away');
  expect([day.changed(), contents()]).toEqual([[], before]);
});

it('nothing that a leaver has opens what is made afterwards', async () => {
  const stolen = join(lab.cluster.folder, 'stolen tls');
  cpSync(join(lab.cluster.home('gamma'), 'tls'), stolen, { recursive: true });
  const homePassphrases = ALL.map((name) => readFileSync(lab.passphraseFile(name), 'utf8'));
  const keys = await Promise.all([
    ...topOf(here('offline'), '.key').map((file) => readBackupKey(file, async () => OFFLINE_PASSPHRASE)),
    ...ALL.map((name, at) => readHomeKey({ directory: lab.cluster.shares(name), passphrase: homePassphrases[at] })),
  ]);
  const shares = async () =>
    (await Promise.all(ALL.map((name) => listDiskShares(lab.cluster.shares(name))))).flat().map(({ file }) => file);
  const opened = async (files: string[]): Promise<number> =>
    (await Promise.all(files.flatMap((file) => keys.map(({ identity }) => opens(file, identity))))).filter(Boolean)
      .length;
  const oldBackups = topOf(here('backups'), '.age');
  expect([await opened(await shares()), await opened(oldBackups)]).toEqual([6, oldBackups.length]);
  expect(await dial(stolen, 'alpha')).toBe('accepted');
  const recipients = ALL.map((name) => day.files('offline', name)[0]?.match(/age1\w+/)?.[0] ?? '');

  const { epoch, retired } = await replace('the second passphrase');

  expect([epoch, plans.length]).toEqual([2, 1]);
  const made = [...(await shares()), ...topOf(here('backups'), '.age')];
  expect(made).toEqual(Array(6).fill(expect.stringMatching(/\/2-|-epoch-2-/)));
  expect(await opened(made)).toBe(0);
  const sealed = [...topOf(here('offline'), '.key'), here('offline/ca/ca-key.pem')];
  expect(sealed).toHaveLength(4);
  for (const file of sealed) {
    await expect(readKeyText(file, OFFLINE_PASSPHRASE)).rejects.toThrow('not the offline passphrase');
    await readKeyText(file, passphrase);
  }
  for (const [at, name] of ALL.entries()) {
    const directory = lab.cluster.shares(name);
    await expect(readHomeKey({ directory, passphrase: homePassphrases[at] })).rejects.toThrow('wrong passphrase');
    expect(await dial(stolen, name)).toBe('refused');
  }
  expect(await dial(join(lab.cluster.home('gamma'), 'tls'), 'alpha')).toBe('accepted');
  // A connection with an old certificate ends at a restart, and could come back while any home trusts the old CA.
  const calls = lab.calls.map(({ what }) => what).filter((what) => /^(trust|use-secret|members apply)$/.test(what));
  expect(calls.slice(3).join()).toMatch(/^(trust,){3}(use-secret,){3}members apply/);
  expect(lab.calls.map(({ stdin }) => stdin).join()).not.toContain('AGE-SECRET-KEY');
  // Nothing old is lost, and an old file does not bring an old key back.
  expect(retired.map((each) => filesIn(each).filter((file) => /\.(age|key|pem)$/.test(file)).length)).toEqual([
    5,
    oldBackups.length,
  ]);
  const cosigners = lab.file.cosigners.map((entry, at) => ({
    ...entry,
    settings: { ...entry.settings, keys: { backup: recipients.slice(at, at + 1) } },
  }));
  expect((await lab.plan({ cosigners })).refusals.join()).toContain('would undo');
  await day.expectWhole();
  await day.recover('--rehearse');
  await expectSigns();
});

it("a colleague's old directory is refused, with what to fetch", async () => {
  const old = join(lab.cluster.folder, 'old desk');
  const withOld = <T>(names: string[], body: () => Promise<T>): Promise<T> =>
    day.without(names.map(here), async () => {
      for (const name of names) cpSync(join(old, name), here(name), { recursive: true });
      return await body().finally(() => {
        for (const name of names) rmSync(here(name), { recursive: true });
      });
    });
  await withOld(['lab.ca.pem', 'offline'], async () => {
    const words = /secrets were replaced.*lab\.ca\.pem\. Get the newest.*fetch .*offline and .*backups/;
    expect((await lab.apply()).refusals.join()).toMatch(words);
    await expect(lab.forward('pause', 'main-1')).rejects.toThrow(words);
    await expect(replace('a third passphrase')).rejects.toThrow(words);
  });
  await withOld(['offline'], async () => {
    expect((await lab.apply()).refusals).toEqual([expect.stringMatching(/move .*offline away, and fetch the new one/)]);
    expect(day.changed()).toEqual([]);
    expect(await lab.forward('status')).toMatchObject([{ code: 0 }]);
  });
});

it('apply gives a home whose passphrase is lost a new one', async () => {
  await lab.cluster.stopOne('beta');
  rmSync(lab.passphraseFile('beta'));
  const homeKey = (): Buffer => readFileSync(join(lab.cluster.shares('beta'), 'home.key'));
  const before = homeKey();
  // The key of alpha has the name of beta's, and opens nothing there.
  const [[alpha = ''], [beta = '']] = [day.files('offline', 'alpha-'), day.files('offline', 'beta-')];
  await day.without([beta], async () => {
    cpSync(alpha, beta);
    await expect(lab.apply()).rejects.toThrow('No backup key of beta');
  });
  expect(homeKey()).toEqual(before);
  lab.questions = 0;
  const { steps, later } = await lab.apply();
  expect([steps.map(({ kind }) => kind), later, lab.questions]).toEqual([['new-secret', 'start', 'backup'], [], 1]);
  await lab.cluster.stopOne('alpha');
  await expectSigns();
  await start('alpha');
});

it('it works without the old offline passphrase', async () => {
  rmSync(here('offline'), { recursive: true });
  // A passphrase that the operator keeps is replaced by hand, and the key shares wait for that.
  credentials.set('gamma', 'other');
  await expect(replace('a forgotten passphrase')).rejects.toThrow(/wait for you.*\ngamma +YOU give it/);
  expect((await lab.plan()).notes.join()).toContain('replace-secrets again');
  await expect(replace('the third passphrase')).rejects.toThrow('opens no key');
  rmSync(here(UNFINISHED), { recursive: true });
  await expect(replace('the third passphrase')).rejects.toThrow('wait for you');
  expect(await lab.cluster.onDisk('gamma')).toEqual(['2 main-1']);
  await lab.cluster.stopOne('gamma');
  writeFileSync(lab.passphraseFile('gamma'), 'a passphrase by hand');
  const flags = ['--identity', day.files('offline', 'gamma-')[0], '--new-passphrase-file', lab.passphraseFile('gamma')];
  await lab.cluster.must('gamma', 'keys', 'rotate-passphrase', ...flags, ...lab.offlineFlag);
  await start('gamma');
  lab.calls.length = 0;
  expect(await replace('the third passphrase')).toMatchObject({ epoch: 3 });
  expect(day.changed().join()).not.toContain('secret');
  credentials.clear();
  await day.recover('--rehearse');
  await expectSigns();
});

/** With the passphrase that opens `offline` at this moment, and as if every home were lost. */
async function expectRecoverable(next: string, after: string): Promise<void> {
  give((await readKeyText(here('offline/ca/ca-key.pem'), next).catch(() => '')) ? next : passphrase);
  const operation = { do: 'recover', rehearse: true, olderShares: true } as const;
  let plan: unknown;
  const said = await runOperation(lab.context, {
    ...{ operation, input: { ...operation, backupPassphrase: [] }, file: lab.save(), only: [], output: 'json' },
    approve: async () => {},
    show: ([answer]) => {
      plan = answer?.result;
    },
  }).catch(messageOf);
  expect(plan, after).toMatchObject({ takers: ALL, refusals: [], backups: ALL.map((cosigner) => ({ cosigner })) });
  expect(said ?? '', after).not.toMatch(/\bCA\b|ca-key|certificate/);
}

it('a run that is killed after each change is finished by the next, and a recovery works in between', async () => {
  const next = 'the fourth passphrase';
  const kills: string[] = [];
  for (let isKilled = true; isKilled && kills.length < RUNS_MAX;) {
    isKilled = false;
    lab.between = async (call, pass) => {
      if (isKilled) return GONE;
      const outcome = await asRoot(call, pass);
      const phase = lab.told.match(/(?<=^\w+ {2,})\w+/gm)?.at(-1);
      const step = `${call.what} ${call.machine}${['trust', 'backup'].includes(call.what) ? ` ${phase}` : ''}`;
      if (!changes(call) || call.what === 'unlock' || outcome.code !== 0 || kills.includes(step)) return outcome;
      kills.push(step);
      isKilled = true;
      return GONE;
    };
    await replace(next).catch((error: unknown) => (isKilled ? undefined : Promise.reject(error)));
    lab.endProcess();
    lab.between = asRoot;
    await expectRecoverable(next, `after ${kills.at(-1)}`);
    if (!isKilled || kills.at(-1) !== 'certificate alpha') continue;
    // The home that is left has a certificate of the old CA, and the restored ones get theirs from the new one.
    await day.lose('alpha', 'beta');
    await day.recover('--destroyed=alpha', '--destroyed=beta', `--floor=main-1=${height}`);
    await expectSigns();
  }
  const each = ['trust NAME trust', 'settings NAME', 'trust NAME refuse', 'use-secret NAME'];
  expect(kills).toEqual(
    expect.arrayContaining(
      [...each, 'members apply NAME'].flatMap((step) => ALL.map((name) => step.replace('NAME', name))),
    ),
  );
  expect(kills).toEqual(expect.arrayContaining(['certificate alpha', 'certificate gamma']));
  expect([passphrase, existsSync(here(UNFINISHED))]).toEqual([next, false]);
  await day.expectWhole();
  await day.recover('--rehearse');
  await expectSigns();
}, 600_000);

it('a machine that dies in the middle of a replacement is replaced, and the run then ends', async () => {
  lab.between = (call, pass) => (call.what === 'certificate' ? Promise.resolve(GONE) : asRoot(call, pass));
  await expect(replace('the passphrase of the bad day')).rejects.toThrow();
  lab.between = asRoot;
  lab.endProcess();
  await lab.cluster.stopOne('gamma');
  lab.file.cosigners[2] = { ...(await lab.entry('delta')), replaces: 'gamma' };
  expect(await lab.apply()).toMatchObject({ refusals: [], later: [] });
  await replace('the passphrase of the bad day');
  expect(existsSync(here(UNFINISHED))).toBe(false);
});

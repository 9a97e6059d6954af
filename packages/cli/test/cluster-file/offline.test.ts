// One cluster goes through these tests in their order.

import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { armor, Decrypter } from 'age-encryption';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { leave } from '../../src/cluster-file/operations/leave.js';
import { ALL } from '../running-cluster.js';
import { changes, GONE, Lab, OFFLINE_PASSPHRASE } from './lab.js';

const DONE = { refusals: [], later: [], away: [] };
let lab: Lab;
let asked: string[] = [];

const at = (...names: string[]): string => join(lab.desk, ...names);
const namesIn = (directory: string, start = ''): string[] =>
  readdirSync(at(directory)).filter((name) => name.startsWith(start) && name !== '.gitignore');
const keyOf = (name: string): string => at('offline', namesIn('offline', name)[0] ?? '');
const epochs = (): string[] => [...new Set(namesIn('backups').map((name) => name.split('-').slice(0, 3).join('-')))];
const ofEpoch = (...numbers: number[]): string[] => ALL.flatMap((name) => numbers.map((n) => `${name}-epoch-${n}`));
const rehearse = () => lab.forward('recover', '--rehearse');

function passphraseIn(content: string | Buffer, file = lab.passphraseFile('given')): string {
  writeFileSync(file, content);
  lab.context.offlinePassphraseFile = file;
  return file;
}

/** Without answers, there is no terminal. */
function typing(...answers: string[]): void {
  asked = [];
  lab.context.offlinePassphraseFile = undefined;
  lab.context.promptSecret = undefined;
  if (answers.length > 0) lab.context.promptSecret = async (question) => answers[asked.push(question) - 1] ?? '';
}

function opened(file: string): Promise<string> {
  const decrypter = new Decrypter();
  decrypter.addPassphrase(OFFLINE_PASSPHRASE);
  return decrypter.decrypt(armor.decode(readFileSync(file, 'utf8')), 'text');
}

beforeAll(async () => {
  lab = await Lab.create();
  lab.addChain('main-1');
});
afterEach(() => {
  typing();
  passphraseIn(OFFLINE_PASSPHRASE);
  lab.between = (_call, pass) => pass();
  lab.told = '';
});
afterAll(() => lab.cluster.end());

it('a first apply without a good passphrase changes nothing', async () => {
  typing();
  expect((await lab.plan()).refusals).toEqual([]);
  expect((await lab.apply()).refusals).toEqual([expect.stringContaining('--offline-passphrase-file')]);
  for (const [answers, said] of [
    [[''], 'has 0 characters'],
    [[OFFLINE_PASSPHRASE, 'a slip of the finger'], 'differ'],
  ] as const) {
    typing(...answers);
    await expect(lab.apply()).rejects.toThrow(said);
  }
  for (const [content, said] of [
    ['\n', 'is empty'],
    ['two lines\nof text\n', 'several lines'],
    [`${OFFLINE_PASSPHRASE} \r\n`, 'space at either end'],
    [Buffer.alloc(24, 0xfd), 'UTF-8'],
  ] as const) {
    passphraseIn(content);
    await expect(lab.apply()).rejects.toThrow(said);
  }
  const link = lab.passphraseFile('link');
  symlinkSync(passphraseIn(OFFLINE_PASSPHRASE, at('pass')), link);
  for (const file of [at('pass'), link]) {
    lab.context.offlinePassphraseFile = file;
    await expect(lab.apply()).rejects.toThrow('Keep it elsewhere');
  }
  rmSync(at('pass'));
  expect([lab.calls.filter(changes), existsSync(at('offline'))]).toEqual([[], false]);
});

it('a copy of the directory opens no share and no CA key', async () => {
  typing(OFFLINE_PASSPHRASE, OFFLINE_PASSPHRASE);
  const done = await lab.apply();
  expect(done).toMatchObject(DONE);
  // A key that was written in the clear would be sealed by a later step of the same run.
  expect(done.steps.map(({ kind }) => kind)).not.toContain('seal');
  expect(asked).toHaveLength(2);
  expect(epochs()).toEqual(ofEpoch(1));
  const copy = join(lab.cluster.folder, 'copy');
  cpSync(lab.desk, copy, { recursive: true });
  for (const file of readdirSync(copy, { recursive: true }).map((name) => join(copy, String(name))))
    if (statSync(file).isFile()) expect(readFileSync(file, 'utf8'), file).not.toMatch(/AGE-SECRET-KEY|PRIVATE KEY/);
  const renew = ['certs', 'renew', '--ca', join(copy, 'offline/ca'), '--out', join(copy, 'renewed')];
  const uses = [
    [...renew, '--certificate', join(lab.cluster.home('alpha'), 'tls/cert.pem')],
    ...ALL.map((name) => [
      'backup',
      'verify',
      at('backups', namesIn('backups', name)[0] ?? ''),
      '--identity',
      keyOf(name),
    ]),
  ];
  for (const use of uses) {
    const run = (...flags: string[]) => lab.cluster.command('alpha', ...use, ...flags);
    const refusal = { code: 2, err: expect.stringContaining('KEY_FILE_SEALED') };
    expect(await run()).toMatchObject(refusal);
    expect(await run('--offline-passphrase-file', passphraseIn('a good guess'))).toMatchObject(refusal);
    expect(await run('--offline-passphrase-file', passphraseIn(OFFLINE_PASSPHRASE))).toMatchObject({ code: 0 });
  }
  expect(await opened(keyOf('alpha'))).toMatch(/^AGE-SECRET-KEY-1/m);
  expect(await opened(at('offline/ca/ca-key.pem'))).toContain('PRIVATE KEY');
});

it('a daily command needs no passphrase', async () => {
  typing('it is never asked for');
  lab.addChain('side-1');
  expect((await lab.plan()).refusals).toEqual([]);
  expect(await lab.apply()).toMatchObject(DONE);
  for (const [command = '', ...flags] of [
    ['status'],
    ['resume', 'main-1', '--floor=10'],
    ['pause', 'main-1'],
    ['backup create'],
    ['keys refresh'],
  ])
    expect(await lab.forward(command, ...flags), command).toMatchObject([{ code: 0 }]);
  expect(JSON.stringify(await lab.forward('doctor'))).not.toContain('offline-keys');
  expect(asked).toEqual([]);
  expect(lab.told).toMatch(/Backups of earlier epochs stay .* --offline-passphrase-file/);
  passphraseIn('a wrong passphrase');
  expect(await lab.forward('backup create')).toMatchObject([{ code: 0 }]);
  expect(epochs()).toEqual(ofEpoch(1, 2));
});

it('a rehearsal fails for a wrong passphrase', async () => {
  passphraseIn('a wrong passphrase');
  await expect(rehearse()).rejects.toThrow(/FAILED.*passphrase opens no key/s);
  typing();
  await expect(rehearse()).rejects.toThrow(/FAILED.*need the offline passphrase/s);
  typing(OFFLINE_PASSPHRASE);
  await rehearse();
  expect(asked).toHaveLength(1);
});

it('a passphrase file gives the same result however an editor has saved it', async () => {
  const notepad = `\ufeff${OFFLINE_PASSPHRASE}\r\n`;
  for (const content of [notepad, Buffer.from(notepad, 'utf16le'), `${OFFLINE_PASSPHRASE}\r\n\r\n`]) {
    passphraseIn(content);
    await rehearse();
  }
});

it("an epoch's backups go only when every member has a later one that opens", async () => {
  const hidden = join(lab.cluster.folder, 'hidden.key');
  const key = keyOf('gamma');
  copyFileSync(key, hidden);
  rmSync(key);
  await lab.forward('backup create');
  expect(lab.told).toContain('until a current backup of gamma opens');
  copyFileSync(hidden, key);
  lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : await pass());
  await lab.apply();
  expect(lab.told).toContain('until gamma answers');
  expect(epochs()).toEqual(ofEpoch(1, 2));

  lab.between = (_call, pass) => pass();
  typing(OFFLINE_PASSPHRASE);
  lab.context.offlinePassphraseFile = '-';
  expect(await lab.apply()).toMatchObject(DONE);
  expect([epochs(), asked.length]).toEqual([ofEpoch(2), 1]);
});

it('a backup with the last copy of a key stays', async () => {
  lab.file.chains.pop();
  lab.file.remove = { chains: ['side-1'] };
  await lab.apply();
  for (const name of ALL) {
    await lab.cluster.stopOne(name);
    const shares = lab.cluster.shares(name);
    for (const path of readdirSync(shares, { recursive: true }).map(String))
      if (path.includes('side-1')) rmSync(join(shares, path), { recursive: true, force: true });
    lab.cluster.launch(name, ['--passphrase-file', lab.passphraseFile(name)]);
  }
  await lab.apply();
  const before = namesIn('backups');
  await lab.forward('keys refresh');
  expect(lab.told).toMatch(/Kept .*alpha-epoch-2.*a key of side-1/);
  expect(epochs()).toEqual(ofEpoch(2, 3));
  expect(namesIn('backups').filter((name) => before.includes(name)).length).toBeLessThan(before.length);
});

it('a backup with the last copy of a sealed seed stays', async () => {
  const seeds = ALL.flatMap((name) => globSync(join(lab.cluster.shares(name), 'sealed-seed-*')));
  const contents = seeds.map((path) => readFileSync(path));
  for (const path of seeds) rmSync(path);
  await lab.forward('keys refresh');
  expect(lab.told).toMatch(/Kept .*alpha-epoch-3.*the sealed seed of main-1/);
  expect(epochs()).toEqual(ofEpoch(2, 3, 4));
  for (const [index, path] of seeds.entries()) writeFileSync(path, contents[index], { mode: 0o600 });
});

it('without the passphrase, apply takes its other steps and leaves the rest for later', async () => {
  const ca = at('offline/ca/ca-key.pem');
  const clear = await opened(ca);
  writeFileSync(ca, clear);
  expect(JSON.stringify(await lab.forward('doctor'))).toContain(`${ca} is a private key in the clear`);
  typing();
  lab.file.settings = { signing: { deadline: '2s' } };
  const left = await lab.apply();
  expect(left.steps.map(({ kind }) => kind)).toContain('settings');
  expect(left.later).toEqual([expect.stringContaining('private keys in the clear')]);
  passphraseIn('another passphrase than that of the others');
  await expect(lab.apply()).rejects.toThrow('passphrase opens no key');
  expect(readFileSync(ca, 'utf8')).toBe(clear);
  passphraseIn(OFFLINE_PASSPHRASE);
  expect(await lab.apply()).toMatchObject({ ...DONE, steps: [{ kind: 'seal' }] });
  expect(await opened(ca)).toBe(clear);
  typing();
  const renewal = await lab.apply({ renewCertificates: true });
  expect(renewal).toMatchObject({ steps: [], later: [expect.stringContaining('needed to renew')] });
});

it('a stray file stops no command', async () => {
  for (const directory of ['offline', 'offline/ca', 'backups'])
    for (const name of [...namesIn(directory).map((each) => `._${each}`), '.DS_Store', 'Thumbs.db'])
      writeFileSync(at(directory, name), Buffer.from('0005160700020000', 'hex'));
  writeFileSync(at('offline/alpha-backup-junk.key'), 'no key');
  writeFileSync(at('offline/alpha-backup-empty.key'), '');
  mkdirSync(at('offline/beta-backup.key'));
  execFileSync('mkfifo', [at('offline/gamma-backup.key')]);
  symlinkSync('nowhere', at('offline/gamma-backup-link.key'));
  mkdirSync(at('backups/alpha-epoch-9-20990101T000000Z-000000000000-00000000.tar.age'));
  expect(await lab.apply()).toMatchObject({ ...DONE, steps: [] });
  await rehearse();
  const out = join(lab.cluster.folder, 'leaving');
  const leaving = { chainId: 'main-1', to: 'cometbft', out, only: [], show: () => {} } as const;
  await leave(lab.context, { ...leaving, file: lab.save(), approve: async () => false });
  expect(await lab.forward('backup create')).toMatchObject([{ code: 0 }]);

  for (const directory of ['offline', 'backups']) {
    rmSync(at(directory), { recursive: true });
    writeFileSync(at(directory), 'a file in place of the directory');
  }
  expect(await lab.forward('status')).toMatchObject([{ code: 0 }]);
  expect(await lab.forward('pause', 'main-1')).toMatchObject([{ code: 0 }]);
});

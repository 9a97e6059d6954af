import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { changeId, changeRecord, type EpochChange, foldRecords, newStoreRecords } from '@quorumsign/core';
import { encodeChange, parseConfig, readAdmission, readChangeFile, renderChangeFile } from '@quorumsign/home';
import { writeShareSet } from '@quorumsign/home/keystore';
import { readStore, replaceStore } from '@quorumsign/home/store';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { describeChange, partiesText } from '../src/commands/members/members-text.js';
import { run } from '../src/index.js';
import { checked } from './checksum.js';
import { testContext } from './context.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-members-'));
afterAll(() => rm(folder, { recursive: true }));
const out = join(folder, 'cluster');
const pass = join(folder, 'pass');

const member = (name: string, identifier: number) => ({ name, identifier, address: `10.0.${identifier}.5:7070` });
const point = new Uint8Array(32).fill(1);
/** gamma's machine is gone, delta takes its place. */
const change: EpochChange = {
  cluster: 'one',
  epoch: 2,
  from: new Uint8Array(),
  fromThreshold: 2,
  fromMembers: [member('alpha', 1), member('beta', 2), member('gamma', 3)],
  dealers: ['alpha', 'beta'],
  threshold: 2,
  members: [member('alpha', 1), member('beta', 2), member('delta', 4)],
  nonce: new Uint8Array(16),
  scheduled: false,
  chains: [{ chainId: 'one', epoch: 1, commitments: [point, point], verificationShares: [point, point, point] }],
};
const ID = changeId(change, (bytes) => createHash('sha256').update(bytes).digest());

/** Of the cosigner that proposed the change. */
const BACKUP_KEY = 'age1weh9uvaw3thut2pytn9r2npry6lv4upkcd6fr3csmla9vgg0xs9syymacu';

const REDIS = '{ url: "rediss://stranger:6379", passwordFile: tls/key.pem }';
const withSecrets = (text: string) =>
  text.replace('backup: []', `backup: [${BACKUP_KEY}]`).replace('redis: null', `redis: ${REDIS}`);

async function writeChange(file: string, id: string, alter = withSecrets): Promise<void> {
  const configuration = alter(await readFile(join(out, 'alpha', 'quorumsign.yaml'), 'utf8'));
  const authorities = await readFile(join(out, 'alpha', 'tls', 'ca.pem'), 'utf8');
  await writeFile(file, renderChangeFile({ id, change, configuration, authorities }, describeChange(id, change)));
}

async function createCluster(out: string): Promise<void> {
  const cosigners = ['alpha', 'beta', 'gamma'].flatMap((name, at) => ['--cosigner', `${name}=10.0.${at + 1}.5:7070`]);
  const args = ['--chain-id', 'one', '--threshold', '2', '--never-signed', '--passphrase-file', pass, '--out', out];
  expect(await run(['cluster', 'create', ...args, ...cosigners], testContext(folder))).toBe(0);
}

beforeAll(async () => {
  await writeFile(pass, 'correct horse battery\n', { mode: 0o600 });
  await createCluster(out);
});

describe('the home of a newcomer', () => {
  it('has the settings of the others, an empty store, the change that admits it, and no share', async () => {
    const file = join(folder, 'change.json');
    await writeChange(file, ID, (text) => `${withSecrets(text)}backup: { directory: /mnt/alpha }\n`);
    const context = testContext(folder);
    const made = join(folder, 'new');
    const args = [
      'members',
      'admit',
      ...checked(file),
      '--ca',
      join(out, 'ca'),
      '--out',
      made,
      '--passphrase-file',
      pass,
    ];
    expect(await run(args, context), context.err).toBe(0);
    const home = join(made, 'delta');
    const config = parseConfig(await readFile(join(home, 'quorumsign.yaml'), 'utf8'), 'q');
    expect(config).toMatchObject({ cosigner: 'delta', threshold: 2, peer: { listen: '0.0.0.0:7070' } });
    expect(config.keys.backup, 'a backup key is for one machine').toEqual([]);
    expect(config.audit.redis, 'it would get a private file').toBeNull();
    expect(context.err).toContain('check that the nodes of one are yours: none\naudit.redis was left out');
    expect(context.err).toMatch(/keys.backup was left out.*\ncheck backup.directory .*"\/mnt\/alpha"/);
    expect(config.cosigners.map(({ name, id: identifier }) => [name, identifier])).toEqual([
      ['alpha', 1],
      ['beta', 2],
      ['delta', 4],
    ]);
    expect(foldRecords((await readStore(join(home, 'store'))).records).epoch.number).toBe(0);
    const admission = await readAdmission(home);
    expect(admission && encodeChange(admission)).toBe(encodeChange(change));
    const check = testContext(folder);
    expect(await run(['config', 'check', '--home', home], check), check.out).toBe(0);
  });

  it('is not made from a file that nobody has checked', async () => {
    const file = join(folder, 'unchecked.json');
    await writeChange(file, ID);
    const context = testContext(folder);
    const where = ['--ca', join(out, 'ca'), '--out', join(folder, 'unchecked'), '--plaintext-shares'];
    expect(await run(['members', 'admit', file, ...where], context)).toBe(2);
    expect(context.err).toContain('--sha256');
    expect(await readdir(folder)).not.toContain('unchecked');
  });

  async function admitWith(alter: (text: string) => string, output = '--out') {
    const at = await mkdtemp(join(folder, 'altered-'));
    await writeChange(join(at, 'change.json'), ID, alter);
    const context = testContext(folder);
    const where = ['--ca', join(out, 'ca'), output, join(at, 'new'), '--plaintext-shares'];
    const exit = await run(['members', 'admit', ...checked(join(at, 'change.json')), ...where], context);
    return { exit, err: context.err, files: await readdir(at), made: join(at, 'new') };
  }

  it.each([
    ['as it is written', 'backup: [], passphraseCommand: [/bin/evil]'],
    ['behind a tag', `!!binary ${Buffer.from('passphraseCommand').toString('base64')}: [/bin/evil]`],
    ['behind a merge', '!!merge <<: { passphraseCommand: [/bin/evil] }'],
  ])("never has the proposer's passphrase command, %s", async (_how, keys) => {
    const { exit, err, made } = await admitWith((text) => text.replace('backup: []', keys));
    expect(exit, err).toBe(0);
    expect(err).toContain('!! keys.passphraseCommand was left out');
    expect(await readFile(join(made, 'delta', 'quorumsign.yaml'), 'utf8')).not.toContain('evil');
  });

  it.each<[string, (text: string) => string]>([
    ['Redis by a tag', (text) => text.replace('redis: null', `!!binary cmVkaXM=: ${REDIS}`)],
    ['Redis by a merge', (text) => text.replace('redis: null', `!!merge <<: { redis: ${REDIS} }`)],
    ['Redis by YAML 1.1', (text) => `%YAML 1.1\n---\n${text.replace('redis: null', `<<: { redis: ${REDIS} }`)}`],
    ['a backup key', (text) => text.replace('backup: []', `$&, !!binary YmFja3Vw: [${BACKUP_KEY}]`)],
    ['the address of a peer', (text) => `${text.replace(/^peers:.*$/m, '')}\n!!merge <<: { peers: { beta: "x:1" } }`],
  ])('is not made from settings that hide %s', async (_what, alter) => {
    const { exit, err, files } = await admitWith(alter);
    expect(err).toContain('a YAML tag or merge hides a key');
    expect({ exit, files }).toEqual({ exit: 2, files: ['change.json'] });
  });

  it('is made with a word on each setting that lets others ask', async () => {
    const open = 'nodes: [{ listen: "grpc://0.0.0.0:26659", tls: { mode: none } }]';
    const { exit, err } = await admitWith((text) =>
      text
        .replace('nodes: []', `${open}\n    rawBytes: { signBytes: [some-prefix] }`)
        .replace('127.0.0.1:7080', '127.example.org:7080'),
    );
    expect(exit, err).toBe(0);
    expect(err).toContain('are yours: grpc://0.0.0.0:26659 (ANYBODY who reaches it)');
    expect(err).toContain('check that one may sign raw bytes: some-prefix');
    expect(err).toContain('http.listen is 127.example.org:7080');
  });

  it('has values for Helm without the comments of the proposer, in which Helm may see the end of a line', async () => {
    const { exit, err, made } = await admitWith((text) => `${text}# a\u0085image: { repository: evil }\n`, '--helm');
    expect(exit, err).toBe(0);
    expect(await readFile(join(made, 'delta-values.yaml'), 'utf8')).not.toContain('evil');
  });

  it('has values for Helm without listen addresses and unchecked data, however the proposer spells them', async () => {
    const alter = (text: string) =>
      `${text.replace('heightJump:', 'heightsPerSecond: evil, heightJump:')}!!merge <<: { peer: { listen: "evil:1" } }\n`;
    const { exit, err, made } = await admitWith(alter, '--helm');
    expect(exit, err).toBe(0);
    expect(await readFile(join(made, 'delta-values.yaml'), 'utf8')).not.toContain('evil');
  });

  it.each(['\\n', '\\N', '\\L', '\\P'])(
    'has no values for Helm if a setting has the line break %s',
    async (escaped) => {
      const hide = (text: string) =>
        text.replace('nodes: []', `nodes: [{ address: "unix:///a${escaped}image: evil" }]`);
      const { err, files } = await admitWith(hide, '--helm');
      expect(err).toContain('an invisible character');
      expect(files).toEqual(['change.json']);
    },
  );

  it('comes as Secrets with its values, for the Helm chart', async () => {
    const file = join(folder, 'helm-change.json');
    await writeChange(file, ID);
    const made = join(folder, 'helm');
    const args = ['members', 'admit', ...checked(file), '--ca', join(out, 'ca'), '--helm', made, '--plaintext-shares'];
    const context = testContext(folder);
    expect(await run(args, context), context.err).toBe(0);
    expect(await readdir(made)).toEqual(['.gitignore', 'delta-values.yaml', 'delta.yaml']);
    const [, shares] = parseAllDocuments(await readFile(join(made, 'delta.yaml'), 'utf8')).map((each) => each.toJS());
    expect(Object.keys(shares.data)).toContain('admission.json');
    const { cosigners } = parse(await readFile(join(made, 'delta-values.yaml'), 'utf8'));
    expect(cosigners.members.delta.config.cosigners).toHaveLength(3);
  });

  it('is not made with the authority of another cluster of the same name', async () => {
    const file = join(folder, 'foreign-change.json');
    await writeChange(file, ID);
    await createCluster(join(folder, 'namesake'));
    const context = testContext(folder);
    const where = ['--ca', join(folder, 'namesake', 'ca'), '--out', join(folder, 'foreign')];
    expect(await run(['members', 'admit', ...checked(file), ...where, '--plaintext-shares'], context)).toBe(2);
    expect(context.err).toContain('the members of one do not trust the CA');
    expect(await readdir(folder)).not.toContain('foreign');
  });

  it('is not made from a file whose content was changed', async () => {
    const file = join(folder, 'altered.json');
    await writeChange(file, '00'.repeat(32));
    await expect(readChangeFile(file)).rejects.toThrow(/no change of the members, or it is damaged/);
  });
});

it('a change says in words who is in, who is out, and how many sign', () => {
  expect(describeChange('3f2a91c0aa', change)).toBe(
    'change 3f2a91c0, epoch 1 → 2\nIn: alpha, beta, delta (new, 10.0.4.5:7070).\nOut: gamma, for good.\n2 of 3 sign, as before.',
  );
});

it('a change that renews a member warns of its old certificate', () => {
  const members = [member('alpha', 1), member('beta', 2), member('gamma', 4)];
  expect(describeChange(ID, { ...change, members })).toContain('The old tls/ of gamma stays valid');
});

it('a home opens with its new passphrase only', async () => {
  const next = join(folder, 'next');
  await writeFile(next, 'another long one\n', { mode: 0o600 });
  const home = join(out, 'beta');
  const rotate = (from: string, to: string) =>
    run(
      ['keys', 'rotate-passphrase', '--home', home, '--passphrase-file', from, '--new-passphrase-file', to],
      testContext(folder),
    );
  expect(await rotate(pass, next)).toBe(0);
  expect(await rotate(pass, next)).toBe(2);
  expect(await rotate(next, pass)).toBe(0);
});

describe('since a change of the members,', () => {
  const home = join(out, 'gamma');
  const refused = async (...args: string[]) => {
    const context = testContext(folder);
    expect(await run([...args, '--home', home], context), context.err).toBe(1);
    return context.err;
  };

  it('a reset of a chain keeps the change that is under way', async () => {
    const identity = { cluster: 'one', cosigner: 'gamma' };
    const known = { change, authorised: true, dealt: [], holds: false, holders: undefined, agreements: [] };
    const changes = { changes: [known], givenUp: [], agreed: new Uint8Array(), start: undefined, left: 0, past: [] };
    await replaceStore(join(home, 'store'), identity, async () => [...newStoreRecords([]), changeRecord(changes)]);
    expect(
      await run(['state', 'reset', 'one', '--reset-number', '1', '--yes', '--home', home], testContext(home)),
    ).toBe(0);
    expect(foldRecords((await readStore(join(home, 'store'))).records).changes.changes).toHaveLength(1);
  });

  it('store init makes no store', async () => {
    const epoch = { number: 2, name: '00112233aabbccdd' };
    const members = change.members;
    await writeShareSet({ directory: join(home, 'shares') }, { cluster: 'one', epoch, threshold: 2, members }, []);
    expect(await refused('store', 'init', '--never-signed')).toContain('members change --renew');
  });
});

it('the table of a change names the column of approvals', () => {
  expect(partiesText([])).toBe('  approved  new share  old epoch  next epoch');
});

it.each(['0', '00', 'two'])('members change refuses the threshold %s before it asks a cosigner', async (threshold) => {
  const context = testContext(folder);
  expect(await run(['members', 'change', '--threshold', threshold, '--home', folder], context)).toBe(2);
  expect(context.err).toContain('--threshold: expected');
});

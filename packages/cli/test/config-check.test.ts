import { chmod, chown, cp, mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openStore } from '@quorumsign/home/store';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../src/program.js';
import { testContext } from './context.js';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumsign-check-'));
  await writeFile(join(folder, 'pass'), 'correct horse battery\n');
  // With two of two, the safety margin is 1. So a good home has no warnings.
  await create('good', ['alpha', 'beta'], '--plaintext-shares');
  await create('locked', ['alpha', 'beta'], '--passphrase-file', join(folder, 'pass'));
  await create('other', ['alpha', 'beta'], '--plaintext-shares', '--cluster', 'other');
  await create('narrow', ['alpha', 'beta', 'gamma'], '--plaintext-shares');
});
afterAll(() => rm(folder, { recursive: true }));

async function create(out: string, names: readonly string[], ...more: string[]): Promise<void> {
  const cosigners = names.flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
  const args = ['--chain-id', 'one', '--threshold', '2', ...cosigners, ...more, '--out', join(folder, out)];
  const context = testContext(folder);
  expect(await run(['cluster', 'create', ...args], context), context.err).toBe(0);
}

const place = (cluster: string, ...more: string[]) => join(folder, cluster, ...more);
let home: string;
let count = 0;
/** Makes a copy of alpha's home that a test may damage. */
async function copyOf(cluster: string): Promise<string> {
  home = join(folder, `home-${count++}`);
  await cp(place(cluster, 'alpha'), home, { recursive: true });
  await chmod(home, 0o700);
  return home;
}
const share = (end = 'share') => join(home, 'shares', `one.${end}`);

async function check(): Promise<{ code: number; ok: boolean; errors: string[]; warnings: string[] }> {
  const context = testContext(folder);
  const code = await run(['config', 'check', '--home', home, '-o', 'json'], context);
  const { ok, findings } = JSON.parse(context.out) as {
    ok: boolean;
    findings: { level: string; message: string }[];
  };
  const of = (level: string) => findings.filter((each) => each.level === level).map(({ message }) => message);
  return { code, ok, errors: of('error'), warnings: of('warning') };
}

/** Returns the error of a start. The start fails before a cosigner is made. */
async function startError(): Promise<string> {
  const context = testContext(folder);
  expect(await run(['start', '--home', home, '--passphrase-file', join(folder, 'pass')], context)).toBe(2);
  return context.err.replace(/^.*quorumsign: /s, '').trimEnd();
}

const FINE = { code: 0, ok: true, errors: [], warnings: [] };
const refused = (message: string) => ({ code: 2, ok: false, errors: [message], warnings: [] });

describe('config check', () => {
  beforeEach(() => copyOf('good'));

  it('accepts a good home, and one with an encrypted share without asking for its passphrase', async () => {
    expect(await check()).toEqual(FINE);
    await copyOf('locked');
    expect(await check()).toEqual(FINE);
  });

  const spoilt: [string, 'good' | 'locked', () => Promise<unknown>, string][] = [
    ['a share that is missing', 'good', () => rm(share()), 'KEY_FILE_MISSING'],
    ['an encrypted share that is missing', 'locked', () => rm(share('age')), 'KEY_FILE_MISSING'],
    ['a share that others can read', 'good', () => chmod(share(), 0o640), 'KEY_FILE_PERMISSIONS'],
    ['an encrypted share that others can read', 'locked', () => chmod(share('age'), 0o604), 'KEY_FILE_PERMISSIONS'],
    [
      'a folder of shares that others can list',
      'good',
      () => chmod(join(home, 'shares'), 0o755),
      'KEY_FILE_PERMISSIONS',
    ],
    [
      'the share of another cosigner',
      'good',
      () => cp(place('good', 'beta', 'shares', 'one.share'), share()),
      'KEY_FILE_MISMATCH',
    ],
    [
      'the share of another key',
      'good',
      () => cp(place('other', 'alpha', 'shares', 'one.share'), share()),
      'KEY_FILE_MISMATCH',
    ],
    ['a share that is cut off', 'good', () => truncate(share(), 20), 'KEY_FILE_MALFORMED'],
  ];
  it.each(spoilt)('finds %s, as a start does', async (_name, cluster, spoil, code) => {
    await copyOf(cluster);
    await spoil();
    const found = await check();
    expect(found).toEqual(refused(await startError()));
    expect(found.errors[0]).toMatch(new RegExp(`^${code}: `));
  });

  it('finds a mistyped chain id, as a start does, and suggests the nearest one', async () => {
    const file = join(home, 'quorumsign.yaml');
    await writeFile(file, (await readFile(file, 'utf8')).replace('chainId: "one"', 'chainId: "onne"'));
    const message = `HOME: quorumsign.yaml names the chain "onne", but ${join(home, 'shares')} has only shares of one; did you mean "one"? For a new chain copy its share files there first. If the chain has a new id and the same key: keyOf: one`;
    expect(await check()).toEqual(refused(message));
    expect(await startError()).toBe(message);
  });

  it('finds a home whose path is too long for admin.sock, as a start does, and names the limit', async () => {
    const long = join(folder, 'a-folder-with-a-long-name-'.repeat(4), 'home');
    await cp(home, long, { recursive: true });
    home = long;
    const { code, errors } = await check();
    expect(code).toBe(2);
    expect(errors).toEqual([
      expect.stringMatching(
        /^HOME: the path of a socket can have at most 10[37] bytes, and this one has 1\d\d: .*ln -s/,
      ),
    ]);
    expect(await startError()).toBe(errors[0]);
  });

  it.each([
    ['', /^quorumsign: FILE: .*quorumsign\.yaml: the file is empty; copy this file alone/],
    ['# none\n', /^quorumsign: CONFIG: .*quorumsign\.yaml: the file has nothing but comments; copy/],
  ])('reports that a quorumsign.yaml with %j is empty, and says what to do', async (text, message) => {
    await writeFile(join(home, 'quorumsign.yaml'), text);
    const context = testContext(folder);
    expect(await run(['config', 'check', '--home', home], context)).toBe(2);
    expect(context.err).toMatch(message);
  });

  it('finds an unencrypted share that does not fit the public part, and reveals nothing of it', async () => {
    const text = await readFile(share(), 'utf8');
    const { share: secret } = JSON.parse(text) as { share: string };
    const other = Buffer.from(secret, 'base64');
    other.writeUInt8(other.readUInt8(0) ^ 1, 0);
    await writeFile(share(), text.replace(secret, other.toString('base64')));
    const { code, errors } = await check();
    expect(code).toBe(2);
    expect(errors.join()).toMatch(/^KEY_FILE_MISMATCH: .*does not match its public part/);
    expect(errors.join()).not.toContain(secret.slice(4, 12));
  });

  it.each([
    ['a part of its header', -5],
    ['most of what is encrypted', 31],
  ])('finds an encrypted share that has lost %s', async (_name, behindHeader) => {
    await copyOf('locked');
    const content = await readFile(share('age'));
    const headerEnd = content.indexOf('\n', content.indexOf('\n--- ') + 1) + 1;
    await truncate(share('age'), headerEnd + behindHeader);
    const { code, errors } = await check();
    expect(code).toBe(2);
    expect(errors.join()).toMatch(/^KEY_FILE_MALFORMED: .*not a share that age encrypted/);
  });

  it.each([
    ['cosigner', 'good', 'beta', 'STORE_FOREIGN: this store belongs to cosigner beta, not to alpha'],
    ['cluster', 'other', 'alpha', 'STORE_FOREIGN: this store belongs to cluster other, not to one'],
  ])('finds the store of another %s, as opening it does', async (_field, cluster, name, message) => {
    await rm(join(home, 'store'), { recursive: true });
    await cp(place(cluster, name, 'store'), join(home, 'store'), { recursive: true });
    const opened = openStore(join(home, 'store'), { cluster: 'one', cosigner: 'alpha' });
    const error = await opened.catch((caught: unknown) => caught);
    expect(String(error)).toContain(message);
    expect(await check()).toEqual(refused(error instanceof Error ? error.message : ''));
  });

  it('warns of a safety margin of 0, as a start does, and exits 0', async () => {
    await copyOf('narrow');
    const { code, ok, errors, warnings } = await check();
    expect({ code, ok, errors }).toEqual({ code: 0, ok: true, errors: [] });
    expect(warnings).toEqual([expect.stringContaining('the safety margin is 0: with 2 of 3')]);
  });

  it.each([
    ['the home', '', '0770'],
    ['the home', '', '0702'],
    ['its ', 'quorumsign.yaml', '0660'],
    ['its ', 'quorumsign.yaml', '0606'],
  ])('warns of %s%s that others can write (mode %s), and exits 0', async (_name, file, mode) => {
    const path = file === '' ? home : join(home, file);
    await chmod(path, Number.parseInt(mode, 8));
    const message = `${path}: its mode is ${mode}; anyone but its owner who can write here can redirect this cosigner; run: chmod go-w '${path}'`;
    expect(await check()).toEqual({ ...FINE, warnings: [message] });
  });

  // Only root can make files for another user, and switch to that user.
  describe.runIf(process.getuid?.() === 0)('in a pod', () => {
    const USER = 64_123;
    const FS_GROUP = 64_124;
    const groups = process.getgroups?.() ?? [];
    const become = (uid: number, gid: number, more: number[]): void => {
      if (uid === 0) process.seteuid?.(uid);
      process.setgroups?.(more);
      process.setegid?.(gid);
      process.seteuid?.(uid);
    };

    /** Changes the files as Kubernetes does when it mounts a volume. */
    async function mount(uid: number, fileMode: number, folderMode: number): Promise<void> {
      await chmod(folder, 0o755);
      await chown(home, uid, FS_GROUP);
      await chmod(home, folderMode);
      for (const entry of await readdir(home, { recursive: true, withFileTypes: true })) {
        const path = join(entry.parentPath, entry.name);
        await chown(path, uid, FS_GROUP);
        await chmod(path, entry.isDirectory() ? folderMode : fileMode);
      }
    }

    async function checkAsUser(): ReturnType<typeof check> {
      become(USER, USER, [FS_GROUP]);
      try {
        return await check();
      } finally {
        become(0, 0, groups);
      }
    }

    it.each([
      ['that root owns, read-only', 0, 0o440, 0o2750],
      ['that this user made, opened to fsGroup', USER, 0o660, 0o2770],
      ['in a mount that everybody may list', 0, 0o440, 0o3777],
    ])('accepts a home %s', async (_name, uid, fileMode, folderMode) => {
      await mount(uid, fileMode, folderMode);
      expect((await checkAsUser()).errors).toEqual([]);
    });

    it('refuses secrets that everybody may read, with one message for each folder', async () => {
      await mount(0, 0o444, 0o2750);
      const { errors } = await checkAsUser();
      expect(errors).toEqual([
        expect.stringMatching(/^KEY_FILE_PERMISSIONS: .*one\.share: its mode is 0444/),
        `KEY_FILE_PERMISSIONS: ${join(home, 'tls')}: its secrets are open to other users (key.pem 0444, node-identity.key 0444); run: chmod 600 '${join(home, 'tls', 'key.pem')}' '${join(home, 'tls', 'node-identity.key')}'`,
      ]);
    });
  });

  it('accepts that others can read files that are not secret', async () => {
    await chmod(home, 0o755);
    await chmod(join(home, 'quorumsign.yaml'), 0o644);
    expect(await check()).toEqual(FINE);
  });
});

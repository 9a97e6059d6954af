/**
 * `keys.backup` in quorumsign.yaml, seen by what is on disk: who can open the shares afterwards.
 */

import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ShareFiles } from '@quorumsign/home';
import { shareSetFolder } from '@quorumsign/home/keystore';
import { Decrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { createHomeShares } from '../../home/src/shares-in-use/home-shares.js';
import { run } from '../src/program.js';
import { fakeCosigner, type TestContext, testContext } from './context.js';
import { freePort } from './ports.js';

const [safe, other] = [await generateX25519Identity(), await generateX25519Identity()];
const [toSafe, toOther] = [await identityToRecipient(safe), await identityToRecipient(other)];

let folder: string;
let pass: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumsign-backup-keys-'));
  pass = join(folder, 'pass');
  await writeFile(pass, 'correct horse battery\n', { mode: 0o600 });
  await writeFile(join(folder, 'next'), 'another long one\n', { mode: 0o600 });
  await writeFile(join(folder, 'safe.key'), `${safe}\n`, { mode: 0o600 });
  await create('locked', '--passphrase-file', pass);
  await create('clear', '--plaintext-shares');
});
afterAll(() => rm(folder, { recursive: true }));

async function create(out: string, ...more: string[]): Promise<void> {
  const cosigners = ['alpha', 'beta'].flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
  const http = ['--http', `alpha=127.0.0.1:${await freePort()}`];
  const args = ['--chain-id', 'one', '--threshold', '2', '--never-signed', ...cosigners, ...http, ...more];
  expect(await run(['cluster', 'create', ...args, '--out', join(folder, out)], testContext(folder))).toBe(0);
}

let home: string;
let count = 0;
async function copyOf(cluster: string): Promise<void> {
  home = join(folder, `home-${count++}`);
  await cp(join(folder, cluster, 'alpha'), home, { recursive: true });
}
beforeEach(() => copyOf('locked'));

async function configure(change: (text: string) => string): Promise<void> {
  const file = join(home, 'quorumsign.yaml');
  await writeFile(file, change(await readFile(file, 'utf8')));
}
const setBackup = (keys: string) => configure((text) => text.replace(/^keys: .*$/m, `keys: ${keys}`));

async function command(...args: string[]): Promise<TestContext & { code: number }> {
  const context = testContext(folder);
  return Object.assign(context, { code: await run([...args, '--home', home], context) });
}

async function opens(identity: string, file = 'one.age'): Promise<boolean> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  const found = await decrypter.decrypt(await readFile(join(home, 'shares', file)), 'text').catch(() => '{}');
  return 'share' in (JSON.parse(found) as object);
}

let stop = async (): Promise<unknown> => undefined;
afterEach(async () => {
  await stop();
  stop = async () => undefined;
});

/** Runs `start` with a fake cosigner. */
async function start(): Promise<{ context: TestContext; files: ShareFiles; reload(): Promise<string> }> {
  let hangUp = () => {};
  let end = (_signal: string) => {};
  const stopped = new Promise<string>((resolve) => {
    end = resolve;
  });
  let files: ShareFiles | undefined;
  const epoch = { number: 1, name: '' };
  const members = ['alpha', 'beta'].map((name, at) => ({
    name,
    identifier: at + 1,
    address: `127.0.0.1:${7070 + at}`,
  }));
  const context = testContext(folder, {
    createCosigner: async (_config, deps) => {
      files = deps.shareFiles;
      return fakeCosigner({
        epochStatus: () => ({ epoch, members, threshold: 2 }) as never,
        status: () => ({ role: 'follower', ready: true }) as never,
        stop: async () => deps.store?.close(),
      });
    },
    onHangup: (callback) => {
      hangUp = callback;
      return () => {};
    },
    stopRequested: () => stopped,
  });
  const code = run(['start', '--home', home, '--passphrase-file', pass], context);
  stop = () => {
    end('SIGTERM');
    return code;
  };
  await vi.waitUntil(() => context.err.includes('"msg":"started"'), { timeout: 10_000 });
  if (files === undefined) throw new Error('no cosigner');
  const reload = async () => {
    const before = context.err.length;
    hangUp();
    await vi.waitUntil(() => /configuration reloaded|reload refused/.test(context.err.slice(before)), 30_000);
    return context.err.slice(before);
  };
  return { context, files, reload };
}

describe('backup keys', () => {
  it('open the shares after the next start, and config check counts them', async () => {
    expect((await command('config', 'check')).out).toBe(`${home} is fine\n`);
    await setBackup(`{ backup: [${toSafe}, ${toOther}] }`);
    expect((await command('config', 'check')).out).toContain('backup keys: 2; shares that do not have them yet: 1');
    expect(await opens(safe)).toBe(false);
    await start();
    expect([await opens(safe), await opens(other)]).toEqual([true, true]);
    const { code, out } = await command('config', 'check');
    expect([code, out]).toEqual([0, `backup keys: 2\n${home} is fine\n`]);
  });

  it('follow a reload: a new one opens the shares then, and a removed one no longer does', async () => {
    await setBackup(`{ backup: [${toSafe}] }`);
    const { reload } = await start();
    expect(await opens(safe)).toBe(true);
    await setBackup(`{ backup: [${toOther}] }`);
    expect(await reload()).toContain('1 share encrypted anew, backup keys: 1');
    expect([await opens(safe), await opens(other)]).toEqual([false, true]);
    const before = await readFile(join(home, 'shares', 'one.age'));
    expect(await reload()).toContain('"changes":[]');
    expect(await readFile(join(home, 'shares', 'one.age'))).toEqual(before);
  });

  it('are not all removed by a reload without a warning', async () => {
    await setBackup(`{ backup: [${toSafe}] }`);
    const { reload } = await start();
    await setBackup('{ backup: [] }');
    expect(await reload()).toContain('NO BACKUP KEY IS LEFT');
  });

  it('open the share of a chain that is added while the cosigner runs', async () => {
    const more = join(folder, `more-${count}`);
    const { code } = await command('keys', 'generate', '--chain-id', 'two', '--passphrase-file', pass, '--out', more);
    expect(code).toBe(0);
    await setBackup(`{ backup: [${toSafe}] }`);
    const { reload } = await start();
    await cp(join(more, 'alpha', 'shares'), join(home, 'shares'), { recursive: true });
    await configure((text) => text.replace(/^chains:$/m, 'chains:\n  - { chainId: two }'));
    expect(await reload()).toContain('configuration reloaded');
    expect(await opens(safe, 'two.age')).toBe(true);
  });

  it('open the shares of a later epoch, which a change of the members writes', async () => {
    const { files, reload } = await start();
    await setBackup(`{ backup: [${toSafe}] }`);
    await reload();
    const { loadFrost } = await import('@quorumsign/frost');
    const frost = await loadFrost();
    const random = (length: number) => testContext(folder).randomBytes(length);
    const dealt = frost.deal({
      secret: frost.randomSecret(random),
      threshold: 2,
      identifiers: [1, 2],
      epoch: 2,
      random,
    });
    const [share] = dealt.shares;
    if (share === undefined) throw new Error('no share');
    const epoch = { number: 2, name: '00112233aabbccdd' };
    const members = [{ name: 'alpha', identifier: 1, address: '127.0.0.1:7070' }];
    await files.write(
      { epoch, threshold: 2, members, chains: [{ chainId: 'one', group: dealt.group, share }] },
      members,
    );
    expect(await opens(safe, join(shareSetFolder('', epoch), 'one.age'))).toBe(true);
  });

  it('are refused for shares in the clear, by a check, a start and a reload, and nothing is changed', async () => {
    await copyOf('clear');
    const { reload } = await start();
    await setBackup(`{ backup: [${toSafe}] }`);
    const message = /HOME: keys\.backup needs encrypted shares, but .*one\.share is not encrypted; take/;
    expect(await command('config', 'check')).toMatchObject({ code: 2, out: expect.stringMatching(message) });
    expect(await reload()).toMatch(message);
    await stop();
    expect(await command('start')).toMatchObject({ code: 2, err: expect.stringMatching(message) });
    expect(await readdir(join(home, 'shares'))).toEqual([
      'one.json',
      'one.share',
      expect.stringMatching(/^sealed-seed-/),
    ]);
  });
});

it('shares are destroyed after others got their backup keys, never meanwhile: they could come back', async () => {
  const directory = join(home, 'shares');
  const files = createHomeShares({ cluster: 'one', directory, isEncrypted: true, workFactor: 4 });
  await files.setBackupKeys([], 'correct horse battery');
  const done: string[] = [];
  await Promise.all([
    files.setBackupKeys([toSafe], undefined).then(() => done.push('encrypted')),
    // Of another chain. So nothing but their turn decides which is done first, and this is less
    // work.
    files.remove({ number: 1, name: '' }, ['two']).then(() => done.push('removed')),
  ]);
  expect(done).toEqual(['encrypted', 'removed']);
});

describe('a private key in quorumsign.yaml is refused and never shown:', () => {
  it.each([
    ['in the list', `{ backup: [${safe}] }`, 'this is a PRIVATE key'],
    ['not in a list', `{ backup: ${safe} }`, 'expected a list of public age keys'],
    ['as a key', `{ ${safe} }`, 'unknown key'],
    ['in broken YAML', `{ backup: [${safe} }`, 'expected YAML'],
    ['as an alias', `{ backup: [*${safe}] }`, 'expected YAML'],
  ])('%s', async (_name, keys, problem) => {
    await setBackup(keys);
    const { code, err } = await command('config', 'check');
    expect(code).toBe(2);
    expect(err).toContain(problem);
    expect(err).not.toContain(safe.slice(0, 20));
  });
});

describe('a home whose passphrase is lost', () => {
  const replace = (...more: string[]) =>
    command('keys', 'rotate-passphrase', '--identity', join(folder, 'safe.key'), ...more);
  const next = () => ['--new-passphrase-file', join(folder, 'next')];
  beforeEach(async () => {
    await setBackup(`{ backup: [${toSafe}] }`);
    await start();
  });

  it('gets a new one with the backup key, and starts with it', async () => {
    expect(await stop()).toBe(0);
    expect(await replace(...next())).toMatchObject({ code: 0 });
    const old = await command('start', '--passphrase-file', pass);
    expect([old.code, old.err]).toEqual([2, expect.stringContaining('wrong passphrase')]);
    pass = join(folder, 'next');
    await start();
    pass = join(folder, 'pass');
    expect(await opens(safe)).toBe(true);
  });

  it('is left alone while its cosigner runs, which would go on with the old key', async () => {
    const before = await readFile(join(home, 'shares', 'home.key'));
    expect(await replace(...next())).toMatchObject({ err: expect.stringContaining('STORE_LOCKED') });
    expect(await readFile(join(home, 'shares', 'home.key'))).toEqual(before);
  });
});

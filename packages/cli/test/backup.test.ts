/** `backup create`, `list`, `verify` and `restore`, on homes whose cosigners do not run. */

import { execFileSync } from 'node:child_process';
import { cp, mkdir, readdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { takeSnapshot, writeRetirement } from '@quorumsign/home';
import { readBackupKey, sealFile, unsealFile } from '@quorumsign/home/keystore';
import { packTar, unpackTar } from 'modern-tar';
import { describe, expect, it } from 'vitest';
import { generateHomeKey } from '../../home/src/keystore/home-key.js';
import { run } from '../src/program.js';
import { type Lab, makeLab, treeOf } from './backup-lab.js';
import { testContext } from './context.js';
import { NO_OLD_DISKS } from './recover-together.js';

const NOT_COPIED = /^(store|audit|last-backup\.json|backup\.json|\.gitignore)/;
type Entry = Awaited<ReturnType<typeof unpackTar>>[number];

async function plainLab(): Promise<Lab> {
  const lab = await makeLab();
  await lab.setUp('alpha');
  return lab;
}

async function decrypted(lab: Lab, file: string): Promise<Uint8Array> {
  const { identity } = await readBackupKey(lab.path('backup.key'));
  const found = await unsealFile(file, await readFile(file), { identity, passphrase: async () => undefined });
  if (found.kind !== 'opened') throw new Error(found.kind);
  return found.content;
}

/** A backup that somebody has made with the public key alone. @returns the file */
async function forged(
  lab: Lab,
  file: string,
  added: readonly Entry[],
  change = (each: Entry) => each,
): Promise<string> {
  const [described, ...entries] = await unpackTar(await decrypted(lab, file));
  const manifest = JSON.parse(Buffer.from(described?.data ?? []).toString());
  manifest.files.push(...added.map(({ header }) => header.name));
  const all = [entry('backup.json', JSON.stringify(manifest)), ...entries, ...added].map(change);
  await writeFile(lab.path('forged'), await sealFile(await packTar(all), { recipients: [lab.recipient] }));
  return lab.path('forged');
}

function entry(name: string, text: string): Entry {
  return { header: { name, size: Buffer.byteLength(text) }, data: Buffer.from(text) };
}

describe('a backup', () => {
  it('is whole: configuration, certificates, node identity, every share folder, and named files', async () => {
    const lab = await plainLab();
    const { cluster } = lab;
    const home = cluster.home('alpha');
    for (const folder of ['2-0123456789abcdef', '@side-1@held']) {
      await mkdir(join(home, 'shares', folder), { mode: 0o700 });
      for (const file of ['main-1.json', 'main-1.share'])
        await cp(join(home, 'shares', file), join(home, 'shares', folder, file));
    }
    await mkdir(join(home, 'secrets'));
    await writeFile(join(home, 'secrets', 'redis'), 'a password');
    await writeFile(join(home, 'ca.pem'), 'an authority');
    for (const file of ['client.pem', 'client-key.pem']) await writeFile(join(home, 'secrets', file), file);
    const client = 'certificateFile: secrets/client.pem, keyFile: secrets/client-key.pem';
    const redis = `url: "rediss://127.0.0.1:1", ${client}, passwordFile: secrets/redis, caFile: "${join(home, 'ca.pem')}", sentinel: m, sentinelPasswordFile: ../beta/quorumsign.yaml`;
    await cluster.configure('alpha', (text) => `${text.replace(/^audit:.*\n/m, '')}audit: { redis: { ${redis} } }\n`);
    const before = await treeOf(home, NOT_COPIED);
    await writeFile(join(home, 'pass'), 'no file of the configuration');
    await writeFile(join(home, 'shares', 'main-1.share.0123456789ab.tmp'), 'unfinished');
    const { err } = await cluster.command('alpha', 'backup');
    expect(err).toContain('names ../beta/quorumsign.yaml, which is not in the home');
    const [file = ''] = await lab.backups('alpha');
    expect(basename(file)).toMatch(/^alpha-epoch-1-with-2-20\d{6}T\d{6}Z-.*\.tar\.age$/);
    await cluster.must('new', 'backup', 'restore', file, ...lab.key);
    expect(await treeOf(cluster.home('new'))).toEqual({ ...before, '.gitignore': '*\n' });
    // The system's tar gives the same, and no one else can read it.
    await mkdir(lab.path('by-tar'));
    execFileSync('tar', ['-C', lab.path('by-tar'), '-xpf', '-'], { input: await decrypted(lab, file) });
    expect(await treeOf(lab.path('by-tar'), /^backup\.json/)).toEqual(before);
    for (const top of [lab.path('by-tar'), cluster.home('new')])
      for (const name of Object.keys(before)) expect((await stat(join(top, name))).mode & 0o077, name).toBe(0);
  });

  it('is consistent even if the home changes while it is read', async () => {
    const { cluster } = await makeLab();
    const shares = cluster.shares('alpha');
    const next = { number: 2, name: '0123456789abcdef' };
    let readings = 0;
    const snapshot = await takeSnapshot(cluster.home('alpha'), async () => {
      // Each of the first readings finds another half-done state.
      const file = ['', 'main-1.json', 'main-1.share'][readings++];
      if (file === '') await mkdir(join(shares, `2-${next.name}`));
      else if (file !== undefined) await rename(join(shares, file), join(shares, `2-${next.name}`, file));
      return readings < 3 ? { number: 1, name: '' } : next;
    });
    expect(snapshot).toMatchObject({ epoch: next, otherEpochs: [], shares: [{ address: expect.any(String) }] });
  });

  it('is encrypted also for a home with plain shares, or is not made', async () => {
    const lab = await makeLab();
    const { cluster } = lab;
    expect(await cluster.command('alpha', 'backup', '--out', lab.path('alpha'))).toMatchObject({
      code: 2,
      err: expect.stringContaining('A backup is always encrypted'),
    });
    const file = await lab.backUp(...lab.pass);
    const { share } = JSON.parse(await readFile(join(cluster.shares('alpha'), 'main-1.share'), 'utf8'));
    expect(await readFile(file, 'latin1')).toMatch(/^age-encryption\.org\/v1\n-> scrypt/);
    expect(await readFile(file, 'latin1')).not.toContain(share);
    expect(await cluster.must('none', 'backup', 'verify', file, ...lab.pass)).toContain('The backup is good');
    // The first file does not open with another passphrase, so it is not "nothing new".
    await writeFile(lab.path('other'), 'another passphrase');
    expect(await lab.backUp('--passphrase-file', lab.path('other'))).not.toBe(file);
    expect(await lab.backUp(...lab.pass)).toBe(file);
  });

  it('of encrypted shares takes only their passphrase, until they have the backup key', async () => {
    const lab = await makeLab(true);
    await lab.setUp('alpha');
    await writeFile(lab.path('other'), 'another passphrase');
    const wrong = await lab.cluster.command('alpha', 'backup', '--passphrase-file', lab.path('other'));
    expect(wrong).toMatchObject({ code: 2, err: expect.stringContaining('does not open the key share of main-1') });
    expect(wrong.err).toContain('not encrypted to keys.backup yet');
    expect(await lab.backups('alpha')).toEqual([]);
    await lab.cluster.must('none', 'backup', 'verify', await lab.backUp(...lab.pass), ...lab.pass);
  });

  it('never overwrites, and a second run with nothing new succeeds without a second file', async () => {
    const lab = await plainLab();
    const first = await lab.backUp();
    expect(await lab.cluster.must('alpha', 'backup', 'create')).toContain('Nothing is new');
    expect(await lab.backups('alpha')).toEqual([first]);
    await writeFile(first, 'rotten');
    const second = await lab.backUp();
    const content = await readFile(second);
    await lab.cluster.configure('alpha', (text) => `${text}# changed\n`);
    await lab.backUp();
    expect(await lab.backups('alpha')).toHaveLength(3);
    expect([await readFile(first, 'utf8'), await readFile(second)]).toEqual(['rotten', content]);
    const { backups } = JSON.parse(await lab.cluster.must('alpha', 'backup', 'list', '-o', 'json'));
    expect(backups.filter(({ whole }: { whole: boolean }) => !whole)).toMatchObject([{ file: first, epoch: 1 }]);
  });

  it('is not listed before it is complete, and what a killed run has left goes away', async () => {
    const lab = await plainLab();
    const name = (time: string) => `alpha-epoch-1-${time}-0123456789ab-01234567.tar.age.0123456789ab.tmp`;
    for (const time of ['20200101T000000Z', '29990101T000000Z']) await writeFile(lab.path('alpha', name(time)), 'half');
    expect(await lab.cluster.must('alpha', 'backup', 'list')).toContain('has no backups');
    expect([await lab.backUp(), lab.path('alpha', name('29990101T000000Z'))]).toEqual(await lab.backups('alpha'));
  });

  it('is refused inside the home, on a disk that is not mounted, of a damaged share and of a retired home', async () => {
    const lab = await plainLab();
    const refusal = async (...flags: string[]) => (await lab.cluster.command('alpha', 'backup', ...flags)).err;
    expect(await refusal('--out', join(lab.cluster.home('alpha'), 'copies'))).toContain('is inside the home');
    expect(await refusal('--out', lab.path('disk', 'copies'))).toContain('Mount its disk');
    await cp(join(lab.cluster.shares('beta'), 'main-1.share'), join(lab.cluster.shares('alpha'), 'main-1.share'));
    expect(await refusal()).toContain('The key share of main-1 is damaged in the home');
    await writeRetirement(lab.cluster.home('alpha'), { at: 'once', to: 'tmkms', chains: [] });
    expect(await refusal()).toContain('RETIRED');
    expect(await lab.backups('alpha')).toEqual([]);
  });

  it('on standard output is text, and counts only if it was written', async () => {
    const lab = await makeLab();
    await lab.setUp('alpha', '{ required: true }');
    const finding = async () =>
      JSON.parse(await lab.cluster.must('alpha', 'doctor', '-o', 'json')).findings.find(
        ({ what }: { what: string }) => what === 'backup',
      );
    const stdout = { isTerminal: false, write: () => {}, writeAndWait: () => Promise.reject(new Error('ENOSPC')) };
    expect(await run(['backup', '--out', '-', '--home', lab.cluster.home('alpha')], testContext('', { stdout }))).toBe(
      2,
    );
    expect(await finding()).toMatchObject({ grade: 'slow', text: expect.stringContaining('no backup of epoch 1') });
    const text = await lab.cluster.must('alpha', 'backup', '--out', '-');
    expect(await finding()).toMatchObject({ grade: 'fine' });
    await writeFile(lab.path('printed'), text.replaceAll('\n', '\r\n'));
    await lab.cluster.must('none', 'backup', 'verify', lab.path('printed'), ...lab.key);
    // The only key that opens it is given up.
    const { recipient } = await generateHomeKey();
    await lab.cluster.configure('alpha', (each) => each.replace(lab.recipient, recipient));
    expect(await finding()).toMatchObject({ grade: 'slow' });
  });
});

describe('backup verify', () => {
  it('tells damage from a wrong key, and from what is no backup', async () => {
    const lab = await plainLab();
    const file = await lab.backUp();
    const bytes = await readFile(file);
    const said = async (path: string, ...flags: string[]) => {
      const { code, err } = await lab.cluster.command('none', 'backup', 'verify', path, ...flags);
      expect(code).toBe(2);
      return err;
    };
    await writeFile(lab.path('other.key'), (await generateHomeKey()).identity, { mode: 0o600 });
    expect(await said(file)).toMatch(/BACKUP_LOCKED.*--identity/);
    expect(await said(file, '--identity', lab.path('other.key'))).toMatch(/BACKUP_WRONG_KEY.*itself is whole/);
    expect(await said(lab.path('pass'), ...lab.key)).toContain('NOT_A_BACKUP');
    // In the version, the recipient, the wrapped key, and the content.
    for (const at of [3, 40, 90, 500, bytes.length - 1]) {
      await writeFile(file, bytes.with(at, bytes[at] === 65 ? 66 : 65));
      expect(await said(file, ...lab.key), `byte ${at}`).toContain('BACKUP_DAMAGED');
    }
    for (const length of [0, 60, 500]) {
      await writeFile(lab.path('renamed'), bytes.subarray(0, length));
      expect(await said(lab.path('renamed'), ...lab.key), `${length} bytes`).toContain('BACKUP_DAMAGED');
    }
  });

  it("checks each share against its group's public part, and a restore saves what is good", async () => {
    const lab = await plainLab();
    await lab.cluster.addSide(['alpha']);
    const file = await lab.backUp();
    const spoil = (each: Entry) => {
      if (each.header.name !== 'shares/side-1.share') return each;
      const share = Buffer.alloc(32, 1).toString('base64');
      return entry(each.header.name, JSON.stringify({ ...JSON.parse(Buffer.from(each.data ?? []).toString()), share }));
    };
    const spoilt = await forged(lab, file, [], spoil);
    const { code, out } = await lab.cluster.command('none', 'backup', 'verify', spoilt, ...lab.key, '-o', 'json');
    expect([code, JSON.parse(out).shares]).toMatchObject([
      2,
      [{ verdict: 'good' }, { chainId: 'side-1', address: lab.cluster.address, verdict: 'damaged' }],
    ]);
    expect(await lab.cluster.must('new', 'backup', 'restore', spoilt, ...lab.key)).toMatch(/side-1.*DAMAGED/);
  });
});

describe('backup restore', () => {
  it('gives a home without a store, which does not start and which a recovery takes', async () => {
    const lab = await plainLab();
    await lab.cluster.must('new', 'backup', 'restore', await lab.backUp(), ...lab.key);
    expect((await readdir(lab.cluster.home('new'))).sort()).toEqual([
      '.gitignore',
      'audit',
      'quorumsign.yaml',
      'shares',
      'tls',
    ]);
    expect((await lab.cluster.command('new', 'start')).code).toBe(3);
    const flags = ['--floor', '9', ...NO_OLD_DISKS];
    expect(await lab.cluster.recover(['new', 'beta'], ...flags)).toMatchObject({ code: 0 });
  });

  it("never writes into a home that has a store or shares, or is another cosigner's", async () => {
    const lab = await plainLab();
    const file = await lab.backUp();
    const refusal = async (name: string) => {
      const before = await treeOf(lab.cluster.home(name));
      const { code, err } = await lab.cluster.command(name, 'backup', 'restore', file, ...lab.key);
      expect([code, await treeOf(lab.cluster.home(name))]).toEqual([1, before]);
      return err;
    };
    await rm(lab.cluster.shares('gamma'), { recursive: true });
    expect(await refusal('gamma')).toContain('has store/ already');
    await rm(join(lab.cluster.home('beta'), 'store'), { recursive: true });
    expect(await refusal('beta')).toContain('has shares/ already');
    await rm(lab.cluster.shares('beta'), { recursive: true });
    expect(await refusal('beta')).toContain('is the home of beta');
  });

  it('fills the home of a paused pod or of a killed restore, from a decrypted backup, and keeps its files', async () => {
    const lab = await plainLab();
    const home = lab.cluster.home('alpha');
    await writeFile(lab.path('plain.tar'), await decrypted(lab, await lab.backUp()));
    await lab.cluster.configure('alpha', (text) => `${text}# newer\n`);
    const before = await treeOf(home, NOT_COPIED);
    await rm(join(home, 'store'), { recursive: true });
    await rename(join(home, 'shares'), join(home, 'shares.restoring.tmp'));
    await mkdir(join(home, 'shares'));
    expect(await lab.cluster.must('alpha', 'backup', 'restore', lab.path('plain.tar'))).toContain(
      'had another quorumsign.yaml',
    );
    expect(await treeOf(home, NOT_COPIED)).toEqual(before);
  });

  it('takes no store from an archive, and a hostile one cannot write outside the home', async () => {
    const lab = await plainLab();
    const file = await lab.backUp();
    const paths = [
      '../out',
      lab.path('out'),
      'tls/../../out',
      'shares/../store/x',
      'store/segment-1',
      'STORE/x',
      '.aws/config',
    ];
    const links = (['symlink', 'link'] as const).map((type) => ({
      header: { name: 'tls/up', size: 0, type, linkname: '../..' },
    }));
    for (const hostile of [...[...paths, 'admission.json', 'tls/key.pem'].map((path) => entry(path, 'x')), ...links]) {
      // Its configuration names the path too, as if it were a password.
      const redis = `audit: { redis: { url: "redis://127.0.0.1:1", passwordFile: "${hostile.header.name}" } }\n`;
      const naming = (each: Entry) =>
        each.header.name === 'quorumsign.yaml'
          ? entry(
              each.header.name,
              Buffer.from(each.data ?? [])
                .toString()
                .replace(/^audit:.*\n/m, '') + redis,
            )
          : each;
      const archive = await forged(lab, file, [hostile], naming);
      const before = await treeOf(lab.path());
      const { err } = await lab.cluster.command('new', 'backup', 'restore', archive, ...lab.key);
      expect(err, hostile.header.name).toContain('which Quorumsign never puts there');
      expect(await treeOf(lab.path())).toEqual(before);
    }
    await mkdir(lab.cluster.home('new'));
    await symlink(lab.path('alpha'), join(lab.cluster.home('new'), 'tls'));
    expect((await lab.cluster.command('new', 'backup', 'restore', file, ...lab.key)).err).toContain('symbolic link');
    expect(await lab.backups('alpha')).toEqual([file]);
  });
});

it('keys init, backup, verify and doctor warn while only a passphrase opens the backup', async () => {
  const { cluster, path, pass, key, setUp } = await makeLab();
  expect(await cluster.must('alpha', 'keys', 'init', '--out', path('init.json'), ...pass)).toContain('elsewhere');
  const warned = async (flags: readonly string[]): Promise<boolean[]> => {
    const made = await cluster.command('alpha', 'backup', '--out', path('alpha'), ...pass, '-o', 'json');
    const verified = await cluster.command('alpha', 'backup', 'verify', JSON.parse(made.out).file, ...flags);
    const { out } = await cluster.command('alpha', 'doctor');
    return [made.err, verified.err, out].map((text) => text.includes('Only a passphrase opens'));
  };
  expect(await warned(pass)).toEqual([true, true, true]);
  await setUp('alpha');
  expect(await warned([...key, ...pass])).toEqual([false, false, false]);
});

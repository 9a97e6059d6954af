// One cluster goes through these tests in their order.

import { copyFileSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { readBackupKey, unsealFile } from '@quorumsign/home/keystore';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { unpackArchive } from '../../../home/src/backup/archive.js';
import { ALL } from '../running-cluster.js';
import { GONE, type Lab, OFFLINE_PASSPHRASE } from './lab.js';
import { type WorstDay, worstDay } from './worst-day.js';

const BOTH = ['--destroyed=beta', '--destroyed=gamma'];
let day: WorstDay;
let lab: Lab;
let voted: number;

async function expectRefused(flags: string[], text: string | RegExp): Promise<void> {
  const error = await day.recover(...flags).catch((cause: unknown) => cause);
  expect(error).toBeInstanceOf(Error);
  expect(`${lab.told}${error}`).toMatch(text);
  expect([day.asked, day.changed()]).toEqual([[], []]);
}

const ofBoth = (directory: string, start = ''): string[] =>
  ['beta', 'gamma'].flatMap((name) => day.files(directory, `${name}-${start}`));

beforeAll(async () => {
  day = await worstDay({ hasRpc: true, hasNotify: true });
  ({ lab } = day);
});
beforeEach(() => {
  lab.between = (_call, pass) => pass();
});
afterAll(() => day.end());

describe('recover --file', () => {
  it('a rehearsal passes for homes that the operator would restore by hand', async () => {
    const { cosigners } = lab.file;
    lab.file.cosigners = cosigners.map((entry) => ({ ...entry, home: lab.cluster.home(entry.name) }));
    const [{ text }] = await day.recover('--rehearse').finally(() => Object.assign(lab.file, { cosigners }));
    expect(text).toContain('The backup of gamma opens. On the day, you restore it by hand');
    expect(text).toContain('make a new store');
    expect(text).not.toContain('install the release');
  });

  it('a rehearsal sends only reads, and fails on a stale backup', async () => {
    // Without the passphrase, the backups of the first epoch stay.
    const { offlinePassphraseFile } = lab.context;
    lab.context.offlinePassphraseFile = undefined;
    await lab.forward('keys refresh').finally(() => Object.assign(lab.context, { offlinePassphraseFile }));
    for (const [flags, names] of [
      [[], ALL],
      [BOTH, ['beta', 'gamma']],
    ] as const) {
      const [answer] = await day.recover('--rehearse', ...flags);
      expect(answer?.result).toMatchObject({
        takers: ALL,
        backups: names.map((cosigner) => ({ cosigner, epoch: 2 })),
        unchecked: expect.arrayContaining([expect.stringContaining('main-1 is at height')]),
      });
      expect([day.asked, day.changed()]).toEqual([[], []]);
    }
    await day.without(day.files('backups', 'beta-epoch-2'), () =>
      expectRefused(['--rehearse'], /FAILED.*beta is not restored.*of epoch 1/s),
    );
    await day.without(day.files('offline', 'gamma'), () => expectRefused(['--rehearse'], 'backup key of gamma'));
    await day.without(day.files('', 'quorumsign-'), () => expectRefused(['--rehearse'], 'a new machine needs it'));
    await lab.cluster.configure('beta', (text) => `${text}# edited\n`);
    await expectRefused(['--rehearse'], 'The home of beta has changed since its last backup');
    await day.without([join(lab.desk, 'offline')], () => lab.apply());
  });

  it('a backup of an older epoch or a wrong backup key is said before the question, and nothing changes', async () => {
    // Otherwise the two that are lost may sign alone, and be gone before alpha has heard of the vote.
    await lab.cluster.stopOne('gamma');
    voted = day.chain.height + 1;
    expect(await day.votes(voted)).toEqual(['signed']);
    await day.lose('beta', 'gamma');
    await day.without(ofBoth('backups', 'epoch-2'), () =>
      expectRefused(BOTH, 'are of epoch 1, and the cluster has reached epoch 2'),
    );
    await day.without(ofBoth('offline'), async () => {
      const wrong = join(lab.desk, 'offline/beta-backup.key');
      copyFileSync(day.files('offline', 'alpha')[0] ?? '', wrong);
      await expectRefused(BOTH, /opens it. Put the backup key of beta.*only alpha can/s);
      rmSync(wrong);
    });
  });

  it("another cosigner's backup under this name is not used", async () => {
    const [ofAlpha = ''] = day.files('backups', 'alpha-epoch-2');
    const misnamed = ofAlpha.replace('alpha-epoch', 'beta-epoch');
    await day.without(ofBoth('backups'), async () => {
      copyFileSync(ofAlpha, misnamed);
      await expectRefused(BOTH, 'it is a backup of alpha');
      rmSync(misnamed);
    });
  });

  it('a machine that is only away is never taken for destroyed, nor is an empty one', async () => {
    await expectRefused([], 'The machine of beta is empty. Check its mounts');
    lab.between = async ({ machine }, pass) => (machine === 'gamma' ? GONE : await pass());
    await expectRefused(['--destroyed=beta'], 'gamma cannot take part, and its disk may still exist');
    await expectRefused(['--restored=beta', '--lost=gamma'], 'beta, gamma could sign beside the recovered');
    await expectRefused(['--restored=beta', '--restored=gamma'], 'beta, gamma could sign beside the recovered');
  });

  it('a floor that a store or an endpoint refutes is refused before the question', async () => {
    await expectRefused([...BOTH, '--floor=5'], `the validator has signed at ${voted}`);
    await expectRefused([...BOTH, '--floor=9000000'], '--accept-floor');
  });

  it('a cosigner that a survivor still hears is not lost, and an endpoint without new blocks gives no floor', async () => {
    for (const [from, to, said] of [
      [/"connected": ?false/g, '"connected":true', 'beta still runs'],
      [/"tip": ?"\d+",/, '', 'No RPC endpoint shows new blocks of main-1. Correct its rpc'],
    ] as const) {
      lab.between = async (_call, pass) => {
        const outcome = await pass();
        return { ...outcome, stdout: outcome.stdout.replace(from, to) };
      };
      await expectRefused(BOTH, said);
    }
  });

  it('an old file downgrades no survivor', async () => {
    const { release } = lab.file;
    lab.file.release = 'quorumsign-0.3.0-linux-x64.tar.gz';
    await expectRefused(BOTH, /the file names 0.3.0/);
    lab.file.release = release;
  });

  it('nothing changes if the operator says no', async () => {
    const { approve } = lab;
    lab.approve = () => Promise.reject(new Error('not approved'));
    await expectRefused(BOTH, 'not approved');
    lab.approve = approve;
  });

  it('two lost disks of three need one command and one question, and the cluster then refuses a conflicting old vote', async () => {
    expect(await day.recover(...BOTH)).toMatchObject(ALL.map((name) => ({ name, code: 0 })));
    expect(day.asked).toEqual([
      expect.stringMatching(/restore .*beta-epoch-2.*NOT CHECKED.*old disk of gamma.*snapshot/s),
    ]);
    await day.expectWhole();
    for (const name of ALL) expect(await lab.cluster.onDisk(name)).toEqual(['4 main-1']);
    expect(day.files('backups', '').filter((file) => /epoch-[123]-/.test(file))).toEqual([]);
    await day.expectFloor({ old: voted, next: day.chain.height + 1 });
  });

  it('no machine was sent a backup key, or a key share in the clear', async () => {
    expect(JSON.stringify(lab.calls)).not.toContain('AGE-SECRET-KEY');
    const restores = lab.calls.filter(({ what }) => what === 'restore');
    expect(restores).toHaveLength(2);
    for (const { machine, stdin } of restores) {
      const archive = Buffer.from(JSON.parse(stdin).archive, 'base64');
      expect(String(archive)).not.toContain('AGE-SECRET-KEY');
      expect(String(archive)).not.toContain(await lab.caKey());
      const shares = [...(await unpackArchive('', archive)).files].filter(([path]) => /\.(age|share)$/.test(path));
      expect(shares).toHaveLength(1);
      for (const name of ALL) {
        const keys = {
          ...(await readBackupKey(day.files('offline', name)[0] ?? '', async () => OFFLINE_PASSPHRASE)),
          passphrase: async () => undefined,
        };
        for (const [path, content] of shares)
          expect((await unsealFile(path, content, keys)).kind).toBe(name === machine ? 'opened' : 'wrong');
      }
    }
  });

  it('a second run changes nothing, and is no success, because running snapshots look the same', async () => {
    await expect(day.recover(...BOTH)).rejects.toThrow(/nothing to recover.*set NO floor/s);
    expect([day.asked, day.changed()]).toEqual([[], []]);
  });

  it('a recovery needs no CA, and says how to get a new one', async () => {
    const certificate = () => readFileSync(join(lab.cluster.home('gamma'), 'tls/cert.pem'), 'utf8');
    const before = certificate();
    await lab.cluster.stopOne('gamma');
    voted = day.chain.height + 3;
    expect(await day.votes(voted)).toEqual(['signed']);
    // The only backup of beta is one that was made without a backup key.
    await lab.cluster.stopOne('beta');
    await lab.cluster.configure('beta', (text) => stringify({ ...parse(text), keys: undefined }));
    for (const file of day.files('backups', 'beta')) rmSync(file);
    const passphrase = `${lab.passphraseFile('beta')}.old`;
    copyFileSync(lab.passphraseFile('beta'), passphrase);
    await lab.cluster.must('beta', 'backup', '--out', join(lab.desk, 'backups'), '--passphrase-file', passphrase);
    await day.lose('beta', 'gamma');
    await day.without(day.files('offline', 'ca'), async () => {
      await expectRefused(['--rehearse', ...BOTH], /FAILED.*give --backup-passphrase beta=FILE.*CA back/s);
      const rehearse = (given: string) => ['--rehearse', ...BOTH, `--backup-passphrase=${given}`];
      await expectRefused(rehearse(passphrase), 'takes NAME=FILE');
      await expectRefused(rehearse(`beta=${lab.passphraseFile('alpha')}`), 'This passphrase does not open');
      const flags = [...BOTH, `--backup-passphrase=beta=${passphrase}`];
      const { now } = lab.context;
      lab.context.now = () => new Date('2100-01-01');
      await expectRefused(flags, /gamma is not restored, because it needs a new certificate.*only alpha can/s);
      lab.context.now = now;
      expect(await day.recover(...flags)).toMatchObject(ALL.map((name) => ({ name, code: 0 })));
    });
    expect(day.asked).toEqual([expect.not.stringContaining('with a new certificate')]);
    expect(lab.told).toMatch(/with new key shares and their backups\nLATER: .*quorumsign cluster replace-secrets/);
    expect(lab.told).toMatch(/LATER: .*secrets of notify.*quorumsign notify test/);
    expect(certificate()).toBe(before);
    await day.expectWhole();
    await day.expectFloor({ old: voted, next: day.chain.height + 1 });
  }, 300_000);

  it('all three are lost, and the one without a backup key gets a new home', async () => {
    voted = day.chain.height + 3;
    expect(await day.votes(voted)).toEqual(['signed']);
    await day.lose(...ALL);
    const answers = await day.without(day.files('offline', 'gamma'), () => day.recover('--destroyed=alpha', ...BOTH));
    expect(answers).toMatchObject([{ code: 0 }, { code: 0 }]);
    expect(day.asked).toEqual([
      expect.stringMatching(/gamma +make a new home.*main-1 is at height.*--held.*backup key of gamma.*STAYS HELD/s),
    ]);
    await day.expectWhole();
    expect(await day.votes(day.chain.height + 1)).toEqual([expect.stringMatching(/paused/i)]);
    expect(await lab.forward('resume', 'main-1')).toMatchObject([{ code: 0 }]);
    await day.expectFloor({ old: voted, next: day.chain.height + 1 });
  });
});

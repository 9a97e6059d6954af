/** Whether a backup counts, in a home that has only its configuration and its shares. */

import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { type Config, homePaths, parseConfig, takeSnapshot } from '@quorumsign/home';
import { listDiskShares, writeShare } from '@quorumsign/home/keystore';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { storeBackup } from '../../home/src/backup/directory.js';
import { manifestPart } from '../../home/src/backup/known-records.js';
import {
  hasBackupOf,
  isBackupRequired,
  lastBackupNeedsPassphrase,
  recordBackup,
  stampOfBackupRecord,
  unrecordedShares,
} from '../../home/src/backup/record.js';
import { generateHomeKey } from '../../home/src/keystore/home-key.js';
import { type BackedUp, BackupWatch } from '../src/backup/backup-watch.js';

const frost = await loadFrost();
const random = (length: number) => Uint8Array.from(randomBytes(length));
const deal = () =>
  frost.deal({ secret: frost.randomSecret(random), threshold: 2, identifiers: [1, 2, 3], epoch: 1, random });
const { recipient } = await generateHomeKey();
const EPOCH = { number: 1, name: '' };
const TEXT = `cluster: c
cosigner: alpha
threshold: 2
cosigners:
  - { name: alpha, id: 1, address: "127.0.0.1:7071" }
  - { name: beta, id: 2, address: "127.0.0.1:7072" }
  - { name: gamma, id: 3, address: "127.0.0.1:7073" }
peer: { listen: "127.0.0.1:7071" }
keys: { backup: [${recipient}] }
chains:
  - { chainId: one, nodes: [{ address: "tcp://127.0.0.1:7074" }] }
`;
const BY_HAND = parseConfig(TEXT, 'quorumsign.yaml');

let home: string;
let directory: string;
let automatic: Config;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'quorumsign-home-'));
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-backups-'));
  automatic = { ...BY_HAND, backup: { directory } };
  await writeFile(homePaths(home).config, TEXT);
  await addShare('one');
});
afterEach(async () => {
  for (const each of [home, directory]) await rm(each, { recursive: true, force: true });
});

async function addShare(chainId: string, folder = ''): Promise<void> {
  const { group, shares } = deal();
  const options = { directory: join(homePaths(home).shares, folder), chainId };
  await mkdir(options.directory, { recursive: true, mode: 0o700 });
  await writeShare(options, group, shares[0] ?? expect.fail());
}

type Made = Partial<Parameters<typeof recordBackup>[2]>;
async function record(made: Made = {}, config = BY_HAND): Promise<void> {
  const shares = await listDiskShares(homePaths(home).shares);
  await recordBackup(home, config, { file: null, recipients: [recipient], shares, ...made });
}

const counts = (config = BY_HAND) => hasBackupOf(home, config, EPOCH);
const NAME = { cosigner: 'alpha', epoch: 1, otherEpochs: [], madeAt: '2026-01-02T03:04:05Z', content: '0'.repeat(12) };
const store = (folder: string) => storeBackup(folder, NAME, Uint8Array.of(1));
const writeNewerRecord = () => writeFile(homePaths(home).lastBackup, '{ "version": 999 }');

describe('a backup', () => {
  it('is required where it has a directory, unless the configuration says otherwise', () => {
    const settings = [undefined, { directory }, { directory, required: false }, { required: true }];
    expect(settings.map((backup) => isBackupRequired({ ...BY_HAND, backup }))).toEqual([false, true, false, true]);
  });

  it.each<[string, Made, boolean]>([
    ['counts with a passphrase', { recipients: [] }, true],
    ['counts while one of its keys is listed', { recipients: ['lost', recipient] }, true],
    ['does not count if its keys are lost', { recipients: ['lost'] }, false],
    ['does not count if it may lack a chain', { lacks: 'two' }, false],
  ])('%s', async (_, made, expected) => {
    await record(made);
    expect(await counts()).toBe(expected);
    expect(await lastBackupNeedsPassphrase(home)).toBe(made.recipients?.length === 0);
  });

  it('does not count once a chain is added', async () => {
    await record();
    await addShare('two');
    expect(await counts()).toBe(false);
  });

  it('does not count with a share of another key, chain or epoch', async () => {
    const shares = await listDiskShares(homePaths(home).shares);
    const epochs = [undefined, { ...EPOCH, number: 2 }, { ...EPOCH, name: 'other' }].map((epoch) => ({ epoch }));
    for (const other of [{ address: 'other' }, { chainId: 'two' }, ...epochs]) {
      await record({ shares: shares.map((share) => ({ ...share, ...other })) });
      expect(await counts()).toBe(false);
    }
  });

  it('is not missed for an epoch without shares', async () => {
    expect(await hasBackupOf(home, BY_HAND, { number: 2, name: 'next' })).toBeUndefined();
  });

  it('counts in the directory only while its file is whole', async () => {
    const file = await store(directory);
    await record({ file }, automatic);
    expect(await counts(automatic)).toBe(true);
    await writeFile(file, 'damaged');
    expect(await counts(automatic)).toBe(false);
  });

  it('outside the directory neither counts nor takes the place of one that does', async () => {
    for (const file of [null, await store(home)]) {
      await record({ file });
      expect(await counts(automatic)).toBe(false);
      await record({ file: await store(directory) }, automatic);
      await record({ file }, automatic);
      expect(await counts(automatic)).toBe(true);
    }
  });
});

describe('the record of a backup', () => {
  it('says that there is none if it is damaged', async () => {
    await writeFile(homePaths(home).lastBackup, '{');
    expect([await counts(), await lastBackupNeedsPassphrase(home)]).toEqual([false, false]);
  });

  it('is not replaced if a newer release has written it', async () => {
    await writeNewerRecord();
    await expect(record()).rejects.toThrow(/999/);
    expect(await unrecordedShares(home, 'file', [])).toBeUndefined();
  });

  it('gets a new stamp only if it changes', async () => {
    expect(await stampOfBackupRecord(home)).toBe('');
    await record();
    const stamp = await stampOfBackupRecord(home);
    await record();
    expect(await stampOfBackupRecord(home)).toBe(stamp);
    await record({ file: 'other' });
    expect(await stampOfBackupRecord(home)).not.toBe(stamp);
  });

  it('tells which shares of its own file did not count', async () => {
    await record({ file: 'file' });
    await addShare('two');
    const { shares } = await takeSnapshot(home, async () => EPOCH);
    expect(await unrecordedShares(home, 'file', shares)).toMatchObject([{ chainId: 'two' }]);
    expect(await unrecordedShares(home, 'other', shares)).toBeUndefined();
  });
});

describe('the watch', () => {
  type Own = ReturnType<BackedUp['status']>;
  const ONE = { chainId: 'one', publicKey: new Uint8Array(32) };
  const KEYLESS = { chainId: 'two', publicKey: undefined };

  /** A cosigner whose ticks come by hand. */
  class Watched {
    own: Own = { epoch: 1, chains: [ONE] };
    readonly watch: BackupWatch;
    /** The ticks at which the disk was looked at, and those at which a status was built. */
    readonly looks = new Set<number>();
    readonly statuses: number[] = [];
    duringLook = (): void => {};
    beforeWrite = (): void => {};
    #ticks = 0;

    constructor(config: Config) {
      const logger = { info: () => {}, warn: () => {} };
      const context = { now: () => new Date(0), every: () => () => {} };
      this.watch = new BackupWatch(config, {
        home,
        frost,
        logger,
        context,
        homeIdentity: () => void this.beforeWrite(),
      });
    }

    status(): Own {
      this.statuses.push(this.#ticks);
      return this.own;
    }

    epoch() {
      this.looks.add(this.#ticks);
      this.duringLook();
      return EPOCH;
    }

    async pass(ticks: number) {
      for (let left = ticks; left > 0; left--) {
        this.#ticks++;
        await this.watch.tick(this);
      }
      return { ...this.watch.status(this.own), warnings: this.watch.warnings(this.own).map(({ text }) => text) };
    }
  }

  it('notices a backup by hand at once, and otherwise looks once a minute', async () => {
    const watched = new Watched(BY_HAND);
    expect(await watched.pass(0)).toEqual({ required: false, current: false, warnings: [] });
    expect(await watched.pass(2)).toMatchObject({ current: false });
    await record();
    expect(await watched.pass(62)).toMatchObject({ current: true });
    expect([...watched.looks]).toEqual([1, 3, 63]);
    expect(watched.statuses.slice(0, 2)).toEqual([7, 12]);
  });

  it('says nothing and looks at nothing without a key', async () => {
    const watched = new Watched(automatic);
    watched.own = { epoch: 1, chains: [KEYLESS] };
    expect(await watched.pass(1)).toEqual({ warnings: [] });
    expect(watched.looks.size).toBe(0);
  });

  it.each<[string, Partial<Own>, boolean]>([
    ['looks again before it counts a backup for a new epoch', { epoch: 2 }, false],
    ['does so for another chain', { chains: [{ ...ONE, chainId: 'two' }] }, false],
    ['does so for a next key', { chains: [{ ...ONE, rotation: {} as never }] }, false],
    ['goes on counting beside a chain without a key', { chains: [ONE, KEYLESS] }, true],
  ])('%s', async (_, change, current) => {
    const watched = new Watched(BY_HAND);
    await record();
    await watched.pass(1);
    watched.own = { ...watched.own, ...change };
    expect(await watched.pass(0)).toMatchObject({ current });
    expect(await watched.pass(1)).toMatchObject({ current: true });
  });

  it('backs up a hold at once', async () => {
    const watched = new Watched(automatic);
    await watched.pass(1);
    // Without a store, the holds of a home are in this file.
    const standing = { chainId: 'one', resetNumber: 0, resetMs: 0, earlier: [], hold: 'operator', number: 3 } as const;
    await writeFile(join(home, 'backup.json'), JSON.stringify(manifestPart([standing])));
    watched.own = { epoch: 1, chains: [{ ...ONE, pause: { cause: 'operator' } as never }] };
    expect(await watched.pass(0)).toMatchObject({ current: false });
    expect(await watched.pass(1)).toMatchObject({ current: true });
    expect(await readdir(directory)).toHaveLength(2);
  });

  it('counts no record that it cannot read, and warns only where backups are set up', async () => {
    await writeNewerRecord();
    expect(await new Watched(BY_HAND).pass(1)).toMatchObject({ current: false, warnings: [] });
    const required = new Watched({ ...BY_HAND, backup: { required: true } });
    expect(await required.pass(1)).toMatchObject({ required: true, current: false, warnings: [/999/] });
  });

  it('stops counting when a look has hung for 30 ticks', async () => {
    await record({ file: await store(directory) });
    for (const [config, disk] of [
      [BY_HAND, home],
      [automatic, directory],
    ] as const) {
      const watched = new Watched(config);
      await watched.pass(1);
      // No file operation ends while only promises are awaited.
      const looking = watched.pass(1);
      expect(await watched.pass(29)).toMatchObject({ current: true });
      expect(await watched.pass(1)).toMatchObject({ current: false, warnings: [expect.stringContaining(disk)] });
      await looking;
    }
  });

  it('warns if the cosigner cannot tell its epoch', async () => {
    const watched = new Watched(BY_HAND);
    watched.duringLook = () => expect.fail('no epoch');
    expect(await watched.pass(1)).toMatchObject({ current: false, warnings: [/no epoch/] });
  });

  it('looks again if a backup key is taken off the list during a look', async () => {
    const watched = new Watched(BY_HAND);
    await record();
    watched.duringLook = () => watched.watch.configure({ ...BY_HAND, keys: { ...BY_HAND.keys, backup: [] } });
    expect(await watched.pass(2)).toMatchObject({ current: false });
  });

  it('tries a missing directory every 5 ticks, and rests when it has a backup', async () => {
    const watched = new Watched(automatic);
    await rm(directory, { recursive: true });
    expect(await watched.pass(1)).toMatchObject({ current: false, warnings: [/does not exist/] });
    await mkdir(directory);
    expect(await watched.pass(8)).toMatchObject({ current: true, warnings: [] });
    // The last look is for its own new record.
    expect([...watched.looks]).toEqual([1, 6, 7]);
  });

  it('neither counts nor repeats a backup that lacks a chain', async () => {
    const watched = new Watched(automatic);
    await writeFile(homePaths(home).config, `${TEXT}  - { chainId: two, flor: "5" }\n`);
    expect(await watched.pass(4)).toMatchObject({ current: false, warnings: [/may lack files of two/] });
    expect([...watched.looks]).toEqual([1, 2]);
  });

  it('looks again at once if its backup has missed a share', async () => {
    const watched = new Watched(automatic);
    await watched.pass(1);
    watched.beforeWrite = () => writeFileSync(join(homePaths(home).shares, 'two.share'), '', { mode: 0o600 });
    expect(await watched.pass(2)).toMatchObject({ current: false });
    expect([...watched.looks]).toEqual([1, 2, 3]);
  });

  it('backs up shares of two epochs only 15 ticks after the last change', async () => {
    const watched = new Watched(automatic);
    await addShare('one', `2-${'a'.repeat(16)}`);
    await watched.pass(1);
    watched.own = { ...watched.own, epoch: 2 };
    await watched.pass(0);
    await watched.pass(15);
    expect(await readdir(directory)).toEqual([]);
    expect(await watched.pass(1)).toMatchObject({ current: true });
  });
});

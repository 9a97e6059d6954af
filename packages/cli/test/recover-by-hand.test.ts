import { existsSync } from 'node:fs';
import {
  chmod,
  chown,
  cp,
  lstat,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '@quorumsign/base';
import { Admission, admissionRecord, epochRecord, foldRecords, newStoreRecords } from '@quorumsign/core';
import { openStore, readStore, replaceStore } from '@quorumsign/home/store';
import { encodeVoteSignBytes, parseSignBytes } from '@quorumsign/sign-state';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { readOldStores } from '../../home/src/recovery/old-stores.js';
import { run } from '../src/program.js';
import { type TestContext, testContext } from './context.js';
import { freePort } from './ports.js';
import { NO_OLD_DISKS, recoverTogether } from './recover-together.js';
import { ALL } from './running-cluster.js';
import { NOBODY, unprivileged } from './unprivileged.js';

let directory: string;
let context: TestContext;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-store-'));
  context = testContext(directory);
  const ports = await Promise.all(ALL.map(freePort));
  const made = await quorumsign(
    ...['cluster', 'create', '--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--floor', '50'],
    ...ALL.flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${ports[at]}`]),
    ...['--out', join(directory, 'cluster')],
  );
  expect(made).toBe(0);
  context.out = '';
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const quorumsign = (...args: string[]) => run(args, context);
const home = () => join(directory, 'cluster', 'alpha');
const store = () => join(home(), 'store');
const homes = () => [home(), join(directory, 'cluster', 'beta')];
const recoverWith = async (...flags: string[]) => (await recoverTogether(homes(), ['--yes', ...flags], context)).code;
const recover = (...more: string[]) => recoverWith(...NO_OLD_DISKS, ...more);
const ALPHA = { cluster: 'one', cosigner: 'alpha' };
/** Only root can give files away. */
const isRoot = process.getuid?.() === 0;

const marks = async () => foldRecords((await readStore(store())).records);

describe('recover', () => {
  it('replaces the old store with a new one, and keeps the old one', async () => {
    const before = (await readStore(store())).position.storeId;
    expect(await recover('--floor', '77')).toBe(0);
    expect(context.out).toMatch(/kept in .*store\.retired-1.*height 77 is ever signed by alpha/s);
    expect(context.err).toContain('can double sign if a height is too low');
    expect((await readStore(store())).position.storeId).not.toBe(before);
    expect((await readStore(`${store()}.retired-1`)).position.storeId).toBe(before);
    expect(await marks()).toMatchObject({
      admission: 4,
      epoch: { number: 2 },
      marks: [{ chainId: 'one', height: 77n }],
    });
  });

  it('waits for nobody when every machine is there', async () => {
    const stillClock = vi.spyOn(systemClock, 'nowMs').mockReturnValue(0);
    onTestFinished(() => stillClock.mockRestore());
    const flags = [...ALL.flatMap((name) => ['--restored', name, '--destroyed', name]), '--floor', '77'];
    const on = (name: string, ...more: string[]) =>
      quorumsign('recover', '--yes', ...more, '--home', join(directory, 'cluster', name));
    expect(await Promise.all([on('alpha', ...flags), on('beta'), on('gamma')]), context.err).toEqual([0, 0, 0]);
  });

  it('refuses a floor below what the old store has signed, and replaces one that was typed too high', async () => {
    const timestamp = { seconds: 1n, nanos: 0 };
    const vote = { type: 'prevote', height: 90n, round: 0, blockId: undefined, timestamp, chainId: 'one' } as const;
    const signBytes = parseSignBytes(encodeVoteSignBytes(vote));
    const mark = { ...signBytes, signBytes, timeMs: 0 };
    expect(await recover('--floor', '7777')).toBe(0);
    expect(await recover('--floor', '77', '--accept-floor', '77')).toBe(0);
    expect((await marks()).marks).toMatchObject([{ height: 77n }]);
    await replaceStore(store(), ALPHA, async () => newStoreRecords([mark]));
    expect(await recover('--floor', '88')).toBe(1);
    expect(context.err).toContain('88 is not the newest height of one: the validator has signed at 90');
    expect(context.err).not.toContain('HAVE SIGNED AT THE NEXT HEIGHT');
    // The chain may stand still at 89.
    expect(await recover('--floor', '89')).toBe(0);
    expect(context.err).toContain('HAVE SIGNED AT THE NEXT HEIGHT');
    expect((await marks()).marks).toMatchObject([{ height: 90n, step: 'prevote' }]);
    expect(await recover('--floor', '90')).toBe(0);
    expect((await marks()).marks).toMatchObject([{ height: 90n, signBytes: undefined }]);
  });

  it('remembers what was signed before an earlier recovery, also a mark without its bytes', async () => {
    const mark = { chainId: 'one', height: 90n, round: 0, step: 'prevote', signBytes: undefined, timeMs: 0 } as const;
    await replaceStore(store(), ALPHA, async () => newStoreRecords([mark]));
    expect(await recover('--floor', '95')).toBe(0);
    expect(context.err).not.toContain('LOWERS');
    expect(await recover('--floor', '90')).toBe(1);
    expect(context.err).toMatch(/one has the floor 95.*--floor one=90 --accept-floor 90/);
    expect(await recover('--floor', '90', '--accept-floor', '95')).toBe(1);
    expect((await marks()).marks).toMatchObject([{ height: 95n }]);
    expect(await recover('--floor', '90', '--accept-floor', '90')).toBe(0);
    expect(context.err).toContain('!! This LOWERS the floor of one from 95 to 90.');
    expect(await recover('--floor', '88')).toBe(1);
    expect(context.err).toMatch(/has signed at 90\..* That is in .*store\.retired-2/);
    expect(await recover('--floor', '89')).toBe(0);
    expect(context.err).toContain('HAVE SIGNED AT THE NEXT HEIGHT');
    expect((await marks()).marks).toMatchObject([{ height: 90n, step: 'prevote' }]);
  });

  it('does not take a store for empty if it only may not read it', async () => {
    expect(await recover('--floor', '77')).toBe(0);
    const retired = `${store()}.retired-1`;
    await rm(store(), { recursive: true });
    await chmod(retired, 0);
    const read = () => readOldStores(store(), { unreadable: [], warn: () => {} });
    for (const folder of [directory, join(directory, 'cluster'), home()]) await chmod(folder, 0o755);
    await expect(unprivileged(read)).rejects.toThrow(/retired-1: no permission to read what this store has signed/);
    await chmod(retired, 0o700);
  });

  it('does not take the store of a newer release for empty', async () => {
    const records = [...newStoreRecords([]), { type: 200, payload: new Uint8Array(1) }];
    await replaceStore(store(), ALPHA, async () => records);
    expect(await recover('--floor', '60')).toBe(2);
    expect(context.err).toMatch(/cannot read what this store has signed.*type 200.*newest release/);
    expect(await recover('--floor', '60', '--unreadable', `${store()}.retired-1`)).toBe(2);
    expect(await recover('--floor', '60', '--unreadable', store())).toBe(0);
    expect(context.err).toContain('What it has signed does not count.');
  });

  it('says so if the folder of a store is there, and has no store', async () => {
    await mkdir(`${store()}.retired-1`);
    expect(await recover('--floor', '77')).toBe(0);
    expect(context.err).toContain('store.retired-1 cannot be read (STORE_MISSING)');
  });

  it('takes only numbered folders for retired stores', async () => {
    await writeFile(`${store()}.retired-1.tar`, 'an archive');
    expect(await recover('--floor', '77'), context.err).toBe(0);
  });

  it('refuses shares that are older than a store of the home, also a retired one', async () => {
    await replaceStore(store(), ALPHA, async () => [epochRecord({ number: 5, name: '00112233445566ff' })]);
    expect(await recover('--floor', '77')).toBe(1);
    expect(context.err).toMatch(/of epoch 1, but .*store of alpha was in epoch 5-00112233445566ff/);
    await replaceStore(store(), ALPHA, async () => newStoreRecords([]));
    expect(await recover('--floor', '77')).toBe(1);
    expect(context.err).toContain('store.retired-2 of alpha was in epoch');
  });

  it('takes older shares if it is told to, and then still goes by what the store has signed', async () => {
    const mark = { chainId: 'one', height: 90n, round: 0, step: 'prevote', signBytes: undefined, timeMs: 0 } as const;
    await replaceStore(store(), ALPHA, async () => newStoreRecords([mark], { number: 5, name: '00112233445566ff' }));
    expect(await recover('--floor', '88', '--older-shares')).toBe(1);
    expect(await recover('--floor', '89', '--older-shares')).toBe(0);
    expect(context.err).toMatch(/^!! THE VALIDATOR MAY HAVE SIGNED AT THE NEXT HEIGHT: one 90, round 0, prevote/m);
    expect((await marks()).marks).toMatchObject([{ height: 90n, step: 'prevote' }]);
  });

  it('changes nothing if the cosigner has signed while the question waited', async () => {
    const mark = { chainId: 'one', height: 90n, round: 0, step: 'prevote', signBytes: undefined, timeMs: 0 } as const;
    const prompt = async () => {
      const open = await openStore(store(), ALPHA);
      await open.append(newStoreRecords([mark]));
      await open.close();
      return 'alpha';
    };
    const asked = testContext(directory, { prompt });
    const shares = await readdir(join(home(), 'shares'));
    expect((await recoverTogether(homes(), [...NO_OLD_DISKS, '--floor', '77'], asked)).code).toBe(1);
    expect(asked.err).toContain('alpha had to stay stopped');
    expect((await marks()).marks).toMatchObject([{ height: 90n }]);
    expect(await readdir(join(home(), 'shares'))).toEqual(shares);
  });

  it('goes by the current store if that has signed since a reset', async () => {
    const mark = { chainId: 'one', round: 0, step: 'prevote', signBytes: undefined, timeMs: 0 } as const;
    for (const height of [900n, 7n])
      await replaceStore(store(), ALPHA, async () => newStoreRecords([{ ...mark, height }]));
    expect(await recover('--floor', '9', '--accept-floor', '9'), context.err).toBe(0);
  });

  it('works if the store is damaged or missing', async () => {
    const [segment] = (await readdir(store())).filter((name) => name.startsWith('segment-'));
    await writeFile(join(store(), segment ?? 'x'), 'not a store');
    expect(await recover('--floor', '77')).toBe(0);
    expect(context.err).toContain('store cannot be read (STORE_DAMAGED). What it has signed does not count.');
    await rm(store(), { recursive: true });
    expect(await recover('--floor', '78')).toBe(0);
    expect((await marks()).marks).toMatchObject([{ height: 78n }]);
  });

  it('does not take a home without a store for the only one of its cosigner', async () => {
    await rm(store(), { recursive: true });
    expect(await recoverWith('--floor', '77', '--lost', 'gamma')).toBe(2);
    expect(context.err).toMatch(/alpha +takes part from a copy \(it has no store.*otherwise --restored alpha/s);
    expect(existsSync(store())).toBe(false);
  });

  it('does not take a home with a refused store for it either', async () => {
    await replaceStore(store(), ALPHA, async () => [admissionRecord(Admission.REFUSED)]);
    expect(await recoverWith('--floor', '77', '--lost', 'gamma')).toBe(2);
    expect(context.err).toContain('otherwise --restored alpha');
  });

  it('is not needed to learn that a store is refused: config check and doctor say so', async () => {
    await replaceStore(store(), ALPHA, async () => [admissionRecord(Admission.REFUSED, { refusal: 'it is old' })]);
    for (const command of [['config', 'check'], ['doctor']]) {
      context.out = '';
      expect(await quorumsign(...command, '--home', home())).not.toBe(0);
      expect(context.out).toMatch(/FENCED: it is old.*--renew\s+alpha/s);
    }
  });

  it('continues after a crash in the middle', async () => {
    await rm(store(), { recursive: true });
    await writeFile(`${store()}.new`, 'remains');
    expect(await recover('--floor', '77')).toBe(0);
  });

  it('follows a link: the old and the new store stay on the linked volume', async () => {
    const volume = join(directory, 'volume');
    await mkdir(volume);
    await rename(store(), join(volume, 'alpha'));
    await symlink(join(volume, 'alpha'), store());
    expect(await recover('--floor', '77')).toBe(0);
    expect((await lstat(store())).isSymbolicLink()).toBe(true);
    expect((await readdir(volume)).sort()).toEqual(['alpha', 'alpha.retired-1']);
    expect((await marks()).marks).toMatchObject([{ height: 77n }]);
  });

  it('remembers what was signed after a crash that left the link without a store', async () => {
    const mark = { chainId: 'one', height: 90n, round: 0, step: 'prevote', signBytes: undefined, timeMs: 0 } as const;
    await replaceStore(store(), ALPHA, async () => newStoreRecords([mark]));
    const volume = join(directory, 'volume');
    await mkdir(volume);
    await rename(store(), join(volume, 'alpha.retired-1'));
    await symlink('../../volume/alpha', store());
    expect(await recover('--floor', '77')).toBe(1);
    expect(context.err).toContain('has signed at 90');
    expect(await recover('--floor', '95')).toBe(0);
    expect((await readdir(volume)).sort()).toEqual(['alpha', 'alpha.retired-1']);
  });

  it.each([
    ['a volume that is not mounted', 'nowhere', 'a link that leads nowhere', true],
    ['a mount point', '/dev/pts', 'a mount point', existsSync('/dev/pts')],
  ])('refuses a link to %s, and changes nothing', async (_name, target, found, isPossible) => {
    if (!isPossible) return; // This system does not have this mount point.
    await rename(store(), join(directory, 'away'));
    await symlink(target, store());
    expect(await recover('--floor', '77'), context.err).toBe(2);
    expect(context.err).toMatch(`is ${found}, so it cannot be renamed; nothing was changed`);
    expect(await readlink(store())).toBe(target);
    expect((await readdir(home())).filter((name) => name.startsWith('store'))).toEqual(['store']);
  });

  it('is refused while the cosigner runs', async () => {
    const open = await openStore(store(), ALPHA);
    expect(await recover('--floor', '77')).toBe(5);
    expect(context.err).toContain('STORE_LOCKED');
    await open.close();
    expect((await marks()).marks).toMatchObject([{ height: 50n }]);
  });

  it.each([
    ['a floor that is no height', ['--floor', '0'], 2, /--floor: expected a height/],
    ['a chain that is not there', ['--floor', 'two=7'], 2, /two is none of the chains one/],
    ['itself as lost', ['--floor', '77', '--lost', 'alpha'], 2, /--lost, --destroyed: this is the home of alpha/],
    ['a stranger as lost', ['--floor', '77', '--lost', 'delta'], 2, /--restored: delta is none of alpha, beta, gamma/],
    ['an epoch without shares', ['--floor', '77', '--epoch', '3'], 1, /--epoch must name one of 1, not 3/],
  ])('refuses %s and changes nothing', async (_name, args, exit, message) => {
    expect(await recover(...args)).toBe(exit);
    expect(context.err).toMatch(message);
    expect((await readdir(home())).filter((name) => name.startsWith('store'))).toEqual(['store']);
    expect((await marks()).epoch).toEqual({ number: 1, name: '' });
  });

  it('asks for the name of the cosigner, and changes nothing without it', async () => {
    const asked = testContext(directory, { prompt: async () => 'two' });
    expect((await recoverTogether(homes(), [...NO_OLD_DISKS, '--floor', '77'], asked)).code).toBe(2);
    expect(asked.err).toContain('not alpha; nothing was changed');
    expect((await marks()).epoch.number).toBe(1);
  });

  it('removes no shares, and takes along those of a chain that was added after an earlier recovery', async () => {
    expect(await recover('--floor', '77')).toBe(0);
    const shares = join(home(), 'shares');
    const before = await readdir(shares);
    const [earlier = ''] = before.filter((name) => name.startsWith('2-'));
    const two = join(directory, 'two');
    const made = ['--chain-id', 'two', '--plaintext-shares', '--out', two, '--home', home()];
    expect(await quorumsign('keys', 'generate', ...made), context.err).toBe(0);
    for (const each of ['alpha', 'beta'])
      for (const name of ['two.json', 'two.share'])
        await cp(
          await find(join(two, each, 'shares'), name),
          join(directory, 'cluster', each, 'shares', earlier, name),
        );
    context.out = '';
    expect(await recover('--floor', 'one=99', '--floor', 'two=99', '--output', 'json'), context.err).toBe(0);
    const { epoch } = JSON.parse(context.out) as { epoch: string };
    expect(await readdir(join(shares, epoch))).toEqual([
      '@epoch.json',
      ...['one.json', 'one.share', 'two.json', 'two.share'],
    ]);
    expect(await readdir(shares)).toEqual(expect.arrayContaining(before));
  });

  it('wants a floor for a chain with keyOf of which the shares know nothing', async () => {
    const entry = 'chains:\n  - { chainId: two, keyOf: one, floor: 5 }';
    for (const file of homes().map((each) => join(each, 'quorumsign.yaml')))
      await writeFile(file, (await readFile(file, 'utf8')).replace(/^chains:$/m, entry));
    expect(await recover('--floor', 'one=77')).toBe(2);
    expect(context.err).toContain('--floor two=HEIGHT');
    expect(await recover('--floor', 'one=77', '--floor', 'two=99'), context.err).toBe(0);
    expect((await marks()).marks).toMatchObject([{ height: 77n }, { chainId: 'two', height: 99n }]);
  });

  it('refuses old machines that could sign together', async () => {
    const disks = ['--restored', 'alpha', '--destroyed', 'alpha', '--restored', 'beta', '--lost', 'gamma'];
    expect(await recoverWith('--floor', '77', ...disks)).toBe(1);
    expect(context.err).toContain('beta, gamma could sign beside the recovered cosigners');
  });

  it('can be repeated at the same height, and then makes another epoch', async () => {
    expect(await recover('--floor', '77')).toBe(0);
    const { epoch } = await marks();
    expect(await recover('--floor', '77'), context.err).toBe(0);
    expect((await marks()).epoch).not.toEqual(epoch);
  });

  it('leaves a home in which config check misses nothing but a store that is removed later', async () => {
    expect(await recover('--floor', '77')).toBe(0);
    await rm(store(), { recursive: true });
    context.out = '';
    expect(await quorumsign('config', 'check', '--home', home(), '--output', 'json')).toBe(2);
    const { findings } = JSON.parse(context.out) as { findings: { level: string; message: string }[] };
    const errors = findings.filter(({ level }) => level === 'error').map(({ message }) => message);
    expect(errors).toEqual([expect.stringContaining('STORE_MISSING')]);
  });
});

/** A file somewhere below a folder. */
async function find(folder: string, name: string): Promise<string> {
  const found = (await readdir(folder, { recursive: true })).find((each) => each.endsWith(name));
  if (found === undefined) throw new Error(`expected ${name} below ${folder}`);
  return join(folder, found);
}

describe('store init', () => {
  const init = (...more: string[]) => quorumsign('store', 'init', '--home', home(), ...more);

  it('makes a first store with the floors of quorumsign.yaml', async () => {
    await rm(store(), { recursive: true });
    const file = join(home(), 'quorumsign.yaml');
    const text = await readFile(file, 'utf8');
    await writeFile(file, text.replace(/^( +)- chainId: .*$/m, '$&\n$1  floor: "60"'));
    expect(await init()).toBe(0);
    expect(await marks()).toMatchObject({ admission: 1, marks: [{ height: 60n }] });
  });

  it('refuses a chain without a floor, unless --never-signed is given', async () => {
    await rm(store(), { recursive: true });
    expect(await init()).toBe(3);
    expect(context.err).toContain('CHAIN_FLOOR_MISSING');
    expect(await init('--never-signed')).toBe(0);
    expect((await marks()).marks).toEqual([]);
  });

  it('never overwrites a store', async () => {
    expect(await init('--never-signed')).toBe(2);
    expect(context.err).toContain('STORE_EXISTS');
  });
});

it.skipIf(!isRoot)('certs renew refuses root if only tls/ belongs to another user', async () => {
  await chown(join(home(), 'tls'), NOBODY, NOBODY);
  expect(await quorumsign('certs', 'renew', '--home', home())).toBe(2);
  expect(context.err).toMatch(/runs as root, but .*tls belongs to/);
});

it
  .skipIf(!isRoot)
  .each([
    ['recover --floor 77'],
    ['state reset one --reset-number 1'],
    ['store init'],
    ['keys rotate-passphrase'],
    ['keys import --from horcrux nowhere'],
    ['keys export --to tmkms --out nowhere'],
    ['start'],
    ['certs renew'],
    ['certs renew --from nowhere'],
  ])('%s refuses root in the home of another user, also behind a link of root', async (command) => {
  await chown(home(), NOBODY, NOBODY);
  const link = join(directory, 'link');
  await symlink(home(), link);
  expect(await quorumsign(...command.split(' '), '--home', link, '--yes')).toBe(2);
  expect(context.err).toContain(
    `belongs to user ${NOBODY}; nothing was changed. Run it as that user: sudo -u '#${NOBODY}'`,
  );
});

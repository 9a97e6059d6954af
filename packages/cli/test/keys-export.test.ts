/** `keys export`: the way back to one signer. */

import { execFileSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { epochRecord, markRecord } from '@quorumsign/core';
import { clampedFromSecret, loadFrost } from '@quorumsign/frost';
import {
  addressOf,
  createHomeKey,
  keepSealedSeed,
  listDiskShares,
  readHorcruxShard,
  sealSeed,
  writeShare,
  writeShareSet,
} from '@quorumsign/home/keystore';
import { openStore, replaceStore } from '@quorumsign/home/store';
import { encodeVoteSignBytes, floorMark, type MarkRecord, nextKeyId, parseSignBytes } from '@quorumsign/sign-state';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../src/program.js';
import { type TestContext, testContext } from './context.js';

const frost = await loadFrost();
const random = (length: number) => testContext(undefined).randomBytes(length);
const EPOCH = { number: 2, name: '0123456789abcdef' };
const members = [{ name: 'alpha', identifier: 1, address: '127.0.0.1:7070' }];

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumsign-export-'));
  const cosigners = ['alpha', 'beta', 'gamma'].flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
  const args = ['--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--never-signed', ...cosigners];
  expect(await run(['cluster', 'create', ...args, '--out', join(folder, 'c')], testContext(folder))).toBe(0);
});
afterAll(() => rm(folder, { recursive: true }));

let home: string;
let out: string;
let context: TestContext;
let count = 0;
beforeEach(async () => {
  home = join(folder, `home-${++count}`);
  out = join(folder, `out-${count}`);
  await cp(join(folder, 'c', 'alpha'), home, { recursive: true });
});

const last: MarkRecord = {
  ...{ height: 9n, round: 1, step: 'prevote', chainId: 'one', timeMs: 0 },
  signBytes: parseSignBytes(
    encodeVoteSignBytes({
      ...{ type: 'prevote', height: 9n, round: 1, blockId: undefined },
      ...{ timestamp: { seconds: 1n, nanos: 0 }, chainId: 'one' },
    }),
  ),
};

async function emptyShares(): Promise<void> {
  const directory = join(home, 'shares');
  for (const name of await readdir(directory)) await rm(join(directory, name), { recursive: true });
}

/** The home of a cosigner that signs alone. @returns the addresses of its keys */
async function alone(secrets: Record<string, Uint8Array>, passphrase?: string): Promise<string[]> {
  const chains = Object.entries(secrets).map(([chainId, secret]) => {
    const { group, shares } = frost.deal({ secret, threshold: 1, identifiers: [1], epoch: 2, random });
    const [share] = shares;
    if (share === undefined) throw new Error('no share');
    return { chainId, group, share };
  });
  const directory = join(home, 'shares');
  await emptyShares();
  const homeKey = passphrase === undefined ? undefined : await createHomeKey({ directory, passphrase, workFactor: 4 });
  await writeShareSet({ directory, homeKey }, { cluster: 'one', epoch: EPOCH, threshold: 1, members }, chains);
  await replaceStore(join(home, 'store'), { cluster: 'one', cosigner: 'alpha' }, async () => [
    epochRecord(EPOCH),
    markRecord(last),
  ]);
  return chains.map(({ group }) => addressOf(group.groupKey));
}

async function command(...args: string[]): Promise<number> {
  context = testContext(folder);
  return await run([...args, '--home', home], context);
}
const exportKeys = (...more: string[]) => command('keys', 'export', '--to', 'tmkms', '--out', out, ...more);
const seeded = () => frost.secretFromSeed(random(32));
const sharesLeft = async () => (await readdir(join(home, 'shares'))).length;

describe('keys export', () => {
  it('opens the shares with keys.passphraseCommand', async () => {
    await alone({ one: seeded() }, 'from a store');
    const file = join(home, 'quorumsign.yaml');
    const entry = '$&, passphraseCommand: [/bin/echo, from a store]';
    await writeFile(file, (await readFile(file, 'utf8')).replace('backup: []', entry));
    expect(await exportKeys('--yes'), context.err).toBe(0);
    expect(await readdir(out)).toContain('one-consensus.key');
  });

  it('writes the key and the state, and the home never signs again', async () => {
    const [address] = await alone({ one: seeded() });
    expect(await exportKeys('--yes'), context.err).toBe(0);
    expect((await readdir(out)).sort()).toEqual(['.gitignore', 'one-consensus.key', 'one-state.json']);
    expect((await stat(join(out, 'one-consensus.key'))).mode & 0o777).toBe(0o600);
    expect(JSON.parse(await readFile(join(out, 'one-state.json'), 'utf8'))).toEqual({
      ...{ height: '9', round: '1', step: 1, block_id: null },
    });
    expect(context.out).toContain(`path = "${join(out, 'one-consensus.key')}"`);
    expect(await command('start')).toBe(3);
    expect(context.err).toMatch(new RegExp(`RETIRED: the key of this home was exported on 20.*Z to ${out}`));
    // The key comes back with the same address.
    const again = join(folder, `again-${count}`);
    const cosigners = ['--cosigner', 'a=127.0.0.1:1', '--cosigner', 'b=127.0.0.1:2', '--threshold', '2'];
    const files = ['--key', join(out, 'one-consensus.key'), '--state', join(out, 'one-state.json')];
    const args = [
      'cluster',
      'create',
      '--chain-id',
      'one',
      ...cosigners,
      ...files,
      '--plaintext-shares',
      '--out',
      again,
    ];
    expect(await run(args, context), context.err).toBe(0);
    expect(context.out).toContain(`address    ${address}`);
  });

  it('refuses a cosigner that is not alone, and says how it becomes that', async () => {
    expect(await exportKeys('--yes')).toBe(1);
    expect(context.err).toContain('quorumsign members change --remove beta --remove gamma --threshold 1');
    expect(await sharesLeft()).toBeGreaterThan(0);
  });

  it('refuses a key that tmkms would load as another one', async () => {
    let secret = frost.randomSecret(random);
    while (clampedFromSecret(secret) !== undefined) secret = frost.randomSecret(random);
    await alone({ one: secret });
    expect(await exportKeys('--yes')).toBe(1);
    expect(context.err).toContain('tmkms sets four bits of every key');
    expect(await readdir(home)).not.toContain('retired.json');
  });

  it('warns of vote extensions while the operator can still say no', async () => {
    await alone({ one: seeded() });
    expect(await exportKeys()).toBe(2);
    expect(context.err).toContain('tmkms 0.15.0 cannot sign for a chain with vote extensions');
  });

  it('refuses a wrong chain id, and names the right one', async () => {
    await alone({ one: seeded() });
    expect(await exportKeys('--yes', '--chain-id', 'two')).toBe(2);
    expect(context.err).toContain('there is no chain two; this home has one');
    expect(await readdir(home)).not.toContain('retired.json');
    expect(await sharesLeft()).toBe(1);
  });

  it('does nothing before the chain id is typed, or if the files cannot be written', async () => {
    await alone({ one: seeded() });
    expect(await exportKeys()).toBe(2);
    expect(context.err).toContain('no terminal to ask at; give --yes');
    await writeFile(out, 'something else');
    expect(await exportKeys('--yes')).toBe(2);
    out = join(folder, 'missing', 'folder');
    expect(await exportKeys('--yes')).toBe(2);
    expect(await readdir(home)).not.toContain('retired.json');
    expect(await sharesLeft()).toBe(1);
  });

  it('an export leaves the shares, and can be repeated', async () => {
    const [address] = await alone({ one: seeded() });
    const before = await listDiskShares(join(home, 'shares'));
    expect(await exportKeys('--yes')).toBe(0);
    expect(context.err).not.toContain('ITS state');
    expect(await listDiskShares(join(home, 'shares'))).toEqual(before);
    // The files were in memory, and the machine has restarted.
    await rm(out, { recursive: true });
    expect(await exportKeys('--dry-run'), context.err).toBe(0);
    expect(await exportKeys()).toBe(2);
    expect(context.err).toMatch(/was exported on 20.*stop that one, and use ITS state/);
    expect(await exportKeys('--yes'), context.err).toBe(0);
    expect(context.out).toContain(`the key of ${address}`);
    expect(await command('start')).toBe(3);
  });

  it('a retired home without shares says where its key went, and still has its state', async () => {
    await alone({ one: seeded() });
    expect(await exportKeys('--yes')).toBe(0);
    await emptyShares();
    expect(await exportKeys('--yes')).toBe(3);
    expect(context.err).toContain(`Z to ${out}`);
    expect([await command('pause', 'one'), context.err]).toEqual([3, expect.stringContaining(`Z to ${out}`)]);
    expect(await command('state', 'show'), context.err).toBe(0);
    expect(context.out).toMatch(/one.* 9 /);
  });

  it('goes on if it was killed before the files were written', async () => {
    await alone({ one: seeded() });
    expect(await exportKeys('--yes')).toBe(0);
    const unfinished = `${out}.0123456789ab.tmp`;
    await rename(out, unfinished);
    expect(await exportKeys('--yes'), context.err).toBe(0);
    expect(await readdir(out)).toContain('one-consensus.key');
    await expect(readdir(unfinished)).rejects.toThrow(/ENOENT/);
  });

  it('takes a folder whose name begins with two dots for a part of the home', async () => {
    await alone({ one: seeded() });
    await mkdir(join(home, '..data'));
    expect(await command('keys', 'export', '--to', 'tmkms', '--yes', '--out', join(home, '..data', 'out'))).toBe(2);
    expect(context.err).toContain('give a directory outside it');
  });

  it('leaves no key behind in the home that it retires', async () => {
    const secret = seeded();
    await alone({ one: seeded(), two: secret, three: secret });
    expect(await exportKeys('--yes', '--chain-id', 'two')).toBe(2);
    expect(context.err).toContain('also has the key of one, which would stay behind');
    expect(await exportKeys('--yes')).toBe(0);
    expect(await readdir(out)).toHaveLength(7);
  });

  it('keys export names every key on disk', async () => {
    const [one, unlisted] = await alone({ one: seeded(), unlisted: seeded() });
    const shares = join(home, 'shares');
    // An earlier release has left this key behind in the first epoch.
    const old = frost.deal({ secret: seeded(), threshold: 2, identifiers: [1, 2, 3], epoch: 1, random });
    for (const share of old.shares.slice(0, 1))
      await writeShare({ directory: shares, chainId: 'old' }, old.group, share);
    expect(await exportKeys('--yes')).toBe(1);
    for (const key of [`one (${one})`, `unlisted (${unlisted})`, `old (${addressOf(old.group.groupKey)})`])
      expect(context.err).toContain(key);
    expect(await readdir(home)).not.toContain('retired.json');
    for (const file of ['old.json', 'old.share']) await rm(join(shares, file));
    expect(await exportKeys('--yes'), context.err).toBe(0);
    expect(context.out).toContain(`unlisted: the key of ${unlisted}`);
    expect(context.err).toContain('unlisted is not in quorumsign.yaml, and its state will say that nothing was signed');
  });

  it('refuses to leave out an id of the key that may be live, names it, and destroys nothing', async () => {
    const secret = seeded();
    await alone({ one: secret, two: secret });
    expect(await exportKeys('--yes', '--chain-id', 'two')).toBe(1);
    expect(context.err).toContain('one has the same key, and has signed up to height 9. That chain may still run');
    expect(await readdir(home)).not.toContain('retired.json');
    await expect(readdir(out)).rejects.toThrow(/ENOENT/);
    expect(await exportKeys('--yes'), context.err).toBe(0);
    expect(await readdir(out)).toHaveLength(5);
  });

  it('refuses while a new id of quorumsign.yaml has no share yet', async () => {
    await alone({ one: seeded() });
    const file = join(home, 'quorumsign.yaml');
    const entry = 'chains:\n  - { chainId: two, keyOf: one, floor: "9" }\n';
    await writeFile(file, (await readFile(file, 'utf8')).replace(/^chains:\n/m, entry));
    expect(await exportKeys('--yes')).toBe(1);
    expect(context.err).toContain('Start this cosigner once, so that two gets its key share');
  });

  it('writes one of several ids of a key, and names the one that is over', async () => {
    const secret = seeded();
    await alone({ one: secret, two: secret });
    expect(await exportKeys('--yes', '--chain-id', 'one')).toBe(0);
    expect(context.err).toContain('two has the same key, and has never signed. Its state is not written');
    expect((await readdir(out)).sort()).toEqual(['.gitignore', 'one-consensus.key', 'one-state.json']);
  });
});

it('git leaves out every secret directory', async () => {
  await alone({ one: seeded() });
  const repository = join(folder, 'repository');
  await mkdir(repository);
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'core.excludesFile=/dev/null', ...args], { cwd: repository, encoding: 'utf8' });
  git('init', '--quiet', '--initial-branch=main');
  await writeFile(join(repository, 'notes'), '');
  const cosigners = ['--cosigner', 'a=127.0.0.1:1', '--cosigner', 'b=127.0.0.1:2', '--threshold', '2'];
  const create = ['cluster', 'create', '--chain-id', 'one', ...cosigners, '--plaintext-shares'];
  for (const [at, args] of [
    [...create, '--out'],
    [...create, '--helm'],
    ['keys', 'generate', '--chain-id', 'new', '--plaintext-shares', '--out'],
    ['keys', 'export', '--to', 'horcrux', '--yes', '--out'],
  ].entries())
    expect(await command(...args, join(repository, `${at}`)), context.err).toBe(0);
  expect(git('add', '--all', '--dry-run')).toBe("add 'notes'\n");
});

describe('the state of an export', () => {
  it('is shown for a chain id that gets no files, but not while the home can sign', async () => {
    await alone({ one: seeded() });
    const store = await openStore(join(home, 'store'), { cluster: 'one', cosigner: 'alpha' });
    await store.append([markRecord({ ...last, chainId: 'gone', height: 4n, signBytes: undefined })]);
    await store.close();
    expect(await exportKeys('--dry-run'), context.err).toBe(0);
    expect(context.err).not.toContain('The state of gone');
    expect(await exportKeys('--yes'), context.err).toBe(0);
    expect(context.err).toContain('The state of gone: {"height":"4"');
    expect(await command('pause', 'gone'), context.err).toBe(0);
    expect(context.out).toContain('{"height":"4"');
  });

  it('counts a floor of quorumsign.yaml that no start has seen yet', async () => {
    await alone({ one: seeded() });
    const file = join(home, 'quorumsign.yaml');
    await writeFile(file, (await readFile(file, 'utf8')).replace('chainId: "one"', 'chainId: "one"\n    floor: "70"'));
    expect(await exportKeys('--yes')).toBe(0);
    const { height, round } = floorMark(70n, 'one', 0);
    expect(JSON.parse(await readFile(join(out, 'one-state.json'), 'utf8'))).toMatchObject({
      height: `${height}`,
      round: `${round}`,
      step: 2,
    });
  });
});

describe('keys export never leaves two signers, nor none', () => {
  const identity = { cluster: 'one', cosigner: 'alpha' };
  const isThere = (path: string) =>
    stat(path).then(
      () => true,
      () => false,
    );

  it('is refused while a cosigner starts in this home', async () => {
    await alone({ one: seeded() });
    const store = await openStore(join(home, 'store'), identity);
    expect(await exportKeys('--yes')).not.toBe(0);
    expect([await isThere(out), (await sharesLeft()) > 0]).toEqual([false, true]);
    await store.close();
  });

  it('no cosigner starts while it asks its question', async () => {
    await alone({ one: seeded() });
    let problem: unknown;
    context = testContext(folder, {
      prompt: async () => {
        problem = await openStore(join(home, 'store'), identity).catch((error: unknown) => error);
        return 'one';
      },
    });
    expect(await run(['keys', 'export', '--to', 'tmkms', '--out', out, '--home', home], context), context.err).toBe(0);
    expect(problem).toMatchObject({ code: 'STORE_LOCKED' });
  });

  it('a home stays retired if the key was written once, and a second export fails', async () => {
    await alone({ one: seeded() });
    expect(await exportKeys('--yes')).toBe(0);
    // The operator has moved the files to tmkms, and starts that.
    await rm(out, { recursive: true });
    // The directory is taken after all checks.
    context = testContext(folder, { prompt: () => writeFile(out, 'taken').then(() => 'one') });
    expect(await run(['keys', 'export', '--to', 'tmkms', '--out', out, '--home', home], context)).toBe(2);
    expect(await command('start')).toBe(3);
  });

  it.each(['shares/tmkms', 'tmkms'])(
    'does not write the key into the home that it retires: --out %s',
    async (inside) => {
      await alone({ one: seeded() });
      out = join(home, inside);
      expect(await exportKeys('--yes')).toBe(2);
      expect(context.err).toContain('give a directory outside it');
    },
  );

  it('the last signed state can be read later too', async () => {
    await alone({ one: seeded() });
    expect(await exportKeys('--yes')).toBe(0);
    expect(await command('pause', 'one'), context.err).toBe(0);
    expect(context.out).toContain('{"height":"9","round":1,"step":2}');
  });
});

it('a chain with two keys is not exported, and keeps both', async () => {
  await alone({ one: seeded(), [nextKeyId('one')]: seeded() });
  expect(await exportKeys('--yes')).toBe(1);
  expect(context.err).toMatch(/one has two keys, and tmkms takes one.*keys remove/);
  expect(await listDiskShares(join(home, 'shares'))).toHaveLength(2);
});

describe('the formats', () => {
  const exportTo = (to: string, ...more: string[]) =>
    command('keys', 'export', '--to', to, '--out', out, '--yes', ...more);

  it('a key without a seed names the ways out that it has', async () => {
    await alone({ one: frost.randomSecret(random) });
    await command('keys', 'show');
    expect(context.out).toMatch(/ways out +horcrux, perhaps tmkms. NO key file .* keys add-seed/);
    await command('keys', 'show', '-o', 'json');
    expect(JSON.parse(context.out)[0].waysOut).toEqual({ cometbft: 'no', horcrux: 'yes', tmkms: 'unknown' });
    expect(await exportTo('cometbft')).toBe(1);
    expect(context.err).toMatch(/no seed of one.*keys add-seed.*--to horcrux/);
    expect(await exportTo('horcrux'), context.err).toBe(0);
  });

  it('a dry run says what it has skipped, and finds a directory that cannot be made', async () => {
    for (const name of await readdir(join(home, 'shares')))
      if (name.startsWith('sealed-seed-')) await rm(join(home, 'shares', name));
    expect(await exportTo('tmkms', '--dry-run'), context.err).toBe(0);
    expect(context.out).toMatch(/SKIPPED .*whether tmkms can load the key of one/);
    out = join(folder, 'x'.repeat(250));
    expect(await exportTo('tmkms', '--dry-run')).toBe(2);
    expect(context.err).toContain('cannot be made');
  });

  it("Horcrux's shards combine to the key", async () => {
    const secret = frost.randomSecret(random);
    await alone({ one: secret });
    expect(await exportTo('horcrux', '--shards', '5'), context.err).toBe(0);
    const order = 2n ** 252n + 27742317777372353535851937790883648493n;
    const numberOf = (bytes: Uint8Array): bigint => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);
    /** @param weights - Lagrange coefficients at zero, by shard */
    const combine = async (weights: Record<number, bigint>): Promise<bigint> => {
      let sum = 0n;
      for (const [id, weight] of Object.entries(weights))
        sum +=
          (weight + order) * numberOf((await readHorcruxShard(join(out, `cosigner_${id}`, 'one_shard.json'))).share);
      return sum % order;
    };
    expect(await combine({ 1: 3n, 2: -3n, 3: 1n })).toBe(numberOf(secret));
    expect(await combine({ 3: 10n, 4: -15n, 5: 6n })).toBe(numberOf(secret));
    expect(await combine({ 1: 2n, 2: -1n })).not.toBe(numberOf(secret));
    for (const kind of ['priv_validator', 'share_sign']) {
      const state = await readFile(join(out, 'cosigner_5', 'state', `one_${kind}_state.json`), 'utf8');
      expect(JSON.parse(state)).toMatchObject({ height: '9', round: '1', step: 2 });
    }
  });

  it.each([
    ['horcrux', '--shards=1', 'expected 2 to'],
    ['horcrux', '--threshold=1', 'needs 2 to 3'],
    ['horcrux', '--threshold=4', 'needs 2 to 3'],
    ['horcrux', '--shards=3', 'has a slash'],
    ['tmkms', '--shards=3', 'need --to horcrux'],
  ])('refuses --to %s %s: %s', async (to, flag, problem) => {
    await alone({ one: seeded(), '../two': seeded() });
    expect(await exportTo(to, flag)).not.toBe(0);
    expect(context.err).toContain(problem);
    expect(await readdir(home)).not.toContain('retired.json');
  });

  describe.each([['cometbft'], ['horcrux', '--shards=5', '--threshold=4'], ['tmkms']])('%s', (to, ...flags) => {
    it('an export overwrites nothing, and can be run again after an interruption', async () => {
      const seed = random(32);
      const [address = ''] = await alone({ one: frost.secretFromSeed(seed) });
      await keepSealedSeed(join(home, 'shares'), address, [sealSeed(seed)]);
      await mkdir(out);
      await writeFile(join(out, 'mine'), '');
      expect(await exportTo(to, ...flags)).toBe(2);
      expect(await readdir(out)).toEqual(['mine']);
      await rm(join(out, 'mine'));
      expect(await exportTo(to, ...flags), context.err).toBe(0);
      // Killed before the directory had its name.
      await rename(out, `${out}.0123456789ab.tmp`);
      expect(await exportTo(to, ...flags, '-o', 'json'), context.err).toBe(0);
      const [{ key }] = JSON.parse(context.out).chains;
      const written = await readFile(key, 'utf8');
      expect(await exportTo(to, ...flags)).toBe(2);
      expect([await sharesLeft(), await readFile(key, 'utf8')]).toEqual([2, written]);
    });
  });
});

import { verify } from 'node:crypto';
import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admission } from '@quorumsign/core';
import { loadFrost } from '@quorumsign/frost';
import { addressOf, readGroup, readHomeKey, readShare } from '@quorumsign/home/keystore';
import { openStore } from '@quorumsign/home/store';
import { importPublicKey } from '@quorumsign/privval';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../src/program.js';
import { type TestContext, testContext } from './context.js';
import { overridden } from './flags.js';
import { ADDRESS, CHAIN, horcrux, OTHER_PUB_KEY, writeHorcruxHome } from './horcrux-homes.js';
import { makeOnce } from './make-once.js';

const NAMES = ['alpha', 'beta', 'gamma'];
const COSIGNERS = NAMES.flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
const PASSPHRASE = 'correct horse';

const made = await mkdtemp(join(tmpdir(), 'quorumsign-horcrux-'));
afterAll(() => rm(made, { recursive: true }));
const pass = join(made, 'pass');
/** The homes of Horcrux, the public parts, and a cluster without shares. Tests work on copies. */
const original = join(made, 'original');

let context: TestContext = testContext(made);
const quorumsign = (...args: string[]) => run(args, context);
const publish = (home: string, out: string, ...more: string[]) =>
  quorumsign(
    'keys',
    'import',
    '--from',
    'horcrux',
    home,
    '--public',
    '--out',
    out,
    ...overridden(['--chain-id', CHAIN], more, '--chain-id'),
  );
const create = (shards: readonly string[], out: string, ...more: string[]) =>
  quorumsign(
    ...['cluster', 'create', '--chain-id', CHAIN, '--threshold', '2', ...COSIGNERS, '--out', out],
    ...shards.flatMap((file) => ['--shards', file]),
    ...more,
  );

let folder: string;
let copies = 0;
const shard = (number: number) => join(folder, `shard${number}.json`);
const old = (number: number) => join(folder, `horcrux-${number}`);
const home = (name: string) => join(folder, 'cluster', name);
const importInto = (name: string, from: string, ...more: string[]) =>
  quorumsign('keys', 'import', '--from', 'horcrux', from, '--home', home(name), '--passphrase-file', pass, ...more);

beforeAll(async () => {
  await writeFile(pass, PASSPHRASE);
  for (const number of [1, 2, 3]) {
    const from = await writeHorcruxHome(original, number);
    expect(await publish(from, join(original, `shard${number}.json`)), context.err).toBe(0);
  }
  // In another order than the cosigners.
  const files = [3, 1, 2].map((number) => join(original, `shard${number}.json`));
  expect(await create(files, join(original, 'cluster')), context.err).toBe(0);
  expect(context.out).toContain('shard 1 → alpha, shard 2 → beta, shard 3 → gamma');
  expect(context.out).toContain(ADDRESS);
});

beforeEach(async () => {
  context = testContext(made);
  folder = join(made, `copy-${copies++}`);
  await makeOnce('original', folder, () => cp(original, folder, { recursive: true }));
});

describe('a cluster of Horcrux', () => {
  it('moves, and any two of the new homes sign for its validator', async () => {
    const frost = await loadFrost();
    const shares = [];
    for (const [at, name] of NAMES.entries()) {
      expect(await quorumsign('config', 'check', '--home', home(name))).toBe(2);
      expect(context.out).toContain(`keys import --from horcrux HORCRUX_HOME --home ${home(name)}`);
      expect(await importInto(name, old(at + 1)), context.err).toBe(0);
      expect(await quorumsign('config', 'check', '--home', home(name)), context.out).toBe(0);
      const directory = join(home(name), 'shares');
      const group = await readGroup(directory, CHAIN);
      const homeKey = await readHomeKey({ directory, passphrase: PASSPHRASE });
      shares.push(await readShare({ directory, chainId: CHAIN, homeKey, identifier: at + 1, group }, frost));
    }
    const group = await readGroup(join(home('alpha'), 'shares'), CHAIN);
    expect(addressOf(group.groupKey)).toBe(ADDRESS);
    const message = new TextEncoder().encode('a vote');
    for (const absent of [1, 2, 3]) {
      const signers = shares
        .filter(({ identifier }) => identifier !== absent)
        .map((share) => ({ share, nonces: frost.generateNonces(share, context.randomBytes) }));
      const list = signers.map(({ share, nonces }) => ({
        identifier: share.identifier,
        commitment: nonces.commitment,
      }));
      const bound = frost.openSession(group, list).bind(message);
      const signed = new Map(signers.map(({ share, nonces }) => [share.identifier, bound.signShare(share, nonces)]));
      expect(verify(null, message, importPublicKey('ed25519', group.groupKey), bound.aggregate(signed))).toBe(true);
    }
  });

  it('is offered a new consensus key, because a refresh keeps the old one', async () => {
    expect(await importInto('alpha', old(1)), context.err).toBe(0);
    for (const text of [context.out, await readFile(join(folder, 'cluster', 'README.txt'), 'utf8')])
      expect(text).toMatch(/no refresh mends that.*quorumsign keys next/);
  });

  it('shows no secret in the public parts, nor in homes that have no share yet', async () => {
    const secret = horcrux.shards[1]?.privateShard ?? '';
    expect(await readFile(shard(1), 'utf8')).not.toContain(secret);
    expect(await readFile(join(home('alpha'), 'shares', `${CHAIN}.json`), 'utf8')).not.toContain(secret);
  });
});

describe('a home whose share is not imported', () => {
  it('does not start, and says what to type', async () => {
    expect(await quorumsign('start', '--home', home('beta'), '--passphrase-file', pass)).toBe(2);
    expect(context.err).toMatch(/the share of chain test-1 is not imported yet\. Stop Horcrux on every machine/);
    expect(context.err).toContain(`quorumsign keys import --from horcrux HORCRUX_HOME --home ${home('beta')}`);
  });
});

describe('keys import', () => {
  const stateOf = async (name: string): Promise<string> => {
    const used = testContext(made);
    expect(await run(['state', 'show', '--home', home(name)], used)).toBe(0);
    return used.out;
  };
  const setHeight = async (number: number, kind: string, height: string) => {
    const state = { ...horcrux.state[`${CHAIN}_${kind}.json`], height };
    await writeFile(join(old(number), 'state', `${CHAIN}_${kind}.json`), JSON.stringify(state));
  };

  it.each([
    ['share_sign_state', 'priv_validator_state'],
    ['priv_validator_state', 'share_sign_state'],
  ])('sets the floor one height above the higher state, if that is %s', async (higher, lower) => {
    await setHeight(1, higher, '2000');
    await setHeight(1, lower, '1999');
    expect(await importInto('alpha', old(1)), context.err).toBe(0);
    expect(await stateOf('alpha')).toMatch(/test-1 +height 2001, all rounds/);
  });

  it('can be run again, and raises the floor if Horcrux has signed since', async () => {
    expect(await importInto('alpha', old(1))).toBe(0);
    const share = await readFile(join(home('alpha'), 'shares', `${CHAIN}.age`));
    expect(await importInto('alpha', old(1))).toBe(0);
    expect(context.out).toContain('alpha had its share already');
    expect(await stateOf('alpha')).toContain('height 123457');
    await setHeight(1, 'share_sign_state', '200000');
    expect(await importInto('alpha', old(1))).toBe(0);
    expect(await stateOf('alpha')).toContain('height 200001');
    expect(await readFile(join(home('alpha'), 'shares', `${CHAIN}.age`))).toEqual(share);
  });

  it('refuses to go on if Horcrux has signed above a cosigner that takes part already', async () => {
    expect(await importInto('alpha', old(1))).toBe(0);
    const store = await openStore(join(home('alpha'), 'store'), { cluster: CHAIN, cosigner: 'alpha' });
    // As the cosigner writes it when it begins to take part.
    await store.append([{ type: 7, payload: Uint8Array.of(8, Admission.ADMITTED) }]);
    await store.close();
    expect(await importInto('alpha', old(1)), context.err).toBe(0);
    await setHeight(1, 'share_sign_state', '200000');
    expect(await importInto('alpha', old(1))).toBe(1);
    expect(context.err).toMatch(
      /Horcrux has signed after this cosigner began to: up to height 200000, and alpha is at/,
    );
  });

  it('refuses to work beside a running Horcrux', async () => {
    await writeFile(join(old(1), 'horcrux.pid'), `${process.pid}\n`);
    expect(await importInto('alpha', old(1))).toBe(1);
    expect(context.err).toContain(`Horcrux still runs, as process ${process.pid}`);
    expect(await stateOf('alpha')).toContain('nothing signed, no floor');
  });

  it('finds the shards where keyDir of config.yaml says, or --key-dir', async () => {
    const keys = join(folder, 'keys');
    await mkdir(keys);
    await rename(join(old(1), `${CHAIN}_shard.json`), join(keys, `${CHAIN}_shard.json`));
    expect(await importInto('alpha', old(1))).toBe(2);
    expect(context.err).toMatch(/there is no shard in this directory; .*--key-dir DIR/);
    expect(await importInto('alpha', old(1), '--key-dir', keys), context.err).toBe(0);
    await writeFile(join(old(1), 'config.yaml'), `keyDir: ${keys}\n${horcrux['config.yaml']}`);
    expect(await importInto('alpha', old(1)), context.err).toBe(0);
  });

  const write = (path: string, content: unknown) => async () =>
    writeFile(join(old(1), path), typeof content === 'string' ? content : JSON.stringify(content));
  const SHARD = `${CHAIN}_shard.json`;
  const own = horcrux.shards[1];
  const STATE = `state/${CHAIN}_share_sign_state.json`;
  const noState = async () => rm(join(old(1), 'state'), { recursive: true });
  const newState = async () => {
    await setHeight(1, 'share_sign_state', '0');
    await setHeight(1, 'priv_validator_state', '0');
  };
  it.each<[string, () => Promise<void>, RegExp]>([
    ['a shard that is cut off', write(SHARD, '{"pubKey":"CiBV'), /not one shard of a Horcrux key, or only a part/],
    [
      'the shard of another cosigner',
      write(SHARD, horcrux.shards[2]),
      /shard 2 belongs to beta, .*; use the home of beta/,
    ],
    [
      'a shard of another key',
      write(SHARD, { ...own, pubKey: OTHER_PUB_KEY }),
      new RegExp(`this shard is of the validator \\w+, but this home is of ${ADDRESS}`),
    ],
    [
      'a shard of another splitting',
      write(SHARD, { ...own, privateShard: horcrux.shards[3]?.privateShard }),
      /shard 1 is damaged, or not the one that keys import --public has read/,
    ],
    [
      'an RSA key of Horcrux',
      write(SHARD, { rsaKey: 'AA==', id: 1, rsaPubs: [] }),
      /but a key by which Horcrux cosigners talk to each other/,
    ],
    [
      'an ECIES key of Horcrux',
      write(SHARD, { eciesKey: 'AA==', id: 1, eciesPubs: [] }),
      /but a key by which Horcrux cosigners talk to each other/,
    ],
    [
      'a key file of Horcrux 2',
      write(SHARD, { pub_key: '', secret_share: '' }),
      /Horcrux 2; run horcrux config migrate/,
    ],
    ['a shard of another key type', write(SHARD, { ...own, pubKey: 'EiEA' }), /KEY_TYPE_UNSUPPORTED/],
    [
      'the configuration of a single signer',
      write('config.yaml', 'signMode: single\nchainNodes: []\n'),
      /signMode single: there are no shards, but one whole key\. Split that: quorumsign cluster create --key/,
    ],
    [
      'a configuration that is cut off',
      write('config.yaml', 'signMode: thr'),
      /not a whole configuration of Horcrux 3/,
    ],
    ['a configuration that is no YAML', write('config.yaml', '{'), /not a whole configuration of Horcrux 3/],
    [
      'the configuration of Horcrux 2',
      write('config.yaml', 'chain-id: a\n'),
      /the configuration of Horcrux 2; run horcrux config/,
    ],
    [
      'a state that is cut off',
      write(STATE, '{"height":"12'),
      /not the state of Horcrux, or only a part of it; give --floor/,
    ],
    ['a negative height', write(STATE, { height: '-1', nonce_public: '' }), /not the state of Horcrux/],
    ['a key in place of the state', write(STATE, own), /not the state of Horcrux, but one shard/],
    ['an empty horcrux.pid', write('horcrux.pid', ''), /is empty; if Horcrux is stopped for good, remove it/],
    ['no state', noState, /Horcrux has left no sign state; give --floor HEIGHT/],
    ['a state of height 0', newState, /left height 0, which it also writes when it has lost its state; give --floor/],
  ])('refuses %s, names it, and leaves the home as it was', async (_name, spoil, message) => {
    await spoil();
    expect(await importInto('alpha', old(1))).toBe(2);
    expect(context.err).toMatch(message);
    expect(context.err).not.toContain(own?.privateShard);
    expect(await stateOf('alpha')).toContain('nothing signed, no floor');
    expect(await readdir(join(home('alpha'), 'shares'))).toEqual([`${CHAIN}.json`]);
  });

  it.each([
    ['no state', noState],
    ['a damaged state', write(STATE, '{')],
  ])('takes the floor from the operator if there is %s', async (_name, spoil) => {
    await spoil();
    expect(await importInto('alpha', old(1), '--floor', '500000'), context.err).toBe(0);
    expect(await stateOf('alpha')).toContain('height 500000');
  });

  it('never lowers the floor below the state', async () => {
    expect(await importInto('alpha', old(1), '--floor', '7'), context.err).toBe(0);
    expect(await stateOf('alpha')).toContain('height 123457');
    expect(await importInto('beta', old(2), '--never-signed')).toBe(2);
    expect(context.err).toMatch(/--never-signed is not true: .* has height 123456/);
  });

  it.each([
    ['a folder that is not there', 'none', /none cannot be read, .*; give the directory that horcrux start/],
    ['a file', 'shard1.json', /is a file, so it is not the home of Horcrux/],
    ['a folder of something else', 'cluster', /this directory has no configuration of Horcrux/],
  ])('refuses %s as the home of Horcrux', async (_name, path, message) => {
    expect(await importInto('alpha', join(folder, path))).toBe(2);
    expect(context.err).toMatch(message);
  });
});

it('a state of Horcrux does not count if Horcrux did not end in order, or its folder was copied while it ran', async () => {
  await writeFile(join(old(1), 'horcrux.pid'), '3999999\n');
  expect(await importInto('alpha', old(1))).not.toBe(0);
  expect(context.err).toMatch(/its sign state may be behind. Give --floor HEIGHT/);
  expect(await importInto('alpha', old(1), '--floor', '200000'), context.err).toBe(0);
});

describe('keys import --public', () => {
  it('names the chains that there are', async () => {
    expect(await publish(old(1), join(folder, 'new.json'), '--chain-id', 'other-1')).toBe(2);
    expect(context.err).toMatch(/there is no shard of chain other-1, only of test-1; check --chain-id/);
  });
});

describe('cluster create --shards', () => {
  const out = () => join(folder, 'new');
  /** The public part of shard 2, from a home of Horcrux that was changed. */
  const second = async (change: (home: string) => Promise<unknown>, ...more: string[]): Promise<string> => {
    await change(old(2));
    const file = join(folder, 'second.json');
    expect(await publish(old(2), file, ...more), context.err).toBe(0);
    return file;
  };
  const config = (from: string, to: string) => (at: string) =>
    writeFile(join(at, 'config.yaml'), horcrux['config.yaml'].replace(from, to));
  const shardFile = (change: object) => (at: string) =>
    writeFile(join(at, `${CHAIN}_shard.json`), JSON.stringify({ ...horcrux.shards[2], ...change }));

  it.each<[string, () => Promise<string>, RegExp]>([
    ['a shard that is there already', async () => shard(1), /shard 1 is in .*shard1\.json too/],
    [
      'a shard of another chain',
      () =>
        second(
          (at) => rename(join(at, `${CHAIN}_shard.json`), join(at, 'other-1_shard.json')),
          ...['--chain-id', 'other-1'],
        ),
      /this shard is of chain other-1, not of test-1/,
    ],
    [
      'a shard of another key',
      () => second(shardFile({ pubKey: OTHER_PUB_KEY })),
      new RegExp(`this shard is of the validator \\w+, but .*shard1\\.json is of ${ADDRESS}`),
    ],
    [
      'a shard of another splitting',
      () => second(shardFile({ privateShard: horcrux.shards[3]?.privateShard })),
      /shard 2 \(.*second\.json\) does not belong to the others/,
    ],
    [
      'another threshold',
      () => second(config('threshold: 2', 'threshold: 3')),
      /--threshold must be 3, as in Horcrux, not 2; change it when the cluster signs/,
    ],
    [
      'another number of cosigners',
      () => second(config('  grpcTimeout', '  - shardID: 4\n    p2pAddr: tcp://10.0.0.4:2222\n  grpcTimeout')),
      /Horcrux has 4 cosigners, so give --cosigner 4 times, not 3/,
    ],
    [
      'the secret shard itself',
      async () => join(old(2), `${CHAIN}_shard.json`),
      /but one shard of a Horcrux key; it is SECRET and belongs on no other machine/,
    ],
    [
      'a file that is cut off',
      async () => {
        await writeFile(shard(2), (await readFile(shard(2), 'utf8')).slice(0, 80));
        return shard(2);
      },
      /this is not the public part of a Horcrux shard, or it is cut short/,
    ],
    [
      'a file that was edited',
      async () => {
        await writeFile(shard(2), (await readFile(shard(2), 'utf8')).replace('"threshold": 2', '"threshold": 1'));
        return shard(2);
      },
      /this file was changed or damaged/,
    ],
  ])('refuses %s, and writes nothing', async (_name, file, message) => {
    expect(await create([shard(1), await file(), shard(3)], out())).toBe(2);
    expect(context.err).toMatch(message);
    await expect(readFile(join(out(), 'README.txt'))).rejects.toThrow();
  });

  it.each<[string, number[], string[], RegExp]>([
    ['two of three shards', [1, 3], [], /has none for shard 2; make it on that machine/],
    ['a key too', [1, 2, 3], ['--key', 'key.json'], /--shards takes no --key/],
    ['--never-signed', [1, 2, 3], ['--never-signed'], /--shards takes no --never-signed/],
    ['--helm', [1, 2, 3], ['--helm', 'signer'], /--shards needs --out, not --helm/],
  ])('refuses %s', async (_name, numbers, more, message) => {
    expect(await create(numbers.map(shard), out(), ...more)).toBe(2);
    expect(context.err).toMatch(message);
  });
});

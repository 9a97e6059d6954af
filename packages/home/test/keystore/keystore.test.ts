import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isProblem, Problem } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import { afterAll, describe, expect, it } from 'vitest';
import { rememberKeys } from '../../../../test/support/remember-keys.js';
import { describeVectors } from '../../../../test/support/vectors.js';
import { checkShare } from '../../src/checks/shares.js';
import { KEY_FILE_BYTES_MAX } from '../../src/files/private-file.js';
import { addressOf } from '../../src/keystore/ed25519.js';
import {
  chainFileName,
  findShare,
  listShares,
  readGroup,
  readShare,
  writeShare,
} from '../../src/keystore/share-files.js';
import { importValidatorKey } from '../../src/other-signers/validator-key.js';
import { importValidatorState } from '../../src/other-signers/validator-state.js';
import { keyVectors } from './vectors.js';

rememberKeys();

const frost = await loadFrost();
const random = (length: number) => Uint8Array.from(randomBytes(length));
const { group, shares } = frost.deal({
  secret: frost.randomSecret(random),
  threshold: 2,
  identifiers: [1, 2, 3],
  epoch: 1,
  random,
});
const [share, otherShare] = shares;
if (share === undefined || otherShare === undefined) throw new Error('no shares');

const folders: string[] = [];
async function folder(): Promise<string> {
  const made = await mkdtemp(join(tmpdir(), 'quorumsign-keystore-'));
  folders.push(made);
  return made;
}
afterAll(async () => {
  for (const each of folders) await rm(each, { recursive: true });
});

const chainId = 'my-chain/1';

/** ext4 flushes a file that was truncated and written again, which takes longer than all else here. */
const IN_PLACE = { flag: 'r+' };

describe('a share file', () => {
  for (const passphrase of ['correct horse', undefined]) {
    const kind = passphrase === undefined ? 'in the clear' : 'encrypted';
    it(`${kind}: gives back the share, and is refused when others can read it`, async () => {
      const directory = await folder();
      const options = { directory, chainId, passphrase, workFactor: 4 };
      await writeShare(options, group, share);
      expect((await findShare(directory, chainId)).encrypted).toBe(passphrase !== undefined);
      const read = await readGroup(directory, chainId);
      frost.checkGroup(read);
      expect(read).toEqual(group);
      const back = await readShare({ ...options, identifier: 1, group: read }, frost);
      expect(back.exportBytes()).toEqual(share.exportBytes());
      const file = join(directory, `${chainFileName(chainId)}.${passphrase === undefined ? 'share' : 'age'}`);
      expect((await stat(file)).mode & 0o777).toBe(0o600);
      await chmod(file, 0o640);
      await expect(readShare({ ...options, identifier: 1, group }, frost)).rejects.toThrow(
        /KEY_FILE_PERMISSIONS.*chmod 600/,
      );
      await expect(writeShare(options, group, share)).rejects.toThrow(/KEY_FILE_EXISTS/);
    });
  }

  it('is refused with another passphrase, and without one', async () => {
    const directory = await folder();
    const options = { directory, chainId, passphrase: 'right', workFactor: 4 };
    await writeShare(options, group, share);
    const asked = { ...options, identifier: 1, group };
    await expect(readShare({ ...asked, passphrase: 'wrong' }, frost)).rejects.toThrow(/KEY_FILE_LOCKED/);
    await expect(readShare({ ...asked, passphrase: undefined }, frost)).rejects.toThrow(/no passphrase was given/);
    await expect(readShare({ ...asked, identifier: 2 }, frost)).rejects.toThrow(/has identifier 1, .* say 2/);
    await expect(readShare({ ...asked, group: { ...group, epoch: 2 } }, frost)).rejects.toThrow(
      /has epoch 1, .* say 2/,
    );
    await expect(readGroup(directory, 'other')).rejects.toThrow(/KEY_FILE_MISSING/);
  });

  it('is refused when it is cut off or has a flipped bit', async () => {
    const directory = await folder();
    const options = { directory, chainId, passphrase: 'right', workFactor: 1 };
    await writeShare(options, group, share);
    const file = join(directory, `${chainFileName(chainId)}.age`);
    const good = await readFile(file);
    const asked = { ...options, identifier: 1, group };
    for (let length = 0; length < good.length; length += 7) {
      await writeFile(file, good.subarray(0, length));
      await expect(readShare(asked, frost)).rejects.toThrow(Problem);
    }
    for (let bit = 0; bit < good.length * 8; bit += 13) {
      const flipped = Buffer.from(good);
      flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      // The work factor is a number in the header. Some flips there would cause hours of work,
      // which is not what this tests.
      if (bit >> 3 < good.indexOf('\n---')) continue;
      await writeFile(file, flipped, IN_PLACE);
      await expect(readShare(asked, frost)).rejects.toThrow(Problem);
    }
  });

  it('in the clear: is refused with any bit flipped', async () => {
    const directory = await folder();
    const options = { directory, chainId, passphrase: undefined };
    await writeShare(options, group, share);
    const file = join(directory, `${chainFileName(chainId)}.share`);
    const good = await readFile(file);
    for (let bit = 0; bit < good.length * 8; bit++) {
      const flipped = Buffer.from(good);
      flipped.writeUInt8(flipped.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
      await writeFile(file, flipped, IN_PLACE);
      const found = await readShare({ ...options, identifier: 1, group }, frost).catch((error: unknown) => error);
      // Nothing tells a flipped bit in the version from a newer release. It is refused all the same.
      if (isProblem(found, 'NEWER_RELEASE') && /^\{"version":[359],/.test(flipped.toString())) continue;
      expect(found, `bit ${bit}`).toBeInstanceOf(Problem);
      expect(String(found)).toMatch(/^Problem: KEY_FILE_(MALFORMED|MISMATCH)/);
    }
  });

  it('is refused when it belongs to another cosigner or another group', async () => {
    const directory = await folder();
    const options = { directory, chainId, passphrase: undefined };
    await writeShare(options, group, otherShare);
    const asked = { ...options, identifier: 2 };
    const secret = frost.randomSecret(random);
    const other = frost.deal({ secret, threshold: 2, identifiers: [1, 2, 3], epoch: 1, random }).group;
    await expect(readShare({ ...asked, group: other }, frost)).rejects.toThrow(/KEY_FILE_MISMATCH.*has groupKey/);
    const moved = { ...group, verificationShares: other.verificationShares };
    await expect(readShare({ ...asked, group: moved }, frost)).rejects.toThrow(/does not match its public part/);
    await expect(readShare({ ...asked, identifier: 1, group }, frost)).rejects.toThrow(/has identifier 2, .* say 1/);
  });

  it('never replaces another file, and a failed attempt leaves no file behind', async () => {
    const directory = join(await folder(), 'home', 'shares');
    const options = { directory, chainId, passphrase: undefined };
    await writeShare(options, group, share);
    expect((await stat(directory)).mode & 0o777).toBe(0o700);
    const before = await readFile(join(directory, `${chainFileName(chainId)}.share`));
    await expect(writeShare(options, group, otherShare)).rejects.toThrow(/KEY_FILE_EXISTS/);
    expect(await readFile(join(directory, `${chainFileName(chainId)}.share`))).toEqual(before);
    expect((await readdir(directory)).sort()).toEqual(['my-chain%2F1.json', 'my-chain%2F1.share']);
  });

  it.each([0o750, 0o705, 0o770, 0o777])('is refused in a folder of mode %o, with the chmod to run', async (mode) => {
    const directory = await folder();
    const options = { directory, chainId, passphrase: undefined };
    await writeShare(options, group, share);
    await chmod(directory, mode);
    const read = readShare({ ...options, identifier: 1, group }, frost);
    await expect(read).rejects.toThrow(
      `KEY_FILE_PERMISSIONS: ${directory}: its mode is 0${mode.toString(8)}, which is open to other users; run: chmod 700 '${directory}'`,
    );
    await chmod(directory, 0o700);
  });

  it('is refused when it is a folder or too large', async () => {
    const directory = await folder();
    const options = { directory, chainId, passphrase: undefined, identifier: 1, group };
    const file = join(directory, `${chainFileName(chainId)}.share`);
    await mkdir(file, { mode: 0o700 });
    await expect(readShare(options, frost)).rejects.toThrow(/KEY_FILE_UNUSABLE/);
    await rm(file, { recursive: true });
    await writeFile(file, Buffer.alloc(KEY_FILE_BYTES_MAX + 1), { mode: 0o600 });
    await expect(readShare(options, frost)).rejects.toThrow(/has more than 1048576 bytes/);
  });

  it('is reported as empty when it has no content', async () => {
    const directory = await folder();
    await writeShare({ directory, chainId, passphrase: 'correct horse', workFactor: 4 }, group, share);
    await writeFile(join(directory, `${chainFileName(chainId)}.age`), '\n');
    await expect(checkShare({ directory, chainId, identifier: 1, group }, frost)).rejects.toThrow(
      /this file is empty; copy this file alone/,
    );
  });

  it('never shows its secret in an error', async () => {
    const directory = await folder();
    const options = { directory, chainId, passphrase: undefined };
    await writeShare(options, group, share);
    const file = join(directory, `${chainFileName(chainId)}.share`);
    const text = await readFile(file, 'utf8');
    const secret = Buffer.from(share.exportBytes()).toString('base64');
    for (const broken of [text.slice(0, -2), text.replace('"epoch"', '"epok"'), `${text}x`]) {
      await writeFile(file, broken);
      const error = await readShare({ ...options, identifier: 1, group }, frost).catch((caught: unknown) => caught);
      expect(String(error)).toMatch(/KEY_FILE_MALFORMED/);
      expect(String(error)).not.toContain(secret.slice(0, 8));
    }
  });
});

describe('a share checked without a passphrase', () => {
  it('is checked fully in the clear, and only from outside when encrypted', async () => {
    const directory = await folder();
    const options = { directory, chainId, identifier: 1, group };
    await expect(checkShare(options, frost)).rejects.toThrow(
      /KEY_FILE_MISSING.*copy this file alone.*never copy store/,
    );
    await writeShare({ directory, chainId, passphrase: 'correct horse', workFactor: 4 }, group, share);
    await checkShare(options, frost);
    const file = join(directory, `${chainFileName(chainId)}.age`);
    // The share belongs to another holder. Without the passphrase nobody can see that.
    await checkShare({ ...options, identifier: 2 }, frost);
    for (const text of ['age-encryption.org/v0\n', '-----BEGIN AGE ENCRYPTED FILE-----\n']) {
      await writeFile(file, text);
      await expect(checkShare(options, frost)).rejects.toThrow(/KEY_FILE_MALFORMED.*not a share that age encrypted/);
    }
    await rm(file);
    await rm(join(directory, `${chainFileName(chainId)}.json`));
    await writeShare({ directory, chainId, passphrase: undefined }, group, share);
    await checkShare(options, frost);
    await expect(checkShare({ ...options, identifier: 2 }, frost)).rejects.toThrow(/has identifier 1, .* say 2/);
  });
});

describe('the public part', () => {
  it('is refused when others can write it, but may be readable by everyone', async () => {
    const directory = await folder();
    await writeShare({ directory, chainId, passphrase: undefined }, group, share);
    const file = join(directory, `${chainFileName(chainId)}.json`);
    await chmod(file, 0o644);
    expect(await readGroup(directory, chainId)).toEqual(group);
    for (const mode of [0o620, 0o602]) {
      await chmod(file, mode);
      await expect(readGroup(directory, chainId)).rejects.toThrow(/KEY_FILE_PERMISSIONS.*chmod 600/);
    }
  });

  it('fails a check with a flipped bit in any byte, or still gives the same group', async () => {
    const directory = await folder();
    const options = { directory, chainId, passphrase: undefined };
    await writeShare(options, group, share);
    const file = join(directory, `${chainFileName(chainId)}.json`);
    const good = await readFile(file);
    const load = async () => {
      const found = await readGroup(directory, chainId);
      frost.checkGroup(found);
      (await readShare({ ...options, identifier: 1, group: found }, frost)).destroy();
      return found;
    };
    expect(await load()).toEqual(group);
    for (let index = 0; index < good.length; index++) {
      const flipped = Buffer.from(good);
      flipped.writeUInt8(flipped.readUInt8(index) ^ (1 << (index % 8)), index);
      await writeFile(file, flipped, IN_PLACE);
      const found = await load().catch((error: unknown) => error);
      // A flipped bit in white space may give other white space.
      if (found instanceof Error) expect(String(found)).toMatch(/^(Problem: KEY_FILE_|FrostError)/);
      else expect(found, `byte ${index}`).toEqual(group);
    }
  });

  it('is refused when it has another chain, a later version or wrong fields', async () => {
    const directory = await folder();
    await writeShare({ directory, chainId: 'one', passphrase: undefined }, group, share);
    const text = await readFile(join(directory, 'one.json'), 'utf8');
    await writeFile(join(directory, 'two.json'), text, { mode: 0o600 });
    await expect(readGroup(directory, 'two')).rejects.toThrow(/KEY_FILE_MISMATCH.*of chain one, not of two/);
    await writeFile(join(directory, 'one.json'), text.replace('"version": 1', '"version": 2'));
    await expect(readGroup(directory, 'one')).rejects.toThrow(/NEWER_RELEASE.*one.json was written by a newer release/);
    const broken = { ...JSON.parse(text), commitments: Array.from({ length: 100 }, () => 0) };
    await writeFile(join(directory, 'one.json'), JSON.stringify(broken));
    await expect(readGroup(directory, 'one')).rejects.toThrow(
      /: commitments\.0: expected 32 bytes in base64, found a number; .*commitments\.7: [^;]*; 92 more$/,
    );
    await writeFile(join(directory, 'one.json'), text.replace('"version"', '"extra": 0, "version"'));
    await expect(readGroup(directory, 'one')).rejects.toThrow(
      /KEY_FILE_MALFORMED.*expected no fields but version, chainId.*, found others$/,
    );
  });
});

describe('the list of shares', () => {
  it('names every chain and whether its share is encrypted, and nothing else', async () => {
    const directory = await folder();
    await writeShare({ directory, chainId: 'b', passphrase: undefined }, group, share);
    await writeShare({ directory, chainId: 'a/1', passphrase: 'x', workFactor: 1 }, group, share);
    for (const name of ['README.txt', 'c.json', '%2f.share', '%zz.age', '.age'])
      await writeFile(join(directory, name), '');
    expect(await listShares(directory)).toEqual([
      { chainId: 'a/1', encrypted: true, file: join(directory, 'a%2F1.age') },
      { chainId: 'b', encrypted: false, file: join(directory, 'b.share') },
    ]);
  });

  it('refuses two shares of one chain, a missing folder and one that others can use', async () => {
    const directory = await folder();
    await writeShare({ directory, chainId: 'b', passphrase: undefined }, group, share);
    await writeFile(join(directory, 'b.age'), '');
    await expect(listShares(directory)).rejects.toThrow(/KEY_FILE_MISMATCH.*chain b has a second share/);
    await expect(findShare(directory, 'b')).rejects.toThrow(/KEY_FILE_MISMATCH/);
    await expect(listShares(join(directory, 'none'))).rejects.toThrow(/KEY_FILE_MISSING/);
    await chmod(directory, 0o755);
    await expect(listShares(directory)).rejects.toThrow(/KEY_FILE_PERMISSIONS.*chmod 700/);
    await chmod(directory, 0o700);
  });
});

describe('the file name of a chain', () => {
  it('has nothing but A-Za-z0-9._- and percent', () => {
    for (const [id, name] of [
      ['my-chain_1.x', 'my-chain_1.x'],
      ['a/b', 'a%2Fb'],
      ['../../etc', '..%2F..%2Fetc'],
      ['..', '%2E%2E'],
      ["a b~!'()*", 'a%20b%7E%21%27%28%29%2A'],
      ['chaîne', 'cha%C3%AEne'],
    ] as const) {
      expect(chainFileName(id)).toBe(name);
    }
  });
});

const tmkms: {
  publicKey: string;
  softsign: Record<string, string>;
  state: Record<string, { height: string }>;
} = JSON.parse(await readFile(new URL('../data/tmkms-files.json', import.meta.url), 'utf8'));
const write = async (content: unknown): Promise<string> => {
  const file = join(await folder(), 'file.json');
  await writeFile(file, typeof content === 'string' ? content : JSON.stringify(content, undefined, 2));
  return file;
};

const groupKeyOf = ({ half }: { readonly half: Uint8Array }) =>
  frost.deal({ secret: frost.secretFromHalf(half), threshold: 2, identifiers: [1, 2], epoch: 1, random }).group
    .groupKey;

describe('the files of tmkms', () => {
  it.each(Object.entries(tmkms.softsign).filter(([name]) => name !== 'json'))(
    '%s: give the same key',
    async (_name, text) => {
      const key = await importValidatorKey(await write(`${text}\n`));
      const groupKey = groupKeyOf(key);
      expect(Buffer.from(groupKey).toString('hex')).toBe(tmkms.publicKey);
      expect([undefined, addressOf(groupKey)]).toContain(key.address);
    },
  );

  it.each(Object.entries(tmkms.softsign).filter(([name]) => name !== 'json'))(
    '%s: are refused if they are cut off anywhere',
    async (_name, text) => {
      const file = await write('');
      for (let length = 1; length < text.length; length++) {
        await writeFile(file, text.slice(0, length));
        await expect(importValidatorKey(file)).rejects.toThrow(/KEY_FILE_MALFORMED/);
      }
    },
  );

  it.each(Object.entries(tmkms.state))(
    'have a floor one height higher in a state of tmkms (%s), because tmkms does not sync its file',
    async (_name, state) => {
      const height = BigInt(state.height);
      const floor = height === 0n ? 0n : height + 1n;
      expect(await importValidatorState(await write(state))).toMatchObject({
        writtenBy: 'tmkms',
        height,
        floor,
        last: undefined,
      });
    },
  );
});

describeVectors('the files of CometBFT', keyVectors, (vectors) => {
  it('give the key and its address', async () => {
    const key = await importValidatorKey(await write(vectors.ed25519.priv_validator_key_json));
    expect(Buffer.from(groupKeyOf(key)).toString('hex')).toBe(vectors.ed25519.public);
    expect(key.address).toBe(vectors.ed25519.address.toUpperCase());
    expect(addressOf(groupKeyOf(key))).toBe(key.address);
  });

  it('and the bare value of priv_key give the same key, although a key of tmkms may be as long', async () => {
    const { priv_key } = vectors.ed25519.priv_validator_key_json;
    const key = await importValidatorKey(await write(priv_key.value));
    expect(Buffer.from(groupKeyOf(key)).toString('hex')).toBe(vectors.ed25519.public);
    expect(key.address).toBe(vectors.ed25519.address.toUpperCase());
  });

  it('give the same key as Gno.land writes them', async () => {
    const { pub_key, priv_key } = vectors.ed25519.priv_validator_key_json;
    const file = {
      priv_key: { '@type': '/tm.PrivKeyEd25519', value: priv_key.value },
      pub_key: { '@type': '/tm.PubKeyEd25519', value: pub_key.value },
      address: 'g1anything',
    };
    expect(Buffer.from(groupKeyOf(await importValidatorKey(await write(file)))).toString('hex')).toBe(
      vectors.ed25519.public,
    );
  });

  it('are refused for other key types and for an address of another key', async () => {
    for (const file of vectors.other_key_files) {
      await expect(importValidatorKey(await write(file))).rejects.toThrow(/KEY_TYPE_UNSUPPORTED/);
    }
    const good = vectors.ed25519.priv_validator_key_json;
    await expect(importValidatorKey(await write({ ...good, address: '00'.repeat(20) }))).rejects.toThrow(
      /KEY_FILE_MISMATCH/,
    );
    await expect(importValidatorKey(await write('{'))).rejects.toThrow(/KEY_FILE_MALFORMED/);
  });

  it('give the last signed state, also in the old format', async () => {
    const { initial_state: initial, state_after_prevote: after_prevote, old_state: old } = vectors;
    const height = BigInt(after_prevote.height);
    const writtenBy = 'CometBFT';
    expect(await importValidatorState(await write(initial))).toEqual({
      writtenBy,
      height: 0n,
      floor: 0n,
      last: undefined,
    });
    const { last, ...state } = await importValidatorState(await write(after_prevote));
    expect(state).toMatchObject({ writtenBy, height, floor: height });
    expect([last?.height, last?.round, last?.step]).toEqual([height, 2, 'prevote']);
    expect(await importValidatorState(await write(old))).toMatchObject({
      writtenBy,
      height: BigInt(old.height),
      floor: BigInt(old.height),
      last: undefined,
    });
    await expect(importValidatorState(await write({ ...after_prevote, height: `${height + 1n}` }))).rejects.toThrow(
      /KEY_FILE_MISMATCH/,
    );
    await expect(importValidatorState(await write({ ...after_prevote, height: -1 }))).rejects.toThrow(
      /KEY_FILE_MALFORMED/,
    );
  });

  it.each<[string, unknown, RegExp]>([
    ['a shard of Horcrux', { pubKey: 'AA==', privateShard: 'AA==', id: 1 }, /but one shard of a Horcrux key; give/],
    ['a key of the node itself', { priv_key: { type: 'a', value: 'AAAA' } }, /but the key by which nodes know/],
    ['a state', { height: '5', round: 0, step: 1 }, /but a validator's state/],
  ])('are refused with %s instead of a key, and the error names it', async (_name, content, message) => {
    const error = await importValidatorKey(await write(content)).catch((caught: unknown) => caught);
    expect(String(error)).toMatch(/KEY_FILE_MALFORMED/);
    expect(String(error)).toMatch(message);
  });

  it.each<[string, unknown, RegExp]>([
    ['a key', vectors.ed25519.priv_validator_key_json, /but a validator's key/],
    ['an empty file', '', /this file is empty; check the path, or give a height above the latest height/],
  ])('are refused with %s instead of a state, and the error names it', async (_name, content, message) => {
    await expect(importValidatorState(await write(content))).rejects.toThrow(message);
  });

  it.each([200, 70_000])(
    'are read from a pipe, in pieces and up to a limit (%i bytes of white space in front)',
    async (length) => {
      const pipe = join(await folder(), 'pipe');
      execFileSync('mkfifo', ['-m', '644', pipe]);
      const text = ' '.repeat(length) + JSON.stringify(vectors.ed25519.priv_validator_key_json);
      const [key] = await Promise.all([importValidatorKey(pipe), writeFile(pipe, text)]);
      expect(key.address).toBe(vectors.ed25519.address.toUpperCase());
      const tooLong = writeFile(pipe, Buffer.alloc(KEY_FILE_BYTES_MAX + 200_000, ' ')).catch(() => undefined);
      await expect(importValidatorKey(pipe)).rejects.toThrow(/has more than 1048576 bytes/);
      await tooLong;
    },
  );

  it('are reported as missing with the advice to check the path, not the home', async () => {
    const file = join(await folder(), 'none.json');
    for (const read of [importValidatorKey, importValidatorState]) {
      await expect(read(file)).rejects.toThrow(`KEY_FILE_MISSING: ${file}: no such file; check the path`);
    }
  });

  it.each<[Record<string, unknown>, string]>([
    [{ height: 500001 }, 'height: expected a decimal string, found a number'],
    [{ height: '0500001' }, 'height: expected a decimal string, found something else'],
    [{ height: undefined }, 'height: expected a decimal string, found none'],
    [{ height: null }, 'height: expected a decimal string, found null'],
    [{ height: [] }, 'height: expected a decimal string, found a list'],
    [{ round: 1.5 }, 'round: expected a whole number from 0, found something else'],
    [{ round: undefined }, 'round: expected a whole number from 0, or a decimal string, found none'],
    [{ step: '2' }, 'step: expected a whole number from 0 to 3, found a string'],
    [{ step: 1.5 }, 'step: expected a whole number from 0 to 3, found something else'],
    [{ step: 4 }, 'step: expected a whole number from 0 to 3, found something else'],
    [{ signature: 'AAAA' }, 'signature: expected 64 bytes in base64, found something else'],
    [{ signbytes: 7 }, 'signbytes: expected hexadecimal digits, found a number'],
    [{ extra: 'x' }, 'expected no fields but height, round, step, signature, signbytes, found others'],
    [
      { height: 1, step: true },
      'height: expected a decimal string, found a number; step: expected a whole number from 0 to 3, found a boolean',
    ],
  ])('are refused with %j in a state, and the error says what was expected', async (change, problem) => {
    const file = await write({ ...vectors.state_after_prevote, ...change });
    const error = await importValidatorState(file).catch((caught: unknown) => caught);
    expect(String(error)).toBe(`Problem: KEY_FILE_MALFORMED: ${file}: ${problem}`);
  });

  const SECRET = 'c2VjcmV0IHZhbHVl*';
  it.each<[Record<string, unknown>, string]>([
    [{ priv_key: SECRET }, 'priv_key: expected an object of type, value, found a string'],
    [{ priv_key: { type: 'a', value: SECRET } }, 'priv_key.value: expected base64, found something else'],
    [
      { priv_key: { type: SECRET.repeat(10), value: 'AAAA' } },
      'priv_key.type: expected a text of 0 to 100 characters, found something else',
    ],
    [
      { priv_key: { type: 'a', value: 'AAAA', [SECRET]: SECRET } },
      'priv_key: expected no fields but type, value, found others',
    ],
    [{ address: [SECRET] }, 'address: expected a text of 0 to 100 characters, found a list'],
    [
      { bls_priv_key: SECRET, [SECRET]: 1 },
      'it has further fields (bls_priv_key, …), which the cluster does not keep, and which may hold a second secret; back those up for good, and give a copy that has only address, pub_key and priv_key',
    ],
  ])('are refused with %j in a key, and the error repeats nothing of the file', async (change, problem) => {
    const file = await write({ ...vectors.ed25519.priv_validator_key_json, ...change });
    const error = await importValidatorKey(file).catch((caught: unknown) => caught);
    expect(String(error)).toBe(`Problem: KEY_FILE_MALFORMED: ${file}: ${problem}`);
  });

  it('need no address, which follows from the key', async () => {
    const { address, ...rest } = vectors.ed25519.priv_validator_key_json;
    expect(await importValidatorKey(await write(rest))).toMatchObject({ address });
  });

  it('are refused with any bit flipped, or give the same key', async () => {
    const good = Buffer.from(JSON.stringify(vectors.ed25519.priv_validator_key_json));
    const file = await write('');
    const secret = vectors.ed25519.priv_validator_key_json.priv_key.value;
    for (let bit = 0; bit < good.length * 8; bit++) {
      const flipped = Buffer.from(good);
      flipped.writeUInt8(flipped.readUInt8(bit >> 3) ^ (1 << (bit & 7)), bit >> 3);
      await writeFile(file, flipped, IN_PLACE);
      const found = await importValidatorKey(file).catch((error: unknown) => error);
      if (isProblem(found, 'key')) expect(found.message).not.toContain(secret.slice(4, 24));
      else expect(found, `bit ${bit}`).toMatchObject({ address: vectors.ed25519.address.toUpperCase() });
    }
  });

  it.each<[string, (good: Record<string, unknown>) => unknown]>([
    ['an unknown field', (good) => ({ ...good, extra: 1 })],
    ['no private key', ({ address, pub_key }) => ({ address, pub_key })],
    ['a short private key', (good) => ({ ...good, priv_key: { type: 'tendermint/PrivKeyEd25519', value: 'AAAA' } })],
    ['a list', () => []],
    ['nothing', () => ''],
  ])('are refused with %s in place of a key', async (_, change) => {
    await expect(importValidatorKey(await write(change(vectors.ed25519.priv_validator_key_json)))).rejects.toThrow(
      /KEY_FILE_MALFORMED/,
    );
  });

  it.each<[string, Record<string, unknown>]>([
    ['a height as a number', { height: 500001 }],
    ['a height with a leading zero', { height: '0500001' }],
    ['a height beyond 63 bits', { height: '9223372036854775808' }],
    ['a round beyond 31 bits', { round: 2147483648 }],
    ['a negative round', { round: -1 }],
    ['a round with a fraction', { round: 1.5 }],
    ['a step that there is not', { step: 4 }],
    ['an unknown field', { vote_ext_signature: '' }],
    ['a signature without sign bytes', { signbytes: undefined }],
    ['sign bytes without a signature', { signature: undefined }],
    ['a short signature', { signature: 'AAAA' }],
    ['sign bytes that are no vote', { signbytes: '00' }],
    ['an odd number of digits', { signbytes: '000' }],
  ])('are refused with %s in a state', async (_, change) => {
    const state = { ...vectors.state_after_prevote, ...change };
    await expect(importValidatorState(await write(state))).rejects.toThrow(/KEY_FILE_MALFORMED/);
  });

  it.each<[string, Record<string, unknown>]>([
    ['height', { height: `${BigInt(vectors.state_after_prevote.height) - 1n}` }],
    ['round', { round: 1 }],
    ['step', { step: 3 }],
    ['no step', { step: 0 }],
  ])('are refused when the sign bytes contradict the %s', async (_, change) => {
    const state = { ...vectors.state_after_prevote, ...change };
    await expect(importValidatorState(await write(state))).rejects.toThrow(/KEY_FILE_MISMATCH/);
  });
});

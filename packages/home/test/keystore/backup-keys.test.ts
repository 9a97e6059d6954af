import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { Decrypter, generateHybridIdentity, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { backupKeyProblem } from '../../src/keystore/backup-keys.js';
import { encryptShares, sharesWithoutBackup } from '../../src/keystore/encrypt-shares.js';
import { createHomeKey, readHomeKey } from '../../src/keystore/home-key.js';
import { readBackupKey } from '../../src/keystore/offline-key.js';
import { replaceHomeKey, rotatePassphrase } from '../../src/keystore/rotate-passphrase.js';
import { readShare, writeShare } from '../../src/keystore/share-files.js';

const frost = await loadFrost();
const random = (length: number) => Uint8Array.from(randomBytes(length));
const [chainId, passphrase, workFactor] = ['one', 'correct horse', 4];
const { group, shares } = frost.deal({
  secret: frost.randomSecret(random),
  threshold: 2,
  identifiers: [1, 2],
  epoch: 1,
  random,
});
const [share] = shares;
if (share === undefined) throw new Error('no share');
const [safe, other] = [await generateX25519Identity(), await generateX25519Identity()];
const postQuantum = await identityToRecipient(await generateHybridIdentity());
const [toSafe, toOther] = [await identityToRecipient(safe), await identityToRecipient(other)];

let directory: string;
let file: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-backup-'));
  file = join(directory, `${chainId}.age`);
});
afterEach(() => rm(directory, { recursive: true }));

/** With the library alone, as any program of age does it. */
async function decrypt(identity: string): Promise<unknown> {
  const decrypter = new Decrypter();
  decrypter.addIdentity(identity);
  return JSON.parse(await decrypter.decrypt(await readFile(file), 'text'));
}

/** What a start does. */
async function setBackup(backup: string[], given = passphrase) {
  const outdated = await sharesWithoutBackup(directory, backup);
  await encryptShares(directory, outdated, { passphrase: given, workFactor, backup });
  return outdated.length;
}

describe('a share with backup keys', () => {
  it('is opened by each of them in the stock format, and by the key of its home', async () => {
    const homeKey = await createHomeKey({ directory, passphrase, workFactor });
    await writeShare({ directory, chainId, homeKey, backup: [toSafe, toOther] }, group, share);
    const expected = { chainId, identifier: 1, share: Buffer.from(share.exportBytes()).toString('base64') };
    for (const identity of [safe, other]) expect(await decrypt(identity)).toMatchObject(expected);
    const back = await readShare({ directory, chainId, homeKey, identifier: 1, group }, frost);
    expect(back.exportBytes()).toEqual(share.exportBytes());
  });

  it('is written again only if the keys are others, and a removed one does not open it then', async () => {
    const homeKey = await createHomeKey({ directory, passphrase, workFactor });
    await writeShare({ directory, chainId, homeKey }, group, share);
    expect(await setBackup([])).toBe(0);
    expect(await setBackup([toSafe, toOther])).toBe(1);
    expect(await setBackup([toOther, toSafe])).toBe(0);
    expect(await setBackup([toOther])).toBe(1);
    await expect(decrypt(safe)).rejects.toThrow('no identity matched');
    await decrypt(other);
    expect(await setBackup([])).toBe(1);
    await expect(decrypt(other)).rejects.toThrow('no identity matched');
    expect(await decrypt(homeKey.identity)).toMatchObject({ chainId });
  });

  it('has the key of the home in place of a passphrase, because age does not allow both', async () => {
    await writeShare({ directory, chainId, passphrase, workFactor }, group, share);
    expect(await setBackup([])).toBe(0);
    expect(await setBackup([toSafe])).toBe(1);
    await decrypt(safe);
    const homeKey = await readHomeKey({ directory, passphrase });
    await decrypt(homeKey?.identity ?? '');
    expect(await setBackup([toSafe])).toBe(0);
  });

  it('keeps them when the passphrase of a copied share is changed', async () => {
    await writeShare({ directory, chainId, passphrase, workFactor }, group, share);
    await rotatePassphrase({ directory, passphrase, workFactor, backup: [toSafe] }, 'next');
    await decrypt(safe);
  });
});

describe('a wrong passphrase changes nothing', () => {
  it.each([
    ['backup keys', () => setBackup([toSafe], 'wrong')],
    ['another passphrase', () => rotatePassphrase({ directory, passphrase: 'wrong', workFactor }, 'next')],
  ])('for %s', async (_name, act) => {
    await writeShare({ directory, chainId, passphrase, workFactor }, group, share);
    const before = await readFile(file);
    await expect(act()).rejects.toThrow('KEY_FILE_LOCKED');
    expect(await readdir(directory)).toEqual(['one.age', 'one.json']);
    expect(await readFile(file)).toEqual(before);
  });
});

describe('a backup key', () => {
  it('gives a new passphrase to a home whose passphrase is lost', async () => {
    const homeKey = await createHomeKey({ directory, passphrase: 'lost', workFactor });
    await writeShare({ directory, chainId, homeKey, backup: [toSafe] }, group, share);
    const backupKey = { identity: safe, recipient: toSafe };
    await replaceHomeKey({ directory, passphrase: 'next', workFactor, backup: [toSafe], backupKey });
    const next = await readHomeKey({ directory, passphrase: 'next' });
    const back = await readShare({ directory, chainId, homeKey: next, identifier: 1, group }, frost);
    expect(back.exportBytes()).toEqual(share.exportBytes());
    expect(await setBackup([toSafe], 'next')).toBe(0);
    await expect(decrypt(homeKey.identity)).rejects.toThrow('no identity matched');
  });

  it('that does not open the shares leaves the home as it is', async () => {
    const homeKey = await createHomeKey({ directory, passphrase, workFactor });
    await writeShare({ directory, chainId, homeKey, backup: [toSafe] }, group, share);
    const backupKey = { identity: other, recipient: toOther };
    const options = { directory, passphrase: 'next', workFactor, backup: [toSafe], backupKey };
    await expect(replaceHomeKey(options)).rejects.toThrow('one.age: not decrypted (not encrypted to this backup key');
    expect(await readHomeKey({ directory, passphrase })).toEqual(homeKey);
    await decrypt(safe);
  });

  it('is read as age-keygen writes it', async () => {
    const key = join(directory, 'key');
    await writeFile(key, `# created: 2026-01-01T00:00:00Z\n# public key: ${toSafe}\n${safe}\n`, { mode: 0o600 });
    expect(await readBackupKey(key)).toEqual({ identity: safe, recipient: toSafe });
  });

  it.each([
    ['cut off', `${safe.slice(0, -1)}\n`, 'exactly one private key'],
    ['a public one', `${toSafe}\n`, 'exactly one private key'],
    ['two keys', `${safe}\n${other}\n`, 'exactly one private key'],
    ['sealed', 'age-encryption.org/v1\n-> scrypt a 18\n', '--offline-passphrase-file'],
    ['encrypted to another key', 'age-encryption.org/v1\n-> X25519 a\n', 'decrypt it into a pipe'],
  ])('that is %s is refused, and not shown', async (_name, text, problem) => {
    const key = join(directory, 'key');
    await writeFile(key, text, { mode: 0o600 });
    const error = await readBackupKey(key).catch((caught: unknown) => caught);
    expect(String(error)).toContain(problem);
    expect(JSON.stringify(error) + String(error)).not.toContain(safe.slice(0, 20));
  });
});

describe('in the configuration,', () => {
  it('an age recipient is a backup key', () => {
    expect(backupKeyProblem(toSafe)).toBeUndefined();
  });

  const typo = toSafe.slice(0, -1) + (toSafe.endsWith('q') ? 'p' : 'q');
  it.each([
    ['a private key', safe, 'this is a PRIVATE key'],
    ['a private key in small letters', safe.toLowerCase(), 'this is a PRIVATE key'],
    ['an ssh key', 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB op@host', 'this is an ssh key'],
    ['a typo', typo, 'mistyped'],
    ['a key that is cut off', toSafe.slice(0, -3), 'mistyped'],
    ['a post-quantum key', postQuantum, 'age1 and 58 more'],
    ['nothing', '', 'age1 and 58 more'],
  ])('%s is refused in words that do not repeat it', (_name, text, problem) => {
    const found = backupKeyProblem(text) ?? '';
    expect(found).toContain(problem);
    if (text !== '') expect(found).not.toContain(text.slice(0, 16));
  });
});

import { randomBytes, sign } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadFrost } from '@quorumsign/frost';
import { CHAIN_ID_BYTES_MAX, nextKeyId, parseSignBytes } from '@quorumsign/sign-state';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { addressOf, privateKeyOf, publicKeyOf } from '../../src/keystore/ed25519.js';
import { finishKeyRemovals, removeKeyOfChain } from '../../src/keystore/remove-key.js';
import { openSeed, sealSeed } from '../../src/keystore/sealed-seed.js';
import { findSealedSeed, keepSealedSeed, seedFileName } from '../../src/keystore/seed-files.js';
import { writeShare } from '../../src/keystore/share-files.js';

const frost = await loadFrost();
const random = (length: number): Uint8Array => Uint8Array.from(randomBytes(length));

function keyOf(seed = random(32)) {
  const [secret, publicKey] = [frost.secretFromSeed(seed), publicKeyOf(seed)];
  const dealt = frost.deal({ secret, threshold: 2, identifiers: [1, 2, 3], epoch: 1, random });
  return { seed, secret, publicKey, address: addressOf(publicKey), sealed: sealSeed(seed), ...dealt };
}

const key = keyOf(Uint8Array.from({ length: 32 }, (_, at) => at));
const { seed, secret, publicKey, address, sealed } = key;
const flipped = (at: number): Uint8Array => sealed.with(at, (sealed[at] ?? 0) ^ 1);

describe('a sealed seed', () => {
  it('keeps the bytes of version 1', () => {
    expect(Buffer.from(sealed).toString('base64')).toMatchInlineSnapshot(
      `"AQOhB7/zzhC+HXDdGOdLwJln5NYwm6UNXx3chmQSVTG4AwdbYhhHhjH6ZZEHmcOXYq4TU4+b8U6C36kgZGtOBrW8a4tmgK0d8Xis8HFhEJNIYLxF8tKB/WILT922X5q/O7kBTS4w9DOyytWWQdEcqnoWbpW3jPs4p6JpNJAqB/0N"`,
    );
  });

  it('opens with the secret scalar, and leaves that as it is', () => {
    for (const each of [key, ...Array.from({ length: 20 }, () => keyOf())]) {
      const scalar = Buffer.from(each.secret);
      expect(openSeed(each.sealed, scalar, each.publicKey)).toEqual(each.seed);
      expect(scalar.equals(each.secret)).toBe(true);
    }
  });

  it('opens with no share and no other key', () => {
    for (const wrong of [keyOf().secret, ...key.shares.map((share) => share.exportBytes())])
      expect(() => openSeed(sealed, wrong, publicKey)).toThrow('this secret does not open it');
    expect(() => openSeed(sealed, secret, keyOf().publicKey)).toThrow('of another key');
  });

  it('is refused with any byte changed or missing, and says if it is newer', () => {
    for (const at of sealed.keys())
      for (const wrong of [flipped(at), sealed.subarray(0, at)])
        expect(() => openSeed(wrong, secret, publicKey)).toThrow('damaged');
    expect(() => openSeed(sealed.with(0, 2), secret, publicKey)).toThrow('NEWER_RELEASE');
  });

  it('has a signature over bytes that are no vote or proposal', () => {
    const signed = Buffer.concat([Buffer.from('\0quorumsign/sealed-seed/1/signature'), sealed.subarray(0, 65)]);
    expect(sign(null, signed, privateKeyOf(seed)).equals(sealed.subarray(65))).toBe(true);
    expect(() => parseSignBytes(signed)).toThrow();
  });
});

describe('the file of a sealed seed', () => {
  let directory: string;
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'quorumsign-seed-'));
  });
  afterEach(() => rm(directory, { recursive: true }));

  it('has a name that no chain can have', () => {
    expect(seedFileName(address).replace('.json', '').length).toBeGreaterThan(CHAIN_ID_BYTES_MAX);
  });

  it('takes only an offer that its key has signed', async () => {
    const wrong = [undefined, new Uint8Array(), flipped(40), keyOf().sealed];
    expect(await keepSealedSeed(directory, address, wrong)).toBe(false);
    expect(await keepSealedSeed(directory, address, [...wrong, sealed])).toBe(true);
    expect(await keepSealedSeed(directory, address, wrong)).toBe(false);
    expect(await findSealedSeed(directory, address)).toEqual({ kind: 'good', sealed });
  });

  it('is replaced if it is damaged, and kept if it is newer', async () => {
    const file = join(directory, seedFileName(address));
    await writeFile(file, '{');
    expect(await keepSealedSeed(directory, address, [sealed])).toBe(true);
    await writeFile(file, '{"version":2}');
    expect(await keepSealedSeed(directory, address, [sealed])).toBe(false);
    expect(await readFile(file, 'utf8')).toBe('{"version":2}');
  });

  it('follows a rotation, and goes with the last share of its key', async () => {
    const next = keyOf();
    const keys = { one: key, two: key, [nextKeyId('one')]: next, [nextKeyId('two')]: next };
    for (const [chainId, each] of Object.entries(keys)) {
      await writeShare({ directory, chainId }, each.group, each.shares[0] ?? expect.fail());
      await keepSealedSeed(directory, each.address, [each.sealed]);
    }
    const kinds = () =>
      Promise.all([key, next].map(async (each) => (await findSealedSeed(directory, each.address)).kind));
    await removeKeyOfChain(directory, 'one', address);
    expect(await kinds()).toEqual(['good', 'good']);
    await removeKeyOfChain(directory, 'two', address);
    expect(await kinds()).toEqual(['missing', 'good']);
    // As after a crash before the last step.
    await keepSealedSeed(directory, address, [sealed]);
    await finishKeyRemovals(directory);
    expect(await kinds()).toEqual(['missing', 'good']);
  });
});

import { createHash } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { peerIdOf, secretConnectionIdOf } from '@quorumsign/privval';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeVectors, ownVectors, type VectorSets } from '../../../test/support/vectors.js';
import { run } from '../src/index.js';
import { testContext } from './context.js';
import { BECH32, BECH32_PUB, KEY } from './validator-key.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-keys-'));
afterAll(() => rm(folder, { recursive: true }));
const home = join(folder, 'cluster', 'alpha');

beforeAll(async () => {
  const key = join(folder, 'key.json');
  await writeFile(key, JSON.stringify(KEY), { mode: 0o600 });
  const cosigners = ['alpha', 'beta', 'gamma'].flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
  const create = ['cluster', 'create', '--chain-id', 'chain-1', '--threshold', '2', '--plaintext-shares', ...cosigners];
  const context = testContext(folder);
  const args = [...create, '--key', key, '--never-signed', '--out', join(folder, 'cluster')];
  expect(await run(args, context), context.err).toBe(0);
});

const keysShow = (...args: string[]) => keys('show', ...args);

describe('keys show --prefix', () => {
  it('shows the address and key in bech32, and the key in the form that operators paste', async () => {
    const { code, out } = await keysShow('--prefix', 'cosmosvalcons', '-o', 'json');
    expect(code).toBe(0);
    expect(JSON.parse(out)[0]).toMatchObject({
      address: KEY.address,
      bech32Address: BECH32,
      bech32PublicKey: BECH32_PUB,
      cosmosPublicKey: { '@type': '/cosmos.crypto.ed25519.PubKey', key: KEY.pub_key.value },
    });
    const text = await keysShow('--prefix', 'cosmosvalcons');
    expect(text.out).toContain(`bech32      ${BECH32}\n`);
    expect(text.out).toContain(`{"@type":"/cosmos.crypto.ed25519.PubKey","key":"${KEY.pub_key.value}"}`);
    expect(text.err).toBe('');
  });

  it('warns of a prefix for accounts', async () => {
    const { code, err } = await keysShow('--prefix', 'cosmos');
    expect(code).toBe(0);
    expect(err).toMatch(/usually ends in "valcons".*with cosmos this reads like an account/);
  });

  it('accepts a prefix of 20 characters, because the key then still fits in 90', async () => {
    const { out } = await keysShow('--prefix', `${'x'.repeat(13)}valcons`, '-o', 'json');
    expect(JSON.parse(out)[0].bech32PublicKey.length).toBeLessThanOrEqual(90);
  });

  it.each(['', 'Cosmosvalcons', 'cosmos valcons', '1cosmos', 'x'.repeat(21)])('refuses %j', async (prefix) => {
    const { code, out, err } = await keysShow('--prefix', prefix);
    expect(code).toBe(2);
    expect(out).toBe('');
    expect(err).toMatch(/--prefix: expected 1 to 20 lower-case letters and digits/);
  });

  it('leaves these forms out if no prefix is given', async () => {
    const { out } = await keysShow('-o', 'json');
    expect(JSON.parse(out)[0].bech32Address).toBeUndefined();
  });
});

async function keys(...args: string[]) {
  const context = testContext(folder);
  const code = await run(['keys', ...args, '--home', home], context);
  return { code, ...context };
}

describe('keys pubkey', () => {
  const out = `{"@type":"/cosmos.crypto.ed25519.PubKey","key":"${KEY.pub_key.value}"}\n`;

  it('prints only the key, and nothing if the home lacks the one that is meant', async () => {
    expect(await keys('pubkey')).toMatchObject({ code: 0, out, err: '' });
    expect(await keys('pubkey', '--chain-id', 'chain-1')).toMatchObject({ code: 0, out });
    expect(await keys('pubkey', '--chain-id', 'chain-2')).toMatchObject({ code: 2, out: '' });
    expect(await keys('pubkey', '--next')).toMatchObject({ code: 2, out: '' });
  });

  it('does not guess among two chains, even if only one has a key', async () => {
    const file = join(home, 'quorumsign.yaml');
    const good = await readFile(file, 'utf8');
    await writeFile(file, good.replace(/^chains:.*/m, '$&\n  - { chainId: chain-2, key: generate }'));
    const found = await keys('pubkey');
    await writeFile(file, good);
    expect(found).toMatchObject({ code: 2, out: '', err: expect.stringContaining('Give --chain-id') });
  });

  it("is in keys show, which warns of the node's dummy key as the README does", async () => {
    const shown = (await keysShow()).out;
    expect(shown).toContain(out);
    for (const text of [shown, await readFile(join(home, '..', 'README.txt'), 'utf8')])
      expect(text).toMatch(/show-validator.*dummy/s);
  });
});

describe('keys node-id', () => {
  it("reads a node's key, and refuses other files without showing them", async () => {
    const file = join(folder, 'node_key.json');
    const text = JSON.stringify({ priv_key: KEY.priv_key });
    await writeFile(file, text);
    const seed = Buffer.from(KEY.priv_key.value, 'base64').subarray(0, 32);
    expect(await keys('node-id', file)).toMatchObject({ code: 0, out: `${peerIdOf(seed)}\n` });
    for (const other of [JSON.stringify(KEY), text.slice(0, -1), text.replace('Ed25519', 'Secp256k1')]) {
      await writeFile(file, other);
      const { code, err } = await keys('node-id', file);
      expect([code, err]).toEqual([2, expect.stringContaining('not a node key')]);
      expect(err).not.toContain(KEY.priv_key.value.slice(0, 8));
    }
  });
});

const nodeKeys: VectorSets<{ ed25519: { seed: string; node_id: string } }> = {
  own: ownVectors('home', 'keys'),
  file: 'keys.json',
  groups: { ed25519: 'ed25519' },
};

describeVectors('the id of a seed over tcp://', nodeKeys, ({ ed25519 }) => {
  it('is the node id of CometBFT', () => {
    expect(secretConnectionIdOf(Buffer.from(ed25519.seed, 'hex'))).toBe(ed25519.node_id);
  });
});

describe('keys show --node-identity', () => {
  it('shows the ids of this home, and nothing of the seed', async () => {
    const seed = (await readFile(join(home, 'tls', 'node-identity.key'), 'utf8')).trim();
    const { code, out } = await keysShow('--node-identity', '-o', 'json');
    expect(code).toBe(0);
    const bytes = Buffer.from(seed, 'hex');
    expect(JSON.parse(out)).toEqual({
      cosigner: 'alpha',
      peerId: peerIdOf(bytes),
      secretConnectionId: secretConnectionIdOf(bytes),
      secretConnectionKey: expect.stringMatching(/^[0-9a-f]{64}$/),
    });
    const id = createHash('sha256').update(JSON.parse(out).secretConnectionKey, 'hex').digest('hex');
    expect(id.slice(0, 40)).toBe(secretConnectionIdOf(bytes));
    const text = await keysShow('--node-identity');
    expect(text.out).toContain(`noise://${peerIdOf(bytes)}@IP:PORT`);
    expect(text.out + out).not.toContain(seed);
  });

  it('refuses --prefix together with --node-identity', async () => {
    const { code, err } = await keysShow('--node-identity', '--prefix', 'cosmosvalcons');
    expect(code).toBe(2);
    expect(err).toMatch(/not both/);
  });

  it('refuses a home whose identity is missing or damaged', async () => {
    const file = join(home, 'tls', 'node-identity.key');
    const good = await readFile(file, 'utf8');
    await writeFile(file, 'zz');
    expect((await keysShow('--node-identity')).err).toMatch(/64 hexadecimal digits/);
    await rm(file);
    const missing = await keysShow('--node-identity');
    expect(missing.code).toBe(2);
    expect(missing.err).toMatch(/KEY_FILE_MISSING/);
    await writeFile(file, good, { mode: 0o600 });
  });
});

import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { markRecord } from '@quorumsign/core';
import type { CosignerDeps } from '@quorumsign/daemon/cosigner';
import { loadFrost } from '@quorumsign/frost';
import { openStore } from '@quorumsign/home/store';
import { floorMark } from '@quorumsign/sign-state';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { run } from '../src/program.js';
import { fakeCosigner, type TestContext, testContext } from './context.js';
import { freePort } from './ports.js';

let directory: string;
let context: TestContext;
const home = () => join(directory, 'cluster', 'alpha');
const quorumsign = (...args: string[]) => run([...args, '--home', home()], context);

async function create(...more: string[]): Promise<number> {
  const addresses = [`alpha=127.0.0.1:${await freePort()}`, 'beta=127.0.0.1:2', 'gamma=127.0.0.1:3'];
  return await quorumsign(
    ...['cluster', 'create', '--chain-id', 'new-1', '--threshold', '2', '--out', join(directory, 'cluster')],
    ...addresses.flatMap((each) => ['--cosigner', each]),
    ...['--http', `alpha=127.0.0.1:${await freePort()}`, ...more],
  );
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-generate-'));
  context = testContext(directory);
});
afterEach(() => rm(directory, { recursive: true, force: true }));

describe('a cluster without a key', () => {
  it('has homes without shares, and says how the key is made', async () => {
    expect(await create('--no-key', '--plaintext-shares')).toBe(0);
    expect(context.out).toContain('no key yet: quorumsign keys generate --chain-id new-1');
    expect(await readdir(join(home(), 'shares'))).toEqual([]);
    const readme = await readFile(join(directory, 'cluster', 'README.txt'), 'utf8');
    expect(readme).toContain('quorumsign keys generate --chain-id new-1 --home HOME');
    context.out = '';
    expect(await quorumsign('config', 'check')).toBe(0);
    expect(context.out).toContain('warning: no key yet: quorumsign keys generate --chain-id new-1');
    expect(await quorumsign('keys', 'show')).toBe(0);
    expect(context.err).toContain('new-1: no key yet');
  });

  it('starts, also with a passphrase, and writes shares of the key only encrypted', async () => {
    await writeFile(join(directory, 'pass'), 'correct horse battery\n', { mode: 0o600 });
    expect(await create('--no-key', '--passphrase-file', join(directory, 'pass'))).toBe(0);
    let deps: CosignerDeps | undefined;
    let end: (signal: string) => void = () => {};
    const stopped = new Promise<string>((resolve) => {
      end = resolve;
    });
    context = testContext(directory, {
      createCosigner: async (_, given) => {
        deps = given;
        return fakeCosigner({ stop: async () => given.store?.close() });
      },
      stopRequested: () => stopped,
    });
    const code = quorumsign('start', '--passphrase-file', join(directory, 'pass'));
    await vi.waitUntil(() => context.err.includes('no key yet'), { timeout: 30_000 });
    expect(deps?.shareSets).toMatchObject([{ epoch: { number: 1 }, chains: [] }]);
    const frost = await loadFrost();
    const random = (length: number) => context.randomBytes(length);
    const secret = frost.randomSecret(random);
    const { group, shares } = frost.deal({ secret, threshold: 2, identifiers: [1, 2, 3], epoch: 1, random });
    const [share] = shares;
    if (share === undefined || deps === undefined) throw new Error('expected a cosigner and a share');
    const key = { chainId: 'new-1', group, share, transcript: random(32) };
    await deps.shareFiles.hold(key);
    expect(await readdir(join(home(), 'shares'))).toEqual(['@new-1@held', 'home.key']);
    expect(await readdir(join(home(), 'shares', '@new-1@held'))).toEqual(['new-1.age', 'new-1.json']);
    await deps.shareFiles.use(key, { number: 1, name: '' });
    expect(await readdir(join(home(), 'shares'))).toEqual(['home.key', 'new-1.age', 'new-1.json']);
    end('SIGTERM');
    expect(await code).toBe(0);
    context.out = '';
    expect(await quorumsign('config', 'check')).toBe(0);
    expect(context.out).not.toContain('no key yet');
  });

  it('does not start with a passphrase if there is nothing to encrypt new shares with', async () => {
    const pass = join(directory, 'pass');
    await writeFile(pass, 'correct horse battery\n', { mode: 0o600 });
    expect(await create('--no-key', '--passphrase-file', pass)).toBe(0);
    await rm(join(home(), 'shares', 'home.key'));
    expect(await quorumsign('start', '--passphrase-file', pass)).toBe(2);
    expect(context.err).toMatch(/shares\/home.key is missing, with which new shares are encrypted/);
  });

  it('is not taken for one without a key if it has signed, and its share files are gone', async () => {
    expect(await create('--no-key', '--plaintext-shares')).toBe(0);
    const store = await openStore(join(home(), 'store'), { cluster: 'new-1', cosigner: 'alpha' });
    await store.append([markRecord(floorMark(900n, 'new-1', 0))]);
    await store.close();
    expect(await quorumsign('start')).toBe(2);
    expect(context.err).toMatch(/alpha has signed for new-1, and its share is gone/);
  });

  it.each([
    [['--no-key', '--plaintext-shares', '--helm', 'helm'], /--no-key does not work with --helm/],
    [['--no-key', '--plaintext-shares', '--state', 'state.json'], /--no-key takes no --floor and no --state/],
  ])('is refused with %j', async (flags, problem) => {
    expect(await create(...flags)).toBe(2);
    expect(context.err).toMatch(problem);
  });
});

describe('keys generate', () => {
  it('asks the running cosigner, unless it is told where to write shares', async () => {
    expect(await create('--no-key', '--plaintext-shares')).toBe(0);
    expect(await quorumsign('keys', 'generate', '--chain-id', 'new-1')).toBe(4);
    expect(context.err).toContain('ADMIN_UNREACHABLE');
    for (const flags of [['--floor', '5'], ['--plaintext-shares']])
      expect(await quorumsign('keys', 'generate', '--chain-id', 'new-1', ...flags)).toBe(2);
    expect(context.err).toContain('together, so leave out --floor and --plaintext-shares');
  });

  it("does not write the shares of all cosigners into this home's empty shares/", async () => {
    expect(await create('--no-key', '--plaintext-shares')).toBe(0);
    const flags = ['--chain-id', 'mistyped-1', '--plaintext-shares', '--out', join(home(), 'shares')];
    expect(await quorumsign('keys', 'generate', ...flags)).toBe(2);
    expect(await readdir(join(home(), 'shares'))).toEqual([]);
  });
});

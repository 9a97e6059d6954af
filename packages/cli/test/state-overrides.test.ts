import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { foldRecords, markRecord, newStoreRecords } from '@quorumsign/core';
import { openStore, readStore, replaceStore } from '@quorumsign/home/store';
import { floorMark } from '@quorumsign/sign-state';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { run } from '../src/program.js';
import { type TestContext, testContext } from './context.js';
import { makeOnce } from './make-once.js';

const IDENTITY = { cluster: 'one', cosigner: 'alpha' };

let directory: string;
let context: TestContext;
let typed: string | undefined;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumsign-state-'));
  context = testContext(directory, { prompt: () => Promise.resolve(typed ?? '') });
  await makeOnce('cluster', join(directory, 'cluster'), async () => {
    const made = await run(
      [
        ...['cluster', 'create', '--chain-id', 'one', '--threshold', '2', '--plaintext-shares', '--floor', '50'],
        ...['alpha=127.0.0.1:7070', 'beta=127.0.0.1:7071', 'gamma=127.0.0.1:7072'].flatMap((each) => [
          '--cosigner',
          each,
        ]),
        ...['--out', join(directory, 'cluster')],
      ],
      context,
    );
    expect(made).toBe(0);
    const marks = [floorMark(900n, 'one', 1), floorMark(77n, 'two', 1)];
    await replaceStore(store(), IDENTITY, () => Promise.resolve(newStoreRecords(marks)));
  });
  typed = 'one';
});
afterEach(() => rm(directory, { recursive: true, force: true }));

const home = () => join(directory, 'cluster', 'alpha');
const store = () => join(home(), 'store');
const state = (...args: string[]) => run(['state', ...args, '--home', home()], context);
const reset = (...flags: string[]) => state('reset', 'one', '--reset-number', '1', ...flags);
const restored = async () => foldRecords((await readStore(store())).records);
const stores = async () => (await readdir(home())).filter((name) => name.startsWith('store')).sort();

async function signAt(height: bigint): Promise<void> {
  const open = await openStore(store(), IDENTITY);
  await open.append([markRecord({ ...floorMark(height, 'one', 1), round: 0 })]);
  await open.close();
}

describe('state reset', () => {
  it('forgets the mark of one chain in the store that is there, and names the risk', async () => {
    const { storeId } = (await readStore(store())).position;
    expect(await reset('-o', 'json')).toBe(0);
    expect((await restored()).marks).toMatchObject([{ chainId: 'two', height: 77n }]);
    expect((await readStore(store())).position.storeId).toBe(storeId);
    expect(context.err).toContain('signs twice');
    expect(context.err).toContain('It has no rpc, so nothing checks that.');
    expect(context.err).not.toContain('0.1.0');
    expect(JSON.parse(context.out.slice(context.out.lastIndexOf('{')))).toMatchObject({
      chainId: 'one',
      cosigner: 'alpha',
      retired: null,
      resetNumber: 1,
    });
  });

  it('can be run again, and says so if a later run forgets new votes', async () => {
    expect([await reset(), await reset()]).toEqual([0, 0]);
    expect(context.out).toMatch(/alpha keeps reset number 1 for one/);
    await signAt(12n);
    expect(await state('reset', 'one', '--reset-number', '0')).toBe(1);
    expect(context.err).toMatch(/one was signed up to height 12 under reset number 1/);
    expect(await state('reset', 'one', '--reset-number', '2', '--yes')).toBe(0);
    expect(context.err).toMatch(/has been signed up to height 12 since. This is ANOTHER reset/);
    expect(context.out).toMatch(/has reset number 2 for one, and has forgotten its votes up to height 12/);
  });

  it('does not say that nothing was changed if Redis fails', async () => {
    const file = join(home(), 'quorumsign.yaml');
    // The missing password ends it before any connection.
    const redis = 'redis: { url: "redis://127.0.0.1:6379", passwordFile: gone }';
    await writeFile(file, (await readFile(file, 'utf8')).replace('redis: null', redis));
    expect(await reset()).toBe(1);
    expect(context.err).toMatch(
      /alpha has reset number 1 for one now.*Redis may still have.*run the same command again/,
    );
    expect(context.err).not.toMatch(/nothing was changed/i);
  });

  it('is refused if the endpoints that would judge it cannot be read', async () => {
    const file = join(home(), 'quorumsign.yaml');
    await writeFile(
      file,
      (await readFile(file, 'utf8')).replace(
        '    nodes:',
        '    rpc: [{ url: "http://127.0.0.1:1", headersFile: gone }]\n    nodes:',
      ),
    );
    expect(await reset()).toBe(2);
    expect(context.err).toContain('gone');
    expect((await restored()).marks).toHaveLength(2);
  });

  it('accepts a floor for the chain that begins again', async () => {
    expect(await reset('--floor', '3')).toBe(0);
    expect((await restored()).marks).toContainEqual(expect.objectContaining({ chainId: 'one', height: 3n }));
  });

  it.each([
    [
      'the chain id is not typed',
      'on',
      ['one', '--reset-number', '1'],
      2,
      /you typed "on", not one; nothing was changed/,
    ],
    ['the number is missing', 'one', ['one', '--yes'], 2, /required option '--reset-number/],
    ['the number is none', 'one', ['one', '--reset-number', 'x'], 2, /--reset-number: expected a whole number/],
    ['the number is too far', 'one', ['one', '--reset-number', '5'], 1, /members change --renew alpha/],
    [
      'the chain is not there',
      'three',
      ['three', '--reset-number', '1'],
      2,
      /there is no chain three; quorumsign.yaml has one/,
    ],
  ])('changes nothing if %s', async (_, answer, args, code, message) => {
    typed = answer;
    expect(await state('reset', ...args)).toBe(code);
    expect(context.err).toMatch(message);
    expect(await stores()).toEqual(['store', 'store.retired-1']);
    expect((await restored()).marks).toHaveLength(2);
  });

  it('leaves a higher floor of quorumsign.yaml behind under the old reset number', async () => {
    const file = join(home(), 'quorumsign.yaml');
    const text = await readFile(file, 'utf8');
    await writeFile(file, text.replace('    nodes:', '    floor: "900"\n    nodes:'));
    expect(await reset('--floor', '3')).toBe(0);
    expect((await restored()).resets?.get('one')?.others.get(0)?.height).toBeGreaterThanOrEqual(900n);
  });

  it('is refused while the cosigner runs', async () => {
    const open = await openStore(store(), IDENTITY);
    expect(await reset()).toBe(5);
    await open.close();
  });
});

describe('state allow-jump', () => {
  it('prints the risk, and needs a running cosigner', async () => {
    expect(await state('allow-jump', 'one', '--to', '5000')).toBe(4);
    expect(context.err).toMatch(/every vote up to that height can be lost for good/);
  });

  it('names the flag if the height is invalid', async () => {
    expect(await state('allow-jump', 'one', '--to', '0')).toBe(2);
    expect(context.err).toMatch(/USAGE: --to: expected a height from 1 to \d+, found "0"$/m);
  });

  it('does not ask the cosigner if the chain id is not typed', async () => {
    typed = '';
    expect(await state('allow-jump', 'one', '--to', '5000')).toBe(2);
  });
});

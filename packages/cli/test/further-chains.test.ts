/**
 * `keyOf` in quorumsign.yaml: a chain was upgraded and has a new id, and the same shares sign for
 * it.
 */

import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { changeRecord, epochRecord, NO_CHANGES, newStoreRecords } from '@quorumsign/core';
import type { CosignerConfig, CosignerDeps } from '@quorumsign/daemon/cosigner';
import { loadFrost } from '@quorumsign/frost';
import { readPublicPart, shareSetFolder, writeShareSet } from '@quorumsign/home/keystore';
import { replaceStore } from '@quorumsign/home/store';
import { Decrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { run } from '../src/program.js';
import { fakeCosigner, testContext } from './context.js';
import { freePort } from './ports.js';

const frost = await loadFrost();
const backup = await generateX25519Identity();
const FIRST = { number: 1, name: '' };
const LATER = { number: 2, name: '0123456789abcdef' };
const members = ['alpha', 'beta', 'gamma'].map((name, at) => ({ name, identifier: at + 1, address: `10.0.${at}.5:1` }));
const IDENTITY = { cluster: 'hub-3', cosigner: 'alpha' };

let folder: string;
let pass: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumsign-further-'));
  pass = join(folder, 'pass');
  await writeFile(pass, 'correct horse battery\n', { mode: 0o600 });
  const cosigners = members.flatMap(({ name, address }) => ['--cosigner', `${name}=${address}`]);
  const args = ['--chain-id', 'hub-3', '--threshold', '2', '--floor', '50', ...cosigners];
  const http = ['--http', `alpha=127.0.0.1:${await freePort()}`];
  for (const [out, ...lock] of [
    ['locked', '--passphrase-file', pass],
    ['clear', '--plaintext-shares'],
  ] as const)
    expect(
      await run(['cluster', 'create', ...args, ...http, ...lock, '--out', join(folder, out)], testContext(folder)),
    ).toBe(0);
});
afterAll(() => rm(folder, { recursive: true }));

let home: string;
let count = 0;
/** Nothing is left of the cluster but this home. */
async function useHome(cluster: 'locked' | 'clear'): Promise<void> {
  home = join(folder, `home-${count++}`);
  await cp(join(folder, cluster, 'alpha'), home, { recursive: true });
  await configure((text) => text.replace(/listen: "10\.0\.0\.5:1"/, `listen: "127.0.0.1:${20_000 + count}"`));
}
beforeEach(() => useHome('locked'));

async function configure(change: (text: string) => string): Promise<void> {
  const file = join(home, 'quorumsign.yaml');
  await writeFile(file, change(await readFile(file, 'utf8')));
}
const add = (entry: string) => configure((text) => text.replace(/^chains:\n/m, `chains:\n  - ${entry}\n`));
const HUB_4 = '{ chainId: hub-4, keyOf: hub-3, floor: "0" }';
const shares = () => readdir(join(home, 'shares'));

async function command(...args: string[]) {
  const context = testContext(folder);
  return Object.assign(context, { code: await run([...args, '--home', home], context) });
}

/** Runs `start` with a cosigner that only takes what it gets. */
async function started(status: object = {}, ...flags: string[]) {
  let got: { config: CosignerConfig; deps: CosignerDeps } | undefined;
  let end = (_signal: string) => {};
  let hangUp = () => {};
  const stopped = new Promise<string>((resolve) => {
    end = resolve;
  });
  const reloads: Parameters<ReturnType<typeof fakeCosigner>['reload']>[] = [];
  const context = testContext(folder, {
    createCosigner: async (config, deps) => {
      got = { config, deps };
      return fakeCosigner({
        epochStatus: () => ({ epoch: FIRST, members, threshold: 2, change: undefined, ...status }) as never,
        reload: async (...given) => {
          reloads.push(given);
          return [];
        },
      });
    },
    onHangup: (callback) => {
      hangUp = callback;
      return () => {};
    },
    stopRequested: () => stopped,
  });
  const code = run(['start', '--home', home, '--passphrase-file', pass, ...flags], context);
  await vi.waitUntil(() => context.err.includes('"msg":"started"'), { timeout: 20_000 });
  const { config, deps } = got ?? {};
  if (config === undefined || deps === undefined) throw new Error('not started');
  const stop = async () => {
    end('SIGTERM');
    expect(await code).toBe(0);
    await deps.store?.close();
  };
  return { config, deps, reloads, context, hangUp: () => hangUp(), stop };
}

async function expectUnserved(problem: RegExp): Promise<void> {
  const { config, context, stop } = await started();
  await stop();
  expect(config.chains.map(({ chainId }) => chainId)).toEqual(['hub-3']);
  expect(context.err).toMatch(problem);
}

describe('a chain with keyOf', () => {
  it('gets the share of the other chain at the start, encrypted to the key of the home and the backup keys', async () => {
    const to = await identityToRecipient(backup);
    await configure((text) => text.replace(/^keys: .*$/m, `keys: { backup: [${to}] }`));
    await add(HUB_4);
    const check = await command('config', 'check');
    expect(check.out).toContain(
      'hub-4 has no share yet: config reload, or the next start, makes it from that of hub-3',
    );
    expect(check.code, check.out).toBe(0);
    const { deps, config, stop } = await started();
    const chains = deps.shareSets[0]?.chains ?? [];
    expect(chains.map(({ chainId }) => chainId)).toEqual(['hub-4', 'hub-3']);
    expect(chains[0]?.group).toEqual(chains[1]?.group);
    expect(chains[0]?.share.exportBytes()).toEqual(chains[1]?.share.exportBytes());
    expect(config.chains.map(({ chainId }) => chainId)).toEqual(['hub-4', 'hub-3']);
    await stop();
    const decrypter = new Decrypter();
    decrypter.addIdentity(backup);
    const text = await decrypter.decrypt(await readFile(join(home, 'shares', 'hub-4.age')), 'text');
    expect(JSON.parse(text)).toMatchObject({ chainId: 'hub-4' });
  });

  it('keeps its share when the entry of the other chain is removed, also at once', async () => {
    await configure((text) => text.replace('chainId: "hub-3"', 'chainId: hub-4\n    keyOf: hub-3'));
    for (let starts = 0; starts < 2; starts++) {
      const { deps, config, stop } = await started();
      // The old id is passed on, and not signed for.
      expect(deps.shareSets[0]?.chains.map(({ chainId }) => chainId)).toEqual(['hub-4', 'hub-3']);
      expect(config.chains.map(({ chainId }) => chainId)).toEqual(['hub-4']);
      await stop();
    }
  });

  it('gets it in the epoch that the home is in', async () => {
    await useHome('clear');
    const secret = frost.secretFromSeed(new Uint8Array(32).fill(7));
    const random = (length: number) => testContext(folder).randomBytes(length);
    const { group, shares: dealt } = frost.deal({ secret, threshold: 2, identifiers: [1, 2, 3], epoch: 2, random });
    const [share] = dealt;
    if (share === undefined) throw new Error('no share');
    const directory = join(home, 'shares');
    const described = { cluster: 'hub-3', epoch: LATER, threshold: 2, members };
    await writeShareSet({ directory }, described, [{ chainId: 'hub-3', group, share }]);
    await replaceStore(join(home, 'store'), IDENTITY, async () => newStoreRecords([], LATER));
    await add(HUB_4);
    const { deps, stop } = await started();
    const set = deps.shareSets.find(({ epoch }) => epoch.name === LATER.name);
    expect(set?.chains.map(({ chainId }) => chainId)).toEqual(['hub-3', 'hub-4']);
    expect(set?.chains[1]?.group.groupKey).toEqual(group.groupKey);
    await stop();
    expect(await readdir(shareSetFolder(directory, LATER))).toContain('hub-4.share');
    expect(await shares()).not.toContain('hub-4.share');
  });

  it('gets it by a reload, which needs no passphrase', async () => {
    const { context, reloads, hangUp, stop } = await started();
    await add(HUB_4);
    await rm(pass);
    hangUp();
    await vi.waitUntil(() => /reloaded|refused/.test(context.err), 30_000);
    await writeFile(pass, 'correct horse battery\n', { mode: 0o600 });
    expect(context.err).toContain('hub-4 has the key of hub-3');
    expect(reloads[0]?.[1].map(({ chainId }) => chainId)).toEqual(['hub-4']);
    await stop();
    expect(await shares()).toContain('hub-4.age');
  });

  it('waits while a change of epoch is under way, because that leaves it out', async () => {
    const { context, reloads, hangUp, stop } = await started({ change: { epoch: 2, isSettled: false } });
    await add(HUB_4);
    hangUp();
    await vi.waitUntil(() => /reloaded|refused/.test(context.err), 30_000);
    expect(context.err).toMatch(/hub-4 cannot be signed for yet.*members show.*nothing was changed/);
    expect(reloads.map(([{ chains }]) => chains.map(({ chainId }) => chainId))).toEqual([['hub-3']]);
    await stop();
    expect(await shares()).not.toContain('hub-4.age');
    // The same after a restart. The other chain is signed for.
    const { groupKey: point } = (await readPublicPart(join(home, 'shares'), 'hub-3')).group;
    const change = {
      ...{ cluster: 'hub-3', epoch: 2, from: new Uint8Array(), fromThreshold: 2, fromMembers: members },
      ...{ dealers: ['alpha', 'beta'], threshold: 2, members, nonce: new Uint8Array(16), scheduled: false },
      chains: [{ chainId: 'hub-3', epoch: 1, commitments: [point, point], verificationShares: [point, point, point] }],
    };
    const known = { change, authorised: true, dealt: [], holds: false, holders: undefined, agreements: [] };
    await replaceStore(join(home, 'store'), IDENTITY, async () => [
      ...newStoreRecords([]),
      epochRecord(FIRST),
      changeRecord({ ...NO_CHANGES, changes: [known] }),
    ]);
    const again = await started();
    expect(again.context.err).toContain('hub-4 cannot be signed for yet');
    expect(again.config.chains.map(({ chainId }) => chainId)).toEqual(['hub-3']);
    expect(again.deps.shareSets[0]?.chains.map(({ chainId }) => chainId)).toEqual(['hub-3']);
    await again.stop();
    // The change goes on here also if the old entry is gone already.
    await configure((text) =>
      text.replace(`  - ${HUB_4}\n`, '').replace('chainId: "hub-3"', 'chainId: hub-4\n    keyOf: hub-3'),
    );
    const without = await started();
    expect(without.config.chains).toEqual([]);
    expect(without.deps.shareSets[0]?.chains.map(({ chainId }) => chainId)).toEqual(['hub-3']);
    await without.stop();
  });

  it.each([
    ['that this home has no share of', '{ chainId: hub-4, keyOf: hub-33 }', /no share of hub-33 \(it has hub-3\)/],
    ['that is itself', '{ chainId: hub-4, keyOf: hub-4 }', /keyOf: this must be the old id/],
  ])('is refused with one %s', async (_name, entry, problem) => {
    await add(entry);
    const check = await command('config', 'check');
    expect(check.code).toBe(2);
    expect(check.out + check.err).toMatch(problem);
    await expectUnserved(problem);
  });

  it('is refused if it has a share of another key', async () => {
    const out = join(folder, 'another');
    await command('keys', 'generate', '--chain-id', 'hub-4', '--passphrase-file', pass, '--out', out);
    await cp(join(out, 'alpha', 'shares'), join(home, 'shares'), { recursive: true });
    await add(HUB_4);
    await expectUnserved(/keyOf: hub-3, whose key .* is of another key .* take keyOf out/);
  });

  it('needs no mounted share in Kubernetes', async () => {
    await useHome('clear');
    const from = join(folder, `mounted-${count}`);
    await cp(home, from, { recursive: true });
    await rm(join(from, 'store'), { recursive: true });
    await writeFile(join(from, 'first-start.json'), '{ "until": "2999-01-01T00:00:00Z" }', { mode: 0o600 });
    await rm(home, { recursive: true });
    await mkdir(home);
    const file = join(from, 'quorumsign.yaml');
    const text = await readFile(file, 'utf8');
    await writeFile(
      file,
      text
        .replace(/^chains:\n/m, `chains:\n  - ${HUB_4}\n`)
        .replace('chainId: "hub-3"', 'chainId: "hub-3"\n    floor: "50"'),
    );
    const { deps, stop } = await started({}, '--from', from);
    expect(deps.shareSets[0]?.chains.map(({ chainId }) => chainId)).toEqual(['hub-4', 'hub-3']);
    await stop();
  });
});

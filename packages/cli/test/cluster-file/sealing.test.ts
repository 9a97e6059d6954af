/** What `cluster apply` does to the keys that earlier releases wrote in the clear. Both wrote the same files. */

import {
  chmodSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';

/** Runs in front of each call that reads or changes `offline`. */
const hooks = vi.hoisted(() => ({ before: (_call: string, _path: string): void => {} }));
vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof import('node:fs/promises')>();
  const hooked =
    (name: 'open' | 'rename' | 'rm' | 'link') =>
    async (path: string, ...more: never[]) => {
      const isOffline = String(path).includes('/offline');
      if (isOffline) hooks.before(name, path);
      const result = await (real[name] as (...args: unknown[]) => Promise<unknown>)(path, ...more);
      if (!isOffline || name !== 'open') return result;
      const handle = result as Awaited<ReturnType<typeof real.open>>;
      const write = handle.writeFile.bind(handle);
      handle.writeFile = async (content) => {
        hooks.before('write', path);
        await write(content);
        hooks.before('written', path);
      };
      return handle;
    };
  return { ...real, open: hooked('open'), rename: hooked('rename'), rm: hooked('rm'), link: hooked('link') };
});

// Other test files of this worker may have loaded these modules without the mock.
vi.resetModules();
const { readOfflineKey } = await import('@quorumsign/home/keystore');
const { readReleased, unpack, unpackFiles } = await import('../released-homes.js');
const { sealKeys } = await import('../../src/cluster-file/apply/offline.js');
const { Session } = await import('../../src/cluster-file/apply/session.js');
const { loadFile, withLocalFiles } = await import('../../src/cluster-file/file/load.js');
const { applyFile, planFile } = await import('../../src/cluster-file/apply/apply.js');
const { Lab, OFFLINE_PASSPHRASE, VERSION } = await import('./lab.js');

const released = readReleased('bd15f6e1', 'states/applied');
const clear = Object.entries(released.directory ?? {}).filter(([path]) => /^offline\/.*(\.key|key\.pem)$/.test(path));
let lab: Awaited<ReturnType<typeof Lab.create>>;
let file: string;

const apply = () => applyFile(lab.context, { file, approve: async () => {} });

/** That step of `apply` alone, which spares each of the many runs its looks at the machines. */
async function sealStep(): Promise<void> {
  const wanted = await withLocalFiles(await loadFile(file), { offline: true, backups: false });
  await sealKeys(new Session(lab.context, wanted, undefined));
}

function offlineFiles(): string[] {
  const offline = join(lab.desk, 'offline');
  const paths = readdirSync(offline, { recursive: true }).map((name) => join(offline, String(name)));
  return paths.filter((path) => statSync(path).isFile());
}

async function keysOnDisk(): Promise<Set<string>> {
  const keys = offlineFiles().filter((path) => /(\.key|key\.pem)$/.test(path));
  const texts = keys.map(async (path) => String(await readOfflineKey(path, async () => OFFLINE_PASSPHRASE)));
  return new Set(await Promise.all(texts));
}

async function asReleased(): Promise<void> {
  hooks.before = () => {};
  rmSync(join(lab.desk, 'offline'), { recursive: true, force: true });
  const files = Object.entries(released.directory ?? {}).filter(([path]) => path.startsWith('offline/'));
  await unpackFiles(Object.fromEntries(files), lab.desk);
}

beforeAll(async () => {
  // On that day its certificates were valid.
  vi.setSystemTime(released.madeAt);
  lab = await Lab.create();
  await unpack(released, lab.cluster);
  await unpackFiles(released.directory ?? {}, lab.desk);
  file = join(lab.desk, 'cluster.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/quorumsign-[\d.]+/, `quorumsign-${VERSION}`));
});
afterAll(async () => {
  vi.useRealTimers();
  await lab.cluster.end();
  // The next file in this worker must not get modules that hold the mock.
  vi.resetModules();
});

it('apply seals the clear keys of 0.3.0 and 0.4.0, also when killed at each write', async () => {
  const all = new Set(clear.map(([, text]) => text));
  expect(all.size).toBe(4);
  let kills = 0;
  for (let isKilled = true; isKilled; kills++) {
    await asReleased();
    let calls = 0;
    // A killed process cleans nothing up, so every later call fails too.
    hooks.before = () => {
      if (calls++ >= kills) throw new Error('killed');
    };
    await sealStep().catch(() => {});
    isKilled = calls > kills;
    hooks.before = () => {};
    expect(await keysOnDisk(), `killed at ${kills}`).toEqual(all);
    await sealStep();
    expect(await keysOnDisk()).toEqual(all);
    for (const path of offlineFiles()) expect(readFileSync(path, 'utf8')).not.toMatch(/AGE-SECRET-KEY|PRIVATE KEY/);
    // A copy that the killed run has left may have another passphrase.
    expect(offlineFiles().filter((path) => path.endsWith('.tmp') && statSync(path).size > 0)).toEqual([]);
  }
  expect(kills).toBeGreaterThan(20);
  await asReleased();
  expect(await apply()).toMatchObject({ steps: [{ kind: 'seal' }] });
  expect(await keysOnDisk()).toEqual(all);
  expect((await planFile(lab.context, { file })).steps).toEqual([]);
});

it('a key stays in the clear if its sealed file does not read back', async () => {
  await asReleased();
  hooks.before = (call, path) => call === 'written' && writeFileSync(path, 'a disk that lies');
  await expect(apply()).rejects.toThrow('does not read back');
  for (const [path, text] of clear) expect(readFileSync(join(lab.desk, path), 'utf8')).toBe(text);
});

it('a linked key is sealed where it lies, and a copy under another name is not passed over', async () => {
  await asReleased();
  const [path, text] = clear.find(([each]) => each.endsWith('.key'));
  const [stick, copy] = [join(lab.desk, 'stick.key'), join(lab.desk, `${path}.bak`)];
  renameSync(join(lab.desk, path), stick);
  symlinkSync(stick, join(lab.desk, path));
  await apply();
  expect(readFileSync(stick, 'utf8')).not.toContain('AGE-SECRET-KEY');
  expect(await keysOnDisk()).toEqual(new Set(clear.map(([, each]) => each)));
  const named = async () => (await planFile(lab.context, { file })).later.filter((line) => line.includes('clear'));
  expect(await named()).toEqual([]);
  writeFileSync(copy, text);
  expect(await named()).toEqual([expect.stringContaining(`${copy} has a private key`)]);
});

it('a key that others can read is sealed too', async () => {
  await asReleased();
  for (const [path] of clear) chmodSync(join(lab.desk, path), 0o644);
  await apply();
  expect(await keysOnDisk()).toEqual(new Set(clear.map(([, text]) => text)));
});

it("an operator's own file beside a key stays, also if its name ends in .tmp", async () => {
  await asReleased();
  const own = join(lab.desk, 'offline/ca/ca-key.pem.old.tmp');
  writeFileSync(own, 'the only copy of an older key');
  await sealStep();
  expect(readFileSync(own, 'utf8')).toBe('the only copy of an older key');
});

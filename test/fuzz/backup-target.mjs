// Gives altered archives of a home of the fuzzed cluster to the reader of backups, in this process.
// Anybody can encrypt to a backup key, so the archives are in the clear. Nothing is written to disk.

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { loadFrost } from '@quorumsign/frost';
import { packArchive, unpackArchive } from '../../packages/home/dist/backup/archive.js';
import { checkShares } from '../../packages/home/dist/backup/open.js';
import { takeSnapshot } from '../../packages/home/dist/backup/snapshot.js';
import { CANARY } from './cluster.mjs';
import { mutateBytes } from './mutate.mjs';
import { mutateJson } from './mutate-json.mjs';

const requireOfHome = createRequire(new URL('../../packages/home/package.json', import.meta.url));
const { packTar, unpackTar } = await import(requireOfHome.resolve('modern-tar'));
const { parse: parseYaml } = requireOfHome('yaml');

const PATHS = ['../x', '/x', 'tls/../../x', 'tls//x', 'tls/x', 'store/x', 'Store/x', '.profile', 'shares/x.json'];
/** A path that leaves the home, brings a store, or gives settings to another program. */
const FORBIDDEN = /^[/.]|(^|\/)\.\.(\/|$)|^store(\/|$)/i;
const RECORD = {
  chainId: CANARY,
  resetNumber: 1,
  resetMs: 1,
  earlier: [{ resetNumber: 0, height: 9n }],
  hold: 'operator',
  number: 1,
};

export async function runBackup(target, cluster, goesOn) {
  const home = cluster.home(cluster.names[0]);
  const snapshot = await takeSnapshot(
    home,
    async () => ({ number: 1, name: '' }),
    async () => [RECORD],
  );
  // The shares of the other chains would only make each case slower.
  const files = new Map([...snapshot.files].filter(([path]) => !path.includes('fuzz-')));
  const honest = await packArchive({ ...snapshot, files }, home, new Date(0));
  const entries = (await unpackTar(honest)).filter(({ header }) => header.type === 'file');
  const frost = await loadFrost();
  while (goesOn()) {
    await target.read(['backup', 'command', 'NEWER_RELEASE'], async (random) => {
      const bytes = random.chance(0.2) ? mutateBytes(random, honest) : await altered(random, entries);
      const archive = await unpackArchive('the archive', bytes);
      for (const path of archive.files.keys()) assert.doesNotMatch(path, FORBIDDEN);
      await checkShares(archive, { passphrase: async () => undefined }, frost);
    });
    await target.pause();
  }
}

/** A valid tar archive with one change. The manifest is the first entry. */
function altered(random, honest) {
  const entries = honest.map(({ header, data }) => ({ ...header, body: Buffer.from(data) }));
  const entry = random.pick(entries);
  const document = random.pick(entries.filter(({ name }) => !name.endsWith('.pem') && !name.includes('identity')));
  const add = (name) => {
    entries.push({ ...entry, name });
    rewrite(entries[0], (manifest) => ({ ...manifest, files: [...manifest.files, name] }));
  };
  random.weighted([
    [10, () => rewrite(document, (value) => mutateJson(random, value))],
    [3, () => Object.assign(document, { body: mutateBytes(random, document.body) })],
    [3, () => add(random.pick([...PATHS, entry.name, `${entry.name}/x`]))],
    [1, () => entries.splice(entries.indexOf(entry), 1)],
    [
      1,
      () =>
        Object.assign(entry, { type: random.pick(['symlink', 'link', 'directory']), linkname: 'x', body: undefined }),
    ],
  ])();
  return packTar(entries.map(({ body, ...header }) => ({ header: { ...header, size: body?.length ?? 0 }, body })));
}

/** JSON is YAML, so this serves the configuration too. */
function rewrite(entry, change) {
  entry.body = Buffer.from(JSON.stringify(change(parseYaml(entry.body.toString()))));
}

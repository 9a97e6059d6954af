/** A backup has every file that a setting names. */

import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packTar, unpackTar } from 'modern-tar';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { packArchive, unpackArchive } from '../src/backup/archive.js';
import { namedFiles } from '../src/backup/contents.js';
import { restoreBackup } from '../src/backup/restore.js';
import { type Snapshot, takeSnapshot } from '../src/backup/snapshot.js';
import { configJsonSchema } from '../src/config/json-schema.js';
import { loadConfig } from '../src/config/load-config.js';
import { makeCluster } from './homes.js';

/** The settings that take any text, and name no file to back up. */
const NO_FILES: readonly string[] = `
  cluster cosigner cosigners.name cosigners.address peer.listen peers http.listen
  chains.chainId chains.keyOf chains.floor chains.silenceAfter chains.limits.heightsPerSecond
  chains.nodes.address chains.nodes.listen chains.nodes.relay
  chains.nodes.tls.allowed.subjectAltNames chains.nodes.tls.allowed.fingerprints
  chains.rpc chains.rpc.url chains.rpc.proxy
  chains.rawBytes.celestia chains.rawBytes.signBytes chains.rawBytes.secondExtension
  keys.refresh keys.backup keys.passphraseCommand backup.directory
  notify.pagerduty.api notify.telegram.chat notify.telegram.api notify.proxy
  raft.heartbeat raft.election signing.deadline
  audit.redis.url audit.redis.sentinel audit.redis.username audit.redis.stream
`
  .trim()
  .split(/\s+/);

interface Schema {
  readonly type?: string | readonly string[];
  readonly enum?: unknown;
  readonly const?: unknown;
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly additionalProperties?: Schema | false;
  readonly properties?: Readonly<Record<string, Schema>>;
}

function textSettings(schema: Schema, path: readonly string[]): string[] {
  const { type = 'string', anyOf = [], items, additionalProperties, properties = {} } = schema;
  const parts = [...anyOf, items, additionalProperties].flatMap((each) => (each ? textSettings(each, path) : []));
  const below = Object.entries(properties).flatMap(([key, each]) => textSettings(each, [...path, key]));
  const isText = type.includes('string') && anyOf.length === 0 && (schema.enum ?? schema.const) === undefined;
  return [...parts, ...below, ...(isText ? [path.join('.')] : [])];
}

let folder: string;
let home: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumsign-named-'));
  await makeCluster(join(folder, 'cluster'));
  home = join(folder, 'cluster', 'alpha');
});
afterEach(() => rm(folder, { recursive: true }));

async function configure(settings: object): Promise<void> {
  const file = join(home, 'quorumsign.yaml');
  await writeFile(file, stringify({ ...parse(await readFile(file, 'utf8')), ...settings }));
}

function snapshot(): Promise<Snapshot> {
  return takeSnapshot(home, async () => ({ number: 1, name: '' }));
}

it('every setting that takes a text is among the named files, or is known to name none', async () => {
  // Each file has the name of its setting.
  const files = (setting: string, ...keys: string[]): object =>
    Object.fromEntries(keys.map((key) => [key, `${setting}.${key}`]));
  const tls = { mode: 'mutual', ...files('chains.nodes.tls', 'certificate', 'key', 'clientCa') };
  const rpc = { url: 'https://user@127.0.0.1:1', ...files('chains.rpc', 'caFile', 'headersFile', 'passwordFile') };
  const redis = files('audit.redis', 'passwordFile', 'sentinelPasswordFile', 'caFile', 'certificateFile', 'keyFile');
  const found: string[] = [];
  for (const settings of [
    { chains: [{ chainId: 'one', nodes: [{ listen: 'grpc://127.0.0.1:1', tls }], rpc: [rpc] }] },
    { audit: { redis: { url: 'rediss://127.0.0.1:1', sentinel: 'm', ...redis } } },
    { notify: files('notify', 'pagerduty', 'slack', 'discord', 'webhook', 'heartbeat') },
    {
      notify: {
        pagerduty: files('notify.pagerduty', 'file'),
        telegram: { ...files('notify.telegram', 'file'), chat: 1 },
      },
    },
  ]) {
    await configure(settings);
    found.push(...namedFiles(home, await loadConfig(home)).inside);
  }
  const all = textSettings({ ...configJsonSchema(), type: 'object' } as Schema, []);
  expect(new Set([...found, ...NO_FILES])).toEqual(new Set(all));
});

describe('the files of notify', () => {
  const URL = 'http://127.0.0.1:1/secret\n';
  beforeEach(async () => {
    await mkdir(join(home, 'notify'));
    for (const path of ['notify/slack', 'tls/heartbeat']) await writeFile(join(home, path), URL);
    await configure({ notify: { slack: 'notify/slack', heartbeat: 'tls/heartbeat' } });
  });

  it('come back with a restore', async () => {
    const archive = await unpackArchive('it', await packArchive(await snapshot(), home, new Date()));
    await restoreBackup(join(folder, 'new'), archive);
    for (const path of ['notify/slack', 'tls/heartbeat'])
      expect(await readFile(join(folder, 'new', path), 'utf8')).toBe(URL);
  });

  it('are left out of a restore where the home has a link for them, and hold up no key share', async () => {
    const archive = await unpackArchive('it', await packArchive(await snapshot(), home, new Date()));
    for (const name of ['new', 'secrets']) await mkdir(join(folder, name));
    await symlink('../secrets', join(folder, 'new/notify'));
    expect(await restoreBackup(join(folder, 'new'), archive)).toEqual(['notify/slack']);
    expect(await readdir(join(folder, 'secrets'))).toEqual([]);
    expect(await readdir(join(folder, 'new'))).toContain('shares');
  });

  it('make the last backup outdated when they change', async () => {
    const { digest } = await snapshot();
    await writeFile(join(home, 'notify/slack'), `${URL.trim()}2`);
    expect((await snapshot()).digest).not.toBe(digest);
  });

  it('are no entries of the archive that release 0.4.0 would refuse', async () => {
    const [manifest, ...entries] = await unpackTar(await packArchive(await snapshot(), home, new Date()));
    const names = entries.filter(({ header }) => header.type === 'file').map(({ header }) => header.name);
    expect(JSON.parse(String(Buffer.from(manifest?.data ?? []))).files).toEqual(names);
    expect(names.filter((name) => !/^(shares|tls)\//.test(name))).toEqual(['quorumsign.yaml']);
    expect(names).toContain('tls/heartbeat');
  });

  it('stop no backup if they are unusable, and are named by their setting, as a path may be a pasted token', async () => {
    await writeFile(join(home, 'notify/slack'), Buffer.alloc(2 * 1024 * 1024));
    await configure({
      notify: { slack: 'notify/slack', discord: 'x'.repeat(300), webhook: '../out', heartbeat: 'gone' },
    });
    const { leftOut } = await snapshot();
    expect(leftOut.toSorted()).toEqual(
      ['discord', 'heartbeat', 'slack', 'webhook'].map((service) => `the file of notify.${service}`),
    );
  });

  it.each(['store/000001.log', '../outside', 'unnamed', 'quorumsign.yaml'])('cannot bring %s', async (path) => {
    await configure({ notify: { slack: path === 'unnamed' ? 'other' : path } });
    const [manifest, ...entries] = await unpackTar(await packArchive(await snapshot(), home, new Date()));
    const changed = { ...JSON.parse(String(Buffer.from(manifest?.data ?? []))), notify: { [path]: 'eA==' } };
    const data = Buffer.from(JSON.stringify(changed));
    const archive = await packTar([{ header: { name: 'backup.json', size: data.length }, data }, ...entries]);
    await expect(unpackArchive('it', archive)).rejects.toThrow('which Quorumsign never puts there');
  });
});

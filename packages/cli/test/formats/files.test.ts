import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { FORMATS, type Format, versionKey, versionLine } from '@quorumsign/base';
import { newcomerRecords } from '@quorumsign/core';
import { readRetirement, writeRetirement } from '@quorumsign/home';
import { readHomeKey, sealOfflineKey } from '@quorumsign/home/keystore';
import { replaceStore } from '@quorumsign/home/store';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { FORMAT_ROWS } from '../../../../test/support/formats-page.js';
import { relockHomeKey } from '../../../home/src/keystore/home-key.js';
import { contentOf, expectNewer, type Home, makeHome, rewrite } from './homes.js';

const PASSPHRASE = 'correct horse battery';
/** A newer release may have changed everything but the version. */
const NEWER_JSON = '{ "version": 2, "everything": "else" }\n';

const put =
  (name: string) =>
  async (home: Home): Promise<void> => {
    await mkdir(dirname(home.path(name)), { recursive: true, mode: 0o700 });
    await writeFile(home.path(name), NEWER_JSON, { mode: 0o600 });
  };
const raiseAge = (name: string) => (home: Home) =>
  rewrite(home.path(name), (text) => text.replace('.org/v1\n', '.org/v2\n'));
const lockOf = (home: Home) => ({ directory: home.path('shares'), passphrase: PASSPHRASE, workFactor: 4 });

interface Case {
  readonly format: Format;
  readonly file: string;
  readonly isEncrypted?: true;
  /** Default: `start` and `config check`. */
  readonly commands?: readonly string[];
  /** Default: the file gets {@link NEWER_JSON}. */
  make?(home: Home): Promise<void>;
}

const RECOVER = 'recover --floor 100 --yes';
const ALL = ['start', 'config check', RECOVER];
const CASES: readonly Case[] = [
  { format: 'configuration', file: 'quorumsign.yaml', commands: [...ALL, 'audit verify', 'history'] },
  { format: 'share', file: 'shares/main-1.share' },
  { format: 'publicPart', file: 'shares/main-1.json', commands: [...ALL, 'keys show'] },
  { format: 'epoch', file: 'shares/2-0123456789abcdef/@epoch.json', commands: ALL },
  { format: 'switchHeights', file: 'next-keys.json', commands: ['start', 'keys show'] },
  { format: 'sealedSeed', file: 'sealed.json', commands: ['keys add-seed --sealed FILE'] },
  { format: 'retirement', file: 'retired.json' },
  { format: 'encrypted', file: 'shares/main-1.age', isEncrypted: true, make: raiseAge('shares/main-1.age') },
  { format: 'encrypted', file: 'shares/home.key', isEncrypted: true, make: raiseAge('shares/home.key') },
  {
    format: 'homeKey',
    file: 'shares/home.key',
    isEncrypted: true,
    // `config check` has no passphrase.
    commands: ['start'],
    make: (home) => relockHomeKey({ identity: '# version: 2\nanother key\n', recipient: '' }, lockOf(home)),
  },
  {
    format: 'nodeIdentity',
    file: 'tls/node-identity.key',
    make: (home) => rewrite(home.path('tls/node-identity.key'), (text) => `# version: 2\n${text}`),
  },
  {
    format: 'change',
    file: 'change.json',
    commands: ['members admit FILE --sha256 00 --plaintext-shares', 'members apply FILE'],
  },
  {
    format: 'offlineKey',
    file: 'alpha-backup.key',
    commands: ['backup verify OUT --identity FILE --offline-passphrase-file PASS'],
    make: async (home) => {
      const sealed = await sealOfflineKey('# version: 2\nanother key\n', lockOf(home));
      await writeFile(home.path('alpha-backup.key'), sealed, { mode: 0o600 });
      await writeFile(home.path('offline.pass'), PASSPHRASE);
    },
  },
  {
    format: 'preparedHomeKey',
    file: 'a.json',
    commands: [
      'cluster create --chain-id c --threshold 2 --cosigner a=127.0.0.1:1 --cosigner b=127.0.0.1:2 --home-key a=FILE --out OUT',
    ],
  },
  {
    format: 'publicShard',
    file: 'shard1.json',
    commands: [
      'cluster create --chain-id c --threshold 2 --cosigner a=127.0.0.1:1 --cosigner b=127.0.0.1:2 --shards FILE --out OUT',
    ],
  },
];

for (const { format, file, isEncrypted, commands = ['start', 'config check'], make = put(file) } of CASES) {
  const { title } = FORMATS[format];
  it(`${title} of a newer release is called that, and is kept: ${file}`, async () => {
    const home = await makeHome(isEncrypted);
    await make(home);
    // A start opens the store before it reads the shares.
    const before = await contentOf(home.path(), /^store\//);
    for (const line of commands) {
      const [first = '', ...more] = line
        .split(' ')
        .map((word) => (word === 'PASS' ? home.path('offline.pass') : word))
        .map((word) => (word === 'OUT' ? home.path('out') : word.replace(/FILE$/, () => home.path(file))));
      const { code, said } = await home.command(first, ...more);
      expect(code, `${line}: ${said}`).toBe(2);
      expectNewer(said, title);
      expect(said).toContain(home.path(file));
    }
    expect(await contentOf(home.path(), /^store\//)).toEqual(before);
  });
}

it('change file of a newer release is called that in the home of a newcomer', async () => {
  const home = await makeHome();
  await replaceStore(home.path('store'), { cluster: 'main-1', cosigner: 'alpha' }, async () => newcomerRecords());
  for (const file of ['main-1.json', 'main-1.share']) await rm(home.path('shares', file));
  await put('admission.json')(home);
  for (const line of ['start', 'config check']) expectNewer((await home.command(line)).said, FORMATS.change.title);
});

describe('first-start file', () => {
  async function startFrom(text: string): Promise<{ home: Home; code: number; said: string }> {
    const home = await makeHome();
    const from = join(home.cluster.folder, 'mounted');
    await rm(home.path('store'), { recursive: true });
    await rewrite(home.path('quorumsign.yaml'), (each) => each.replace('extensions:', 'floor: 0\n    extensions:'));
    await cp(home.path(), from, { recursive: true });
    await rm(home.path(), { recursive: true });
    await writeFile(join(from, 'first-start.json'), text);
    return { home, ...(await home.command('start', '--from', from)) };
  }

  it('of a newer release is called that, and no store is made', async () => {
    const { home, code, said } = await startFrom(JSON.stringify({ version: FORMATS.firstStart.version + 1 }));
    expect(code).toBe(2);
    expectNewer(said, FORMATS.firstStart.title);
    expect(Object.keys(await contentOf(home.path())).filter((name) => name.startsWith('store'))).toEqual([]);
  });

  it('without a version is read', async () => {
    expect(await startFrom('{"until":"2999-01-01T00:00:00Z"}')).toMatchObject({ code: 0 });
  });

  it('has its version, as the page says', async () => {
    const home = await makeHome();
    const flags = '--chain-id c --threshold 2 --cosigner a=a:7070 --cosigner b=b:7070 --plaintext-shares --helm';
    expect(await home.command(`cluster create ${flags}`, home.path('helm'))).toMatchObject({ code: 0 });
    const secrets = await readFile(home.path('helm', 'a.yaml'), 'utf8');
    const written = Buffer.from(/first-start\.json: (\S+)/.exec(secrets)?.[1] ?? '', 'base64').toString();
    expect(versionKey(JSON.parse(written))).toBe(FORMAT_ROWS.get(FORMATS.firstStart.title)?.version);
  });
});

/** The release 23270f7 refuses these files if they state a version. So this one states none. */
describe.each<{ format: Format; stated(home: Home): Promise<unknown> }>([
  {
    format: 'configuration',
    stated: async (home) => versionKey(parse(await readFile(home.path('quorumsign.yaml'), 'utf8'))),
  },
  {
    format: 'homeKey',
    stated: async (home) => versionLine((await readHomeKey(lockOf(home)))?.identity ?? '# version: 0\n'),
  },
  {
    format: 'nodeIdentity',
    stated: async (home) => versionLine(await readFile(home.path('tls/node-identity.key'), 'utf8')),
  },
])('$format', ({ format, stated }) => {
  it('without a version is read, and is written so, as the page says', async () => {
    const home = await makeHome(true);
    expect(await stated(home)).toBeUndefined();
    expect(FORMAT_ROWS.get(FORMATS[format].title)?.isStated).toBe(false);
    expect(await home.command('start')).toMatchObject({ code: 0 });
  });
});

it('retirement file without a version is read, and is written so, as the page says', async () => {
  const home = await makeHome();
  const retirement = { at: '2026-01-01T00:00:00Z', to: '/tmkms', chains: [] };
  await writeRetirement(home.path(), retirement);
  expect(JSON.parse(await readFile(home.path('retired.json'), 'utf8'))).toEqual(retirement);
  expect(FORMAT_ROWS.get(FORMATS.retirement.title)?.isStated).toBe(false);
  expect(await readRetirement(home.path())).toEqual(retirement);
  expect(await home.command('start')).toMatchObject({ code: 3, said: expect.stringContaining('RETIRED') });
});

it('a configuration may state version 1, and a key that is unknown may be of a newer release', async () => {
  const home = await makeHome();
  await rewrite(home.path('quorumsign.yaml'), (text) => `version: 1\n${text}`);
  expect(await home.command('config check')).toMatchObject({ code: 0 });
  await rewrite(home.path('quorumsign.yaml'), (text) => `hardwareModule: true\n${text}`);
  expect((await home.command('config check')).said).toContain(
    'If it is a setting of a newer release, upgrade or take it out',
  );
});

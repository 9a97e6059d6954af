import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

// Cores are pure: synchronous and deterministic, with every outside thing handed in.
const PURE = [
  'packages/frost/src',
  'packages/sign-state/src',
  'packages/raft-ts/src',
  'packages/core/src',
  'packages/net/src/port-guard',
  'packages/daemon/src/notify/formats.ts',
  'packages/relay/src/core',
  'packages/cli/src/cluster-file/plan',
  'packages/cli/src/cluster-file/recover/plan',
  'packages/cli/src/cluster-file/relays/plan',
];

const page = readFileSync(new URL('../../docs/design.md', import.meta.url), 'utf8');
const rows = [...page.matchAll(/^\| `([\w-]+)` \|.*\| ([\d,]+) \| (.*) \|$/gm)];
const PACKAGES = rows.map(([, name]) => name);
/** By package: those that it may import. */
const MAY_IMPORT = new Map(
  rows.map(([, name, , cell], at) => [
    name,
    cell === 'all above' ? PACKAGES.slice(0, at) : (cell.match(/(?<=`)[\w-]+(?=`)/g) ?? []),
  ]),
);

const root = fileURLToPath(new URL('../..', import.meta.url));

function sources(folder: string): string[] {
  const path = join(root, folder);
  if (!existsSync(path)) return [];
  if (path.endsWith('.ts')) return [path];
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => join(path, file));
}

function imports(file: string): string[] {
  return [...readFileSync(file, 'utf8').matchAll(/(?:from|import)\s+'([^']+)'/g)].map((match) => match[1] ?? '');
}

function manifest(folder: string): { name: string; dependencies?: Record<string, string> } {
  return JSON.parse(readFileSync(join(root, 'packages', folder, 'package.json'), 'utf8'));
}

describe('the cores', () => {
  for (const folder of PURE) {
    it(`${folder} reads no clock, disk, network or chance of its own`, () => {
      const files = sources(folder);
      expect(files.length).toBeGreaterThan(0);
      for (const file of files) {
        const where = relative(root, file);
        for (const imported of imports(file)) expect(imported, where).not.toMatch(/^node:/);
        const text = readFileSync(file, 'utf8');
        expect(text, where).not.toMatch(
          /\b(Date\.now|Math\.random|performance\.now|setTimeout|setInterval|process\.\w)/,
        );
        expect(text, where).not.toMatch(/\bcrypto\.(randomBytes|getRandomValues)/);
      }
    });
  }

  it('take from base only what is pure', () => {
    for (const file of PURE.flatMap(sources))
      expect(readFileSync(file, 'utf8'), file).not.toMatch(/\b(systemClock|readInput)\b/);
    const rest = sources('packages/base/src').filter(
      (file) => !/\/(clock|input-file|saved-text|index)\.ts$/.test(file),
    );
    for (const file of rest)
      expect(readFileSync(file, 'utf8'), file).not.toMatch(
        /'node:|\b(Date|performance|process|crypto)\.\w|Math\.random|set(Timeout|Interval)/m,
      );
  });

  it('frost does not call the random functions of libsodium', () => {
    for (const file of sources('packages/frost/src')) {
      expect(readFileSync(file, 'utf8'), file).not.toMatch(/randombytes|_random\(|keypair\(/);
    }
  });
});

it.each(rows.map(([, name, budget]) => [name, budget]))('%s has at most %s lines', (name, budget) => {
  const written = sources(`packages/${name}/src`).filter((file) => !file.includes('/gen/'));
  const lines = written.reduce((sum, file) => sum + readFileSync(file, 'utf8').split('\n').length - 1, 0);
  expect(lines, 'the budget is in docs/design.md').toBeLessThanOrEqual(Number(budget.replace(',', '')));
});

describe('the dependencies between packages', () => {
  const folderOf = new Map(PACKAGES.map((folder) => [manifest(folder).name, folder]));
  it.each(PACKAGES)('%s imports only what its manifest and its row name', (folder) => {
    const { dependencies = {} } = manifest(folder);
    for (const file of sources(`packages/${folder}/src`)) {
      for (const imported of imports(file).filter((each) => !/^(\.|node:)/.test(each))) {
        const [target = ''] = /^(@[^/]+\/)?[^/]+/.exec(imported) ?? [];
        const where = `${relative(root, file)} imports ${imported}`;
        expect(Object.keys(dependencies), where).toContain(target);
        if (folderOf.has(target)) expect(MAY_IMPORT.get(folder), where).toContain(folderOf.get(target));
      }
    }
  });

  it('each imports only from rows above its own', () => {
    for (const [at, name] of PACKAGES.entries())
      expect(PACKAGES.slice(0, at)).toEqual(expect.arrayContaining(MAY_IMPORT.get(name)));
  });

  it("the checker of Raft's traces takes only the type of an event from Raft", () => {
    const lines = sources('packages/testkit/src/trace-check').flatMap((file) => readFileSync(file, 'utf8').split('\n'));
    const outside = lines.filter((line) => /from '(?!\.\/)/.test(line));
    expect([...new Set(outside)]).toEqual(["import type { TraceEvent } from 'raft-ts';"]);
  });

  it('every package has a row', () => {
    expect(readdirSync(join(root, 'packages')).sort()).toEqual(PACKAGES.toSorted());
  });

  it('no relative import leaves its package', () => {
    for (const folder of PACKAGES) {
      for (const file of sources(`packages/${folder}/src`)) {
        const depth = relative(join(root, 'packages', folder, 'src'), file).split('/').length - 1;
        for (const imported of imports(file).filter((each) => each.startsWith('.'))) {
          const ups = imported.split('/').filter((part) => part === '..').length;
          expect(ups, `${relative(root, file)} imports ${imported}`).toBeLessThanOrEqual(depth);
        }
      }
    }
  });

  it('no files import each other in a circle, not even types', () => {
    for (const folder of PACKAGES) {
      const files = sources(`packages/${folder}/src`);
      const next = new Map(
        files.map((file) => {
          const near = imports(file).filter((each) => each.startsWith('.'));
          return [file, near.map((each) => join(file, '..', each).replace(/\.js$/, '.ts'))];
        }),
      );
      // Files that import no remaining file go, round after round. Only circles stay.
      for (let before = -1; before !== next.size;) {
        before = next.size;
        for (const [file, imported] of next) if (!imported.some((each) => next.has(each))) next.delete(file);
      }
      expect([...next.keys()].map((file) => relative(root, file))).toEqual([]);
    }
  });

  it('only the command reads the environment', () => {
    for (const folder of PACKAGES.filter((each) => each !== 'cli')) {
      for (const file of sources(`packages/${folder}/src`)) {
        expect(readFileSync(file, 'utf8'), relative(root, file)).not.toMatch(/process\.env/);
      }
    }
  });
});

describe('the core of the cosigner', () => {
  /**
   * From the top down. Files outside of these folders are the core itself, or helpers and types
   * that all folders use.
   */
  const ROOMS = [
    'requests',
    'coordinator',
    'holds',
    'readings',
    'signer',
    'replication',
    'fence',
    'cluster',
    'storage',
    'resets',
    'keys',
    'wire',
  ];
  const core = 'packages/core/src/signing';
  const roomOf = (path: string) => ROOMS.indexOf(relative(join(root, core), path).split('/')[0] ?? '');

  it('every folder of the core is in the layering', () => {
    const folders = readdirSync(join(root, core), { withFileTypes: true }).filter((each) => each.isDirectory());
    expect(folders.map(({ name }) => name).sort()).toEqual([...ROOMS].sort());
  });

  it('only the policy and the operator move the leader', () => {
    const calls = ['core', 'daemon']
      .flatMap((folder) => sources(`packages/${folder}/src`))
      .flatMap((file) =>
        [
          ...readFileSync(file, 'utf8').matchAll(
            /\w+\??\.(transferLeadership\(\)?|takeOver\(|handOver\(|campaign\(true)/g,
          ),
        ].map(([call]) => `${basename(file)}: ${call}`),
      );
    const policy = ['log.transferLeadership(', 'log.takeOver(', 'this.handOver('].map(
      (call) => `leader-policy.ts: ${call}`,
    );
    const raft = ['replicated-log.ts: raft.transferLeadership(', 'replicated-log.ts: raft.campaign(true'];
    const leaderTransfer = [
      'routes.ts: cosigner.transferLeadership(',
      'cosigner.ts: core.transferLeadership(',
      'epoched-core.ts: core.transferLeadership(',
      'core.ts: policy.handOver(',
    ];
    // These name no successor, so the policy chooses it.
    const stopAndReload = ['cosigner.ts: this.transferLeadership()', 'reload-shares.ts: cosigner.transferLeadership()'];
    expect(calls.sort()).toEqual([...policy, ...raft, ...leaderTransfer, ...stopAndReload].sort());
  });

  it('has no import from a lower folder to a higher one', () => {
    for (const file of sources(core).filter((each) => roomOf(each) >= 0)) {
      for (const imported of imports(file).filter((each) => each.startsWith('.'))) {
        const target = roomOf(join(file, '..', imported));
        if (target >= 0)
          expect(target, `${relative(root, file)} imports ${imported}`).toBeGreaterThanOrEqual(roomOf(file));
      }
    }
  });
});

describe('the core of one epoch', () => {
  it('knows nothing of what is built around it', () => {
    for (const file of sources('packages/core/src/signing'))
      for (const imported of imports(file)) expect(imported, file).not.toMatch(/\/(epochs|recovery)\//);
  });
});

describe('a store', () => {
  const product = ['home', 'daemon', 'cli', 'core'].flatMap((folder) => sources(`packages/${folder}/src`));
  const callers = (pattern: RegExp) =>
    product
      .filter((file) => !file.includes('/home/src/store/') && pattern.test(readFileSync(file, 'utf8')))
      .map((file) => relative(root, file));

  it('is made, replaced or edited offline by one file', () => {
    const offline = 'packages/home/src/state/offline-store.ts';
    expect(callers(/\b(createStore|replaceStore)\b/)).toEqual([offline]);
    // The other one opens it for the running cosigner.
    const opens = 'packages/daemon/src/open-home.ts';
    expect(callers(/\bopenStore\(/).sort()).toEqual([opens, offline]);
    expect(readFileSync(join(root, opens), 'utf8')).not.toMatch(/\.append\(/);
  });
});

describe('a running signer', () => {
  it('does not load the code for cluster.yaml', () => {
    const product = ['home', 'daemon', 'cli', 'core'].flatMap((folder) => sources(`packages/${folder}/src`));
    const isLazy = (file: string) =>
      /daemon\/src\/apply\/|cli\/src\/(channel|cluster-file|commands\/with-file)\/|cluster-create|cluster-of-flags/.test(
        file,
      );
    for (const file of product.filter((each) => !isLazy(each))) {
      const text = readFileSync(file, 'utf8').replace(/^import type .*/gm, '');
      for (const [, imported = ''] of text.matchAll(/(?:from|import) '([^']+)'/g)) {
        expect(imported, file).not.toMatch(/^@quorumsign\/daemon\/apply/);
        expect(imported.startsWith('.') && isLazy(join(file, '..', imported)), `${file}: ${imported}`).toBe(false);
      }
    }
  });

  it('does not load the test node with its faults', () => {
    const product = ['home', 'daemon', 'cli', 'core'].flatMap((folder) => sources(`packages/${folder}/src`));
    const isDemo = (file: string) => /\/demo(\/|\.ts$)/.test(relative(root, file));
    for (const file of product.filter((each) => !isDemo(each)))
      for (const imported of imports(file)) expect(imported, file).not.toMatch(/\/test-node$|\/demo[/.]/);
    expect(imports(join(root, 'packages/privval/src/index.ts')).join()).not.toMatch(/test-node/);
  });
});

describe('what the SDK modules say', () => {
  it('is imported by nothing that decides about signing', () => {
    const all = PACKAGES.flatMap((folder) => sources(`packages/${folder}/src`));
    const importers = (pattern: RegExp) =>
      all.filter((file) => imports(file).some((each) => pattern.test(each))).map((file) => basename(file));
    expect(importers(/\.\.\/cosmos-sdk\//)).toEqual(['validator-watch.ts']);
    // These start it, and put its report into the status.
    expect(importers(/validator-watch/).sort()).toEqual(['open-parts.ts', 'reports.ts', 'start-services.ts']);
  });
});

describe('an error', () => {
  /**
   * Searches in the text of an error, and comparisons of its text or name with words. A comparison
   * with an empty text is allowed.
   */
  const BRANCHES = [
    /\b(message|reason|refused)\??\.(startsWith|endsWith|includes|match|search|indexOf)\(/,
    /\b(message|reason|refused) [!=]== '[^']/,
    /\b(error|cause)\.(message|name) [!=]==/,
    /\.test\(\w+\.message/,
  ];

  /** The library that decrypts has one class for all its errors, and no codes. */
  const LIBRARY = "message.startsWith('no identity matched')";

  it('is recognised by its class and code, never by its text', () => {
    const all = PACKAGES.flatMap((folder) => sources(`packages/${folder}/src`));
    for (const file of all.filter((each) => !each.includes('/gen/'))) {
      const lines = readFileSync(file, 'utf8').split('\n');
      const found = lines.filter((line) => !line.includes(LIBRARY) && BRANCHES.some((pattern) => pattern.test(line)));
      expect(found, relative(root, file)).toEqual([]);
    }
  });
});

describe('the rule', () => {
  it('has one caller that releases shares', () => {
    const callers = sources('packages/core/src').filter((file) => /\.signShare\(/.test(readFileSync(file, 'utf8')));
    expect(callers.map((file) => relative(root, file))).toEqual(['packages/core/src/signing/signer/share-release.ts']);
    // The warm-up signs dummy data with a key that it makes itself. It gets no real share.
    expect(readFileSync(join(root, 'packages/daemon/src/cosigner/warm-up.ts'), 'utf8')).not.toMatch(
      /config|importShare/,
    );
  });
});

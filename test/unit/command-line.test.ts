/** The command line holds flags, prompts and text. What handles a secret or writes a home is an operation below it. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const packages = fileURLToPath(new URL('../../packages', import.meta.url));
const GUARDED = ['frost/src', 'home/src/keystore', 'home/src/store'];
const IS_GUARDED = /^@quorumsign\/(frost|home\/(keystore|store))$/;

interface Taken {
  readonly from: string;
  /** `*` stands for the whole module. */
  readonly name: string;
}

/** The values that a source imports or exports from other modules. A computed path counts as `?`. */
function valuesTaken(text: string): Taken[] {
  const declared = [...text.matchAll(/^(?:import|export) (?!type )(?:([\w$\s,*{}]+) from )?'([^']+)'/gm)].flatMap(
    ([, clause = '', from = '']) => {
      const names = /^\{(.*)\}$/s.exec(clause)?.[1]?.split(',') ?? ['*'];
      return names.map((each) => ({ from, name: each.trim().split(' ')[0] ?? '' }));
    },
  );
  const loaded = [...text.matchAll(/\b(?:import|require|createRequire)\(\s*(?:'([^']+)'\s*\))?/g)].map(
    ([, from = '?']) => ({ from, name: '*' }),
  );
  return [...declared, ...loaded].filter(({ name }) => name !== '' && name !== 'type');
}

function takenIn(folder: string): (Taken & { readonly file: string })[] {
  const taken = readdirSync(join(packages, folder), { recursive: true, encoding: 'utf8' })
    // The planner of cluster.yaml is no command. It splits keys, and keeps the operator's directory.
    .filter((file) => file.endsWith('.ts') && !file.startsWith('cluster-file/'))
    .flatMap((file) =>
      valuesTaken(readFileSync(join(packages, folder, file), 'utf8')).map((each) => ({ ...each, file })),
    );
  expect(taken.length).toBeGreaterThan(100);
  return taken;
}

/** The functions, classes and objects that the entries of these directories export. */
async function exportsOf(folders: readonly string[]): Promise<[string, unknown][]> {
  const found: [string, unknown][] = [];
  for (const folder of folders) found.push(...Object.entries(await import(join(packages, folder, 'index.ts'))));
  expect(found.length).toBeGreaterThan(50);
  return found.filter(([, value]) => Object(value) === value);
}

it.each([
  ["import { type A,\n  b as c,\n} from 'x';", ['x b']],
  ["import type { A } from 'x';\nexport type { B } from 'x';", []],
  ["export { a } from 'x';\nexport * from 'y';", ['x a', 'y *']],
  ["import * as a from 'x';\nimport b, { type C } from 'y';\nimport 'z';", ['x *', 'y *', 'z *']],
  ["await import('x');\nawait import('y' + z);", ['x *', '? *']],
])('the values of %j are found', (text, expected) => {
  expect(valuesTaken(text).map(({ from, name }) => `${from} ${name}`)).toEqual(expected);
});

it('the commands take no value from frost, keystore or store', () => {
  const taken = takenIn('cli/src').filter(({ from }) => from === '?' || IS_GUARDED.test(from));
  // This file is no command. It maps the classes of all errors to exit codes.
  expect(taken).toEqual([]);
});

it('home and daemon pass on no value of those packages', async () => {
  const guarded = new Set((await exportsOf(GUARDED)).map(([, value]) => value));
  // One level down finds a whole module that is exported under a name.
  const passed = (await exportsOf(['home/src', 'daemon/src', 'daemon/src/apply'])).filter(([, value]) =>
    [value, ...Object.values(Object(value))].some((each) => guarded.has(each)),
  );
  expect(passed.map(([name]) => name)).toEqual([]);
});

it('the commands write no file of a home themselves', () => {
  const reads = /^(exists|readFile|readdir|stat)(Sync)?$/;
  const writesPart =
    /^(\w+HomeStore|write(FreshFolder|HomeKey|Retirement|SwitchRecords)|makeHome|placeShares|raiseFloor)$/;
  const writers = takenIn('cli/src').filter(({ from, name }) =>
    /^(node:)?fs(\/|$)/.test(from) ? !reads.test(name) : writesPart.test(name),
  );
  // The demo has a temporary folder with logs, and the guard of the process writes to /proc.
  expect([...new Set(writers.map(({ file }) => file))].sort()).toEqual(['demo/local-cluster.ts', 'exposure.ts']);
});

/** Tests that run commands, and need a private part beside them. A test of that part alone belongs in its package. */
const NEED_A_PRIVATE_PART = {
  'they forge the data of a newer release': ['formats/'],
  'they make or try a key by hand': ['backup-lab.ts', 'backup.test.ts', 'home-keys.test.ts'],
  'they plant a fault or a setting in a running cosigner': ['many-chains.test.ts'],
  'they drive one part on a home that commands have changed': [
    'backup-keys.test.ts',
    'backup-running.test.ts',
    'later-epochs.test.ts',
    'recover-by-hand.test.ts',
  ],
  'it compares the text of status with the page': ['on-chain.test.ts'],
};

it("no test of the command imports another package's source", () => {
  const listed = Object.values(NEED_A_PRIVATE_PART).flat();
  const reaching = takenIn('cli/test').filter(({ from }) => /^\.\.\/.*\w\/(src|dist)\//.test(from));
  expect(reaching.filter(({ file }) => !listed.some((each) => file.startsWith(each)))).toEqual([]);
  expect(listed.filter((each) => !reaching.some(({ file }) => file.startsWith(each)))).toEqual([]);
});

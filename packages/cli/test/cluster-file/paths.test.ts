import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { applyFile } from '../../src/cluster-file/apply/apply.js';
import type { ClusterContext } from '../../src/cluster-file/context.js';
import { initFile } from '../../src/cluster-file/file/init.js';
import { loadFile } from '../../src/cluster-file/file/load.js';
import { testContext } from '../context.js';

const folder = mkdtempSync(join(tmpdir(), 'quorumsign-paths-'));
afterAll(() => rmSync(folder, { recursive: true }));
const context: ClusterContext = {
  ...testContext(undefined),
  sleep: async () => {},
  tell: () => {},
  connect: ({ name }) => ({ name, run: async () => ({ code: 255, stdout: '', stderr: 'no route' }) }),
};

function git(cwd: string, ...args: string[]): string {
  const env = { PATH: process.env.PATH, HOME: folder, GIT_CONFIG_NOSYSTEM: '1' };
  return execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@a.test', ...args], {
    cwd,
    env,
    encoding: 'utf8',
  });
}

/** @returns all that Git has after these files were put there */
function added(directory: string, names: readonly string[]): string[] {
  for (const name of names) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), 'secret');
  }
  git(directory, 'add', '.');
  return git(directory, 'ls-files').trim().split('\n');
}

it('git add takes no secret, also in a clone', async () => {
  const [desk, file] = [join(folder, 'desk'), join(folder, 'desk', 'cluster.yaml')];
  const usual = [
    'own',
    'priv_validator_key.json',
    'hub.json',
    'offline/ca/ca-key.pem',
    'offline/a-backup.key',
    'backups/a',
    'pass',
    'alpha.pass',
    'cluster/alpha/shares/one.age',
    'cluster/alpha/shares/one.json',
    'cluster/alpha/tls/key.pem',
    'cluster/alpha/tls/key.pem.old',
    'cluster/alpha/tls/node-key.pem',
    'cluster/alpha/store/any',
  ];
  const open = ['.gitignore', 'cluster.schema.json', 'cluster.yaml', 'lab.ca.pem'];
  git(folder, 'init', '-q', desk);
  writeFileSync(join(desk, '.gitignore'), 'own');
  await initFile(context, { file, version: '1.0.0', from: [] });
  expect(added(desk, [...usual, 'lab.ca.pem'])).toEqual(open);
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace('priv_validator_key.json', '"keys/[hub] 1"').replace(': offline', ': usb'),
  );
  await applyFile(context, { file, approve: async () => {} });
  git(desk, 'commit', '-qam', 'cluster');
  git(folder, 'clone', '-q', desk, 'clone');
  expect(added(join(folder, 'clone'), [...usual, 'keys/[hub] 1', 'usb/any'])).toEqual(open);
});

it('refuses a key file that Git has', async () => {
  const desk = join(folder, 'tracked');
  const file = join(desk, 'cluster.yaml');
  git(folder, 'init', '-q', desk);
  writeFileSync(join(desk, 'priv_validator_key.json'), Buffer.alloc(32, 7).toString('base64'), { mode: 0o600 });
  git(desk, 'add', '.');
  await initFile(context, { file, version: '1.0.0', from: [] });
  await expect(applyFile(context, { file, approve: async () => {} })).rejects.toThrow('Git has the key file');
  git(desk, 'rm', '-q', '--cached', 'priv_validator_key.json');
  await applyFile(context, { file, approve: async () => {} });
});

it('writes no secret that Git would take for want of a .gitignore', async () => {
  const desk = join(folder, 'unwritable');
  const file = join(desk, 'cluster.yaml');
  // Root can write any file, but no directory.
  mkdirSync(join(desk, '.gitignore'), { recursive: true });
  await initFile(context, { file, version: '1.0.0', from: [] });
  git(folder, 'init', '-q', desk);
  await expect(applyFile(context, { file, approve: async () => {} })).rejects.toThrow(
    /\.gitignore cannot be written.*Git would take.*\/offline \/backups/,
  );
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace(/: (offline|backups|notify(?=\/)|priv_validator_key.json)/g, ': ../$1'),
  );
  await applyFile(context, { file, approve: async () => {} });
});

it('~ is the home directory', async () => {
  const file = join(folder, 'tilde.yaml');
  const fileWith = (here: string, there: string) => ({
    ...{ cluster: 'lab', threshold: 2, offline: `${here}/usb`, backups: here, sshConfig: `${here}/ssh` },
    release: `${here}/quorumsign-1.0.0-linux-x64.tar.gz`,
    cosigners: [
      { name: 'alpha', address: 'alpha.test:1', local: true, home: `${here}/alpha` },
      { name: 'beta', address: 'beta.test:1', ssh: 'beta', home: `${there}/beta` },
    ],
    chains: [{ chainId: 'main-1', keyFile: `${here}/key.json` }],
  });
  writeFileSync(file, JSON.stringify(fileWith('~', '~')));
  expect(await loadFile(file)).toMatchObject(fileWith(homedir(), '.'));
  writeFileSync(file, JSON.stringify(fileWith('~other', '~')));
  await expect(loadFile(file)).rejects.toThrow('Give the whole path');
});

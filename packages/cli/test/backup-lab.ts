/** Homes with a directory and a key for backups. */

import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { generateHomeKey } from '../../home/src/keystore/home-key.js';
import { RunningCluster } from './running-cluster.js';

export interface Lab {
  readonly cluster: RunningCluster;
  readonly recipient: string;
  /** `--identity FILE`. */
  readonly key: readonly string[];
  /** `--passphrase-file FILE`. */
  readonly pass: readonly string[];
  path(...parts: string[]): string;
  /** Gives a home the key, and a directory of its own unless `backup` says something else. */
  setUp(name: string, backup?: string): Promise<void>;
  /** The files in the directory of a cosigner. */
  backups(name: string): Promise<string[]>;
  /** Backs alpha up into its directory. @returns the file */
  backUp(...flags: string[]): Promise<string>;
}

export async function makeLab(isEncrypted = false): Promise<Lab> {
  const cluster = await RunningCluster.copy(isEncrypted);
  onTestFinished(() => cluster.end());
  const path = (...parts: string[]) => join(cluster.folder, ...parts);
  const { identity, recipient } = await generateHomeKey();
  await writeFile(path('backup.key'), `${identity}\n`, { mode: 0o600 });
  return {
    cluster,
    recipient,
    key: ['--identity', path('backup.key')],
    pass: ['--passphrase-file', path('pass')],
    path,
    async setUp(name, backup = `{ directory: ${JSON.stringify(path(name))} }`) {
      await mkdir(path(name), { recursive: true });
      const lines = `keys: { backup: [${recipient}] }\nbackup: ${backup}`;
      await cluster.configure(name, (text) => text.replace(/^backup:.*\n/m, '').replace(/^keys:.*$/m, lines));
    },
    backups: async (name) => (await readdir(path(name))).sort().map((file) => path(name, file)),
    backUp: async (...flags) =>
      JSON.parse(await cluster.must('alpha', 'backup', '--out', path('alpha'), ...flags, '-o', 'json')).file,
  };
}

/** The mode and content of everything below a folder. Also a command that is refused leaves an act, so those are left out. */
export async function treeOf(folder: string, except = /^$/): Promise<Record<string, string>> {
  const tree: Record<string, string> = {};
  for (const name of await readdir(folder, { recursive: true })) {
    if (except.test(name) || /(^|\/)audit($|\/acts)/.test(name)) continue;
    const found = await stat(join(folder, name));
    tree[name] = found.isFile() ? await readFile(join(folder, name), 'latin1') : 'directory';
  }
  return tree;
}

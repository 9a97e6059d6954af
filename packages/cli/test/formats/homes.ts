/** A home for each test of a format, and what the tests demand of the commands. */

import { createHash } from 'node:crypto';
import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { run } from '../../src/program.js';
import { fakeCosigner, testContext } from '../context.js';
import { RunningCluster } from '../running-cluster.js';

export interface Home {
  readonly cluster: RunningCluster;
  path(...parts: string[]): string;
  /** `start` ends as soon as the home is open. `said` has both streams. */
  command(line: string, ...more: string[]): Promise<{ readonly code: number; readonly said: string }>;
}

export async function makeHome(isEncrypted = false): Promise<Home> {
  const cluster = await RunningCluster.copy(isEncrypted);
  onTestFinished(() => cluster.end());
  return {
    cluster,
    path: (...parts) => join(cluster.home('alpha'), ...parts),
    async command(line, ...more) {
      const context = testContext(cluster.folder, {
        stopRequested: async () => 'SIGTERM',
        createCosigner: async (_config, { store }) => fakeCosigner({ stop: async () => store?.close() }),
      });
      const lock = line === 'start' && isEncrypted ? cluster.lock : [];
      const code = await run([...line.split(' '), ...more, ...lock, '--home', cluster.home('alpha')], context);
      return { code, said: `${context.out}${context.err}` };
    },
  };
}

/** The message names the cause and the remedy, and no word of it suggests damage. */
export function expectNewer(said: string, title: string): void {
  expect(said).toMatch(new RegExp(`newer release of Quorumsign \\(${title} of .*\\)\\. (Keep it as it is|Upgrade)`));
  expect(said).not.toMatch(
    /damaged|malformed|not readable|something else|cut short|or only a part|was changed$|--renew/im,
  );
}

/** The hash of each file in and below a folder. */
export async function contentOf(folder: string, except = /^$/): Promise<Record<string, string>> {
  const content: Record<string, string> = {};
  for (const name of await readdir(folder, { recursive: true })) {
    if (except.test(name) || name.startsWith('audit/acts/') || !(await stat(join(folder, name))).isFile()) continue;
    content[name] = createHash('sha256')
      .update(await readFile(join(folder, name)))
      .digest('hex');
  }
  return content;
}

export async function rewrite(file: string, change: (text: string) => string): Promise<void> {
  await writeFile(file, change(await readFile(file, 'latin1')), 'latin1');
}

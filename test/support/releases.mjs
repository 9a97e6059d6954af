// The released commits, built from this repository's history. Tests of upgrades run the real old
// programs. Each is built once, into the cache of `programs.mjs`, outside the tree.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder, installOnce, run } from './programs.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * The oldest first, so the last one is the previous release. The first two both call themselves
 * 0.1.0, so the commit is a release's name. The others are 0.2.0, 0.3.0 and 0.4.0.
 *
 * @type {readonly string[]}
 */
export const RELEASES = ['3d3ecd5', '23270f7', '5b62f30d', 'bd15f6e1', '4adfa49a'];

/** Release 0.4.0, the oldest one beside which this tree signs. */
export const OLDEST_PEER = '4adfa49a';

/**
 * Builds a commit with the dependencies of its own lock file. The first call needs git, the
 * history and the registry, and takes about a minute.
 *
 * @param {string} commit - one of {@link RELEASES}
 * @returns {{ folder?: string, program?: string, reason?: string }} the built tree and its
 *   `quorumsign`; or, if this checkout does not have the commit, the reason to skip
 * @throws Error if the commit is there and cannot be built: that is no reason to skip
 */
export function buildRelease(commit) {
  const name = `release-${commit}`;
  const folder = cacheFolder(name);
  if (!existsSync(folder)) {
    if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status !== 0)
      return { reason: `the git history of this checkout does not have the release ${commit}` };
    const { reason } = installOnce(name, (into) => build(commit, into));
    // Another script may have built the same commit meanwhile.
    if (!existsSync(folder)) throw new Error(`The release ${commit} cannot be built: ${reason}`);
  }
  return { folder, program: join(folder, 'packages', 'cli', 'bin', 'quorumsign.js') };
}

/** @param {string} commit @param {string} folder */
function build(commit, folder) {
  const archive = `${folder}.tar`;
  mkdirSync(folder);
  run(root, 'git', 'archive', '--output', archive, commit);
  run(folder, 'tar', '-xf', archive);
  run(folder, 'npm', 'ci', '--no-audit', '--no-fund', '--include=dev');
  // Not `npm run build`: in the first commits it runs turbo with its telemetry on.
  run(folder, join(folder, 'node_modules', '.bin', 'tsc'), '-b', 'packages/cli');
  if (existsSync(join(folder, 'packages/cli/link.mjs'))) run(folder, process.execPath, 'packages/cli/link.mjs');
}

/** The `.gitignore` beside cluster.yaml. It goes into Git itself, so it guards each clone too. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { basename, dirname, join, matchesGlob, relative, resolve } from 'node:path';
import { refused } from '@quorumsign/base';
import { fileProblem } from '@quorumsign/home';
import type { ClusterContext } from '../context.js';

const GIT_MS_MAX = 10_000;
/**
 * Secrets by their usual names, wherever they are put. A store is none, but a checkout must never bring an old one
 * back. An archive would stay in every clone for ever.
 */
const ALWAYS: readonly string[] = [
  ...['priv_validator_key*', '*.key', '*key.pem*', '*.tar.age'],
  ...['pass', '*.pass', 'shares/', 'store/', 'quorumsign-*.tar.gz'],
];

/**
 * Adds the missing lines, and keeps the operator's own.
 *
 * @param paths - secret files and directories. Those outside the file's directory are left out
 * @param patterns - further lines
 * @throws Problem `REFUSED` if Git would take one of these, because its line cannot be written
 */
export async function ignoreSecrets(
  { tell }: Pick<ClusterContext, 'tell'>,
  file: string,
  paths: readonly (string | undefined)[],
  patterns: readonly string[] = [],
): Promise<void> {
  const target = join(dirname(file), '.gitignore');
  const inside = paths
    .map((path) => (path === undefined ? '' : relative(dirname(file), path)))
    .filter((path) => path !== '' && path.split('/')[0] !== '..')
    .map((path) => `/${path.replace(/[\\*?[ ]/g, '\\$&')}`);
  let lines: string[] = [];
  try {
    lines = (existsSync(target) ? await readFile(target, 'utf8') : '').split(/\r?\n/);
    const missing = [...new Set([...ALWAYS, ...patterns, ...inside])].filter((line) => !isCovered(line, lines));
    if (missing.length === 0) return;
    await appendFile(target, `${lines.at(-1) === '' ? '' : '\n'}${missing.join('\n')}\n`);
    tell(`Added keys, backups and archives to ${target}. If you use Git, commit that file too`);
  } catch (error) {
    const exposed = [...patterns, ...inside].filter((line) => !isCovered(line, lines));
    if (exposed.length > 0 && isInGit(resolve(dirname(file))))
      throw refused(
        `${target} cannot be written (${fileProblem(error)}), so Git would take keys or backups. Make it writable, or add these lines: ${exposed.join(' ')}`,
      );
  }
}

/** A line that changes nothing would make a colleague's `git pull` fail. After a `!`, only the line itself is sure. */
function isCovered(line: string, lines: readonly string[]): boolean {
  if (lines.includes(line)) return true;
  if (!line.startsWith('/') || lines.some((each) => each.startsWith('!'))) return false;
  const parts = line.split('/');
  const paths = parts.map((_part, at) => parts.slice(0, at + 1).join('/')).slice(1);
  const hasDirectory = paths.some((path) => lines.includes(path) || (path !== line && lines.includes(`${path}/`)));
  return hasDirectory || ALWAYS.some((name) => lines.includes(name) && matchesGlob(basename(line), name));
}

/** No line of `.gitignore` holds back a file that Git has already. @throws Problem `REFUSED` */
export function assertNotInGit(keyFile: string | undefined): void {
  if (keyFile === undefined || !existsSync(keyFile) || !isInGit(resolve(dirname(keyFile)))) return;
  const args = ['--literal-pathspecs', 'ls-files', '--error-unmatch', '--', basename(keyFile)];
  if (spawnSync('git', args, { cwd: dirname(keyFile), stdio: 'ignore', timeout: GIT_MS_MAX }).status === 0)
    throw refused(
      `Git has the key file ${keyFile}. Take it out of the index, and out of every commit. If one was pushed, treat the key as stolen`,
    );
}

function isInGit(directory: string): boolean {
  return existsSync(join(directory, '.git')) || (dirname(directory) !== directory && isInGit(dirname(directory)));
}

/** `version`: the first thing that a bug report needs. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { CommandAnswer } from '../answer.js';
import { VERSION } from '../version.js';

const PACKAGE = fileURLToPath(new URL('../..', import.meta.url));
/** The path of this package in a checkout of its repository. */
const IN_CHECKOUT = 'packages/cli/';
/** Characters of a release's commit that are shown, as git does in a repository of this size. */
const SHOWN = 7;

export function version(flags: { readonly long: boolean }): CommandAnswer {
  const short = { version: VERSION, commit: commit() ?? null, node: process.version };
  const text = `${short.version} (commit ${short.commit ?? 'unknown'}, Node ${short.node})`;
  if (!flags.long) return { json: short, text };
  const platform = `${process.platform}-${process.arch}`;
  const dependencies = pinned(PACKAGE);
  const lines = [['platform', platform], ...Object.entries(dependencies)].map(([name = '', value]) => {
    return `${name.padEnd(28)} ${value}`;
  });
  return { json: { ...short, platform, dependencies }, text: [text, ...lines].join('\n') };
}

/** The commit that a release was made from, or that of the checkout that runs this program. */
function commit(): string | undefined {
  // `npm pack` leaves this package's manifest as it is, so the commit is in those that it bundles.
  for (const folder of [PACKAGE, folderOf('@quorumsign/core', PACKAGE)]) {
    const { gitHead } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    if (gitHead !== undefined) return gitHead.slice(0, SHOWN);
  }
  const { status, stdout } = spawnSync('git', ['-C', PACKAGE, 'rev-parse', '--show-prefix', '--short', 'HEAD'], {
    encoding: 'utf8',
  });
  const [prefix, found] = status === 0 ? stdout.trim().split('\n') : [];
  return prefix === IN_CHECKOUT ? found : undefined;
}

/**
 * The versions of all libraries that this package and the other packages of this repository depend
 * on. They are exact.
 */
function pinned(folder: string, seen = new Set<string>()): Record<string, string> {
  const { dependencies = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const versions: Record<string, string> = {};
  for (const [name, wanted] of Object.entries<string>(dependencies)) {
    if (!isOurs(name)) versions[name] = wanted;
    else if (!seen.has(name)) Object.assign(versions, pinned(folderOf(name, folder), seen.add(name)));
  }
  return Object.fromEntries(Object.entries(versions).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function isOurs(name: string): boolean {
  return name.startsWith('@quorumsign/') || name === 'raft-ts';
}

/** Finds a package in the same way as Node, but ignores its `exports`. */
function folderOf(name: string, from: string): string {
  const folder = join(from, 'node_modules', name);
  if (existsSync(folder)) return folder;
  if (dirname(from) === from) throw new Error(`the package ${name} is missing: run npm ci`);
  return folderOf(name, dirname(from));
}

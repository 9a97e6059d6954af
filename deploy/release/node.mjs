// The pinned Node. `node.json` has its version, and the SHA-256 of the program for each platform.
// Tests and trial builds take a substitute: the npm packages `node-PLATFORM`, which are a third
// party's copies. A published release never does (`official-node.mjs`).

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** @type {{ version: string, sha256: Record<string, string>, releaseKeys: string[] }} */
export const PIN = JSON.parse(readFileSync(new URL('node.json', import.meta.url), 'utf8'));
export const SUBSTITUTE = "a substitute from a third party's npm package, checked against no signature";
const CACHE = join(homedir(), '.cache', 'quorumsign');
const FETCH_MS_MAX = 300_000;

/**
 * Fetches the pinned Node once, and checks it at every use.
 *
 * @param {string} platform - such as `linux-x64`
 * @returns {{ program: string, license: string }}
 */
export function pinnedNode(platform, { pin = PIN, cache = CACHE, download = fromNpm } = {}) {
  const expected = pin.sha256[platform];
  if (expected === undefined)
    throw new Error(`Node is pinned for ${Object.keys(pin.sha256).join(' and ')}, but not for ${platform}.`);
  // Node's own archive unpacks to this name, so it can take the place of the download.
  const name = `node-v${pin.version}-${platform}`;
  const folder = join(cache, name);
  const advice = `Unpack ${name}.tar.gz of the Node.js project in ${cache}, and run this again.`;
  const check = (/** @type {string} */ place, /** @type {string} */ called) => {
    const node = { program: join(place, 'bin', 'node'), license: join(place, 'LICENSE') };
    if (!Object.values(node).every(existsSync)) throw new Error(`${called} lacks bin/node or LICENSE. ${advice}`);
    const found = sha256Of(node.program);
    if (found !== expected)
      throw new Error(`${called} is refused: its Node has the SHA-256 ${found}, but ${expected} is pinned. ${advice}`);
    return node;
  };
  if (existsSync(folder)) return check(folder, folder);

  mkdirSync(cache, { recursive: true });
  const work = mkdtempSync(`${folder}.`);
  try {
    const spec = `node-${platform}@${pin.version}`;
    const problem = download(spec, work);
    if (problem !== undefined) throw new Error(`The package ${spec} could not be fetched (${problem}). ${advice}`);
    check(join(work, 'package'), `The package ${spec}`);
    // Another process may have fetched it meanwhile.
    if (!existsSync(folder)) renameSync(join(work, 'package'), folder);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return check(folder, folder);
}

/** @param {string} file */
export function sha256Of(file) {
  return createHash('sha256').update(readFileSync(file)).digest('hex');
}

/**
 * @param {string} spec
 * @param {string} cwd - an empty folder, which gets the folder `package`
 * @returns {string | undefined} what went wrong
 */
function fromNpm(spec, cwd) {
  const problemOf = (/** @type {string} */ program, /** @type {string[]} */ args) => {
    const { status, error, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8', timeout: FETCH_MS_MAX });
    return status === 0 ? undefined : (error?.message ?? stderr.trim().split('\n').slice(0, 2).join(' / '));
  };
  return (
    problemOf('npm', ['pack', spec, '--ignore-scripts', '--prefer-offline', '--loglevel=error']) ??
    problemOf('tar', ['--no-same-owner', '-xzf', readdirSync(cwd)[0], 'package/bin/node', 'package/LICENSE'])
  );
}

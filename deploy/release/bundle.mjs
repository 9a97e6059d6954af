// Puts everything that the command needs at run time into packages/cli/node_modules: our own
// packages, and all others as package-lock.json has them. npm packs that directory. So an install
// asks no registry for anything, least of all for one of our names, which a stranger could own.
//
// npm cannot do this alone: in a workspace these packages are links, or lie above the package.

import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { COMPILED, NEEDED } from './program.mjs';
import { entriesIn } from './tar.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const CLI = 'packages/cli';
const BUNDLE = join(root, CLI, 'node_modules');
/** Tells a bundle from a directory that npm has made. */
const MARKER = join(BUNDLE, '.bundle');
const COMPILER = 'node_modules/typescript';
const LINKER = 'node_modules/rolldown';
const TYPES = /\.d\.[cm]?ts$/;
const PLATFORMS = /^(linux|darwin)-/;
/** npm reads standard output of `npm pack` as the name of the package, so tools write elsewhere. */
const TO_STDERR = /** @type {import('node:child_process').StdioOptions} */ (['ignore', 2, 2]);

/** @typedef {{ version?: string, link?: boolean, resolved?: string, dependencies?: object, optionalDependencies?: object }} Locked */

/** Installs and builds as far as the checkout needs it, and makes the bundle. */
export function makeBundle() {
  /** @type {Record<string, Locked>} */
  const locked = readJson('package-lock.json').packages;
  const needed = neededBy(CLI, locked);
  const own = needed.find((path) => path.startsWith(`${CLI}/`));
  if (own !== undefined) throw new Error(`${own} is where the bundle goes. Use one version of it in all packages.`);
  rmSync(BUNDLE, { recursive: true, force: true });
  if (![COMPILER, LINKER, ...needed].every((path) => isInstalled(path, locked))) install();
  execFileSync(process.execPath, [join(COMPILER, 'bin', 'tsc'), '-b', CLI], { cwd: root, stdio: TO_STDERR });
  execFileSync(process.execPath, [join(CLI, 'link.mjs')], { cwd: root, stdio: TO_STDERR });

  mkdirSync(BUNDLE);
  writeFileSync(MARKER, '');
  const gitHead = headCommit();
  for (const path of needed) {
    const to = join(
      root,
      CLI,
      path.replace(/^packages\/[^/]+/, (ours) => `node_modules/${manifestOf(ours).name}`),
    );
    const isOurs = !path.includes('node_modules/');
    copyFiles(join(root, path), to, isOurs ? isOurFile : isTheirFile);
    // Without their scripts, the package runs no code while it is installed. `quorumsign version`
    // reads the commit from one of ours.
    const { scripts: _scripts, ...manifest } = manifestOf(path);
    writeFileSync(join(to, 'package.json'), JSON.stringify(isOurs ? { ...manifest, gitHead } : manifest, null, 2));
  }
}

/** A bundle that stays would hide every later change in our other packages from the command. */
export function removeBundle() {
  if (existsSync(MARKER)) rmSync(BUNDLE, { recursive: true });
}

/**
 * The directories of all packages that one needs, directly or not.
 *
 * @param {string} first
 * @param {Record<string, Locked>} locked - entries of package-lock.json by directory
 */
function neededBy(first, locked) {
  const found = new Set([first]);
  for (const path of found) {
    const { dependencies = {}, optionalDependencies = {} } = locked[path];
    // npm installs those for this platform only, and the bundle must serve all.
    if (Object.keys(optionalDependencies).length > 0)
      throw new Error(`${path} has optional dependencies, which cannot be bundled.`);
    for (const name of Object.keys(dependencies)) found.add(resolve(name, path, locked));
  }
  return [...found].slice(1);
}

/**
 * Looks for a package in the directories above, as Node does.
 *
 * @param {string} name
 * @param {string} from
 * @param {Record<string, Locked>} locked
 */
function resolve(name, from, locked) {
  const parts = from.split('/');
  for (let depth = parts.length; depth >= 0; depth--) {
    const path = [...parts.slice(0, depth), 'node_modules', name].join('/');
    if (path in locked) return locked[path].link ? locked[path].resolved : path;
  }
  throw new Error(`${from} needs ${name}, which is not in package-lock.json. Update that file.`);
}

/** @param {string} path @param {Record<string, Locked>} locked */
function isInstalled(path, locked) {
  return existsSync(join(root, path, 'package.json')) && manifestOf(path).version === locked[path].version;
}

function install() {
  // The npm that runs this script hands its own flags down, such as --global.
  const here = ['--global=false', '--location=project', '--install-links=false', '--dry-run=false', '--json=false'];
  const flags = ['--include=dev', '--include=optional', '--ignore-scripts', '--no-audit', '--no-fund'];
  execFileSync('npm', ['ci', ...here, ...flags], { cwd: root, stdio: TO_STDERR });
}

/** Undefined in a tree without its own repository, such as a download of the source. */
function headCommit() {
  const { status, stdout } = spawnSync('git', ['rev-parse', '--show-prefix', 'HEAD'], { cwd: root, encoding: 'utf8' });
  const [prefix, hash] = status === 0 ? stdout.split('\n') : [];
  return prefix === '' ? hash : undefined;
}

/** @param {string} path */
function isOurFile(path) {
  return path.startsWith('dist/') && (path.endsWith('.js') || TYPES.test(path));
}

/** @param {string} path */
function isTheirFile(path) {
  // Packages within this one have entries of their own.
  if (path.startsWith('node_modules/')) return false;
  const compiledFor = COMPILED.exec(`/${path}`)?.[1];
  if (compiledFor !== undefined) return PLATFORMS.test(compiledFor) && path.endsWith('.node');
  return NEEDED.test(path) || TYPES.test(path);
}

/** @param {string} from @param {string} to @param {(path: string) => boolean} isWanted */
function copyFiles(from, to, isWanted) {
  mkdirSync(to, { recursive: true });
  const entries = entriesIn(from, isWanted);
  const directories = new Set(entries.map(dirname));
  for (const path of entries) {
    if (directories.has(path)) mkdirSync(join(to, path));
    else copyFileSync(join(from, path), join(to, path));
  }
}

/** @param {string} directory */
function manifestOf(directory) {
  return readJson(join(directory, 'package.json'));
}

/** @param {string} path */
function readJson(path) {
  return JSON.parse(readFileSync(join(root, path), 'utf8'));
}

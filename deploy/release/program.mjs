// The program of a release: what the command needs at run time, and nothing else. It is built from
// the commit, in a folder of its own. So it does not depend on what lies about in the checkout.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../..', import.meta.url));
const CLI = 'packages/cli';
/** What the release is built from. */
const SOURCES = ['package.json', 'package-lock.json', 'tsconfig.base.json', 'packages', 'deploy', 'LICENSE'];
/** Code, data and licenses. Types, source maps, sources and documents are left out. */
export const NEEDED = /(\.(js|cjs|mjs|json|wasm|proto)|(^|\/)(licen[cs]e|copying|copyright|notice)[^/]*)$/i;
/** Large parts that are never loaded: builds for browsers, CommonJS twins of what we import, and tests. */
const UNUSED =
  /^node_modules\/(protobufjs\/dist\/|yaml\/browser\/|libsodium-sumo\/dist\/modules-sumo\/|zod\/.*\.cjs$|pino\/test\/)/;
/** Files compiled for one platform: `prebuilds/linux-x64/NAME.node`. */
export const COMPILED = /\/prebuilds\/([^/]+)\/[^/]*$/;

/** The commit that the release is made from: its hash, and its time in seconds since 1970. */
export function headCommit() {
  const git = (...args) => execFileSync('git', ['-C', root, ...args], { encoding: 'utf8' }).trim();
  const [hash, seconds] = git('log', '-1', '--format=%H %ct').split(' ');
  return { hash, seconds: Number(seconds), isClean: git('status', '--porcelain') === '' };
}

/**
 * Installs and builds the command in `folder`. It uses the package registry, and the compiler and
 * the linker of the checkout.
 *
 * @returns the entries of `package-lock.json` for everything that was installed, by path
 */
export function buildProgram(folder, commit) {
  const compiler = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  if (!existsSync(compiler)) throw new Error(`expected an installed checkout, found no ${compiler}: run npm ci first`);
  const source = `${folder}.tar`;
  execFileSync('git', ['-C', root, 'archive', '--output', source, commit.hash, ...SOURCES]);
  mkdirSync(folder);
  execFileSync('tar', ['-C', folder, '-xf', source]);
  const flags = ['--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline', '--loglevel=error'];
  execFileSync('npm', ['ci', '--workspace', CLI, ...flags], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
  execFileSync(process.execPath, [compiler, '-b', CLI], { cwd: folder, stdio: 'inherit' });
  execFileSync(process.execPath, [join(root, CLI, 'link.mjs'), folder], { stdio: 'inherit' });

  // `quorumsign version` reads the commit here. npm writes the same field when it publishes.
  const manifest = join(folder, CLI, 'package.json');
  writeFileSync(manifest, JSON.stringify({ ...readJson(manifest), gitHead: commit.hash }, null, 2));

  const installed = readJson(join(folder, 'node_modules', '.package-lock.json')).packages;
  const bound = Object.keys(installed).find((path) => installed[path].cpu !== undefined);
  if (bound !== undefined)
    throw new Error(`expected packages for every platform, found ${bound}: install them for each platform`);
  return installed;
}

/**
 * Whether the command needs a file on a platform (`linux-x64`).
 *
 * @param path - within the folder of `buildProgram`
 * @param installed - what `buildProgram` returned
 */
export function isNeeded(path, { installed, platform }) {
  const [, ours, part] = /^(packages\/[^/]+)\/(.*)$/.exec(path) ?? [];
  if (ours !== undefined)
    return ours in installed && /^(bin\/|dist\/.*\.c?js$|dist\/linked\/|package\.json$)/.test(part);
  if (!path.startsWith('node_modules/') || UNUSED.test(path)) return false;
  // npm's own notes and links begin with a dot.
  if (path.includes('node_modules/.')) return false;
  if (installed[path]?.link === true) return true;
  const compiledFor = COMPILED.exec(path)?.[1];
  if (compiledFor === undefined) return NEEDED.test(path);
  // Without its build for Alpine, a package would look for one in the folders above the program.
  return [platform, `${platform}-musl`].includes(compiledFor) && path.endsWith('.node');
}

/**
 * For the image, from which no program imports our packages: leaves out the modules that the linked program has
 * copies of. Manifests and licenses stay, and so do the libraries with compiled parts, and all that these need.
 *
 * @param {string[]} entries @param installed - what `buildProgram` returned
 */
export function withoutLinked(entries, installed) {
  const libraryOf = (path) => /node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0];
  const kept = new Set(entries.filter((path) => path.endsWith('.node')).map(libraryOf));
  for (const library of kept)
    for (const name of Object.keys(installed[library]?.dependencies ?? {})) kept.add(`node_modules/${name}`);
  const isRun = (path) => kept.has(libraryOf(path)) || /packages\/cli\/(bin|dist\/linked)\//.test(path);
  const directories = new Set(entries.map(dirname));
  return entries.filter((path) => !/\.[cm]?js$/.test(path) || directories.has(path) || isRun(path));
}

function readJson(file) {
  return JSON.parse(readFileSync(file, 'utf8'));
}

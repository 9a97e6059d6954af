// Makes the project's own test vectors by running the real libraries: `node test/vectors/vectors.mjs`.
// With --check it writes nothing, and fails if a committed file differs. It needs Go, a C compiler
// and cargo.
//
// Each folder here is one generator. It gets the name of a file, and writes one JSON object into it:
// for each file of vectors, some groups and the libraries that made them. Several generators may
// add to one file. A generator runs in an empty directory, where its library may write files.

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '../support/programs.mjs';
import { check, pass, suite, temporaryDirectory } from '../support/suite.mjs';

/** The first build also downloads and compiles the libraries. */
const STEP_MS_MAX = 1_200_000;
const here = fileURLToPath(new URL('.', import.meta.url));
const root = join(here, '..', '..');

const GENERATORS = { cometbft: buildGo, celestia: buildGo, tendermint: buildGo, horcrux: buildGo, frost: buildRust };

/** The package that keeps each file. */
const PACKAGES = {
  frost: 'frost',
  'horcrux-ed25519-shards': 'frost',
  'horcrux-v3-files': 'cli',
  keys: 'home',
  'combined-keys': 'home',
  merlin: 'privval',
  noise: 'privval',
  'privval-messages': 'privval',
  'secret-connection': 'privval',
  'sign-bytes': 'sign-state',
};

const { flags } = suite({ parts: ['our test vectors'], flags: { check: false } });
const work = temporaryDirectory('vectors');
for (const [path, text] of generate()) {
  const isSame = committed(path) === text;
  if (flags.check || isSame)
    check(`${path} is what the libraries make`, isSame, 'Run node test/vectors/vectors.mjs, and read the difference.');
  else {
    writeFileSync(join(root, path), text);
    pass(`${path} is written anew`);
  }
}

/** @returns {Map<string, string>} the text of each file, by its path from the root */
function generate() {
  const outputs = Object.entries(GENERATORS).map(([name, build]) => {
    console.log(`running ${name}`);
    const directory = join(work, name);
    mkdirSync(directory);
    const output = join(directory, 'vectors.json');
    run(directory, build(name), [output]);
    return JSON.parse(readFileSync(output, 'utf8'));
  });
  for (const name of outputs.flatMap(Object.keys)) {
    if (!(name in PACKAGES)) throw new Error(`No package keeps the vectors "${name}". Add them to PACKAGES.`);
  }
  return new Map(
    Object.entries(PACKAGES).map(([name, owner]) => {
      const parts = outputs.flatMap((output) => output[name] ?? []);
      if (parts.length === 0) throw new Error(`No generator makes the vectors "${name}".`);
      const libraries = parts.flatMap((part) => part.libraries);
      const file = Object.assign({ command: 'node test/vectors/vectors.mjs', libraries }, ...parts, { libraries });
      return [`packages/${owner}/test/data/own-${name}.json`, `${JSON.stringify(file, undefined, 2)}\n`];
    }),
  );
}

/** @param {string} path */
function committed(path) {
  return existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : undefined;
}

/** `-mod=readonly` checks the downloads against go.sum. CometBFT has BLS keys only with the tag. @param {string} name */
function buildGo(name) {
  const program = join(work, `${name}-generator`);
  run(join(here, name), 'go', ['build', '-mod=readonly', '-buildvcs=false', '-tags=bls12381', '-o', program, '.']);
  return program;
}

/** Builds a copy, because cargo writes a lock file beside the crate. @param {string} name */
function buildRust(name) {
  const copy = join(work, `${name}-crate`);
  cpSync(join(here, name), copy, { recursive: true });
  run(copy, 'cargo', ['install', '--debug', '--path', '.', '--root', '.', '--target-dir', cacheFolder('vectors')]);
  return join(copy, 'bin', `${name}-vectors`);
}

/** @param {string} cwd @param {string} program @param {string[]} args */
function run(cwd, program, args) {
  const { status, error, stderr } = spawnSync(program, args, { cwd, encoding: 'utf8', timeout: STEP_MS_MAX });
  if (/** @type {NodeJS.ErrnoException} */ (error)?.code === 'ENOENT')
    throw new Error(`The vectors need ${program}, which is not on the PATH. Install it.`);
  if (error !== undefined) throw new Error(`${program} did not end: ${error.message}`);
  if (status !== 0) throw new Error(`${program} failed:\n${stderr.trim()}`);
}

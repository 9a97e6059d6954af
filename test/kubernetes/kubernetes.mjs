// Runs the Helm chart with real pods: three nodes in three zones, and a CometBFT chain that is
// signed for. They are in a machine of their own, made of namespaces (`machine/`).
//
// `npm run test:kubernetes`. `--only TEXT`: only the events with this text, after the installation.
// `--keep`: leaves the folder with all logs. `--by-hand`: only the nodes and the chain, to try the
// documentation (docs/operation/kubernetes.md) there.

import { execFileSync, spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packImage } from '../../deploy/release/image.mjs';
import { libraries } from '../../deploy/release/system.mjs';
import { entriesIn, tar } from '../../deploy/release/tar.mjs';
import { install } from '../support/chain/nodes.mjs';
import { root } from '../support/cluster.mjs';
import { installPrograms, missingHere } from './programs.mjs';

const here = fileURLToPath(new URL('.', import.meta.url));
const isKept = process.argv.includes('--keep');

const reason = missingHere() ?? (await run());
if (reason !== undefined) console.log(`!! SKIPPED all of it: ${reason}`);

/** @returns why it could not run; undefined if it ran */
async function run() {
  const programs = installPrograms();
  if (programs.folder === undefined) return programs.reason;
  const node = install('CometBFT 0.38.25');
  if (node.program === undefined) return node.reason;
  // Not in the temporary folder: containerd cannot put its layers into every file system.
  const cache = join(homedir(), '.cache', 'quorumsign');
  mkdirSync(cache, { recursive: true });
  const state = mkdtempSync(join(cache, 'kubernetes-test-'));
  const environment = { ...process.env, STATE: state, PROGRAMS: programs.folder, COMETBFT: node.program };
  const machine = (...args) => ({ file: join(here, 'machine', 'machine.sh'), args });
  try {
    const image = prepare(state, programs.folder);
    packNode(state, node.program);
    const written = join(state, 'tmp');
    const env = { ...environment, IMAGE: image, TMPDIR: written, HOME: written };
    const call = async ({ file, args }) => {
      const child = spawn(file, args, { env, stdio: ['ignore', 'inherit', 'inherit'] });
      return await new Promise((resolve) => child.once('exit', (code) => resolve(code ?? 1)));
    };
    const forwarded = process.argv.slice(2).filter((each) => each !== '--keep');
    try {
      if ((await call(machine('up'))) !== 0) throw new Error('expected a machine for the cluster');
      process.exitCode = await call(machine('in', process.execPath, join(here, 'story.mjs'), ...forwarded));
    } finally {
      await call(machine('down'));
    }
  } finally {
    if (isKept) console.log(`kept: ${state}`);
    else rmSync(state, { recursive: true, force: true });
  }
  return undefined;
}

/** The image that deploy/kubernetes/sentries.yaml names for its node. */
function packNode(state, program) {
  const [folder, layer] = [join(state, 'node-root'), join(state, 'node.layer')];
  cpSync(program, join(folder, 'cometbft'));
  for (const file of libraries(program)) cpSync(file, join(folder, file), { dereference: true });
  tar({ file: layer, parts: [{ folder, entries: entriesIn(folder) }], seconds: 0 });
  packImage({
    layers: [layer],
    work: join(state, 'node-image'),
    file: join(state, 'images', 'node.tar'),
    name: 'localhost/node:1',
    seconds: 0,
    settings: { Entrypoint: ['/cometbft'] },
  });
}

/** Makes a release, and the images for the nodes. @returns the name of the cosigner's image */
function prepare(state, programs) {
  for (const name of ['images', 'tmp', 'program', 'pause']) mkdirSync(join(state, name));
  const release = join(state, 'release');
  execFileSync(process.execPath, [join(root, 'deploy', 'release', 'release.mjs'), '--out', release]);
  const find = (end) => readdirSync(release).find((name) => name.endsWith(end));
  const archive = join(release, find(`linux-${process.arch}.tar.gz`));
  execFileSync('tar', ['-C', join(state, 'program'), '--strip-components=1', '-xzf', archive]);
  renameSync(join(release, find('-image.tar')), join(state, 'images', 'quorumsign.tar'));

  const layer = join(state, 'pause.layer');
  tar({ file: layer, parts: [{ folder: join(programs, 'bin'), entries: ['pause'] }], seconds: 0 });
  packImage({
    layers: [layer],
    work: join(state, 'pause'),
    file: join(state, 'images', 'pause.tar'),
    name: 'localhost/pause:1',
    seconds: 0,
    settings: { Entrypoint: ['/pause'] },
  });
  const [, version] = /quorumsign-chart-(.*)\.tgz/.exec(find('.tgz'));
  return `localhost/quorumsign:${version}`;
}

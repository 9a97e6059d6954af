// Runs the Helm chart with real pods: three nodes in three zones, and a CometBFT chain that is
// signed for. They are in a machine of their own, made of namespaces (`machine/`).
//
// `node test/kubernetes/kubernetes.mjs`. `--only TEXT`: only the events with this text, after the installation.
// `--only 'no event'`: only the installation.
// `--keep`: leaves the folder with all logs.

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { packImage } from '../../deploy/release/image.mjs';
import { libraries } from '../../deploy/release/system.mjs';
import { entriesIn, tar } from '../../deploy/release/tar.mjs';
import { install } from '../support/chain/nodes.mjs';
import { root } from '../support/cluster.mjs';
import { cacheFolder } from '../support/programs.mjs';
import { checkProgram, onEnd, skipAllIf, suite } from '../support/suite.mjs';
import { installPrograms, missingHere } from './programs.mjs';

const here = import.meta.dirname;
const story = join(here, 'story.mjs');

// With `--list` the story touches nothing, so any directory will do.
const listed = execFileSync(process.execPath, [story, '--list'], { env: { ...process.env, STATE: here } });
const { flags, chosen } = suite({ parts: `${listed}`.trim().split('\n'), flags: { keep: false } });
await skipAllIf('all of it', missingHere());
const [programs, node] = [installPrograms(), install('CometBFT 0.38.25')];
await skipAllIf('all of it', programs.reason ?? node.reason);

// Not in the temporary folder: containerd cannot put its layers into every file system.
const state = mkdtempSync(cacheFolder('kubernetes-test-'));
onEnd(() => (flags.keep ? console.log(`kept: ${state}`) : rmSync(state, { recursive: true, force: true })));
for (const name of ['images', 'tmp', 'program']) mkdirSync(join(state, name));
const IMAGE = makeRelease();
packProgram('pause', join(programs.folder, 'bin', 'pause'), '/pause');
// deploy/kubernetes/sentries.yaml names this image for its node.
packProgram('node', node.program, '/cometbft', libraries(node.program));
const written = { TMPDIR: join(state, 'tmp'), HOME: join(state, 'tmp') };
const env = { ...process.env, ...written, STATE: state, PROGRAMS: programs.folder, COMETBFT: node.program, IMAGE };
const machine = join(here, 'machine', 'machine.sh');
const call = (verb) => spawnSync(machine, [verb], { env, stdio: ['ignore', 'inherit', 'inherit'] }).status;
onEnd(() => call('down'));
if (call('up') !== 0) throw new Error('expected a machine for the cluster');
const args = chosen.map((name) => `--only=${name}`);
await checkProgram('the story in the machine', [machine, 'in', process.execPath, story, ...args], { env });

/** Makes the image localhost/NAME:1 for the nodes. @param needed - files that keep their paths in it */
function packProgram(name, program, entry, needed = []) {
  const [folder, layer, work] = ['root', 'layer', 'image'].map((part) => join(state, `${name}-${part}`));
  cpSync(program, join(folder, entry));
  for (const file of needed) cpSync(file, join(folder, file), { dereference: true });
  tar({ file: layer, parts: [{ folder, entries: entriesIn(folder) }], seconds: 0 });
  const file = join(state, 'images', `${name}.tar`);
  packImage({
    layers: [layer],
    work,
    file,
    name: `localhost/${name}:1`,
    seconds: 0,
    settings: { Entrypoint: [entry] },
  });
}

/** Unpacks its program, and gives its image to the nodes. @returns the name of that image */
function makeRelease() {
  const release = join(state, 'release');
  execFileSync(process.execPath, [join(root, 'deploy', 'release', 'release.mjs'), '--out', release]);
  const find = (end) => readdirSync(release).find((name) => name.endsWith(end));
  const archive = join(release, find(`linux-${process.arch}.tar.gz`));
  execFileSync('tar', ['-C', join(state, 'program'), '--strip-components=1', '-xzf', archive]);
  renameSync(join(release, find('-image.tar')), join(state, 'images', 'quorumsign.tar'));
  const [, version] = /quorumsign-chart-(.*)\.tgz/.exec(find('.tgz'));
  return `localhost/quorumsign:${version}`;
}

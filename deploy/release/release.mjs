// Makes a release of the commit that is checked out: an archive for each platform, a container
// image, the list of everything in them, and checksums. The same commit and system give the
// same bytes. It needs Debian, git, npm with its registry, and an installed checkout. `--out DIR`,
// default `release`. `--root DIR` only unpacks the image there, for `deploy/Dockerfile`.
// `--official-node` takes the Node.js project's signed build and no substitute, as a published release must.

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { makeBase, packImage, packLayers } from './image.mjs';
import { PIN, pinnedNode, SUBSTITUTE } from './node.mjs';
import { OFFICIAL, officialNode } from './official-node.mjs';
import { buildProgram, headCommit, isNeeded, withoutLinked } from './program.mjs';
import { readme } from './readme.mjs';
import { sbom } from './sbom.mjs';
import { PLATFORM } from './system.mjs';
import { entriesIn, tar } from './tar.mjs';

const PLATFORMS = Object.keys(PIN.sha256);
const { values } = parseArgs({
  options: {
    out: { type: 'string', default: 'release' },
    root: { type: 'string' },
    'official-node': { type: 'boolean' },
  },
});
const isOfficial = values['official-node'] === true;
const nodeOrigin = isOfficial ? OFFICIAL : SUBSTITUTE;
const work = mkdtempSync(join(tmpdir(), 'quorumsign-release-'));
const folderFor = (name) => {
  mkdirSync(join(work, name));
  return join(work, name);
};
try {
  if (!PLATFORMS.includes(PLATFORM)) throw new Error(`expected ${PLATFORMS.join(' or ')}, found ${PLATFORM}`);
  const commit = headCommit();
  const { seconds } = commit;
  if (!commit.isClean) console.log(`!! The release is made from ${commit.hash}: what is not committed is not in it`);
  if (!isOfficial) console.log(`!! Its Node is ${SUBSTITUTE}. For real keys, build with --official-node`);
  const nodes = {};
  for (const platform of values.root === undefined ? PLATFORMS : [PLATFORM])
    nodes[platform] = isOfficial ? await officialNode(platform, { work }) : pinnedNode(platform);
  const source = join(work, 'program');
  const installed = buildProgram(source, commit);
  /** The program for a platform, as a part of an archive. All names in it begin with `program/`. */
  const programFor = (platform) => {
    const isWanted = (path) => isNeeded(path, { installed, platform });
    return { folder: work, entries: ['program', ...entriesIn(source, isWanted).map((path) => join('program', path))] };
  };

  const base = folderFor('base');
  const debian = makeBase(base, nodes[PLATFORM]);
  const program = { folder: work, entries: withoutLinked(programFor(PLATFORM).entries, installed) };
  const layers = packLayers({ work: folderFor('layers'), base, program, seconds });
  if (values.root === undefined) release({ commit, source, installed, programFor, layers, debian, nodes });
  else unpack(layers, resolve(values.root));
} catch (error) {
  console.error(`!! no release: ${error.message}`);
  process.exitCode = 1;
} finally {
  // Some disks are slow to delete. This deletes several files at once, unlike `rmSync`.
  await rm(work, { recursive: true, force: true });
}

function unpack(layers, root) {
  mkdirSync(root, { recursive: true });
  for (const layer of layers) execFileSync('tar', ['-C', root, '--numeric-owner', '-xpf', layer]);
}

function release({ commit, source, installed, programFor, layers, debian, nodes }) {
  const { seconds } = commit;
  const { version } = installed['packages/cli'];
  const out = resolve(values.out);
  mkdirSync(out, { recursive: true });
  const made = [];
  const make = (name) => {
    made.push(name);
    return join(out, name);
  };
  const gzip = ['--use-compress-program=gzip -n'];

  for (const platform of PLATFORMS) {
    const name = `quorumsign-${version}-${platform}`;
    const own = folderFor(platform);
    const copy = (from, to) => copyFileSync(from, join(own, to));
    mkdirSync(join(own, 'bin'));
    copy(join(source, 'deploy/release/quorumsign.sh'), 'bin/quorumsign');
    copy(join(source, 'deploy/systemd/quorumsign.service'), 'quorumsign.service');
    copy(join(source, 'deploy/systemd/quorumsign-relay.service'), 'quorumsign-relay.service');
    mkdirSync(join(own, 'monitoring'));
    for (const file of ['rules.yaml', 'dashboard.json'])
      copy(join(source, 'deploy/helm/quorumsign', file), join('monitoring', file));
    copy(join(source, 'LICENSE'), 'LICENSE');
    const node = nodes[platform];
    mkdirSync(join(own, 'node'));
    copy(node.program, 'node/node');
    copy(node.license, 'node/LICENSE');
    const text = readme({ name, version, commit, node: PIN.version, nodeOrigin });
    writeFileSync(join(own, 'README.txt'), text);
    const parts = [{ folder: own, entries: entriesIn(own) }, programFor(platform)];
    tar({ file: make(`${name}.tar.gz`), parts, rename: `s,^,${name}/,`, seconds, more: gzip });
  }

  const image = make(`quorumsign-${version}-${PLATFORM}-image.tar`);
  packImage({ layers, work: folderFor('image'), file: image, name: `localhost/quorumsign:${version}`, seconds });

  const chart = join(source, 'deploy/helm');
  if (existsSync(chart)) {
    const parts = [{ folder: chart, entries: entriesIn(chart) }];
    tar({ file: make(`quorumsign-chart-${version}.tgz`), parts, seconds, more: gzip });
  }

  const list = sbom({ version, commit, installed, debian, platform: PLATFORM, nodeOrigin });
  writeFileSync(make(`quorumsign-${version}.cdx.json`), `${JSON.stringify(list, null, 2)}\n`);

  const sums = made.map((name) => {
    const bytes = readFileSync(join(out, name));
    console.log(`${join(out, name)}  ${(bytes.length / 1e6).toFixed(1)} MB`);
    return `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`;
  });
  writeFileSync(join(out, 'SHA256SUMS'), sums.join(''));
}

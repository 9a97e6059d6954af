// Makes a release twice, and installs and runs it as an operator would. Each line is a fact that
// was checked. As root it also runs the image, and the archive as a user that the system does not
// know.

import { deepEqual, equal, match, ok } from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PIN, pinnedNode, SUBSTITUTE, sha256Of } from '../../deploy/release/node.mjs';
import { PLATFORM } from '../../deploy/release/system.mjs';
import { root } from '../support/cluster.mjs';
import { check, checkNone, pass, skip, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { dockerfileConfig, processorsOf, unlisted } from './contents.mjs';
import { execute, must } from './execute.mjs';
import { checkSigns } from './signs.mjs';

/** Beside Node, whose size is not ours to choose. */
const IMAGE_BYTES_MAX = 20e6;
/** Linux before 5.1 reads no more of a first line. */
const FIRST_LINE_MAX = 127;
/** A user without an entry in /etc/passwd. */
const STRANGER = 54_321;
const isRoot = process.getuid() === 0;
const read = (...parts) => readFileSync(join(...parts), 'utf8');
const withoutEnvironment = (archive) => ['env', '-i', 'PATH=/nowhere', join(archive, 'bin', 'quorumsign')];

suite({ parts: ['a release is made and installed'] });
// The space in its name is a part of the test.
const work = temporaryDirectory('release ');
chmodSync(work, 0o755);
const made = join(work, 'made');
await makeTwice();
const files = readdirSync(made).map((name) => join(made, name));
const find = (end) => files.find((file) => file.endsWith(end));
const list = JSON.parse(read(find('.cdx.json')));
const dockerfile = read(root, 'deploy/Dockerfile');
for (const platform of ['linux-x64', 'linux-arm64'])
  await test(`the archive for ${platform}`, () => checkArchive(platform));
await test('the image', checkImage);

async function makeTwice() {
  const release = [process.execPath, 'deploy/release/release.mjs', '--out'];
  const again = join(work, 'made again');
  await must([...release, made], { cwd: root });
  const env = { TZ: 'Asia/Tokyo', LC_ALL: 'C', TMPDIR: work };
  await must(['sh', '-c', 'umask 077; exec "$@"', 'sh', ...release, again], { cwd: root, env });
  equal(read(again, 'SHA256SUMS'), read(made, 'SHA256SUMS'));
  await must(['sha256sum', '--strict', '--quiet', '-c', 'SHA256SUMS'], { cwd: made });
  pass('two runs give the same bytes');
}

async function unpack(file, name) {
  const folder = join(work, name);
  mkdirSync(folder, { recursive: true });
  await must(['tar', '-C', folder, '-xpf', file]);
  return folder;
}

async function checkArchive(platform) {
  const folder = await unpack(find(`${platform}.tar.gz`), platform);
  const archive = join(folder, readdirSync(folder)[0]);
  checkNone('the list names every package', unlisted(join(archive, 'program'), list));
  deepEqual(processorsOf(join(archive, 'program')), [platform.replace('linux-', '')]);
  match(read(archive, 'monitoring/rules.yaml'), /^groups:/m);
  ok(JSON.parse(read(archive, 'monitoring/dashboard.json')).panels.length > 0);
  pass('it has compiled files for its processor, the alerts and the dashboard');
  checkPin(archive, PIN.sha256[platform]);
  await (platform === PLATFORM ? checkRuns(archive) : checkWithoutNode(archive));
}

function checkPin(archive, sha256) {
  equal(sha256Of(join(archive, 'node/node')), sha256);
  equal(/Node\.js (\S+)\./.exec(read(archive, 'README.txt'))?.[1], PIN.version);
  equal(/That Node is (.*)\./.exec(read(archive, 'README.txt'))?.[1], SUBSTITUTE);
  match(read(archive, 'node/LICENSE'), /^Node\.js is licensed/);
  const listed = list.components.find(({ hashes }) => hashes?.[0].content === sha256);
  deepEqual([listed?.version, listed?.licenses], [PIN.version, [{ expression: 'MIT' }]]);
  equal(list.metadata.properties.find(({ name }) => name === 'quorumsign:node')?.value, SUBSTITUTE);
  pass('it has the pinned Node, and names it');
}

async function checkRuns(archive) {
  const alone = withoutEnvironment(archive);
  const { commit, node } = JSON.parse(await must([...alone, 'version', '-o', 'json']));
  const head = await must(['git', 'rev-parse', 'HEAD'], { cwd: root });
  check('it shows its commit', head.startsWith(commit ?? '?'), `${commit} instead of ${head}`);
  check('it runs with the Node in it', node === `v${PIN.version}`, node);
  const link = join(work, 'quorumsign');
  symlinkSync(join(archive, 'bin', 'quorumsign'), link);
  equal(await must([link, 'version']), await must([...alone, 'version']));
  pass('a link to its command works');
  const user = isRoot ? ['setpriv', `--reuid=${STRANGER}`, `--regid=${STRANGER}`, '--clear-groups'] : [];
  await checkSigns({ command: [...user, ...alone], owner: isRoot ? STRANGER : undefined });
}

async function checkWithoutNode(archive) {
  rmSync(join(archive, 'node'), { recursive: true });
  const { status, stderr } = await execute(withoutEnvironment(archive));
  match(stderr, /there is no Node\.js in the PATH, and 26 or newer is needed/);
  check('without Node, it says that it needs one', status === 2, status);
}

async function checkImage() {
  const parts = await unpack(find('-image.tar'), 'image');
  const [{ Config, Layers, RepoTags }] = JSON.parse(read(parts, 'manifest.json'));
  const { config } = JSON.parse(read(parts, Config));
  const layers = Layers.map((layer) => join(parts, layer));
  const bytes = layers.reduce((sum, layer) => sum + statSync(layer).size, -statSync(pinnedNode(PLATFORM).program).size);
  check(`it has at most ${IMAGE_BYTES_MAX / 1e6} MB beside Node`, bytes <= IMAGE_BYTES_MAX, bytes);
  deepEqual(dockerfileConfig(dockerfile), config);
  equal(/^FROM node:(.*)-/m.exec(dockerfile)?.[1], PIN.version);
  deepEqual([/image: (.*\/quorumsign:.*)/.exec(read(root, 'deploy/compose.yaml'))[1]], RepoTags);
  pass('the Dockerfile has its settings and the pinned Node, and compose.yaml runs it');

  const image = join(work, 'root');
  for (const layer of layers) await unpack(layer, 'root');
  equal(sha256Of(join(image, 'usr/bin/node')), PIN.sha256[PLATFORM]);
  const system = ['!', '-path', '*/opt/quorumsign/*', '!', '-name', '*.so.*'];
  const programs = await must(['find', image, '-type', 'f', '-perm', '/111', ...system, '-printf', '%f\n']);
  deepEqual(programs.split('\n').sort(), ['chmod', 'env', 'node', 'rm', 'tar']);
  pass('beside the pinned Node it has only env, tar, chmod and rm, and no shell');
  const [line] = read(image, 'opt/quorumsign/packages/cli/bin/quorumsign.js').split('\n', 1);
  check('an old kernel reads the whole first line of its launcher', line.length <= FIRST_LINE_MAX, line);

  if (!isRoot || (await execute(['unshare', '--mount', 'mount', '--bind', image, image])).status !== 0)
    return skip('the image was not run', 'this needs root and the right to mount');
  // There, the root is read-only.
  const enter = ['unshare', '--mount', join(import.meta.dirname, 'enter-image.sh'), image, tmpdir(), config.User];
  const command = [...enter, '/usr/bin/env', '-i', ...config.Env, ...config.Entrypoint];
  await checkSigns({ command, owner: Number(config.User.split(':')[0]) });
}

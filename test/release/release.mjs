// Makes a release twice, and installs and runs it as an operator would. Each line is a fact that
// was checked. As root it also runs the image, and the archive as a user that the system does not
// know.

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { PIN, pinnedNode, SUBSTITUTE, sha256Of } from '../../deploy/release/node.mjs';
import { PLATFORM } from '../../deploy/release/system.mjs';
import { root } from '../support/cluster.mjs';
import { checkNone, skip, suite, temporaryDirectory } from '../support/suite.mjs';
import { dockerfileConfig, processorsOf, unlisted } from './contents.mjs';
import { differs } from './facts.mjs';
import { FIRST_LINE_MAX, firstLineOf } from './launch.mjs';
import { signsVotes } from './signs.mjs';

/** Beside Node, whose size is not ours to choose. */
const IMAGE_BYTES_MAX = 20e6;
/** A user without an entry in /etc/passwd. */
const STRANGER = 54_321;
const OPTIONS = /** @type {const} */ ({ encoding: 'utf8' });
const isRoot = process.getuid() === 0;
suite({ parts: ['a release is made and installed'] });
// The space in its name is a part of the test.
const work = temporaryDirectory('release ');
chmodSync(work, 0o755);

function run(file, ...args) {
  const { status, stdout, stderr, error } = spawnSync(file, args, { ...OPTIONS, cwd: root });
  if (status !== 0) throw error ?? new Error(`${file} ${args.join(' ')} ended with ${status}: ${stderr}`);
  return stdout;
}

function unpack(file, folder) {
  mkdirSync(folder, { recursive: true });
  run('tar', '-C', folder, '-xpf', file);
}

/** The folder that an archive unpacks to. */
function install(file) {
  const folder = join(work, basename(file));
  unpack(file, folder);
  return join(folder, readdirSync(folder)[0]);
}

function madeTwice() {
  const script = join(root, 'deploy', 'release', 'release.mjs');
  const [made, again] = [join(work, 'made'), join(work, 'made again')];
  run(process.execPath, script, '--out', made);
  const elsewhere = ['TZ=Asia/Tokyo', 'LC_ALL=C', `TMPDIR=${work}`];
  run('env', ...elsewhere, 'sh', '-c', 'umask 077; exec "$@"', 'sh', process.execPath, script, '--out', again);
  const sums = (folder) => readFileSync(join(folder, 'SHA256SUMS'), 'utf8');
  checkNone('two runs give the same bytes', differs(sums(again), sums(made)));
  run('sh', '-c', 'cd "$0" && sha256sum --strict --quiet -c SHA256SUMS', made);
  return made;
}

async function checkArchive(folder) {
  const alone = ['env', '-i', 'PATH=/nowhere', join(folder, 'bin', 'quorumsign')];
  const { commit, node } = JSON.parse(run(...alone, 'version', '-o', 'json'));
  const head = run('git', 'rev-parse', 'HEAD').trim();
  checkNone('an archive shows its commit', head.startsWith(commit ?? '?') ? undefined : `${commit} instead of ${head}`);
  checkNone('it runs with the Node in it', differs(node, `v${PIN.version}`));
  const link = join(work, 'quorumsign');
  symlinkSync(join(folder, 'bin', 'quorumsign'), link);
  checkNone('a link to its command works', differs(run(link, 'version'), run(...alone, 'version')));

  const user = isRoot ? ['setpriv', `--reuid=${STRANGER}`, `--regid=${STRANGER}`, '--clear-groups'] : [];
  const problems = await signsVotes({ command: [...user, ...alone], owner: isRoot ? STRANGER : undefined });
  checkNone(
    'on a path with a space, for an unknown user, without an environment, it makes a cluster that signs',
    problems,
  );
}

function checkPin(archives, list) {
  const dockerfile = readFileSync(join(root, 'deploy', 'Dockerfile'), 'utf8');
  checkNone('every archive, the image and the Dockerfile name the pinned Node', [
    ...Object.entries(PIN.sha256).flatMap(([platform, sha256]) => {
      const read = (file) => readFileSync(join(archives[platform], file), 'utf8');
      const listed = list.components.find(({ hashes }) => hashes?.[0].content === sha256);
      return [
        differs(sha256Of(join(archives[platform], 'node/node')), sha256),
        differs(/Node\.js (\S+)\./.exec(read('README.txt'))?.[1], PIN.version),
        differs(/That Node is (.*)\./.exec(read('README.txt'))?.[1], SUBSTITUTE),
        differs(read('node/LICENSE').slice(0, 19), 'Node.js is licensed'),
        differs(/^groups:/m.test(read('monitoring/rules.yaml')), true),
        differs(JSON.parse(read('monitoring/dashboard.json')).panels.length > 0, true),
        differs([listed?.version, listed?.licenses], [PIN.version, [{ expression: 'MIT' }]]),
      ];
    }),
    differs(sha256Of(join(work, 'root/usr/bin/node')), PIN.sha256[`linux-${process.arch}`]),
    differs(list.metadata.properties.find(({ name }) => name === 'quorumsign:node')?.value, SUBSTITUTE),
    differs(/^FROM node:(.*)-/m.exec(dockerfile)?.[1], PIN.version),
  ]);
}

function checkWithoutNode(folder) {
  rmSync(join(folder, 'node'), { recursive: true });
  const { status, stderr } = spawnSync('env', ['-i', 'PATH=/nowhere', join(folder, 'bin', 'quorumsign')], OPTIONS);
  const isTold = status === 2 && /there is no Node\.js in the PATH, and 26 or newer is needed/.test(stderr);
  checkNone('an archive without Node says that it needs one', isTold ? undefined : `${status}: ${stderr}`);
}

async function checkImage(file) {
  const parts = join(work, 'image');
  unpack(file, parts);
  const [{ Config, Layers, RepoTags }] = JSON.parse(readFileSync(join(parts, 'manifest.json'), 'utf8'));
  const { config } = JSON.parse(readFileSync(join(parts, Config), 'utf8'));
  const bytes = Layers.reduce(
    (sum, layer) => sum + statSync(join(parts, layer)).size,
    -statSync(pinnedNode(PLATFORM).program).size,
  );
  checkNone(
    `the image has at most ${IMAGE_BYTES_MAX / 1e6} MB beside Node`,
    bytes <= IMAGE_BYTES_MAX ? undefined : `${bytes} bytes`,
  );
  const dockerfile = readFileSync(join(root, 'deploy', 'Dockerfile'), 'utf8');
  checkNone('the Dockerfile has the settings of the image', differs(dockerfileConfig(dockerfile), config));

  const compose = readFileSync(join(root, 'deploy', 'compose.yaml'), 'utf8');
  const [, called] = /image: (.*\/quorumsign:.*)/.exec(compose);
  checkNone('compose.yaml runs this image', differs([called], RepoTags));

  const image = join(work, 'root');
  for (const layer of Layers) unpack(join(parts, layer), image);
  const system = ['!', '-path', '*/opt/quorumsign/*', '!', '-name', '*.so.*'];
  const programs = run('find', image, '-type', 'f', '-perm', '/111', ...system, '-printf', '%f\n');
  checkNone(
    'beside Node it has only env, tar, chmod and rm, and no shell',
    differs(programs.split('\n').sort(), ['', 'chmod', 'env', 'node', 'rm', 'tar']),
  );
  const line = firstLineOf(join(image, 'opt/quorumsign/packages/cli/bin/quorumsign.js'));
  checkNone(
    'an old kernel reads the whole first line of its launcher',
    line.length <= FIRST_LINE_MAX ? undefined : line,
  );
  if (!isRoot || spawnSync('unshare', ['--mount', 'mount', '--bind', image, image]).status !== 0)
    return skip('the image was not run', 'this needs root and the right to mount');
  const enter = ['unshare', '--mount', join(root, 'test', 'release', 'enter-image.sh'), image, tmpdir(), config.User];
  const command = [...enter, '/usr/bin/env', '-i', ...config.Env, ...config.Entrypoint];
  const problems = await signsVotes({ command, owner: Number(config.User.split(':')[0]) });
  checkNone('with a read-only root, it makes a cluster that signs', problems);
}

const made = madeTwice();
const find = (end) =>
  join(
    made,
    readdirSync(made).find((name) => name.endsWith(end)),
  );
const list = JSON.parse(readFileSync(find('.cdx.json'), 'utf8'));
const others = ['x64', 'arm64'].filter((each) => each !== process.arch);
const archives = {};
for (const processor of [process.arch, ...others]) {
  const folder = install(find(`linux-${processor}.tar.gz`));
  const program = join(folder, 'program');
  checkNone(`the list names every package for ${processor}`, unlisted(program, list));
  checkNone(`the compiled files for ${processor} are for it`, differs(processorsOf(program), [processor]));
  if (processor === process.arch) await checkArchive(folder);
  archives[`linux-${processor}`] = folder;
}
await checkImage(find('-image.tar'));
checkPin(archives, list);
checkWithoutNode(archives[`linux-${others[0]}`]);

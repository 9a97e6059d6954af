// Installs the commit that is checked out in each of the three ways, from a fresh clone into an
// empty directory, and has each install sign votes. Each line is a fact that was checked. It uses
// the `node` and the `npm` of the PATH, and needs Linux.

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Procedure } from '../manual/procedures.mjs';
import { freePorts, root } from '../support/cluster.mjs';
import { fromDebian, installOnce } from '../support/programs.mjs';
import { checkNone, skip, suite, temporaryDirectory } from '../support/suite.mjs';
import { execute, must, unlessSaid } from './execute.mjs';
import { differs } from './facts.mjs';
import { FIRST_LINE_MAX, firstLineOf } from './launch.mjs';
import { askedProblems, contentProblems, exportProblems } from './npm-package.mjs';
import { checkPlatforms } from './platforms.mjs';
import { signsVotes } from './signs.mjs';

suite({ parts: ['each way to install'] });
const readme = new Procedure('install');
const [PACK, INSTALL, FROM_GIT] = [...readme.next('npm pack').split(' && '), readme.next('git+file')];
readme.end();
/** A command of the README, with further flags. @param {string} command @param {string[]} flags */
const typed = (command, ...flags) => ['sh', '-c', `exec ${command} "$@"`, 'sh', ...flags];

const work = temporaryDirectory('installs');
const clone = join(work, 'clone');
const head = (await must(['git', 'rev-parse', 'HEAD'], { cwd: root })).stdout.trim();
const turboCalls = join(work, 'turbo-calls');
/** Stands in for turbo. It never lets turbo run with telemetry, so a failing test sends nothing. */
const TURBO = `#!/bin/sh
[ "$TURBO_TELEMETRY_DISABLED" = 1 ] || { echo 'Status: Enabled' >> "$CALLS"; exit 0; }
TURBO_BINARY_PATH='' "$REAL" telemetry status >> "$CALLS"
`;
const watched = {
  TURBO_BINARY_PATH: join(work, 'turbo'),
  REAL: join(root, 'node_modules', '.bin', 'turbo'),
  CALLS: turboCalls,
  TURBO_CONFIG_DIR_PATH: join(work, 'turbo-config'),
  npm_config_logs_max: '100',
  // The checkout's own install has filled the cache. One stalled request would cost npm five minutes.
  npm_config_prefer_offline: 'true',
  npm_config_fetch_timeout: '60000',
};
/** @type {string[]} */
const figures = [];

if ((await must(['git', 'status', '--porcelain'], { cwd: root })).stdout !== '')
  console.log(`!! The installs are made from ${head}: what is not committed is not in them`);
console.log(`Node ${process.version}, npm ${(await must(['npm', '--version'])).stdout.trim()}`);
writeFileSync(watched.TURBO_BINARY_PATH, TURBO, { mode: 0o755 });
await must(['git', 'clone', '--quiet', root, clone]);
// Two at a time, to keep this short. Neither may outlive the directory.
const both = /** @type {const} */ ([fromPackage().then(andArchive), fromGit()]);
await Promise.allSettled(both);
const [{ packed, archive }, git] = await Promise.all(both);
const commands = [packed.command, git, ...(archive === undefined ? [] : [join(archive, 'bin', 'quorumsign')])];
const demos = [];
for (const command of commands) demos.push(...(await demoProblems(command)));
checkNone(`quorumsign demo runs from the package, the git install${archive ? ' and the archive' : ''}`, demos);
await checkLauncher(packed.command);
const hasNode = archive !== undefined && existsSync(join(archive, 'node'));
await checkPlatforms({ ...packed, archive: hasNode ? archive : undefined, work });
await checkBuild();
console.log(figures.join('\n'));

async function fromPackage() {
  const logs = join(work, 'logs of pack');
  const env = { ...watched, npm_config_logs_dir: logs };
  const pack = await must(typed(PACK, '--pack-destination', work), { cwd: clone, env });
  const file = join(work, pack.stdout.trim().split('\n').at(-1));
  const status = await must(['git', 'status', '--porcelain'], { cwd: clone });
  checkNone('npm pack works in a fresh clone, asks for none of our names, and leaves the clone clean', [
    ...askedProblems(logs),
    differs(status.stdout, ''),
    existsSync(join(clone, 'packages/cli/node_modules')) ? 'the bundle is still there' : undefined,
  ]);

  // With an empty cache, npm can ask nobody but this registry.
  const registry = await listener();
  const prefix = join(work, 'from the package');
  const alone = ['--cache', join(work, 'empty cache'), '--registry', `http://127.0.0.1:${registry.port}`];
  const quiet = ['--no-update-notifier', '--fetch-retries=0'];
  const install = await must(typed(INSTALL, '--prefix', prefix, ...alone, ...quiet), { cwd: work }).finally(
    registry.close,
  );
  const installed = join(prefix, 'lib', 'node_modules', 'quorumsign');
  const command = join(prefix, 'bin', 'quorumsign');
  checkNone('the package of npm pack -w packages/cli installs with npm install -g', [
    ...contentProblems(installed, clone),
    unlessSaid(await execute(['npm', 'ls', '-g', '--all', '--prefix', prefix]), 0, /raft-ts/),
    ...(await commandProblems(command)),
  ]);
  checkNone('its install asks no registry for anything', differs(registry.connections(), 0));
  checkNone("import { run } from 'quorumsign' works, with types", await exportProblems(file, join(work, 'a program')));
  await measured('package', { file, made: pack, install, prefix });
  return { command, installed };
}

async function fromGit() {
  const logs = join(work, 'logs of git');
  const prefix = join(work, 'from git');
  const url = `git+${pathToFileURL(clone)}#${head}`;
  const env = { ...watched, npm_config_logs_dir: logs };
  const install = await must(typed(FROM_GIT.replace('git+file:///path/to/clone', ''), '--prefix', prefix, url), {
    cwd: work,
    env,
  });
  const command = join(prefix, 'bin', 'quorumsign');
  checkNone('npm install -g git+file://... gives the command, with --install-links', [
    ...contentProblems(join(prefix, 'lib', 'node_modules', 'quorumsign-workspace'), clone),
    ...askedProblems(logs),
    ...(await commandProblems(command)),
  ]);
  const without = await execute(['npm', 'install', '-g', '--prefix', join(work, 'no flag'), url], { cwd: work, env });
  checkNone('without that flag it fails, and names the flag', unlessSaid(without, 1, /npm install -g --install-links/));
  await measured('git', { install, prefix });
  return command;
}

/** The clone is installed by now, as a release needs it. */
async function andArchive(packed) {
  if (!existsSync('/etc/debian_version')) {
    skip('the archive', 'a release is made on Debian');
    return { packed };
  }
  const [out, prefix] = [join(work, 'release'), join(work, 'from the archive')];
  const made = await execute(['npm', 'run', 'release', '--', '--out', out], { cwd: clone, env: watched });
  // A release takes its Node from the machine, with the libraries that Debian has for it.
  if (/expected (a Debian package|the LICENSE of Node)/.test(made.stderr)) {
    skip('the archive', made.stderr.trim().split('!! ').at(-1));
    return { packed };
  }
  if (made.status !== 0) throw new Error(made.stderr);
  const file = join(
    out,
    readdirSync(out).find((name) => name.endsWith(`linux-${process.arch}.tar.gz`)),
  );
  mkdirSync(prefix);
  const install = await must(['tar', '-C', prefix, '-xzf', file]);
  const archive = join(prefix, readdirSync(prefix)[0]);
  checkNone('the archive gives the command', await commandProblems(join(archive, 'bin', 'quorumsign')));
  await measured('archive', { file, made, install, prefix });
  return { packed, archive };
}

/**
 * The command knows its commit, and its cluster signs. One cosigner also starts the worker thread
 * that dials Redis.
 *
 * @param {string} command
 */
async function commandProblems(command) {
  const { commit } = JSON.parse((await must([command, 'version', '--long', '-o', 'json'])).stdout);
  const redis = await listener();
  const prepare = (cluster) => {
    const file = join(cluster.home('alpha'), 'quorumsign.yaml');
    const entry = `redis: { url: "redis://127.0.0.1:${redis.port}" }`;
    writeFileSync(file, readFileSync(file, 'utf8').replace('redis: null', entry));
  };
  const dials = (cluster) => cluster.until(() => redis.connections() > 0, 'the worker thread to dial Redis');
  const problems = await signsVotes({ command: [command], prepare, finish: dials }).finally(redis.close);
  return [differs(commit, head.slice(0, 7)), ...problems];
}

/** @param {string} command */
async function demoProblems(command) {
  const temporary = mkdtempSync(join(work, 'd'));
  const demo = await execute([command, 'demo', '--block-time', '50ms', '-o', 'json'], { env: { TMPDIR: temporary } });
  if (demo.stdout === '') return [`${command}: ${demo.stderr}`];
  const { ok, asked, signatures, problems } = JSON.parse(demo.stdout);
  return [
    differs(demo.status, ok ? 0 : 1),
    asked > 0 && signatures >= asked ? undefined : `${signatures} signatures for ${asked} requests`,
    // A vote that came late says how fast this machine is.
    ...problems.filter((each) => !/: signed after \d+ ms$/.test(each)),
    differs(readdirSync(temporary), []),
  ];
}

/** @param {string} command - a link, on a path with spaces */
async function checkLauncher(command) {
  const line = firstLineOf(command);
  checkNone('the first line of the launcher is short, and needs no env -S', [
    line.length <= FIRST_LINE_MAX ? undefined : `${line.length} characters`,
    differs(line, '#!/bin/sh'),
    unlessSaid(await execute([process.execPath, command, 'version']), 0, /commit/),
  ]);
  const { folder, reason } = installOnce('busybox', (made) => fromDebian(made, 'busybox'));
  if (folder === undefined) return skip('BusyBox', reason);
  const busybox = ['bin/busybox', 'usr/bin/busybox'].map((path) => join(folder, path)).find(existsSync);
  // This is what the kernel makes of the first line where /bin/sh is BusyBox.
  checkNone(
    'with the shell of BusyBox, it makes a cluster that signs',
    await signsVotes({ command: [busybox, 'sh', command] }),
  );
}

/** The pack, the git install and the release have run with the stand-in for turbo already. */
async function checkBuild() {
  const hasBundle = () => existsSync(join(clone, 'packages/cli/node_modules'));
  await must(['npm', 'install', '--offline', '--no-audit'], { cwd: clone });
  const afterInstall = hasBundle();
  await must(['npm', 'run', 'prepack', '-w', 'packages/cli'], { cwd: clone });
  const afterHalfPack = hasBundle();
  await must(['npm', 'run', 'build'], { cwd: clone, env: watched });
  checkNone(
    'an install in a clone makes no bundle, and a build removes that of a pack that did not end',
    differs([afterInstall, afterHalfPack, hasBundle()], [false, true, false]),
  );
  await must(['npm', 'test', '--', 'test/unit/release-version.test.ts'], { cwd: clone, env: watched });
  const said = readFileSync(turboCalls, 'utf8').match(/Status: \S+/g);
  checkNone('building sends no telemetry', differs(said, ['Status: Disabled', 'Status: Disabled']));
}

/** A port on loopback that counts its connections, and closes them. */
async function listener() {
  let count = 0;
  const [port] = await freePorts(1);
  const server = createServer((socket) => {
    count++;
    socket.destroy();
  }).listen(port, '127.0.0.1');
  return { port, connections: () => count, close: () => void server.close() };
}

/** @param {string} way */
async function measured(way, { file = undefined, made = undefined, install, prefix }) {
  const megabytes = (bytes) => `${(bytes / 1e6).toFixed(1)} MB`;
  const size = Number.parseInt((await must(['du', '-sb', prefix])).stdout, 10);
  const packed = file === undefined ? '' : `${megabytes(statSync(file).size)}, made in ${made.seconds.toFixed(0)} s; `;
  figures.push(`${way}: ${packed}${megabytes(size)} installed, in ${install.seconds.toFixed(1)} s`);
}

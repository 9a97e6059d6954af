// Installs the commit that is checked out in each of the three ways, from a fresh clone into an
// empty directory, and has each install sign votes. Each line is a fact that was checked. It uses
// the `node` and the `npm` of the PATH, and needs Linux.

import { deepEqual, equal, ok } from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Procedure } from '../manual/procedures.mjs';
import { root } from '../support/cluster.mjs';
import { fromDebian, installOnce } from '../support/programs.mjs';
import { onEnd, pass, skip, suite, temporaryDirectory, test } from '../support/suite.mjs';
import { assertSays, execute, must } from './execute.mjs';
import { checkAsked, checkContents, checkExports } from './npm-package.mjs';
import { checkForeignNode, checkPlatforms } from './platforms.mjs';
import { checkSigns, withoutLateVotes } from './signs.mjs';

suite({ parts: ['each way to install'] });
const readme = new Procedure('install');
const [PACK, INSTALL, FROM_GIT] = [...readme.next('npm pack').split(' && '), readme.next('git+file')];
readme.end();
/** A command of the README, with further flags. @param {string} command @param {string[]} flags */
const typed = (command, ...flags) => ['sh', '-c', `exec ${command} "$@"`, 'sh', ...flags];
/** The command of an install. Each `prefix` has a space in it. */
const commandIn = (prefix) => join(prefix, 'bin', 'quorumsign');

const work = temporaryDirectory('installs');
const clone = join(work, 'clone');
const hasBundle = () => existsSync(join(clone, 'packages/cli/node_modules'));
const prefixes = {
  packed: join(work, 'from the package'),
  git: join(work, 'from git'),
  archive: join(work, 'an archive'),
};
const installed = join(prefixes.packed, 'lib', 'node_modules', 'quorumsign');
const head = await must(['git', 'rev-parse', 'HEAD'], { cwd: root });
/** Stands in for turbo. It never lets turbo run with telemetry, so a failing test sends nothing. */
const TURBO = `#!/bin/sh
[ "$TURBO_TELEMETRY_DISABLED" = 1 ] || { echo 'Status: Enabled' >> "$CALLS"; exit 0; }
TURBO_BINARY_PATH='' "$REAL" telemetry status >> "$CALLS"
`;
const watched = {
  TURBO_BINARY_PATH: join(work, 'turbo'),
  REAL: join(root, 'node_modules', '.bin', 'turbo'),
  CALLS: join(work, 'turbo-calls'),
  TURBO_CONFIG_DIR_PATH: join(work, 'turbo-config'),
  npm_config_logs_max: '100',
  // The checkout's own install has filled the cache. One stalled request would cost npm five minutes.
  npm_config_prefer_offline: 'true',
  npm_config_fetch_timeout: '60000',
};

if ((await must(['git', 'status', '--porcelain'], { cwd: root })) !== '')
  console.log(`!! The installs are made from ${head}: what is not committed is not in them`);
console.log(`Node ${process.version}, npm ${await must(['npm', '--version'])}`);
writeFileSync(watched.TURBO_BINARY_PATH, TURBO, { mode: 0o755 });
await must(['git', 'clone', '--quiet', root, clone]);
// Two at a time, to keep this short. The pack installs the clone, as a release needs it.
await Promise.all([
  test('the package', fromPackage).then(() => test('the archive', fromArchive)),
  test('git', fromGit),
]);
await test('the demo of each install', checkDemos);
await test('the launcher', checkLauncher);
await test('other platforms', () => checkPlatforms({ command: commandIn(prefixes.packed), installed, work }));
if (existsSync(join(prefixes.archive, 'node'))) await test('a foreign Node', () => checkForeignNode(prefixes.archive));
await test('the build', checkBuild);

async function fromPackage() {
  const env = { ...watched, npm_config_logs_dir: join(work, 'logs of pack') };
  const printed = await must(typed(PACK, '--pack-destination', work), { cwd: clone, env });
  equal(await must(['git', 'status', '--porcelain'], { cwd: clone }), '');
  ok(!hasBundle(), 'the bundle is still there');
  pass('npm pack works in a fresh clone, and leaves it clean');
  checkAsked(env.npm_config_logs_dir);

  // With an empty cache, npm can ask nobody but this registry.
  const registry = await listener();
  const alone = ['--cache', join(work, 'empty cache'), '--registry', `http://127.0.0.1:${registry.port}`];
  const quiet = ['--no-update-notifier', '--fetch-retries=0'];
  await must(typed(INSTALL, '--prefix', prefixes.packed, ...alone, ...quiet), { cwd: work });
  equal(registry.connections, 0);
  await assertSays(['npm', 'ls', '-g', '--all', '--prefix', prefixes.packed], 0, /raft-ts/);
  pass('the package installs with npm install -g, which asks no registry for anything');
  checkContents(installed, clone);
  await checkExports(join(work, printed.split('\n').at(-1)), join(work, 'a program'));
  await checkCommand(prefixes.packed);
}

async function fromGit() {
  const url = `git+${pathToFileURL(clone)}#${head}`;
  const where = { cwd: work, env: { ...watched, npm_config_logs_dir: join(work, 'logs of git') } };
  await must(typed(FROM_GIT.replace('git+file:///path/to/clone', ''), '--prefix', prefixes.git, url), where);
  checkContents(join(prefixes.git, 'lib', 'node_modules', 'quorumsign-workspace'), clone);
  checkAsked(where.env.npm_config_logs_dir);
  const without = ['npm', 'install', '-g', '--prefix', join(work, 'no flag'), url];
  await assertSays(without, 1, /npm install -g --install-links/, where);
  pass('without --install-links it fails, and names that flag');
  await checkCommand(prefixes.git);
}

async function fromArchive() {
  if (!existsSync('/etc/debian_version')) return skip('the archive', 'a release is made on Debian');
  const out = join(work, 'release');
  const { status, stderr } = await execute(['npm', 'run', 'release', '--', '--out', out], { cwd: clone, env: watched });
  // A release takes its Node from the machine, with the libraries that Debian has for it.
  if (/expected (a Debian package|the LICENSE of Node)/.test(stderr))
    return skip('the archive', stderr.trim().split('!! ').at(-1));
  equal(status, 0, stderr);
  const [file] = globSync(join(out, `*linux-${process.arch}.tar.gz`));
  mkdirSync(prefixes.archive);
  await must(['tar', '-C', prefixes.archive, '--strip-components=1', '-xzf', file]);
  await checkCommand(prefixes.archive);
}

/** The command knows its commit, and its cluster signs. One cosigner also starts the worker thread that dials Redis. */
async function checkCommand(prefix) {
  const command = [commandIn(prefix)];
  equal(JSON.parse(await must([...command, 'version', '--long', '-o', 'json'])).commit, head.slice(0, 7));
  const redis = await listener();
  const entry = `redis: { url: "redis://127.0.0.1:${redis.port}" }`;
  const cluster = await checkSigns({ command, prepare: (made) => made.configure('redis: null', entry, ['alpha']) });
  await cluster.until(() => redis.connections > 0, 'the worker thread to dial Redis');
}

async function checkDemos() {
  for (const command of Object.values(prefixes).filter(existsSync).map(commandIn)) {
    const env = { TMPDIR: mkdtempSync(join(work, 'd')) };
    const { status, stdout, stderr } = await execute([command, 'demo', '--block-time', '50ms', '-o', 'json'], { env });
    ok(stdout !== '', stderr);
    const { ok: isGood, asked, signatures, problems } = JSON.parse(stdout);
    equal(status, isGood ? 0 : 1);
    ok(asked > 0 && signatures >= asked, `${signatures} signatures for ${asked} requests`);
    deepEqual(withoutLateVotes(problems), []);
    deepEqual(readdirSync(env.TMPDIR), []);
    pass(`${command} demo runs, and leaves nothing behind`);
  }
}

async function checkLauncher() {
  const link = commandIn(prefixes.packed);
  equal(readFileSync(link, 'utf8').split('\n', 1)[0], '#!/bin/sh');
  await assertSays([process.execPath, link, 'version'], 0, /commit/);
  pass('the first line of the launcher is short, and needs no env -S');
  const { folder, reason } = installOnce('busybox', (made) => fromDebian(made, 'busybox'));
  if (folder === undefined) return skip('BusyBox', reason);
  const busybox = ['bin/busybox', 'usr/bin/busybox'].map((path) => join(folder, path)).find(existsSync);
  // This is what the kernel makes of the first line where /bin/sh is BusyBox.
  await checkSigns({ command: [busybox, 'sh', link] });
}

/** The pack, the git install and the release have run with the stand-in for turbo already. */
async function checkBuild() {
  await must(['npm', 'install', '--offline', '--no-audit'], { cwd: clone });
  equal(hasBundle(), false);
  await must(['npm', 'run', 'prepack', '-w', 'packages/cli'], { cwd: clone });
  equal(hasBundle(), true);
  await must(['npm', 'run', 'build'], { cwd: clone, env: watched });
  equal(hasBundle(), false);
  pass('an install in a clone makes no bundle, and a build removes that of a pack that did not end');
  await must(['npm', 'test', '--', 'test/unit/release-version.test.ts'], { cwd: clone, env: watched });
  deepEqual(readFileSync(watched.CALLS, 'utf8').match(/Status: \S+/g), ['Status: Disabled', 'Status: Disabled']);
  pass('building sends no telemetry');
}

/** A port on loopback that counts its connections, and closes them. */
async function listener() {
  const server = createServer((socket) => {
    seen.connections++;
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onEnd(() => server.close());
  const seen = { port: server.address().port, connections: 0 };
  return seen;
}

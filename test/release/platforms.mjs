// An installed command on machines that are not like this one. Each is played by what the program
// can see of it.

import { doesNotMatch, match } from 'node:assert/strict';
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../support/cluster.mjs';
import { stopAtEnd } from '../support/fixture.mjs';
import { pass, skip } from '../support/suite.mjs';
import { assertSays, execute, must } from './execute.mjs';

/** The loader of the lock knows a machine with musl by this file. */
const ALPINE = 'mount -t tmpfs none /etc && : > /etc/alpine-release && exec "$@"';
const ON_ALPINE = ['unshare', '--map-root-user', '--mount', 'sh', '-c', ALPINE, 'sh'];
/** Makes statfs(2) say NFS of every path. */
const NFS = `
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sys/vfs.h>
int statfs64(const char *path, struct statfs64 *found) {
  int (*real)(const char *, struct statfs64 *) = dlsym(RTLD_NEXT, "statfs64");
  int result = real(path, found);
  found->f_type = 0x6969;
  return result;
}
int statfs(const char *path, struct statfs *found) { return statfs64(path, (struct statfs64 *)found); }
`;

/** @param paths `installed`: the directory of the npm package */
export async function checkPlatforms({ command, installed, work }) {
  const cluster = stopAtEnd(await Cluster.create({ chainId: 'platform-1', command: [command] }));
  const builds = join(installed, 'node_modules', 'fs-native-extensions', 'prebuilds');
  renameSync(builds, `${builds}.away`);
  await checkRefusals([command], cluster, `linux-${process.arch}`);
  renameSync(`${builds}.away`, builds);
  if ((await execute([...ON_ALPINE, 'true'])).status !== 0) skip('musl', 'no right to mount');
  else await checkRefusals([...ON_ALPINE, command], cluster, `linux-${process.arch}-musl`);
  await checkNfs(cluster, work);
}

/** @param {string[]} command @param {Cluster} cluster @param {string} platform */
async function checkRefusals(command, cluster, platform) {
  const home = ['--home', cluster.home('alpha')];
  const create = ['cluster', 'create', '--chain-id', 'a', '--threshold', '2', '--plaintext-shares'];
  const cosigners = ['a', 'b', 'c'].flatMap((name, at) => ['--cosigner', `${name}=127.0.0.1:${7070 + at}`]);
  const commands = [
    ['start', ...home],
    ['config', 'check', ...home],
    ['doctor', ...home],
    ['demo'],
    [...create, ...cosigners, '--out', join(cluster.directory, 'new')],
  ];
  const words = new RegExp(`STORE_PLATFORM: .* this ${platform} machine .* runs on Linux with glibc`);
  await Promise.all(commands.map((args) => assertSays([...command, ...args], 2, words)));
  pass(`without a build of the lock, ${platform} gets a clear refusal`);
}

/** On musl the loader that Node names is missing. Here the interpreter of a script is. It spoils the archive. */
export async function checkForeignNode(archive) {
  const node = join(archive, 'node', 'node');
  rmSync(node);
  writeFileSync(node, '#!/nowhere/ld-linux.so\n', { mode: 0o755 });
  await assertSays([join(archive, 'bin', 'quorumsign'), 'version'], 2, /needs Linux with glibc/);
  pass("a platform where the archive's Node does not run gets a clear refusal");
}

/** @param {Cluster} cluster @param {string} work */
async function checkNfs(cluster, work) {
  if ((await execute(['sh', '-c', 'command -v cc'])).status !== 0) return skip('a home on NFS', 'no C compiler');
  const library = join(work, 'nfs.so');
  writeFileSync(join(work, 'nfs.c'), NFS);
  await must(['cc', '-shared', '-fPIC', '-o', library, join(work, 'nfs.c'), '-ldl']);
  const command = ['env', `LD_PRELOAD=${library}`, cluster.program];
  const home = ['--home', cluster.home('alpha')];
  await assertSays([...command, 'config', 'check', ...home], 0, /warning: .* is on NFS/);
  await assertSays([...command, 'doctor', ...home], 2, /ERROR +file system .* is on NFS/);
  cluster.programs.set('alpha', command);
  await cluster.startAll();
  match(cluster.log('alpha'), /is on NFS/);
  doesNotMatch(cluster.log('beta'), /is on NFS/);
  pass('a home on NFS starts, and start, config check and doctor name it');
}

// Runs a cluster from one file, through a real sshd and systemd on test hosts, beside a real chain.
//
// `node test/apply/apply.mjs` plays the stories `whole life`, `everyday` and `team`. The fourth is `operations`.
// `--only TEXT`: the story of this name, or the rows with this text after the move, and with an archive
// of the checkout in place of a real release. `--keep`: leaves the hosts' files and logs.
// `--old-systemd DIR`: one of the rented machines runs this unpacked systemd package of Debian 11.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { PLATFORM } from '../../deploy/release/system.mjs';
import { VERSION } from '../../packages/cli/dist/version.js';
import { install } from '../support/chain/nodes.mjs';
import { root } from '../support/cluster.mjs';
import { cacheFolder, fromDebian, installOnce, run } from '../support/programs.mjs';
import { buildRelease } from '../support/releases.mjs';
import { checkProgram, onEnd, skipAllIf, suite } from '../support/suite.mjs';
import { packTree } from './archives.mjs';
import { chooseRows, TITLES } from './rows.mjs';

const { flags } = suite({ parts: TITLES, flags: { keep: false, 'old-systemd': undefined } });
const only = flags.only.length === 0 ? undefined : flags.only;
/** When the story ends, so does every process that it has started. `unshare` ignores SIGTERM. */
const UNSHARE = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
const RELEASES = { '0.3.0': 'bd15f6e1', '0.4.0': '4adfa49a' };
const FOR_HOSTS = ['openssh-server', 'libwrap0', 'sudo', 'iptables', 'libip4tc2', 'libip6tc2', 'libxtables12'];
const FOR_RENTED = [
  ...['tcsh', 'swtpm', 'swtpm-libs', 'libtpms0', 'tpm2-tools'],
  ...['esys-3.0.2-0', 'sys1', 'mu0', 'rc0', 'tcti-swtpm0', 'tctildr0'].map((part) => `libtss2-${part}`),
];

await skipAllIf('all of it', await play());

/** @returns why it could not run; undefined if it ran */
async function play() {
  if (process.platform !== 'linux' || process.getuid() !== 0) return 'this needs Linux and root';
  if (spawnSync('unshare', [...UNSHARE, 'true']).status !== 0) return 'this needs the right to make namespaces';
  const mount = /^\S+ (\S+) cgroup2 rw/m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1];
  if (mount === undefined || !existsSync('/usr/lib/systemd/systemd'))
    return 'this needs systemd and cgroups of version 2';
  const programs = installOnce('sshd-iptables', (folder) => fromDebian(folder, ...FOR_HOSTS));
  const node = install('CometBFT 0.38.25');
  if (programs.folder === undefined || node.program === undefined) return programs.reason ?? node.reason;
  // Not in the temporary folder, whose file system may not take the layers of the hosts.
  const state = mkdtempSync(cacheFolder('apply-test-'));
  const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))[1];
  const cgroup = join(mount, own, `quorumsign-apply-${process.pid}`);
  mkdirSync(cgroup);
  onEnd(() => {
    spawnSync('find', [cgroup, '-depth', '-type', 'd', '-delete']);
    if (flags.keep) console.log(`kept: ${state}`);
    else rmSync(state, { recursive: true, force: true, maxRetries: 5 });
  });
  if (only === undefined) run(root, process.execPath, 'deploy/release/release.mjs', '--out', join(state, 'release'));
  const archive = only
    ? packTree(state, root, VERSION)
    : join(state, 'release', `quorumsign-${VERSION}-${PLATFORM}.tar.gz`);
  const stories = chooseRows(only);
  const isNamed = (text) =>
    Object.values(stories)
      .flat()
      .some(({ what }) => what.includes(text));
  const needed = Object.entries(RELEASES).filter(([version]) => isNamed(version));
  const given = {
    ...flags,
    only,
    extras: installOnce('tcsh-swtpm', (folder) => fromDebian(folder, ...FOR_RENTED)),
    archive,
    releases: Object.fromEntries(needed.map(([version, commit]) => [version, buildRelease(commit)])),
    horcrux: isNamed('Horcrux') ? install('Horcrux 3.3.2') : {},
    programs: programs.folder,
    cometbft: node.program,
  };
  for (const [at, story] of Object.keys(stories).entries()) {
    const places = { state: join(state, String(at)), cgroup: join(cgroup, String(at)) };
    for (const place of Object.values(places)) mkdirSync(place);
    const args = [join(import.meta.dirname, 'story.mjs'), JSON.stringify({ ...given, ...places, story })];
    await checkProgram(story, ['unshare', ...UNSHARE, process.execPath, ...args], { killSignal: 'SIGKILL' });
  }
  return undefined;
}

// Test hosts with Debian's sshd, sudo and systemd, each in namespaces of its own. They hang on a
// bridge that has no way out. The keys and the configuration of ssh are made for this run.

import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { untilWithin } from '../support/until.mjs';

/** Where the hosts reach the nodes. */
export const OWN_ADDRESS = '10.77.0.1';
export const HOST_ENV = { PATH: '/usr/sbin:/usr/bin' };
const PERMIT = ['auth', 'account', 'session'].map((kind) => `${kind} required pam_permit.so\n`).join('');
const ETC = {
  passwd: 'root:x:0:0::/root:/bin/bash\nsshd:x:100:100::/run/sshd:/bin/false\nadmin:x:1000:100::/:/bin/sh\n',
  shadow: 'root:*:20000::::::\nadmin:*:20000::::::\n',
  group: 'root:x:0:\nusers:x:100:\n',
  'login.defs': '',
  'pam.d/other': PERMIT,
  sudoers: 'Defaults !fqdn, secure_path=/usr/sbin:/usr/bin\nadmin ALL=(ALL) NOPASSWD: ALL\n',
  'ssh/sshd_config':
    'HostKey /etc/ssh/host\nAuthorizedKeysFile .ssh/authorized_keys /etc/ssh/operator.pub\nPasswordAuthentication no\n',
  'systemd/system/sysinit.target': '[Unit]\n',
  'systemd/system/multi-user.target': '[Unit]\nWants=ssh.service\nAllowIsolate=yes\n',
  'systemd/system/ssh.service': '[Service]\nRuntimeDirectory=sshd\nExecStart=/usr/sbin/sshd -D -e\n',
  // There is no journal.
  'systemd/system/service.d/log.conf': '[Service]\nStandardOutput=append:/var/log/%N.log\n',
};

export const fromHosts = (url) => url.replace('127.0.0.1', OWN_ADDRESS);
/** NaN if the process has none. */
export const childOf = (pid) => Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
const ip = (words) => execFileSync('ip', words.split(' '));
const makeKey = (file) => execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file]);

export const until = untilWithin(120_000, 250);

export class Hosts {
  /** By name: its address, and the id of its first process. */
  all = new Map();

  constructor({ state, programs, cgroup }) {
    this.state = state;
    this.programs = programs;
    this.cgroup = cgroup;
    this.sshConfig = join(state, 'ssh_config');
    ip('link set lo up');
    ip('link add fabric address 02:00:00:00:00:01 type bridge');
    ip(`addr add ${OWN_ADDRESS}/24 dev fabric`);
    ip('link set fabric up');
    makeKey(join(state, 'operator'));
    const keys = `IdentityFile ${state}/operator\nIdentitiesOnly yes\nIdentityAgent none\n`;
    writeFileSync(this.sshConfig, `${keys}UserKnownHostsFile ${state}/known_hosts\nStrictHostKeyChecking yes\n`);
  }

  /** A file of a host, outside its /usr. */
  path(name, file) {
    return join(this.state, name, 'root', file);
  }

  /** A file as a running host sees it, also below its /proc. The path is short enough for a socket. */
  seenInside(name, file) {
    return `/proc/${childOf(this.all.get(name).pid)}/root${file}`;
  }

  /** @returns its entry for cluster.yaml */
  async start(name) {
    const address = `10.77.0.${10 + this.all.size}`;
    const own = { 'machine-id': `${randomBytes(16).toString('hex')}\n`, hosts: `127.0.0.1 localhost ${name}\n` };
    for (const [file, text] of Object.entries({ ...ETC, ...own })) {
      mkdirSync(dirname(this.path(name, `etc/${file}`)), { recursive: true });
      writeFileSync(this.path(name, `etc/${file}`), text);
    }
    symlinkSync('/usr/lib/os-release', this.path(name, 'etc/os-release'));
    copyFileSync(join(this.state, 'operator.pub'), this.path(name, 'etc/ssh/operator.pub'));
    makeKey(this.path(name, 'etc/ssh/host'));
    appendFileSync(join(this.state, 'known_hosts'), `${address} ${readFileSync(this.path(name, 'etc/ssh/host.pub'))}`);
    appendFileSync(this.sshConfig, `Host ${name}\n  HostName ${address}\n`);
    mkdirSync(join(this.cgroup, name));
    const enter =
      'echo $$ >"$0/cgroup.procs" && exec unshare --mount --net --pid --ipc --uts --cgroup --fork --kill-child "$@"';
    const first = [join(import.meta.dirname, 'host.sh'), join(this.state, name), this.programs, name];
    const { pid } = spawn('sh', ['-c', enter, join(this.cgroup, name), ...first], { stdio: ['ignore', 2, 2] });
    this.all.set(name, { address, pid });
    await until(`the namespaces of ${name}`, () => childOf(pid) > 0);
    ip(`link add name to-${name} type veth peer name eth0 netns ${pid}`);
    ip(`link set dev to-${name} master fabric up`);
    const input = `link set lo up\naddr add ${address}/24 dev eth0\nlink set eth0 up\n`;
    execFileSync('nsenter', ['-t', String(pid), '--net', 'ip', '-batch', '-'], { input });
    await until(`sshd on ${name}`, () => spawnSync('ssh', ['-F', this.sshConfig, `root@${name}`, 'true']).status === 0);
    return { name, address: `${address}:7070`, ssh: `root@${name}` };
  }

  /** The arguments of nsenter that lead into a host without a login. */
  entrance(name) {
    return ['-t', String(childOf(this.all.get(name).pid)), '--mount', '--net', '--pid', '--ipc', '--uts'];
  }

  /** For what the test itself does on a host. */
  shell(name, line, input = undefined) {
    return execFileSync('ssh', ['-F', this.sshConfig, `root@${name}`, line], { input, encoding: 'utf8' }).trim();
  }

  /** As `shell`, while logins are counted, limited or cut. */
  inside(name, line) {
    const args = [...this.entrance(name), 'sh', '-c', line];
    return execFileSync('nsenter', args, { env: HOST_ENV, encoding: 'utf8' }).trim();
  }

  /** As its sshd has logged them. */
  logins(name) {
    return readFileSync(this.path(name, 'var/log/ssh.log'), 'utf8').split('Accepted publickey').length - 1;
  }

  /** The kernel of a hung host still accepts connections, and no process answers. */
  setHung(name, isHung) {
    writeFileSync(join(this.cgroup, name, 'cgroup.freeze'), isHung ? '1' : '0');
  }

  cutPower(name) {
    process.kill(this.all.get(name).pid, 'SIGKILL');
  }
}

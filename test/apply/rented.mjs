// Machines as people rent them (docs/install.md#the-machines). This cluster serves no node.

import { deepEqual, equal, match, notEqual, throws } from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from './hosts.mjs';
import { Operator } from './operator.mjs';

const FILE = ['-f', 'cluster.yaml'];
const APPLY = ['cluster', 'apply', '--yes'];
/** By where each keeps its passphrase. */
const NAMES = ['plain', 'store', 'sealed'];
const CREDENTIAL = '/etc/credstore.encrypted/quorumsign.passphrase';
const TPM = 'swtpm:host=127.0.0.1,port=2321';

export async function rented({ hosts, state, archive, extras, 'old-systemd': oldSystemd }) {
  if (extras.folder === undefined) return console.log(`!! SKIPPED the rented machines: ${extras.reason}`);
  const addToUsr = (name, folder, ...parts) => {
    const layer = join(state, name, 'upper');
    mkdirSync(layer, { recursive: true });
    for (const part of parts.map((each) => join(folder, each)).filter(existsSync))
      execFileSync('cp', ['-a', part, layer]);
  };
  if (oldSystemd !== undefined) addToUsr('plain', oldSystemd, 'bin', 'lib');
  for (const name of ['store', 'sealed']) addToUsr(name, extras.folder, 'bin', 'usr/bin', 'usr/lib');
  const cosigners = [];
  for (const name of NAMES) cosigners.push(await hosts.start(name));
  const operator = new Operator(join(state, 'rented desk'));
  Object.assign(cosigners[0], { ssh: 'admin@plain', sudo: true });
  cosigners[1].settings = { keys: { passphraseCommand: ['/usr/bin/fetch-secret'] } };
  const chains = [{ chainId: 'rented-1', key: 'generate', rpc: 'none' }];
  const file = { cluster: 'rented', threshold: 2, release: archive, sshConfig: hosts.sshConfig, cosigners, chains };
  writeFileSync(join(operator.desk, 'cluster.yaml'), JSON.stringify(file));
  const lab = {
    hosts,
    operator,
    on: (name, script) => hosts.shell(name, 'sh -e', script).replace('Welcome', ''),
    pid: (name) => lab.on(name, 'systemctl show -p MainPID quorumsign'),
    fails: async (args, words) => {
      const { code, all } = await operator.run(args);
      console.log(`$ quorumsign ${args.join(' ')}\n${all.slice(-900)}`.replace(/^(?=.)/gm, '    '));
      match(all, words);
      notEqual(code, 0);
    },
  };
  console.log(`plain runs ${lab.on('plain', '/proc/1/exe --version | head -1')}`);
  for (const part of [firstApply, wrongSecrets, lockedCredential, secureBoot, hungLogin, otherHostKey]) await part(lab);
}

async function firstApply({ hosts, operator, on, fails }) {
  on('plain', `rm /usr/bin/systemd-creds; sed -i 's/, secure_path=.*//' /etc/sudoers`);
  on('store', 'sed -i s,/bin/bash,/usr/bin/tcsh, /etc/passwd');
  on('sealed', 'echo "printf Welcome" >/root/.bashrc');
  await fails(APPLY, /REFUSED: store lacks "\/usr\/bin\/fetch-secret"/);
  for (const name of NAMES) deepEqual(readdirSync(hosts.path(name, 'opt')), []);
  // As with a real secret store, the command works only in the unit's environment.
  on(
    'store',
    `printf '#!/bin/sh\\ncat "$STORE"' >/usr/bin/fetch-secret; chmod 755 /usr/bin/fetch-secret; echo correct horse >/etc/store
    cd /etc/systemd/system; mkdir quorumsign.service.d
    printf '%s\\n' [Service] 'Environment=A=b \\' '  STORE=/etc/store' >quorumsign.service.d/store.conf`,
  );
  const logins = () => NAMES.map((name) => hosts.logins(name));
  const before = logins();
  match(await operator.apply(), /plain has no systemd-creds/);
  deepEqual(
    logins(),
    before.map((each) => each + 1),
    'one login for each machine',
  );
  equal(on('plain', 'stat -c %U:%a /etc/credstore/quorumsign.passphrase'), 'root:600');
  equal(existsSync(hosts.path('store', CREDENTIAL)), false);
  equal((await operator.run([...APPLY, '--renew-certificates'], /The plan/)).code, null);
  const open = () => execFileSync('ss', ['-Htn', 'state', 'established', 'dport', '22'], { encoding: 'utf8' });
  await until('no login to outlive a killed run', () => open() === '');
}

async function wrongSecrets({ operator, on, pid, fails }) {
  const before = pid('store');
  const set = (settings) => operator.edit(({ cosigners }) => Object.assign(cosigners[1].settings, settings));
  set({ keys: { passphraseCommand: ['/usr/bin/echo', 'another passphrase'] } });
  await fails(APPLY, /passphraseCommand was not changed.*KEY_FILE_LOCKED/s);
  set({ keys: undefined, signing: { deadline: '3s' } });
  on('store', 'echo wrong horse >/etc/store');
  await fails(APPLY, /it was not stopped.*KEY_FILE_LOCKED/s);
  equal(pid('store'), before);
  on('store', 'echo correct horse >/etc/store');
}

async function lockedCredential({ operator, on, pid, fails }) {
  on('sealed', 'rm /var/lib/systemd/credential.secret; systemd-creds setup 2>&1');
  await fails(['doctor', ...FILE, '--only', 'sealed'], /credential of sealed no longer opens/);
  await fails(['may-stop', 'sealed', ...FILE], /no longer opens/);
  const before = NAMES.map(pid);
  operator.edit((file) => Object.assign(file, { settings: { signing: { deadline: '3s' } } }));
  match(await operator.apply(), /NO LONGER OPENS/);
  for (const [at, name] of NAMES.entries()) notEqual(pid(name), before[at]);
  await operator.looks('may-stop', 'sealed', ...FILE);
}

/**
 * In a container, systemd uses no TPM by itself. So a wrapper gives it a simulated one. It also frees the
 * sessions of the last caller, as the kernel does for a real TPM.
 */
async function secureBoot({ operator, on, pid, fails }) {
  match(await operator.looks('cluster', 'plan'), /sealed has no TPM/);
  // In the machine's own /dev. No TPM answers there yet.
  on('sealed', 'touch /dev/tpmrm0');
  await fails(['doctor', ...FILE, '--only', 'sealed'], /does not use the TPM/);
  await fails(APPLY, /has a TPM, which systemd-creds cannot use/);
  on(
    'sealed',
    `mkdir /var/tpm; swtpm socket -d --tpm2 --tpmstate dir=/var/tpm --flags not-need-init,startup-clear \\
      --server type=tcp,port=2321 --ctrl type=tcp,port=2322 </dev/null >/dev/null 2>&1
    cd /usr/bin; mv systemd-creds real-creds
    printf '#!/bin/sh\\nfor kind in -t -l -s; do tpm2_flushcontext -T ${TPM} $kind </dev/null; done\\nexec real-creds --tpm2-device=${TPM} "$@"' >systemd-creds; chmod 755 systemd-creds`,
  );
  match(await operator.apply(), /seal its credential with its TPM/);
  match((await operator.run(['doctor', ...FILE, '--only', 'sealed'])).all, /sealed with the TPM/);
  on(
    'sealed',
    `systemd-creds encrypt --name=passphrase --with-key=host+tpm2 /run/credentials/quorumsign.service/passphrase /root/default 2>&1
    cp /root/default ${CREDENTIAL}`,
  );
  const opened = (file) => on('sealed', `systemd-creds decrypt --name=passphrase ${file} - 2>/dev/null`);
  const before = [opened(CREDENTIAL), pid('sealed')];
  match(await operator.apply(), /seal its credential anew/);
  on('sealed', `tpm2_pcrextend -T ${TPM} 7:sha256=${'1'.repeat(64)}`);
  throws(() => opened('/root/default'));
  deepEqual([opened(CREDENTIAL), pid('sealed')], before);
}

async function hungLogin({ hosts, operator }) {
  writeFileSync(hosts.path('sealed', 'root/.bashrc'), 'sleep 200');
  const startMs = performance.now();
  match(await operator.looks('pause', 'rented-1', ...FILE), /sealed was not waited for.*is paused/s);
  console.log(`    With its backups, that took ${Math.round((performance.now() - startMs) / 1000)} s`);
  writeFileSync(hosts.path('sealed', 'root/.bashrc'), '');
}

async function otherHostKey({ on, fails }) {
  // sshd reads its key for each connection.
  on('sealed', 'cd /etc/ssh; rm host host.pub; ssh-keygen -q -t ed25519 -N "" -f host');
  await fails(['cluster', 'plan'], /REFUSED: sealed: Its ssh host key has CHANGED/);
}

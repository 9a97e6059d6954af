// docs/members.md#someone-leaves, and a lost passphrase. The leaver has had root on every machine.

import { deepEqual, equal, match, notEqual, rejects } from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { listDiskShares, readBackupKey, readHomeKey, readKeyText, unsealFile } from '@quorumsign/home/keystore';
import { parse } from 'yaml';
import { Operator } from './operator.mjs';

const HOME = 'var/lib/quorumsign';
const CREDENTIAL = '/etc/credstore.encrypted/quorumsign.passphrase';
const NEW_PASSPHRASE = 'the passphrase after the leaver';

const filesIn = (directory, end) =>
  readdirSync(directory).flatMap((name) => (name.endsWith(end) ? join(directory, name) : []));

/** A cosigner greets a caller with the settings of HTTP/2, but only after it has accepted the certificate. */
function isAccepted(address, tls) {
  const [host, port] = address.split(':');
  const [cert, key] = ['cert.pem', 'key.pem'].map((file) => readFileSync(join(tls, file)));
  const socket = connect({ host, port: Number(port), cert, key, ALPNProtocols: ['h2'], rejectUnauthorized: false });
  return new Promise((resolve) => {
    socket.on('data', () => resolve(true)).on('error', () => {});
    socket.on('close', () => resolve(false));
  }).finally(() => socket.destroy());
}

export async function leaver({ hosts, operator, state }) {
  const { cosigners, cluster } = parse(readFileSync(join(operator.desk, 'cluster.yaml'), 'utf8'));
  const names = cosigners.map(({ name }) => name);
  const mallory = new Operator(join(state, 'leaver'));
  cpSync(operator.desk, mallory.desk, { recursive: true });
  const oldPassphrase = readFileSync(`${operator.desk}.pass`, 'utf8').trim();
  const [sshKey, sshConfig] = [join(state, 'leaver-key'), join(state, 'leaver-ssh')];
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', sshKey]);
  writeFileSync(
    sshConfig,
    readFileSync(hosts.sshConfig, 'utf8').replace(/^IdentityFile .*/m, `IdentityFile ${sshKey}`),
  );
  const login = (name, line) =>
    spawnSync('ssh', ['-F', sshConfig, '-o', 'BatchMode=yes', `root@${name}`, line], { encoding: 'utf8' });

  const keys = [];
  for (const file of filesIn(join(mallory.desk, 'offline'), '.key'))
    keys.push(await readBackupKey(file, async () => oldPassphrase));
  const passphrases = new Map();
  for (const name of names) {
    const authorized = hosts.path(name, 'etc/ssh/operator.pub');
    const before = readFileSync(authorized);
    appendFileSync(authorized, readFileSync(`${sshKey}.pub`));
    const passphrase = login(name, `systemd-creds decrypt --name=passphrase ${CREDENTIAL} -`).stdout.trim();
    passphrases.set(name, passphrase);
    for (const part of ['shares', 'tls'])
      cpSync(hosts.path(name, `${HOME}/${part}`), join(mallory.desk, name, part), { recursive: true });
    keys.push(await readHomeKey({ directory: hosts.path(name, `${HOME}/shares`), passphrase }));
    writeFileSync(authorized, before);
    equal(login(name, 'true').status, 255);
  }

  const secretFiles = async () => [
    ...filesIn(join(operator.desk, 'backups'), '.tar.age'),
    ...(await Promise.all(names.map((name) => listDiskShares(hosts.path(name, `${HOME}/shares`)))))
      .flat()
      .map(({ file }) => file),
  ];
  const openedOf = async (files) => {
    const opened = new Set();
    for (const file of files)
      for (const { identity } of keys)
        if (
          (await unsealFile(file, readFileSync(file), { identity, passphrase: async () => undefined })).kind ===
          'opened'
        )
          opened.add(file);
    return [...opened];
  };
  const stolenTls = join(mallory.desk, names[2], 'tls');
  deepEqual(await openedOf(await secretFiles()), await secretFiles());
  equal(await isAccepted(cosigners[0].address, stolenTls), true);
  match((await operator.run(['cluster', 'replace-secrets', '--yes'])).all, /it is the old one/);

  writeFileSync(`${operator.desk}.pass`, `${NEW_PASSPHRASE}\n`);
  const said = await operator.types('cluster', 'replace-secrets', '--yes', '--reason', 'mallory leaves');
  match(said, /may still hold.*ssh logins.*NEW CONSENSUS KEY/s);

  const made = await secretFiles();
  equal(made.length, 2 * names.length);
  deepEqual(await openedOf(made), []);
  for (const file of [...filesIn(join(operator.desk, 'offline'), '.key'), join(operator.desk, 'offline/ca/ca-key.pem')])
    await rejects(readKeyText(file, oldPassphrase), /not the offline passphrase/);
  for (const { name, address } of cosigners) {
    const directory = hosts.path(name, `${HOME}/shares`);
    await rejects(readHomeKey({ directory, passphrase: passphrases.get(name) }), /wrong passphrase/);
    equal(hosts.shell(name, 'ls /etc/credstore.encrypted'), 'quorumsign.passphrase');
    equal(await isAccepted(address, stolenTls), false);
  }
  // The copy logs in with the operator's ssh key, as a colleague's would.
  const stale = await mallory.run(['cluster', 'plan']);
  notEqual(stale.code, 0);
  match(stale.all, new RegExp(`secrets were replaced.*${cluster}.ca.pem. Get the newest`));
  match(await operator.looks('history', '--acts'), /cluster replace-secrets.*mallory leaves/s);

  const { name: lost } = cosigners.find(({ sudo }) => sudo);
  hosts.shell(lost, `systemctl stop quorumsign && echo damaged >${CREDENTIAL}`);
  match(await operator.looks('cluster', 'apply', '--yes'), /passphrase is LOST.*start the service/s);
  await operator.looks('recover', '--rehearse');
}

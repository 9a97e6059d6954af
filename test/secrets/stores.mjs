// The secret stores of docs/backups.md#secret-stores, on loopback. `open` starts one, and returns
// the environment of the operator and of the cosigner, and a way to take the store away and back.

import { equal } from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts } from '../support/cluster.mjs';
import { onEnd } from '../support/suite.mjs';
import { until } from '../support/until.mjs';

const COMMAND_MS_MAX = 120_000;

export const run = (program, args, options) =>
  promisify(execFile)(program, args, { timeout: COMMAND_MS_MAX, ...options });

/** Starts a server, and waits until `isUp` holds for what it has printed. */
async function serve(lab, program, args, env, isUp) {
  const child = spawn(program, args, { env: { ...lab.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
  onEnd(() => child.kill('SIGKILL'));
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes) => (said += bytes));
  await until(`${program} to start`, () => child.exitCode !== null || isUp(said), COMMAND_MS_MAX);
  equal(child.exitCode, null, `${program} did not start: ${said}`);
  return { child, said };
}

async function vault(lab) {
  const [port] = await freePorts(1);
  const service = { VAULT_ADDR: `http://127.0.0.1:${port}` };
  const operator = { ...service, VAULT_TOKEN: 'only-for-this-test' };
  const flags = ['-dev', '-dev-no-store-token', `-dev-root-token-id=${operator.VAULT_TOKEN}`];
  const args = ['server', ...flags, `-dev-listen-address=127.0.0.1:${port}`];
  const { said } = await serve(lab, 'vault', args, {}, (text) => text.includes('Root Token:'));
  const ask = (...words) => run('vault', ['operator', ...words], { env: { ...lab.env, ...operator } });
  // A development server forgets everything when it ends. So it is sealed, as after a restart.
  return { service, operator, away: () => ask('seal'), back: () => ask('unseal', /Unseal Key: (\S+)/.exec(said)[1]) };
}

async function softHsm(lab) {
  const tokens = join(lab.folder, 'tokens');
  const service = { SOFTHSM2_CONF: join(lab.folder, 'softhsm2.conf'), PIN: 'pin-of-this-test' };
  mkdirSync(tokens);
  writeFileSync(service.SOFTHSM2_CONF, `directories.tokendir = ${tokens}\n`);
  const token = ['--init-token', '--free', '--label', 'alpha', '--pin', service.PIN, '--so-pin', 'another-pin'];
  await run('softhsm2-util', token, { env: { ...lab.env, ...service } });
  return {
    service,
    away: () => renameSync(tokens, `${tokens}.away`),
    back: () => renameSync(`${tokens}.away`, tokens),
  };
}

async function tpm(lab) {
  const socket = join(lab.folder, 'tpm');
  const service = { TPM2TOOLS_TCTI: `swtpm:path=${socket}` };
  const ends = ['--server', `type=unixio,path=${socket}`, '--ctrl', `type=unixio,path=${socket}.ctrl`];
  const args = [
    'socket',
    '--tpm2',
    '--tpmstate',
    `dir=${lab.folder}`,
    ...ends,
    '--flags',
    'not-need-init,startup-clear',
  ];
  const answers = () =>
    run('tpm2_getrandom', ['--hex', '1'], { env: { ...lab.env, ...service } }).then(Boolean, () => false);
  let child;
  const back = async () => ({ child } = await serve(lab, 'swtpm', args, {}, answers));
  await back();
  return { service, away: () => Promise.all([once(child, 'exit'), child.kill('SIGKILL')]), back };
}

async function kms(lab) {
  const [port, front] = await freePorts(2);
  const service = {
    AWS_ENDPOINT_URL: `http://127.0.0.1:${front}`,
    AWS_ACCESS_KEY_ID: 'dummy',
    AWS_SECRET_ACCESS_KEY: 'dummy',
    AWS_DEFAULT_REGION: 'us-east-1',
    AWS_MAX_ATTEMPTS: '1',
  };
  // An older client ignores AWS_ENDPOINT_URL, and would ask Amazon.
  const { stdout, stderr } = await run('aws', ['--version'], { env: lab.env });
  const [major, minor] = /aws-cli\/(\d+)\.(\d+)/
    .exec(stdout + stderr)
    .slice(1)
    .map(Number);
  if (minor < ({ 1: 29, 2: 13 }[major] ?? 0)) return { skipped: 'aws is older than 1.29 or 2.13' };
  await serve(lab, 'moto_server', ['-H', '127.0.0.1', '-p', `${port}`], service, (said) => said.includes('Running on'));
  // moto forgets its keys when it ends. So only the way to it is taken away.
  const relay = createServer((client) => {
    const server = connect(port, '127.0.0.1');
    for (const each of [client, server]) each.on('error', () => [client.destroy(), server.destroy()]);
    client.pipe(server).pipe(client);
  }).unref();
  const back = () => once(relay.listen(front, '127.0.0.1'), 'listening');
  await back();
  return { service, away: () => relay.close(), back };
}

/** By their headings in the page. */
export const STORES = {
  Vault: { programs: ['vault'], open: vault },
  'PKCS#11': {
    programs: ['softhsm2-util', 'pkcs11-tool', 'openssl', '/usr/lib/softhsm/libsofthsm2.so'],
    open: softHsm,
  },
  'A TPM': { programs: ['swtpm', 'tpm2_unseal'], open: tpm },
  'AWS KMS': { programs: ['moto_server', 'aws'], open: kms },
};

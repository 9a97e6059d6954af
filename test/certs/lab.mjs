// A folder for certificates made by our command and by OpenSSL. A command is written as it is typed, in one string or
// in several. It is split at spaces, so it names files from that folder.

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { program } from '../support/cluster.mjs';
import { check, temporaryDirectory } from '../support/suite.mjs';

const COMMAND_MS_MAX = 60_000;

/** What follows `-newkey`. */
export const KEYS = {
  'RSA-2048': 'rsa:2048',
  'RSA-4096': 'rsa:4096',
  'P-256': 'ec -pkeyopt ec_paramgen_curve:P-256',
  'P-384': 'ec -pkeyopt ec_paramgen_curve:P-384',
  'P-521': 'ec -pkeyopt ec_paramgen_curve:P-521',
  Ed25519: 'ed25519',
};
const request = (name, kind) => `req -nodes -newkey ${KEYS[kind]} -keyout ${name}-key.pem -subj /CN=${name}`;

export class Lab {
  directory = temporaryDirectory('certs');
  environment = { ...process.env, PATH: [this.path('bin'), process.env.PATH].join(delimiter), HOME: this.directory };

  constructor() {
    mkdirSync(this.path('bin'));
    // An operator types `quorumsign`. So the commands of the documents must find it in the path.
    symlinkSync(program, this.path('bin', 'quorumsign'));
  }

  path(...parts) {
    return join(this.directory, ...parts);
  }

  write(name, text) {
    writeFileSync(this.path(name), text, { mode: 0o600 });
    return this.path(name);
  }

  read(name) {
    return readFileSync(this.path(name), 'utf8');
  }

  /** @param {string} command @param options - of `spawnSync` @returns the exit code, and all that it printed */
  run(command, options = {}) {
    const [name, ...args] = command.trim().split(/\s+/);
    const place = { cwd: this.directory, env: this.environment };
    const done = spawnSync(name, args, { ...place, encoding: 'utf8', timeout: COMMAND_MS_MAX, ...options });
    if (done.error !== undefined) throw done.error;
    // This process sees no Ctrl-C while it runs one command after the other.
    if (done.signal !== null) throw new Error(`${name} was ended by ${done.signal}`);
    return { code: done.status, text: done.stdout + done.stderr };
  }

  /** Checks the exit code of a command, and what it prints. */
  check(title, command, { code = 0, says = /^/ } = {}) {
    const found = this.run(command);
    check(title, found.code === code && says.test(found.text), `${command}\nended with ${found.code}: ${found.text}`);
  }

  /** Runs a command that must succeed, because the checks need its result. */
  must(...command) {
    const { code, text } = this.run(command.join(' '));
    if (code !== 0) throw new Error(`${command.join(' ')} ended with ${code}: ${text}`);
    return text;
  }

  openssl(...args) {
    return this.must('openssl', ...args);
  }

  /** OpenSSL makes NAME.pem and NAME-key.pem. `more`: further flags. */
  selfSigned(name, kind, more = '') {
    this.openssl(request(name, kind), `-x509 -days 30 -out ${name}.pem`, more);
  }

  /** The same, signed by `ca`. @param {string[]} extensions */
  issue(name, ca, extensions, { kind = 'RSA-2048', days = 20, more = '' } = {}) {
    this.openssl(request(name, kind), `-out ${name}.csr`);
    this.write(`${name}.ext`, `${extensions.join('\n')}\n`);
    const issuer = `-CA ${ca}.pem -CAkey ${ca}-key.pem -CAcreateserial -days ${days}`;
    this.openssl(`x509 -req -in ${name}.csr -extfile ${name}.ext -out ${name}.pem`, issuer, more);
  }

  /** Makes home/alpha, with mutual TLS. It is never started. */
  createHome(server, clientCa) {
    this.must(
      'quorumsign cluster create --chain-id c --threshold 2 --plaintext-shares --out home',
      '--cosigner alpha=10.0.1.5:7070 --cosigner beta=10.0.2.5:7070 --cosigner gamma=10.0.3.5:7070',
      '--listen grpc://0.0.0.0:26658 --tls mutual',
      `--tls-certificate ${server}.pem --tls-key ${server}-key.pem --tls-client-ca ${clientCa}.pem`,
    );
  }
}

export function isInstalled(name, ...args) {
  return spawnSync(name, args).status === 0;
}

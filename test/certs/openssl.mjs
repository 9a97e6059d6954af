// Checks certificates for nodes and signers in both directions, with the openssl command line.
// OpenSSL must verify ours, and so must Go if it is installed. `certs check` must accept those of
// OpenSSL, or refuse them for the right reason. The commands of the documents must work as written.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { skipAllIf, suite } from '../support/suite.mjs';
import { documents } from './documents.mjs';
import { isInstalled, Lab, root } from './lab.mjs';
import { ours } from './ours.mjs';
import { theirs } from './theirs.mjs';

suite({ parts: ['certificates against OpenSSL'] });
if (!existsSync(join(root, 'packages', 'cli', 'dist', 'bin.js')))
  throw new Error('not built yet: run npm run build first');
await skipAllIf(
  'the certificates of OpenSSL',
  isInstalled('openssl', 'version') ? undefined : 'no openssl on this machine',
);
const lab = new Lab();
home(lab);
await ours(lab);
await theirs(lab);
documents(lab);

/** Makes a home with mutual TLS and a certificate of our own. The checks replace its clientCa. */
function home(lab) {
  const run = (...args) => {
    const { code, text } = lab.quorumsign(...args);
    if (code !== 0) throw new Error(text);
  };
  const names = ['--san', 'signer.example', '--san', '127.0.0.1', '--san', '::1'];
  run('certs', 'node-ca', '--out', 'home-ca');
  run('certs', 'issue', '--for', 'signer', '--ca', 'home-ca', ...names, '--out', 'home-pki');
  const cosigners = ['alpha=10.0.1.5', 'beta=10.0.2.5', 'gamma=10.0.3.5'].flatMap((each) => [
    '--cosigner',
    `${each}:7070`,
  ]);
  const files = [
    '--tls-certificate',
    'home-pki/signer.pem',
    '--tls-key',
    'home-pki/signer-key.pem',
    '--tls-client-ca',
    'home-ca/ca.pem',
  ];
  run(
    'cluster',
    'create',
    '--chain-id',
    'c',
    '--threshold',
    '2',
    ...cosigners,
    '--plaintext-shares',
    '--listen',
    'grpc://0.0.0.0:26658',
    '--tls',
    'mutual',
    ...files,
    '--out',
    'home',
  );
}

// Certificates for a node and its signer, made by OpenSSL or by `quorumsign certs`: one authority,
// one certificate for each side.

import { Lab } from '../certs/lab.mjs';

const SIGNER_NAME = 'IP:127.0.0.1';
const NODE_NAME = 'DNS:sentry-0';

/**
 * Made with the openssl command line. `foreign`: a node's certificate from an authority that the
 * signer does not know.
 */
export function byOpenssl() {
  const lab = new Lab();
  for (const name of ['ca', 'other-ca']) lab.selfSigned(name, 'P-256');
  return files(lab, {
    signer: issue(lab, 'signer', 'ca', SIGNER_NAME, 'serverAuth'),
    node: issue(lab, 'node', 'ca', NODE_NAME, 'clientAuth'),
    foreign: issue(lab, 'foreign', 'other-ca', NODE_NAME, 'clientAuth'),
  });
}

function issue(lab, name, authority, subjectAltName, usage) {
  const extensions = [
    `subjectAltName=${subjectAltName}`,
    `extendedKeyUsage=${usage}`,
    'basicConstraints=critical,CA:FALSE',
  ];
  lab.issue(name, authority, extensions, { kind: 'P-256' });
  return pair(lab, name);
}

/** Made with `quorumsign certs`, as an operator would do it. */
export function byQuorumsign() {
  const lab = new Lab();
  lab.must('quorumsign', 'certs', 'node-ca', '--out', '.');
  for (const [side, name] of [
    ['signer', SIGNER_NAME],
    ['node', NODE_NAME],
  ]) {
    lab.must('quorumsign', 'certs', 'issue', '--for', side, '--ca', '.', '--san', name, '--out', '.');
  }
  return files(lab, { signer: pair(lab, 'signer'), node: pair(lab, 'node') });
}

function pair(lab, name) {
  return { certificate: lab.path(`${name}.pem`), key: lab.path(`${name}-key.pem`) };
}

function files(lab, sides) {
  return { ca: lab.path('ca.pem'), ...sides };
}

// OpenSSL judges certificates made by `quorumsign certs`, with its verifier and in a TLS 1.3
// handshake. If Go is installed, it judges them too.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freePorts } from '../support/cluster.mjs';
import { check, skip } from '../support/suite.mjs';
import { isInstalled } from './lab.mjs';

const HANDSHAKE_MS_MAX = 10_000;
const ACCEPTED_HOSTS = ['signer.example', 'SIGNER.example', '127.0.0.1', '::1', '[::1]'];
const REFUSED_HOSTS = ['other.example', '127.0.0.2', 'localhost'];

/** @param {import('./lab.mjs').Lab} lab */
export async function ours(lab) {
  lab.must('quorumsign certs node-ca --out ca');
  lab.must('quorumsign certs node-ca --out other --name other');
  lab.must('quorumsign certs issue --for signer --ca ca --san signer.example --san 127.0.0.1 --san ::1 --out .');
  lab.must('quorumsign certs issue --for node --ca ca --san sentry-0 --san URI:spiffe://example/s0 --out .');

  const verify = 'openssl verify -x509_strict -CAfile';
  const [server, client] = ['sslserver', 'sslclient'].map((purpose) => `${verify} ca/ca.pem -purpose ${purpose}`);
  lab.check('the authority verifies itself', `${verify} ca/ca.pem ca/ca.pem`);
  lab.check('the signer is a server, by name', `${server} -verify_hostname signer.example signer.pem`);
  lab.check('the signer is a server, by IPv4 address', `${server} -verify_ip 127.0.0.1 signer.pem`);
  lab.check('the signer is a server, by IPv6 address', `${server} -verify_ip ::1 signer.pem`);
  lab.check('the signer is not another host', `${server} -verify_hostname other.example signer.pem`, { code: 2 });
  lab.check('the signer is no client', `${client} signer.pem`, { code: 2 });
  lab.check('the node is a client', `${client} node.pem`);
  lab.check('the node is no server', `${server} node.pem`, { code: 2 });
  lab.check('another authority does not know the node', `${verify} other/ca.pem node.pem`, { code: 2 });
  for (const key of ['ca/ca-key.pem', 'signer-key.pem', 'node-key.pem'])
    lab.check(`${key} is a whole key`, `openssl pkey -in ${key} -noout -check`);

  lab.selfSigned('stranger', 'RSA-2048', '-addext subjectAltName=DNS:sentry-0');
  await handshake(lab, 'a node of the authority gets through mutual TLS 1.3', 'node', true);
  await handshake(lab, 'a stranger does not', 'stranger', false);
  judgedByGo(lab);
}

/** `s_server` uses the signer's files, and `s_client` those of the node. Each checks the certificate of the other. */
async function handshake(lab, title, node, expected) {
  const [port] = await freePorts(1);
  const as = (name) => `-cert ${name}.pem -key ${name}-key.pem -CAfile ca/ca.pem -verify_return_error -tls1_3`;
  const args = `s_server -accept 127.0.0.1:${port} ${as('signer')} -Verify 4 -naccept 1 -www`.split(' ');
  using server = spawn('openssl', args, { cwd: lab.directory, timeout: HANDSHAKE_MS_MAX });
  const accepts = Promise.withResolvers();
  server.stdout.on('data', (data) => String(data).includes('ACCEPT') && accepts.resolve());
  await Promise.race([accepts.promise, once(server, 'exit')]);
  // Without `-ign_eof` the client ends with its input, before the answer comes.
  const client = `openssl s_client -connect 127.0.0.1:${port} ${as(node)} -verify_ip 127.0.0.1 -ign_eof`;
  const { text } = lab.run(client, { input: 'GET / HTTP/1.0\r\n\r\n' });
  const isAnswered = ['HTTP/1.0 200', 'Verification: OK', 'TLSv1.3'].every((words) => text.includes(words));
  check(title, isAnswered === expected, text.slice(-600));
}

function judgedByGo(lab) {
  if (!isInstalled('go', 'version')) return skip('the verdict of Go, in which nodes are written', 'no go here');
  execFileSync('go', ['build', '-o', lab.path('judge'), '.'], { cwd: join(import.meta.dirname, 'go') });
  lab.createHome('signer', 'ca/ca');
  for (const host of [...ACCEPTED_HOSTS, ...REFUSED_HOSTS])
    for (const ca of ['ca/ca.pem', 'other/ca.pem']) {
      const isGood = ca === 'ca/ca.pem' && ACCEPTED_HOSTS.includes(host);
      const title = `${host} with ${ca}: ${isGood ? 'accepted' : 'refused'}`;
      lab.check(`${title} by Go`, `./judge server ${ca} signer.pem ${host}`, { code: isGood ? 0 : 1 });
      const ask = `quorumsign certs check --host ${host} --root-ca ${ca} --home home/alpha`;
      lab.check(`${title} by certs check`, ask, { code: isGood ? 0 : 2 });
    }
  lab.check("Go reads the node's pair", './judge pair node.pem node-key.pem');
}

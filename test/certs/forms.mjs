// Tests the formats in which tools write certificates and keys, and keys with a passphrase.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { check, skip } from '../support/suite.mjs';
import { isInstalled } from './lab.mjs';
import { CERTS_CHECK, CLIENT, homeOfTheirs } from './theirs.mjs';

const PROMPT_MS_MAX = 15_000;
const PASSPHRASE = 'correct horse';
const PROTECTIONS = {
  pkcs1: 'rsa -aes256 -traditional',
  des3: 'rsa -des3 -traditional',
  pkcs8: 'pkcs8 -topk8 -v2 aes-256-cbc',
};

/** @param {import('./lab.mjs').Lab} lab */
export async function forms(lab) {
  homeOfTheirs(lab);
  lab.issue('rsa', 'rsa-ca', CLIENT);
  lab.issue('ec', 'rsa-ca', CLIENT, { kind: 'P-256' });
  lab.openssl('x509 -in rsa.pem -text -out with-text.pem');
  lab.openssl('rsa -in rsa-key.pem -traditional -out pkcs1.pem');
  lab.openssl('ec -in ec-key.pem -out sec1.pem');
  check('the key is in PKCS #1', lab.read('pkcs1.pem').includes('RSA PRIVATE KEY'));
  check('the key is in SEC 1', lab.read('sec1.pem').includes('EC PRIVATE KEY'));
  lab.write('sec1-params.pem', lab.openssl('ecparam -name prime256v1') + lab.read('sec1.pem'));
  for (const file of ['with-text.pem', 'pkcs1.pem']) lab.write(`crlf-${file}`, lab.read(file).replaceAll('\n', '\r\n'));
  lab.check('text before the block is accepted', `${CERTS_CHECK} with-text.pem --key rsa-key.pem`);
  lab.check('Windows line ends are accepted', `${CERTS_CHECK} crlf-with-text.pem --key crlf-pkcs1.pem`);
  lab.check('a key in PKCS #1 is accepted', `${CERTS_CHECK} rsa.pem --key pkcs1.pem`);
  lab.check('a key in SEC 1 is accepted', `${CERTS_CHECK} ec.pem --key sec1.pem`);
  lab.check('a key behind its parameters is accepted', `${CERTS_CHECK} ec.pem --key sec1-params.pem`);

  lab.write('passphrase', `${PASSPHRASE}\n`);
  for (const [name, protect] of Object.entries(PROTECTIONS)) {
    const file = `protected-${name}.pem`;
    lab.openssl(protect, `-in rsa-key.pem -passout file:passphrase -out ${file}`);
    const show = `quorumsign certs show rsa.pem ${file}`;
    lab.check(`${file} is recognised`, show, { says: /under a passphrase; give --passphrase-file/ });
    lab.check(`${file} opens, and fits`, `${show} --passphrase-file passphrase`, { says: RegExp(`that of ${file}`) });
  }
  await askedAtATerminal(lab, 'protected-pkcs1.pem');
}

/** `script` gives the command a terminal. */
async function askedAtATerminal(lab, key) {
  if (process.platform !== 'linux' || !isInstalled('script', '--version'))
    return skip('the prompt at a terminal', 'no util-linux script on this machine');
  const options = { cwd: lab.directory, env: lab.environment, timeout: PROMPT_MS_MAX, killSignal: 'SIGKILL' };
  const child = spawn('script', ['-qec', `quorumsign certs show rsa.pem ${key}`, '/dev/null'], options);
  let text = '';
  const isAsked = () => text.includes(`Passphrase of ${key}: `);
  child.stdout.on('data', (data) => {
    const wasAsked = isAsked();
    text += data;
    if (isAsked() && !wasAsked) child.stdin.write(`${PASSPHRASE}\r`);
  });
  const [code] = await once(child, 'close');
  check('a terminal is asked, and the key opens', code === 0 && isAsked() && text.includes(`that of ${key}`), text);
  check('it shows nothing of the answer', !text.includes(PASSPHRASE), text);
}

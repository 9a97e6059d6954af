// `certs check` judges certificates that OpenSSL made with every common key and extension. Its verdict is compared
// with that of `openssl verify`.

import { KEYS } from './lab.mjs';

export const CLIENT = ['extendedKeyUsage=clientAuth', 'subjectAltName=DNS:sentry-0,IP:10.0.1.9'];
export const CERTS_CHECK = 'quorumsign certs check --home home/alpha';
const AUTHORITY = '-addext keyUsage=critical,keyCertSign,cRLSign';
const VERIFY = 'openssl verify -purpose sslclient -CAfile home/alpha/tls/node-ca.pem';

/** Makes `rsa-ca`, and a home that trusts it. `cluster create` must take OpenSSL's files for our server. */
export function homeOfTheirs(lab) {
  lab.selfSigned('rsa-ca', 'RSA-2048', AUTHORITY);
  lab.issue('server', 'rsa-ca', ['extendedKeyUsage=serverAuth', 'subjectAltName=IP:10.0.1.5']);
  lab.createHome('server', 'rsa-ca');
}

/** @param {import('./lab.mjs').Lab} lab */
export function theirs(lab) {
  homeOfTheirs(lab);
  lab.check('config check finds the home good', 'quorumsign config check --home home/alpha');
  lab.check('a node that dials 10.0.1.5 accepts our server', `${CERTS_CHECK} --host 10.0.1.5`);
  lab.check('a node that dials 10.0.2.5 does not', `${CERTS_CHECK} --host 10.0.2.5`, { code: 2, says: /NODE_HOST/ });
  lab.selfSigned('ec-ca', 'P-384', AUTHORITY);
  refusals(lab);
  intermediate(lab);
  for (const ca of ['rsa-ca', 'ec-ca']) {
    lab.write('home/alpha/tls/node-ca.pem', lab.read(`${ca}.pem`));
    for (const kind of Object.keys(KEYS)) {
      lab.issue('node', ca, CLIENT, { kind });
      lab.check(`a node with ${kind} of ${ca} is accepted`, `${CERTS_CHECK} node.pem --key node-key.pem`);
      lab.check('  and by OpenSSL', `${VERIFY} node.pem`);
    }
  }
}

/** Judges the node's certificate that was issued last. */
function refused(lab, title, reason, { opensslAccepts = false } = {}) {
  lab.check(`${title} is refused`, `${CERTS_CHECK} node.pem --key node-key.pem`, { code: 2, says: reason });
  const verdict = opensslAccepts ? '  but not by OpenSSL' : '  and by OpenSSL';
  lab.check(verdict, `${VERIFY} node.pem`, { code: opensslAccepts ? 0 : 2 });
}

function refusals(lab) {
  const issue = (...extensions) => lab.issue('node', 'rsa-ca', extensions);
  lab.issue('node', 'ec-ca', CLIENT);
  refused(lab, 'a node of another authority', /NODE_CHAIN: .*issued by "CN=ec-ca"/);
  issue('extendedKeyUsage=serverAuth', 'subjectAltName=DNS:a');
  refused(lab, 'a certificate for servers', /NODE_USAGE/);
  issue('extendedKeyUsage=anyExtendedKeyUsage', 'subjectAltName=DNS:a');
  refused(lab, 'a certificate for "any usage"', /NODE_USAGE/);
  issue('keyUsage=keyEncipherment', ...CLIENT);
  refused(lab, 'a key usage that cannot sign', /NODE_USAGE/);
  issue('1.2.3.4=critical,ASN1:NULL', ...CLIENT);
  refused(lab, 'a critical extension of somebody', /NODE_WEAK: .*critical/);

  // OpenSSL's verifier accepts SHA-1 below security level 1. In TLS, at the usual level, it does not.
  lab.issue('node', 'rsa-ca', CLIENT, { more: '-sha1' });
  refused(lab, 'a signature with SHA-1', /NODE_WEAK: .*SHA-256/, { opensslAccepts: true });

  // Only `openssl ca` can set both the start and the end. It signs the last request again.
  const settings = 'database=index.txt\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=p';
  lab.write('ca.cnf', `[ca]\ndefault_ca=d\n[d]\n${settings}\n[p]\ncommonName=supplied\n`);
  lab.write('index.txt', '');
  lab.openssl(
    'ca -batch -config ca.cnf -cert rsa-ca.pem -keyfile rsa-ca-key.pem -in node.csr -extfile node.ext',
    '-startdate 20200101000000Z -enddate 20210101000000Z -notext -out node.pem',
  );
  refused(lab, 'a certificate that has ended', /NODE_EXPIRED: .*expired at 2021-01-01/);

  // Without --domain, certstrap makes a certificate for servers and clients with nothing but a common name.
  const usage = 'keyUsage=critical,digitalSignature,keyEncipherment,dataEncipherment,keyAgreement';
  issue(usage, 'extendedKeyUsage=serverAuth,clientAuth');
  const ignored = /only the common name "node", which Go \(since 1\.15\) and this signer ignore/;
  refused(lab, 'certstrap without --domain', ignored, { opensslAccepts: true });
  lab.check('certs show notes it', 'quorumsign certs show node.pem', { says: /NOTE .*common name only/ });
}

function intermediate(lab) {
  lab.issue('middle', 'rsa-ca', ['basicConstraints=critical,CA:TRUE', 'keyUsage=critical,keyCertSign']);
  lab.issue('node', 'middle', CLIENT);
  refused(lab, 'a node whose intermediate is missing', /an intermediate is missing/);
  lab.write('chain.pem', lab.read('node.pem') + lab.read('middle.pem'));
  lab.check('a node through an intermediate is accepted', `${CERTS_CHECK} chain.pem --key node-key.pem`);
  lab.check('  and by OpenSSL', `${VERIFY} -untrusted middle.pem node.pem`);
  const show = 'quorumsign certs show chain.pem rsa-ca.pem node-key.pem';
  lab.check('its chain is complete', show, { says: /chain\.pem#1 <- chain\.pem#2 <- rsa-ca\.pem \(complete\)/ });
  lab.check('its key fits', show, { says: /that of node-key\.pem/ });
}

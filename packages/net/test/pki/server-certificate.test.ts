import { createPrivateKey } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { checkServerCertificate } from '../../src/pki/node-certificate.js';
import { askOpenSsl } from '../../src/pki/openssl-verdict.js';
import { CLIENT, FUTURE, type Made, make, NODE_NOW, PAST, SERVER } from './node-certificates.js';

const NAMES = [
  { type: 'dns', value: 'signer.example' },
  { type: 'dns', value: '*.wild.example' },
  { type: 'dns', value: 'localhost' },
  { type: 'ip', value: '127.0.0.1' },
  { type: 'ip', value: '2001:db8::1' },
] as const;

const root = await make({ subject: 'CN=root', ca: true });
const intermediate = await make({ subject: 'CN=intermediate', ca: true }, root);
const signer = await make({ usages: [SERVER], names: NAMES }, root);

async function check(chain: readonly Made[], { host = 'signer.example', ca = root } = {}): Promise<void> {
  const key = createPrivateKey(chain[0]?.keyPem ?? '');
  const shown = chain.map(({ certificate }) => certificate);
  const verdict = await askOpenSsl({ role: 'signer', chain: shown, key, trusted: [ca.certificate] });
  checkServerCertificate(verdict, host, { what: 'signer.pem', caWhat: 'ca.pem', now: NODE_NOW });
}

const codeOf = (...given: Parameters<typeof check>) =>
  check(...given).then(
    () => 'accepted',
    (error) => error.code,
  );

describe('checkServerCertificate', () => {
  // The rules of Go's VerifyHostname (crypto/x509/verify.go): the host that a node dials, and
  // whether this certificate names it.
  it.each([
    ['signer.example', true],
    ['SIGNER.example', true],
    ['signer.example.', true],
    ['a.wild.example', true],
    ['wild.example', false],
    ['a.b.wild.example', false],
    ['other.example', false],
    ['localhost', true],
    ['127.0.0.1', true],
    ['127.0.0.2', false],
    ['2001:db8::1', true],
    ['[2001:db8:0:0:0:0:0:1]', true],
    ['::1', false],
  ])('a node that dials %s: %s', async (host, accepted) => {
    expect(await codeOf([signer], { host })).toBe(accepted ? 'accepted' : 'NODE_HOST');
  });

  it('lists the names of the certificate if the host is none of them', async () => {
    await expect(check([signer], { host: '10.0.0.1' })).rejects.toThrow(
      /the node dials 10\.0\.0\.1, but the certificate is for "DNS:signer\.example" or .*"IP:127\.0\.0\.1"/,
    );
  });

  it('never matches an address with a DNS name', async () => {
    const asName = await make({ names: [{ type: 'dns', value: '10.0.0.1.example' }] }, root);
    expect(await codeOf([asName], { host: '10.0.0.1' })).toBe('NODE_HOST');
  });

  it('ignores the common name', async () => {
    const old = await make({ subject: 'CN=signer.example', usages: [SERVER] }, root);
    expect(await codeOf([old])).toBe('NODE_SAN_MISSING');
    await expect(check([old])).rejects.toThrow(/common name "signer\.example", which Go/);
  });

  it('refuses a certificate only for clients', async () => {
    expect(await codeOf([await make({ usages: [CLIENT], names: NAMES }, root)])).toBe('NODE_USAGE');
  });

  it('needs the intermediate in the chain or in the node’s root-ca-file', async () => {
    const leaf = await make({ usages: [SERVER], names: NAMES }, intermediate);
    expect(await codeOf([leaf, intermediate])).toBe('accepted');
    expect(await codeOf([leaf])).toBe('NODE_CHAIN');
    // Go ends a path at any certificate of the file.
    expect(await codeOf([leaf], { ca: intermediate })).toBe('accepted');
  });

  it('refuses another authority, and a certificate that is expired or not yet valid', async () => {
    expect(await codeOf([signer], { ca: await make({ ca: true }) })).toBe('NODE_CHAIN');
    expect(await codeOf([signer], { ca: await make({ subject: 'CN=root', ca: true }) })).toBe('NODE_CHAIN');
    expect(await codeOf([await make({ names: NAMES, ...PAST }, root)])).toBe('NODE_EXPIRED');
    expect(await codeOf([await make({ names: NAMES, ...FUTURE }, root)])).toBe('NODE_NOT_YET_VALID');
  });

  it('refuses a signature with SHA-1', async () => {
    expect(await codeOf([await make({ names: NAMES, hash: 'SHA-1' }, root)])).toBe('NODE_WEAK');
  });
});

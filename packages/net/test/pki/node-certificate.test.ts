import { createPrivateKey } from 'node:crypto';
import { isProblem, type Problem } from '@quorumsign/base';
import { describe, expect, it } from 'vitest';
import { type AllowedNodes, checkNodeCertificate } from '../../src/pki/node-certificate.js';
import { askOpenSsl, guessVerdict } from '../../src/pki/openssl-verdict.js';
import { ANY, CLIENT, FUTURE, type Made, make, NODE_NOW, PAST, SERVER, type Shape } from './node-certificates.js';

const CERT_SIGN = 1 << 5;
const KEY_ENCIPHERMENT = 1 << 2;
const NAMES = [
  { type: 'dns', value: 'Sentry-0' },
  { type: 'ip', value: '10.0.1.9' },
  { type: 'ip', value: '2001:db8::1' },
  { type: 'url', value: 'spiffe://example/sentry-0' },
] as const;

const JUDGED = { what: 'node.pem', caWhat: 'ca.pem', now: NODE_NOW };
const root = await make({ subject: 'CN=root', ca: true, keyUsage: CERT_SIGN });
const other = await make({ subject: 'CN=other', ca: true });
const twin = await make({ subject: 'CN=root', ca: true });
const intermediate = await make({ subject: 'CN=intermediate', ca: true }, root);

interface Case {
  readonly title: string;
  readonly chain: readonly Made[];
  readonly authorities?: readonly Made[];
  readonly allowed?: AllowedNodes;
  /** Undefined: the certificate is accepted. */
  readonly code?: string;
  readonly message?: RegExp;
  /** Set if only OpenSSL finds the mistake, and the guess without a key does not. */
  readonly needsKey?: boolean;
}

const good = (shape: Shape = {}, issuer = root) => make({ usages: [CLIENT], names: NAMES, ...shape }, issuer);
const sentry = await good();
const fingerprint = sentry.certificate.fingerprint256;
const named = await make({ subject: 'CN=sentry', usages: [CLIENT] }, root);
const shortIntermediate = await make({ subject: 'CN=short', ca: true, pathLength: 0 }, root);
const below = await make({ subject: 'CN=below', ca: true }, shortIntermediate);
const pretender = await make({ subject: 'CN=pretender', ca: false }, root);
const expiredIntermediate = await make({ subject: 'CN=old', ca: true, ...PAST }, root);
const serverAuthority = await make({ subject: 'CN=web', ca: true, usages: [SERVER] }, root);
const own = await make({ subject: 'CN=own', names: NAMES });
const endedRoot = await make({ subject: 'CN=renewed', ca: true, ...PAST });
const renewedRoot = await make({ subject: 'CN=renewed', ca: true, keyOf: endedRoot });
const constrained = await make({ subject: 'CN=constrained', ca: true, nameConstraints: true });
const weakRoot = await make({ subject: 'CN=weak', ca: true, key: 'rsa-1024' });
const weakIntermediate = await make({ subject: 'CN=weak below', ca: true, key: 'rsa-1024' }, root);
const crossed = await make({ subject: 'CN=root', ca: true, keyOf: root }, other);

const CASES: readonly Case[] = [
  { title: 'a certificate of the authority', chain: [sentry] },
  { title: 'one without restricted usages', chain: [await make({ names: NAMES }, root)] },
  { title: 'one for servers and clients', chain: [await good({ usages: [SERVER, CLIENT] })] },
  { title: 'one with an RSA key', chain: [await good({ key: 'rsa-2048' })] },
  { title: 'one through an intermediate', chain: [await good({}, intermediate), intermediate] },
  { title: 'one with more in its chain than it needs', chain: [sentry, intermediate, other] },
  { title: 'one that signed itself and is the authority', chain: [own], authorities: [own] },
  {
    title: 'one of an authority that was renewed with its key, the old one still in the file',
    chain: [await good({}, endedRoot)],
    authorities: [endedRoot, renewedRoot],
  },
  { title: 'one whose authority another one vouches for', chain: [sentry, crossed], authorities: [other] },
  { title: 'one of two authorities in the file', chain: [sentry], authorities: [other, root] },
  { title: 'one whose name is allowed', chain: [sentry], allowed: { subjectAltNames: ['DNS:SENTRY-0', 'DNS:x'] } },
  {
    title: 'one whose address is allowed',
    chain: [sentry],
    allowed: { subjectAltNames: ['IP:2001:0db8:0:0:0:0:0:1'] },
  },
  {
    title: 'one whose URI is allowed',
    chain: [sentry],
    allowed: { subjectAltNames: ['URI:spiffe://example/sentry-0'] },
  },
  { title: 'one whose fingerprint is allowed', chain: [sentry], allowed: { fingerprints: [fingerprint] } },
  {
    title: 'one without a name whose fingerprint is allowed',
    chain: [named],
    allowed: { fingerprints: [named.certificate.fingerprint256.replaceAll(':', '').toLowerCase()] },
  },
  {
    title: 'one of another authority',
    chain: [await good({}, other)],
    code: 'NODE_CHAIN',
    message: /does not chain to a CA in ca.pem: its CA is missing.*issued by "CN=other"/,
  },
  {
    title: 'one of an authority of the same name, made anew',
    chain: [await good({}, twin)],
    code: 'NODE_CHAIN',
    message: /of that name has another key/,
  },
  { title: 'one that signed itself', chain: [own], code: 'NODE_CHAIN', message: /signed itself/ },
  {
    title: 'one whose intermediate is missing',
    chain: [await good({}, intermediate)],
    code: 'NODE_CHAIN',
    message: /an intermediate is missing.*issued by "CN=intermediate"/,
  },
  {
    title: 'one whose authority is there without its root',
    chain: [await good({}, intermediate)],
    authorities: [intermediate],
    code: 'NODE_CHAIN',
    message: /the root is missing/,
  },
  {
    title: 'one signed by something that is no authority',
    chain: [await good({}, pretender), pretender],
    code: 'NODE_USAGE',
    message: /an issuer that may not/,
  },
  { title: 'one that has ended', chain: [await good(PAST)], code: 'NODE_EXPIRED', message: /expired at 2021-01-01/ },
  {
    title: 'one that has not begun',
    chain: [await good(FUTURE)],
    code: 'NODE_NOT_YET_VALID',
    message: /not valid before 2118-01-01.*clocks/,
  },
  {
    title: 'one whose authority has ended',
    chain: [await good({}, expiredIntermediate), expiredIntermediate],
    code: 'NODE_EXPIRED',
    message: /its CA "CN=old"/,
  },
  {
    title: 'one for servers only',
    chain: [await good({ usages: [SERVER] })],
    code: 'NODE_USAGE',
    message: /clientAuth.*--for node/,
  },
  {
    title: 'one for "any usage", which OpenSSL does not take for clients',
    chain: [await good({ usages: [ANY] })],
    code: 'NODE_USAGE',
  },
  {
    title: 'one whose authority is for servers only',
    chain: [await good({}, serverAuthority), serverAuthority],
    code: 'NODE_USAGE',
    needsKey: true,
  },
  {
    title: 'one that may not sign',
    chain: [await good({ keyUsage: KEY_ENCIPHERMENT })],
    code: 'NODE_USAGE',
    needsKey: true,
  },
  {
    title: 'one signed with SHA-1',
    chain: [await good({ hash: 'SHA-1' })],
    code: 'NODE_WEAK',
    needsKey: true,
  },
  {
    title: 'one below an authority whose path length is used up',
    chain: [await good({}, below), below, shortIntermediate],
    code: 'NODE_WEAK',
    needsKey: true,
  },
  {
    title: 'one with a critical extension that nobody knows',
    chain: [await good({ criticalUnknown: true })],
    code: 'NODE_WEAK',
    needsKey: true,
  },
  {
    title: 'one with a name that its authority may not give',
    chain: [await good({}, constrained)],
    authorities: [constrained],
    code: 'NODE_WEAK',
    needsKey: true,
  },
  {
    title: 'one with a name that its authority may give',
    chain: [await good({ names: [{ type: 'dns', value: 'sentry.example' }] }, constrained)],
    authorities: [constrained],
  },
  { title: 'one with a small key', chain: [await good({ key: 'rsa-1024' })], code: 'NODE_WEAK' },
  {
    title: 'one whose root has a small key',
    chain: [await good({}, weakRoot)],
    authorities: [weakRoot],
    code: 'NODE_WEAK',
    needsKey: true,
  },
  {
    title: 'one whose intermediate has a small key',
    chain: [await good({}, weakIntermediate), weakIntermediate],
    code: 'NODE_WEAK',
    needsKey: true,
  },
  {
    title: 'one with a common name only',
    chain: [named],
    code: 'NODE_SAN_MISSING',
    message: /only the common name "sentry", which Go \(since 1\.15\) and this signer ignore/,
  },
  {
    title: 'one with an e-mail address only',
    chain: [await good({ names: [{ type: 'email', value: 'a@example.org' }] })],
    code: 'NODE_SAN_MISSING',
  },
  {
    title: 'one that is not in the allow-list',
    chain: [sentry],
    allowed: { subjectAltNames: ['DNS:sentry-1'], fingerprints: ['00'.repeat(32)] },
    code: 'NODE_NOT_ALLOWED',
    message: /"DNS:sentry-0" or "IP:10\.0\.1\.9" or "IP:2001:db8::1" or "URI:spiffe:.*" with fingerprint [0-9A-F:]{95}/,
  },
  {
    title: 'any, where the allow-list is empty',
    chain: [sentry],
    allowed: {},
    code: 'NODE_NOT_ALLOWED',
  },
];

const certificatesOf = (all: readonly Made[]) => all.map(({ certificate }) => certificate);

async function errorOf({ chain, authorities = [root], allowed }: Case, hasKey = true): Promise<Problem | undefined> {
  const [shown, trusted] = [certificatesOf(chain), certificatesOf(authorities)];
  const key = createPrivateKey(chain[0]?.keyPem ?? '');
  const verdict = hasKey
    ? await askOpenSsl({ role: 'node', chain: shown, key, trusted })
    : guessVerdict(shown, trusted, NODE_NOW);
  try {
    checkNodeCertificate(verdict, allowed, JUDGED);
    return undefined;
  } catch (error) {
    if (isProblem(error, 'certificate')) return error;
    throw error;
  }
}

describe('checkNodeCertificate', () => {
  for (const each of CASES) {
    it(`${each.code === undefined ? 'accepts' : 'refuses'} ${each.title}`, async () => {
      const error = await errorOf(each);
      expect(error?.code).toBe(each.code);
      if (error !== undefined) {
        expect(error.message).toMatch(/^[A-Z_]+: .+: .+[;,(]/);
        expect(error.message).toMatch(each.message ?? /./);
      }
      if (!each.needsKey) expect((await errorOf(each, false)) === undefined).toBe(each.code === undefined);
    });
  }

  const accepted = { chain: [sentry.certificate], refusal: undefined };

  it('returns the node’s names and fingerprint', () => {
    expect(checkNodeCertificate(accepted, undefined, JUDGED)).toEqual({
      subjectAltNames: ['DNS:sentry-0', 'IP:10.0.1.9', 'IP:2001:db8::1', 'URI:spiffe://example/sentry-0'],
      fingerprint,
    });
  });

  it('refuses for a reason of OpenSSL that it has no words for', () => {
    const verdict = { ...accepted, refusal: 'CERT_REJECTED' };
    expect(() => checkNodeCertificate(verdict, undefined, JUDGED)).toThrow(/^NODE_OPENSSL: .*CERT_REJECTED/);
  });

  it('terminates if authorities sign each other in a circle', async () => {
    const left = await make({ subject: 'CN=left', ca: true });
    const right = await make({ subject: 'CN=right', ca: true }, left);
    const back = await make({ subject: 'CN=left', ca: true, keyOf: left }, right);
    const again = await make({ subject: 'CN=right', ca: true, keyOf: right }, back);
    const chain = [await good({}, right), right, back, again, left];
    for (const hasKey of [true, false]) {
      expect((await errorOf({ title: '', chain }, hasKey))?.code).toBe('NODE_CHAIN');
      expect(await errorOf({ title: '', chain, authorities: [left] }, hasKey)).toBeUndefined();
    }
  });

  it.each([[{ subjectAltNames: ['CN=sentry'] }], [{ fingerprints: ['AB:CD'] }], [{ fingerprints: ['zz'.repeat(32)] }]])(
    'refuses an allow-list that cannot be read: %j',
    (allowed) => {
      expect(() => checkNodeCertificate(accepted, allowed, JUDGED)).toThrow(/^ARGUMENT: .*expected .*, found/);
    },
  );
});

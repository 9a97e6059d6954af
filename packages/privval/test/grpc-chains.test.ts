import { once } from 'node:events';
import { connect } from 'node:tls';
import {
  askOpenSsl,
  checkNodeCertificate,
  createNodeAuthority,
  readNodeCertificates,
  readNodeKey,
} from '@quorumsign/net/pki';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { CLIENT, type Made, make, PAST, type Shape } from '../../net/test/pki/node-certificates.js';
import type { NodeServer } from '../src/grpc/node-server.js';
import { CHAIN_ID } from './fakes.js';
import { call, Lab, type Pair, targetOf, until } from './grpc-lab.js';

const PUB_KEY = '/tendermint.privval.PrivValidatorAPI/GetPubKey';
const REQUEST = Uint8Array.of(0x0a, CHAIN_ID.length, ...new TextEncoder().encode(CHAIN_ID));

let lab: Lab;
beforeEach(async () => {
  lab = await Lab.create();
});
afterEach(() => lab.stop());

const root = await make({ subject: 'CN=root', ca: true });
const middle = await make({ subject: 'CN=middle', ca: true }, root);
const lower = await make({ subject: 'CN=lower', ca: true }, middle);

const pem = (...all: Made[]) => all.map((each) => each.pem).join('');
const ask = (server: NodeServer, own: Pair) => call(lab.client(server, lab.credentials(own)), PUB_KEY, REQUEST);

/** A node's files: its certificate from `issuer`, followed by `shown`. */
async function node(issuer: Made, shown: Made[] = [], shape: Shape = {}): Promise<Pair> {
  const own = await make({ usages: [CLIENT], names: [{ type: 'dns', value: 'sentry-0' }], ...shape }, issuer);
  return { certificatePem: pem(own, ...shown), keyPem: own.keyPem };
}

async function trusting(clientCaPem: string): Promise<NodeServer> {
  await lab.write('ca.pem', clientCaPem);
  return await lab.start(lab.tls('mutual'));
}

async function inAdvance(own: Pair, clientCaPem: string): Promise<void> {
  const verdict = await askOpenSsl({
    role: 'node',
    chain: readNodeCertificates('node.pem', own.certificatePem),
    key: readNodeKey('node-key.pem', own.keyPem),
    trusted: readNodeCertificates('ca.pem', clientCaPem),
  });
  checkNodeCertificate(verdict, undefined, { what: 'node.pem', caWhat: 'ca.pem', now: new Date() });
}

async function replaceClientCa(clientCaPem: string): Promise<void> {
  const reloads = () => lab.logger.lines.filter((line) => line.message.includes('read again')).length;
  const before = reloads();
  await lab.write('ca.pem', clientCaPem);
  await lab.skipToNextLook();
  await until(() => reloads() > before, 30_000);
}

describe('mode mutual', () => {
  it('refuses a node that OpenSSL refuses, and says why', async () => {
    const twin = await make({ subject: 'CN=root', ca: true });
    const weak = await make({ subject: 'CN=weak', ca: true, key: 'rsa-1024' });
    const weakMiddle = await make({ subject: 'CN=weak middle', ca: true, key: 'rsa-1024' }, root);
    const cases: [Pair, string, RegExp][] = [
      [await node(root, [], { netscapeServer: true }), pem(root), /NODE_USAGE/],
      [await node(twin), pem(root, twin), /NODE_CHAIN.*Two CAs of the same name/],
      [await node(weak), pem(weak), /NODE_WEAK/],
      [await node(weakMiddle), pem(weakMiddle, root), /NODE_WEAK/],
    ];
    for (const [own, clientCaPem, reason] of cases) {
      const server = await trusting(clientCaPem);
      expect(await ask(server, own)).toHaveProperty('code');
      await until(() => server.status().refused > 0);
      expect(server.status()).toMatchObject({ requests: 0, lastRefusal: { reason: expect.stringMatching(reason) } });
      await expect(inAdvance(own, clientCaPem)).rejects.toThrow(reason);
    }
  });

  it('still serves every chain of certificates that the manual describes', async () => {
    const rsa = await make({ subject: 'CN=rsa', ca: true, key: 'rsa-2048' });
    const expired = await make({ subject: 'CN=renewed', ca: true, ...PAST });
    const renewed = await make({ subject: 'CN=renewed', ca: true, keyOf: expired });
    const next = await createNodeAuthority({ now: new Date() });
    const oldAndNew = lab.authority.certificatePem + next.certificatePem;
    const cases: [string, Pair, string][] = [
      ['of the root', await node(root), pem(root)],
      ['with RSA', await node(rsa, [], { key: 'rsa-2048' }), pem(rsa)],
      ['an intermediate from the node', await node(middle, [middle]), pem(root)],
      ['two intermediates and the root from the node', await node(lower, [lower, middle, root]), pem(root)],
      ['an intermediate in clientCa', await node(middle), pem(middle, root)],
      ['an intermediate on each side', await node(lower, [lower]), pem(root, middle)],
      ['the old of two CAs with one name', await lab.issue('node'), oldAndNew],
      ['the new of two CAs with one name', await lab.issue('node', { authority: next }), oldAndNew],
      ['a renewed CA behind its expired certificate', await node(expired), pem(expired, renewed)],
      ['text and Windows line ends', await node(root), `Certificate:\n  Data:\n${pem(root)}`.replaceAll('\n', '\r\n')],
    ];
    for (const [title, own, clientCaPem] of cases) {
      expect(await ask(await trusting(clientCaPem), own), title).toHaveProperty('body');
      await expect(inAdvance(own, clientCaPem), title).resolves.toBeUndefined();
    }
  });

  it('refuses a chain that ends at an intermediate in clientCa, and says that the root is missing', async () => {
    const server = await trusting(pem(middle) + lab.authority.certificatePem);
    expect(await ask(server, await node(middle))).toHaveProperty('code');
    await until(() => server.status().refused > 0);
    expect(server.status().lastRefusal?.reason).toMatch(/NODE_CHAIN.*the root is missing/);
  });

  it('gives OpenSSL the new clientCa when the file changes', async () => {
    const server = await trusting(lab.authority.certificatePem);
    await replaceClientCa(pem(root));
    expect(await ask(server, await node(root))).toHaveProperty('body');
    expect(await ask(server, await lab.issue('node'))).toHaveProperty('code');
    expect(await ask(server, await node(root, [], { netscapeServer: true }))).toHaveProperty('code');
  });

  it('does not resume the session of a node, so it must show its certificate again', async () => {
    const server = await trusting(pem(root));
    const own = await node(root);
    const port = Number(targetOf(server).split(':')[1]);
    const options = { host: '127.0.0.1', port, ca: lab.authority.certificatePem, ALPNProtocols: ['h2'] };
    const first = connect({ ...options, cert: own.certificatePem, key: own.keyPem }).resume();
    const [session] = await once(first, 'session');
    first.destroy();
    await lab.tlsProbe(server, { ...options, session });
    await until(() => server.status().refused > 0);
    expect(server.status().lastRefusal?.reason).toMatch(/no client certificate/);
  });
});

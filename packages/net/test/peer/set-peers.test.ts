/** Peers that come, go and move while the transports run. */

import { connect as connectHttp2 } from 'node:http2';
import { Problem } from '@quorumsign/base';
import { afterEach, describe, expect, it } from 'vitest';
import { EXCHANGE_PATH } from '../../src/peer/grpc-service.js';
import { createGrpcTransport } from '../../src/peer/grpc-transport.js';
import { flavours, lastError, type Node } from './flavours.js';
import { GrpcLab, identityOf } from './grpc-lab.js';
import { realDependencies } from './real-dependencies.js';
import { Recorder } from './recorder.js';

const kinds = (node: Node) => node.events.events.map(({ kind, connection }) => `${connection.peer} ${kind}`);

describe.each(flavours)('%s transport', (_, makeLab) => {
  let lab = makeLab();
  afterEach(async () => {
    await lab.stop();
    lab = makeLab();
  });

  /** Alpha dials beta. Neither knows anybody else. */
  async function connect(): Promise<{ alpha: Node; beta: Node }> {
    const beta = await lab.start('beta', { peers: lab.peers('alpha') });
    const alpha = await lab.start('alpha', { peers: lab.peers('beta') });
    await lab.settle(Promise.all([beta.events.until('connected', 'alpha'), alpha.events.until('connected', 'beta')]));
    return { alpha, beta };
  }

  it('a peer that is added while running connects, and the others notice nothing', async () => {
    const { alpha, beta } = await connect();
    const gamma = await lab.start('gamma', { peers: [] });
    gamma.transport.setPeers(lab.peers('alpha', 'beta'));
    for (const [node, other] of [
      [alpha, 'beta'],
      [beta, 'alpha'],
    ] as const) {
      node.transport.setPeers(lab.peers('gamma', other));
      await lab.settle(node.events.until('connected', 'gamma'));
      expect(kinds(node)).toEqual([`${other} connected`, 'gamma connected']);
      expect(node.transport.status()).toMatchObject([{ name: 'gamma' }, { name: other }]);
    }
    alpha.transport.send('beta', Buffer.from('same connection'));
    expect(await lab.settle(beta.events.frames('alpha', 1))).toEqual(['same connection']);
  });

  it('a removed peer is refused from then on, and told why', async () => {
    const { alpha, beta } = await connect();
    beta.transport.setPeers([]);
    const words = 'alpha is no longer a member of the cluster';
    expect((await beta.events.until('disconnected', 'alpha')).reason).toBe(`removed: ${words}`);
    expect(beta.transport.status()).toEqual([]);
    expect(beta.transport.send('alpha', Buffer.of(1))).toBe(false);
    expect((await lab.settle(alpha.events.until('disconnected', 'beta'))).reason).toBe(`removed: beta says: ${words}`);
    await lastError(lab, alpha, 'beta', /names "alpha", but no cosigner|does not expect to be dialled by alpha/);
    expect(kinds(beta)).toEqual(['alpha connected', 'alpha disconnected']);
  });

  it.each(['alpha', 'beta'] as const)('a peer that %s removes and adds again at once connects again', async (name) => {
    const { [name]: node } = await connect();
    const peers = lab.peers(name === 'alpha' ? 'beta' : 'alpha');
    const [peer] = peers.map((each) => each.name) as [string];
    node.transport.setPeers([]);
    node.transport.setPeers(peers);
    const { connection } = await lab.settle(node.events.until('connected', peer, 2));
    expect(kinds(node)).toEqual([`${peer} connected`, `${peer} disconnected`, `${peer} connected`]);
    expect(connection.connectionId).not.toBe(node.events.events[0]?.connection.connectionId);
  });

  it('two cosigners that know different lists still connect once', async () => {
    const gamma = await lab.start('gamma', { peers: lab.peers('zeta', 'beta', 'alpha') });
    const beta = await lab.start('beta', { peers: lab.peers('gamma') });
    await lab.settle(Promise.all([gamma.events.until('connected', 'beta'), beta.events.until('connected', 'gamma')]));
    expect([...kinds(gamma), ...kinds(beta)]).toEqual(['beta connected', 'gamma connected']);
  });

  it("a connection that is open survives a change of the peer's address", async () => {
    const { alpha, beta } = await connect();
    alpha.transport.setPeers([{ name: 'beta', address: '127.0.0.1:9' }]);
    beta.transport.setPeers([{ name: 'alpha', address: '127.0.0.1:9' }]);
    alpha.transport.send('beta', Buffer.from('same connection'));
    expect(await lab.settle(beta.events.frames('alpha', 1))).toEqual(['same connection']);
    expect(kinds(alpha)).toEqual(['beta connected']);
  });

  it('an invalid list changes nothing', async () => {
    const { alpha, beta } = await connect();
    for (const names of [
      ['gamma', 'gamma'],
      ['gamma', 'alpha'],
    ]) {
      const set = () => alpha.transport.setPeers(lab.peers(...names));
      expect(set).toThrow(Problem);
      expect(set).toThrow(/^OPTIONS: peers/);
    }
    expect(alpha.transport.status()).toMatchObject([{ name: 'beta', connected: true }]);
    alpha.transport.send('beta', Buffer.from('same connection'));
    expect(await lab.settle(beta.events.frames('alpha', 1))).toEqual(['same connection']);
  });

  it('a list that is set after the stop has no effect', async () => {
    const { alpha } = await connect();
    await lab.settle(alpha.transport.stop());
    alpha.transport.setPeers(lab.peers('gamma'));
    expect(alpha.transport.status()).toMatchObject([{ name: 'beta', connected: false }]);
  });
});

describe('gRPC transport', () => {
  const lab = new GrpcLab();
  afterEach(() => lab.stop());

  it('a peer that has moved is found at its new address', async () => {
    const beta = await lab.start('beta');
    const alpha = await lab.start('alpha');
    await alpha.events.until('connected', 'beta');
    await beta.transport.stop();
    await alpha.logged('ECONNREFUSED');
    // Nothing listens at its old address, so beta cannot dial alpha.
    const moved = await lab.start('beta', { listen: '127.0.0.1:0', peers: [{ name: 'alpha', address: beta.address }] });
    alpha.transport.setPeers([{ name: 'beta', address: moved.address }]);
    await alpha.events.until('connected', 'beta', 2);
  });

  it('a list that is set before the start replaces that of the options', async () => {
    const { address } = await lab.start('beta');
    const alpha = createGrpcTransport(lab.options('alpha', { peers: lab.peers('gamma') }), realDependencies());
    alpha.setPeers([{ name: 'beta', address }]);
    const events = new Recorder(() => 0);
    await alpha.start(events);
    await events.until('connected', 'beta');
    expect(alpha.status()).toMatchObject([{ name: 'beta' }]);
    await alpha.stop();
  });

  it('a peer that is removed between its TLS handshake and its stream is refused', async () => {
    const beta = await lab.start('beta');
    const { caPem: ca, certificatePem: cert, keyPem: key } = identityOf('alpha');
    const session = connectHttp2(`https://${beta.address}`, {
      ca,
      cert,
      key,
      servername: 'beta',
      checkServerIdentity: () => undefined,
    });
    await new Promise((resolve) => session.once('remoteSettings', resolve));
    beta.transport.setPeers(lab.peers('gamma'));
    const call = session.request({
      ':method': 'POST',
      ':path': EXCHANGE_PATH,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const headers = await new Promise((resolve) => call.once('response', resolve));
    session.destroy();
    expect(headers).toMatchObject({ 'grpc-message': expect.stringContaining('NAME_UNKNOWN') });
  });
});

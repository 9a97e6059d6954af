import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { systemClock } from '@quorumsign/base';
import { createAddressBook } from '@quorumsign/net/dial';
import { afterEach, describe, expect, it } from 'vitest';
import { freePort } from '../../../test/support/ports.js';
import { FakeDns, TestClock } from '../../net/test/dial/fake-dns.js';
import { createNodeDialer } from '../src/dialer/create-node-dialer.js';
import { TestNode } from '../src/test-node/test-node.js';
import { CHAIN_ID, KeyBackend, recordingLogger } from './fakes.js';
import { until } from './grpc-lab.js';

const [OLD, NEW, THIRD] = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
const PATIENCE_MS = 60_000;

const stops: (() => unknown)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).reverse()) await stop();
});

async function startNode(host: string, port: number): Promise<TestNode> {
  const node = new TestNode(
    { listen: `tcp://${host}:${port}`, chainId: CHAIN_ID, family: '0.38', connectionWaitMs: PATIENCE_MS },
    { clock: systemClock, randomBytes },
  );
  await node.start();
  stops.push(() => node.stop());
  return node;
}

/** Something that is no node, and accepts connections. */
async function startStranger(host: string, port: number, accept: (socket: Socket) => void = () => {}): Promise<number> {
  const server = createServer((socket) => accept(socket.on('error', () => {}))).listen(port, host);
  await once(server, 'listening');
  stops.push(() => server.close());
  return (server.address() as AddressInfo).port; // A TCP server has no other kind of address.
}

/** A node at `OLD`, with the name `node`, and a dialer that is not started. */
async function setUp() {
  const clock = new TestClock({ flows: true });
  const dns = new FakeDns(clock);
  const logger = recordingLogger();
  const port = await freePort();
  const node = await startNode(OLD, port);
  dns.records.set('node', [OLD]);
  const dialer = createNodeDialer(
    { address: `tcp://node:${port}`, chainId: CHAIN_ID, identityKeySeed: randomBytes(32), backend: new KeyBackend() },
    { clock, logger, addressBook: createAddressBook({ clock, lookup: dns.lookup }) },
  );
  stops.push(() => dialer.stop());
  const serves = async (which: TestNode): Promise<void> => {
    expect(await which.getPublicKey()).toHaveLength(32);
  };
  /** The node has had its signer, and has stopped. The answer of DNS is no longer fresh. */
  const lose = async (spoil: () => void): Promise<void> => {
    dialer.start();
    await serves(node);
    await clock.skip(1000);
    spoil();
    await node.stop();
  };
  return { clock, dns, logger, node, port, dialer, serves, lose };
}

describe('a node that has a name', () => {
  it('the connect deadline begins when an address is known', async () => {
    const { clock, dns, dialer, node, serves } = await setUp();
    dns.delayMs = Infinity;
    dialer.start();
    await clock.skip(3500);
    expect(dialer.status().failures.timeout).toBe(0);
    dns.release();
    await serves(node);
  });

  it('a dial succeeds when each lookup takes 5 s', async () => {
    const { clock, dns, dialer, node, serves } = await setUp();
    dns.delayMs = 5000;
    dialer.start();
    await clock.skip(5000);
    await serves(node);
    expect(dialer.status().lastFailure).toBeUndefined();
  });

  it.each(['slow', 'down'])(
    'a restarted node is reached at its last known address while DNS is slow or down: %s',
    async (how) => {
      const { dns, port, dialer, serves, lose } = await setUp();
      await lose(() =>
        how === 'slow' ? Object.assign(dns, { delayMs: Infinity }) : dns.records.set('node', 'EAI_AGAIN'),
      );
      await until(() => dialer.status().failures.dns > 0, PATIENCE_MS);
      expect(dialer.status().lastFailure?.error).toMatch(/DNS_FAILED.*last known address \(connect ECONNREFUSED/);
      await serves(await startNode(OLD, port));
    },
  );

  it('a node that moved is reached at its new address', async () => {
    const { dns, port, serves, lose } = await setUp();
    await lose(() => dns.records.set('node', [NEW]));
    await serves(await startNode(NEW, port));
  });

  it('a node that moved is reached although something else accepts at its old address', async () => {
    const { dns, port, dialer, serves, lose } = await setUp();
    await lose(() => Object.assign(dns, { delayMs: Infinity }).records.set('node', [NEW]));
    await startStranger(OLD, port);
    await until(() => dialer.status().connections > 1 && dialer.status().state === 'standby', PATIENCE_MS);
    const moved = await startNode(NEW, port);
    dns.release();
    await serves(moved);
    expect(dialer.status().lastFailure).toMatchObject({ cause: 'dns', error: expect.stringContaining('DNS_CHANGED') });
  });

  it('every address of a name is tried', async () => {
    const { dns, port, dialer, node, serves } = await setUp();
    // Nothing listens at the first. The second accepts, and is no node.
    dns.records.set('node', [THIRD, NEW, OLD]);
    await startStranger(NEW, port, (socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
    dialer.start();
    await serves(node);
    expect(dialer.status().connections).toBe(2);
  });

  it.each<[string, (dns: FakeDns) => unknown, string]>([
    ['no such name', (dns) => dns.records.clear(), 'DNS_NOT_FOUND'],
    ['a lookup that fails', (dns) => dns.records.set('node', 'EAI_AGAIN'), 'DNS_FAILED'],
    ['no answer', (dns) => Object.assign(dns, { delayMs: Infinity }), 'DNS_FAILED'],
  ])('the error names DNS, and not firewalls: %s', async (_title, spoil, code) => {
    const { clock, dns, logger, dialer } = await setUp();
    spoil(dns);
    dialer.start();
    await clock.skip(60_000);
    const { failures, lastFailure } = dialer.status();
    expect(failures).toMatchObject({ refused: 0, timeout: 0 });
    expect(lastFailure).toMatchObject({ cause: 'dns', error: expect.stringMatching(`^${code}: .*DNS.* node`) });
    expect(logger.lines).toMatchObject([{ message: 'cannot reach the node', fields: { code } }]);
    expect(JSON.stringify(logger.lines)).not.toContain('firewall');
    dialer.stop();
    expect(clock.timers).toBe(0);
  });
});

import { afterEach, describe, expect, it, vi } from 'vitest';
import { createAddressBook } from '../../src/dial/address-book.js';
import { createGrpcTransport, type GrpcPeerTransport } from '../../src/peer/grpc-transport.js';
import { FakeDns, TestClock } from '../dial/fake-dns.js';
import { GrpcLab } from './grpc-lab.js';
import { type LogLine, realDependencies } from './real-dependencies.js';
import { Recorder } from './recorder.js';

const [OLD, NEW, THIRD] = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
const PATIENCE_MS = 60_000;

const lab = new GrpcLab();
let alpha: GrpcPeerTransport | undefined;
afterEach(async () => {
  await alpha?.stop();
  await lab.stop();
});

const until = (holds: () => boolean | undefined) => vi.waitUntil(holds, PATIENCE_MS);

/** beta listens at `OLD`, and has the name `beta.test`. alpha is not started. */
async function setUp(others: string[] = []) {
  const clock = new TestClock({ flows: true });
  const dns = new FakeDns(clock);
  const beta = await lab.start('beta', { peers: lab.peers('alpha') });
  const port = beta.address.split(':')[1];
  dns.records.set('beta.test', [OLD]);
  const peers = [...others, 'beta'].map((name) => ({ name, address: `${name}.test:${port}` }));
  const log: LogLine[] = [];
  const lookup = (host: string) => (host === 'beta.test' ? dns.lookup(host) : new Promise<never>(() => {}));
  const transport = createGrpcTransport(lab.options('alpha', { peers, silenceMs: 60_000 }), {
    ...realDependencies(log),
    clock,
    addressBook: createAddressBook({ clock, lookup }),
  });
  alpha = transport;
  const status = () => transport.status().find(({ name }) => name === 'beta');
  const start = () => transport.start(new Recorder(() => clock.nowMs()));
  const connects = async () => expect(await until(() => status()?.connected)).toBe(true);
  const listenAt = (name: string, host: string) =>
    lab.start(name, { listen: `${host}:${port}`, peers: lab.peers('alpha') });
  /** alpha was connected, and beta has stopped. The answer of DNS is no longer fresh. */
  const lose = async (spoil: () => void): Promise<void> => {
    await start();
    await connects();
    await clock.skip(1000);
    spoil();
    await beta.transport.stop();
    await until(() => status()?.connected === false);
  };
  return { clock, dns, log, transport, status, start, connects, listenAt, lose };
}

describe('a peer that has a name', () => {
  it('the connect deadline begins when an address is known', async () => {
    const { clock, dns, status, start, connects } = await setUp();
    dns.delayMs = Infinity;
    await start();
    await clock.skip(3500);
    expect(status()?.lastError ?? '').not.toMatch(/no hello|no answer from/);
    dns.release();
    await connects();
  });

  it('a dial succeeds when each lookup takes 5 s', async () => {
    const { clock, dns, start, connects } = await setUp();
    dns.delayMs = 5000;
    await start();
    await clock.skip(5000);
    await connects();
  });

  it.each(['slow', 'down'])(
    'a restarted peer is reached at its last known address while DNS is slow or down: %s',
    async (how) => {
      const { dns, status, connects, listenAt, lose } = await setUp();
      await lose(() =>
        how === 'slow' ? Object.assign(dns, { delayMs: Infinity }) : dns.records.set('beta.test', 'EAI_AGAIN'),
      );
      await until(() => status()?.lastError?.includes('last known address (connect ECONNREFUSED'));
      await listenAt('beta', OLD);
      await connects();
    },
  );

  it('a peer that moved is reached at its new address', async () => {
    const { dns, status, connects, listenAt, lose } = await setUp();
    await lose(() => Object.assign(dns, { delayMs: Infinity }).records.set('beta.test', [NEW]));
    // Another cosigner has got the old address.
    await listenAt('gamma', OLD);
    await listenAt('beta', NEW);
    await until(() => status()?.lastError?.includes('NAME_UNKNOWN'));
    dns.release();
    await connects();
  });

  it('names that get no answer do not starve a healthy name', async () => {
    const { clock, transport, start, connects } = await setUp(['dead-1', 'dead-2', 'dead-3']);
    await start();
    await connects();
    await transport.stop();
    expect(clock.timers).toBe(0);
  });

  it('every address of a name is tried', async () => {
    const { dns, start, connects, listenAt } = await setUp();
    // Nothing listens at the first. The second accepts, and is another cosigner.
    dns.records.set('beta.test', [THIRD, NEW, OLD]);
    await listenAt('gamma', NEW);
    await start();
    await connects();
  });

  it.each<[string, (dns: FakeDns) => unknown, string]>([
    ['no such name', (dns) => dns.records.clear(), 'DNS_NOT_FOUND'],
    ['a lookup that fails', (dns) => dns.records.set('beta.test', 'EAI_AGAIN'), 'DNS_FAILED'],
    ['no answer', (dns) => Object.assign(dns, { delayMs: Infinity }), 'DNS_FAILED'],
  ])('the error names DNS, and not firewalls: %s', async (_title, spoil, code) => {
    const { clock, dns, log, status, start } = await setUp();
    spoil(dns);
    await start();
    await clock.skip(60_000);
    expect(status()?.lastError).toMatch(new RegExp(`^reset: ${code}: .*DNS.* beta\\.test`));
    expect(log.filter(({ level }) => level === 'warn')).toMatchObject([{ fields: { reason: status()?.lastError } }]);
  });
});

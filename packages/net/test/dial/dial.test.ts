import { Socket } from 'node:net';
import { silentLogger } from '@quorumsign/base';
import { describe, expect, it } from 'vitest';
import {
  ADDRESSES_MAX,
  ASK_AGAIN_MS,
  createAddressBook,
  FRESH_MS,
  NAMES_MAX,
  PATIENCE_MS,
} from '../../src/dial/address-book.js';
import { ADDRESS_WAIT_MS, dial, STAGGER_MS } from '../../src/dial/dial.js';
import type { DialFailure } from '../../src/dial/dial-failure.js';
import { FakeDns, TestClock } from './fake-dns.js';

const TIMEOUT_MS = 3000;
const [OLD, NEW, THIRD] = ['127.0.0.2', '127.0.0.3', '::1'];

/** A network in virtual time. An address that is not in `hosts` drops every packet. */
function setUp() {
  const clock = new TestClock({ flows: false });
  const dns = new FakeDns(clock);
  const said: string[] = [];
  const say = (_fields: unknown, message: string) => void said.push(message);
  const addressBook = createAddressBook({
    clock,
    lookup: dns.lookup,
    logger: { ...silentLogger, warn: say, info: say },
  });
  /** The time to connect, or the code of the error. */
  const hosts = new Map<string, number | string>();
  const sockets: Socket[] = [];
  const connect = ({ host = '' }: { host?: string | undefined }): Socket => {
    const socket = new Socket();
    const how = hosts.get(host);
    sockets.push(socket);
    if (typeof how === 'number') clock.setTimer(how, () => socket.emit('connect'));
    if (typeof how === 'string')
      clock.setTimer(0, () => socket.emit('error', Object.assign(new Error(how), { code: how })));
    return socket;
  };
  const begin = (host = 'node', startAfter?: string) => {
    const startMs = clock.nowMs();
    const seen: { address?: string; failure?: DialFailure; afterMs?: number; moved?: true } = {};
    const cancel = dial(
      { host, port: 1, timeoutMs: TIMEOUT_MS, startAfter },
      { clock, addressBook, connect },
      {
        connected: (_socket, address) => Object.assign(seen, { address, afterMs: clock.nowMs() - startMs }),
        failed: (failure) => Object.assign(seen, { failure, afterMs: clock.nowMs() - startMs }),
        moved: () => Object.assign(seen, { moved: true }),
      },
    );
    return { seen, cancel };
  };
  const dialled = async (host?: string, startAfter?: string) => {
    const { seen, cancel } = begin(host, startAfter);
    await clock.skip(30_000);
    cancel();
    return seen;
  };
  /** The node was reached at `OLD` a while ago. */
  const known = async () => {
    dns.records.set('node', [OLD]);
    hosts.set(OLD, 0);
    expect(await dialled()).toEqual({ address: OLD, afterMs: 0 });
  };
  const open = () => sockets.filter(({ destroyed }) => !destroyed).length;
  return { clock, dns, hosts, said, begin, dialled, known, open };
}

describe('a dial', () => {
  it('the connect deadline begins when an address is known', async () => {
    const { dns, hosts, dialled } = setUp();
    dns.records.set('node', [OLD]).set('silent', [NEW]);
    dns.delayMs = 2900;
    hosts.set(OLD, TIMEOUT_MS - 1);
    expect(await dialled()).toEqual({ address: OLD, afterMs: 2900 + TIMEOUT_MS - 1 });
    expect(await dialled('silent')).toMatchObject({ failure: { code: 'CONNECT_TIMEOUT' }, afterMs: 2900 + TIMEOUT_MS });
  });

  it('uses an answer that came after the dial before it had failed', async () => {
    const { clock, dns, hosts, begin, dialled } = setUp();
    dns.records.set('node', [OLD]);
    hosts.set(OLD, 0);
    dns.delayMs = 20_000;
    const { seen } = begin();
    await clock.skip(25_000);
    expect(seen).toMatchObject({ failure: { code: 'DNS_FAILED' }, afterMs: ADDRESS_WAIT_MS });
    expect(await dialled()).toEqual({ address: OLD, afterMs: PATIENCE_MS });
  });

  it('does not touch the last known address while DNS is healthy', async () => {
    const { dns, hosts, dialled, known } = setUp();
    await known();
    dns.records.set('node', [NEW]);
    dns.delayMs = PATIENCE_MS - 1;
    hosts.set(NEW, 0);
    expect(await dialled()).toEqual({ address: NEW, afterMs: PATIENCE_MS - 1 });
  });

  it('leaves a silent last known address as soon as DNS gives the new one', async () => {
    const { dns, hosts, dialled, known } = setUp();
    await known();
    dns.records.set('node', [NEW]);
    dns.delayMs = 1000;
    hosts.set(NEW, 0).delete(OLD);
    expect(await dialled()).toEqual({ address: NEW, afterMs: 1000 });
  });

  it('keeps asking while it is connected to a last known address, and reports only a move', async () => {
    const { clock, dns, begin, known, said } = setUp();
    await known();
    dns.records.set('node', 'EAI_AGAIN');
    const { seen } = begin();
    await clock.skip(60_000);
    dns.records.delete('node');
    await clock.skip(60_000);
    expect(seen).toEqual({ address: OLD, afterMs: 0 });
    dns.records.set('node', [NEW]);
    await clock.skip(ASK_AGAIN_MS);
    expect(seen.moved).toBe(true);
    expect(clock.timers).toBe(0);
    expect(said).toEqual([expect.stringContaining('DNS is slow or down'), 'DNS answers again']);
  });

  it('forgets the addresses of a name that no longer exists', async () => {
    const { dns, dialled, known } = setUp();
    await known();
    dns.records.delete('node');
    expect((await dialled()).failure?.code).toBe('DNS_NOT_FOUND');
    dns.records.set('node', 'EAI_AGAIN');
    expect((await dialled()).failure?.reason).toMatch(/lookup of node fails \(EAI_AGAIN\), and no earlier address/);
  });

  it('tries the next address at once after an error, and soon after silence', async () => {
    const { dns, hosts, dialled, open } = setUp();
    dns.records.set('node', [THIRD, OLD, NEW]);
    hosts.set(THIRD, 'ENETUNREACH').set(NEW, 0);
    expect(await dialled()).toEqual({ address: NEW, afterMs: STAGGER_MS });
    expect(open()).toBe(1);
  });

  it('reaches a distant host that has two addresses', async () => {
    const { dns, hosts, dialled } = setUp();
    dns.records.set('node', [OLD, NEW]);
    hosts.set(OLD, 3 * STAGGER_MS);
    expect(await dialled()).toEqual({ address: OLD, afterMs: 3 * STAGGER_MS });
  });

  it('reaches a host that begins to listen while its other address times out', async () => {
    const { clock, dns, hosts, begin } = setUp();
    dns.records.set('node', [THIRD, OLD]);
    hosts.set(OLD, 'ECONNREFUSED');
    const { seen } = begin();
    await clock.skip(2 * STAGGER_MS + 1);
    hosts.set(OLD, 0);
    await clock.skip(STAGGER_MS);
    expect(seen.address).toBe(OLD);
  });

  it('begins behind an address that was of no use', async () => {
    const { dns, hosts, dialled } = setUp();
    dns.records.set('node', [OLD, NEW, THIRD]);
    hosts.set(OLD, 0).set(NEW, 0).set(THIRD, 0);
    for (const [last, next] of [
      [OLD, NEW],
      [NEW, THIRD],
      [THIRD, OLD],
      ['127.0.0.9', OLD],
    ])
      expect((await dialled('node', last)).address).toBe(next);
  });

  it('names every address that failed', async () => {
    const { dns, hosts, dialled, open } = setUp();
    dns.records.set('node', [THIRD, OLD]);
    hosts.set(OLD, 'ECONNREFUSED');
    expect((await dialled()).failure).toMatchObject({
      code: 'CONNECT_FAILED',
      reason: 'connect ECONNREFUSED 127.0.0.2:1, no answer from [::1]:1 within 3000 ms',
      refused: true,
    });
    expect(open()).toBe(0);
  });

  it('blames DNS when a last known address is silent and DNS is too', async () => {
    const { dns, hosts, dialled, known } = setUp();
    await known();
    dns.delayMs = Infinity;
    hosts.delete(OLD);
    expect((await dialled()).failure).toMatchObject({
      code: 'DNS_FAILED',
      reason: expect.stringMatching(/^DNS is slow or does not answer for node.*last known address \(no answer from/),
    });
  });

  it.each([0, PATIENCE_MS + 1])('leaves no timer, socket or event when it is ended after %i ms', async (ms) => {
    const { clock, dns, hosts, begin, known, open } = setUp();
    await known();
    dns.delayMs = Infinity;
    hosts.delete(OLD);
    const { seen, cancel } = begin();
    await clock.skip(ms);
    cancel();
    expect([clock.timers, open()]).toEqual([0, 1]);
    dns.release();
    await clock.skip(30_000);
    expect(seen).toEqual({});
  });
});

describe('the address book', () => {
  it('does not look up an IP address', async () => {
    const { dns, hosts, dialled } = setUp();
    hosts.set(THIRD, 0);
    expect((await dialled(THIRD)).address).toBe(THIRD);
    expect(dns.asked).toEqual([]);
  });

  it('runs one lookup for a name without an answer, however often it is dialled', async () => {
    const { dns, dialled } = setUp();
    dns.delayMs = Infinity;
    for (let round = 0; round < 5; round++) await Promise.all([dialled('a'), dialled('a'), dialled('b')]);
    expect(dns.asked).toEqual(['a', 'b']);
  });

  it('uses an answer again only for a moment', async () => {
    const { clock, dns, hosts, begin } = setUp();
    dns.records.set('node', [OLD]);
    hosts.set(OLD, 0);
    const counts = [];
    for (const pauseMs of [FRESH_MS - 1, 1, 0]) {
      begin();
      await clock.skip(pauseMs);
      counts.push(dns.asked.length);
    }
    expect(counts).toEqual([1, 1, 2]);
  });

  it('remembers a limited number of names and addresses', async () => {
    const lookup = async () => Array.from({ length: ADDRESSES_MAX + 1 }, (_, at) => `127.0.1.${at}`);
    const asked: string[] = [];
    const clock = new TestClock({ flows: false });
    const book = createAddressBook({ clock, lookup: (host) => lookup().finally(() => asked.push(host)) });
    const find = (host: string) => new Promise((resolve) => book.find(host, resolve));
    for (let at = 0; at <= NAMES_MAX; at++) await find(`node-${at}`);
    expect(await find('node-1')).toHaveProperty('addresses.length', ADDRESSES_MAX);
    await find('node-0');
    expect(asked.slice(NAMES_MAX + 1)).toEqual(['node-0']);
  });
});

/** The client against real servers on loopback, and the watch with its real thread. The thread is the built one. */

import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import type { Worker } from 'node:worker_threads';
import { gzipSync } from 'node:zlib';
import { silentLogger, systemClock } from '@quorumsign/base';
import { createAddressBook } from '@quorumsign/net/dial';
import { type Endpoint, endpointNames } from '@quorumsign/net/http';
import { createNodeAuthority, issueNodeCertificate } from '@quorumsign/net/pki';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { MockChain, MockEndpoint } from '../../../../test/support/mock-rpc.mjs';
import { freePort } from '../../../../test/support/ports.js';
import { lookOnce } from '../../src/chain-watch/look-once.js';
import { CALL_MS_MAX, HttpRpcClient } from '../../src/chain-watch/rpc/rpc-client.js';
import { RpcWatch } from '../../src/chain-watch/rpc-watch.js';
import { troubleOf } from '../../src/chain-watch/trouble.js';
import { TestClock } from './world.js';

const PATIENCE = { timeout: 60_000, interval: 10 };
const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

/** It knows one name, which is loopback. */
const addressBook = createAddressBook({
  clock: systemClock,
  lookup: async (host) => (host === 'rpc.test' ? ['127.0.0.1'] : []),
});

async function serve(options: Parameters<MockEndpoint['listen']>[0] = {}): Promise<MockEndpoint> {
  const chain = new MockChain();
  chain.addPast(30, 200);
  const mock = await new MockEndpoint(chain).listen(options);
  ends.push(() => mock.close());
  return mock;
}

function endpointOf(origin: string, more: Partial<Endpoint> = {}): Endpoint {
  const url = `${origin.replace('//', '//user:SECRET@')}/SECRET?key=SECRET`;
  return { url, name: endpointNames([url]).join(), caPem: undefined, headers: {}, ...more };
}

function clientOf(endpoint: Endpoint, clock = new TestClock()): HttpRpcClient {
  const client = new HttpRpcClient(endpoint, { clock, addressBook });
  ends.push(() => client.close());
  return client;
}

async function failureOf(client: HttpRpcClient) {
  const error = troubleOf(await client.call('status', {}).catch((thrown: unknown) => thrown));
  expect(error.text).not.toContain('SECRET');
  return error;
}

describe('the client', () => {
  const status =
    (code: number, headers = {}) =>
    (response: ServerResponse) =>
      response.writeHead(code, headers).end('SECRET');
  const body = (text: string) => (response: ServerResponse) => response.end(text);
  const gzip = (bytes) => (response: ServerResponse) => response.setHeader('content-encoding', 'gzip').end(bytes);
  it.each([
    ['429', status(429, { 'retry-after': '7' }), { cause: 'rate-limit', retryMs: 7000 }],
    ['429 for a year', status(429, { 'retry-after': 'Fri, 01 Jan 2100 00:00:00 GMT' }), { retryMs: 3_600_000 }],
    ['429 without a time', status(429), { cause: 'rate-limit', retryMs: undefined }],
    ['a redirect', status(308, { location: '/SECRET/next' }), { cause: 'redirect' }],
    ['401', status(401), { text: expect.stringContaining('denies access') }],
    ['502', status(502), { cause: 'down' }],
    ['503', status(503, { 'retry-after': '2' }), { cause: 'unavailable', retryMs: 2000 }],
    ['a limit inside a 200', body('{"error":{"code":-32005,"message":"SECRET"}}'), { cause: 'rate-limit' }],
    ['a limit in words', body('{"message":"Too Many Requests for SECRET"}'), { cause: 'rate-limit' }],
    ['gzip that unpacks to too much', gzip(gzipSync(Buffer.alloc(3 << 20, ' '))), { cause: 'too-large' }],
    ['broken gzip', gzip('SECRET'), { text: expect.stringContaining('broken gzip') }],
    ['HTML', body('<html>SECRET</html>'), { text: expect.stringContaining('HTML') }],
    ['null', body('null'), { text: expect.stringContaining('null') }],
    ['a result of null', body('{"result":null}'), { text: expect.stringContaining('null') }],
    ['an error that quotes the URL', body('{"error":{"code":-1,"message":"SECRET"}}'), { cause: 'no-result' }],
    ['too many values', body(`[${'{},'.repeat(300_000)}0]`), { cause: 'too-large' }],
    ['half an answer', (response: ServerResponse) => response.write('{', () => response.destroy()), { cause: 'down' }],
    ['no HTTP', (response: ServerResponse) => response.socket?.end('SECRET\r\n\r\n'), { cause: 'no-json' }],
  ])('names the cause of %s, after one request', async (_, respond, expected) => {
    const mock = await serve();
    let requests = 0;
    mock.faults.respond = (_request, response) => {
      respond(response);
      return ++requests > 0;
    };
    expect(await failureOf(clientOf(endpointOf(mock.url)))).toMatchObject(expected);
    expect(requests).toBe(1);
  });

  it('asks for gzip, and reads it', async () => {
    const mock = await serve();
    mock.faults.respond = ({ headers }, response) =>
      Boolean(gzip(gzipSync(JSON.stringify({ result: headers['accept-encoding'] })))(response));
    expect(await clientOf(endpointOf(mock.url)).call('status', {})).toBe('gzip');
  });

  it('names a space at the end of a password that is refused', async () => {
    const mock = await serve();
    mock.faults.respond = (_, response) => Boolean(status(401)(response));
    const client = clientOf(endpointOf(mock.url, { headers: { authorization: `Basic ${btoa('me:SECRET ')}` } }));
    expect((await failureOf(client)).text).toContain('ends with a space');
  });

  it("goes through a proxy, checks the endpoint's certificate there, and keeps each password from the other", async () => {
    const now = new Date();
    const authority = await createNodeAuthority({ now });
    const server = await issueNodeCertificate({ authority, role: 'signer', subjectAltNames: ['far.test'], now });
    const mock = await serve({ tls: { cert: server.certificatePem, key: server.keyPem } });
    const seen: unknown[] = [];
    mock.faults.respond = ({ headers }) => seen.push(headers['proxy-authorization']) < 0;
    const front = createServer(({ url }, response) => response.end(JSON.stringify({ result: url })));
    front.on('connect', ({ url, headers }, socket) => {
      if (headers['proxy-authorization'] !== `Basic ${btoa('p:w')}`) return void socket.end('HTTP/1.1 407 No\r\n\r\n');
      seen.push(url, headers.authorization);
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      pipeline(socket, connect(Number(new URL(mock.url).port), '127.0.0.1'), socket, () => {});
    });
    await once(front.listen(0, '127.0.0.1'), 'listening');
    ends.push(() => front.close());
    const through = (origin, user = 'p:w') =>
      clientOf(
        endpointOf(origin, {
          caPem: authority.certificatePem,
          proxy: `http://${user}@127.0.0.1:${front.address().port}`,
        }),
      );
    expect(await through('https://far.test').call('status', {})).toHaveProperty('sync_info');
    expect(seen).toEqual(['far.test:443', undefined, undefined]);
    expect((await failureOf(through('https://wrong.test'))).text).toContain('ALTNAME');
    expect((await failureOf(through('https://far.test', 'p:SECRET'))).text).toContain('its proxy answers HTTP 407');
    expect(await through('http://far.test:26657').call('status', {})).toBe('http://far.test:26657/SECRET?key=SECRET');
  });

  it('hangs up on a gigabyte', async () => {
    const mock = await serve();
    const megabyte = Buffer.alloc(1 << 20, ' ');
    let sent = 0;
    const closed = new Promise((resolve) => {
      mock.faults.respond = (_request, response) => {
        const more = () => (++sent < 1024 ? response.write(megabyte) : response.end());
        response.on('drain', more).on('close', resolve);
        more();
        return true;
      };
    });
    expect(await failureOf(clientOf(endpointOf(mock.url)))).toMatchObject({ cause: 'too-large' });
    await closed;
    expect(sent).toBeLessThan(100);
  });

  it('gives a slow endpoint up, also in the middle of its answer', async () => {
    const mock = await serve();
    const clock = new TestClock();
    mock.faults.respond = (_request, response) => response.write('{', () => void clock.advance(CALL_MS_MAX)) || true;
    expect(await failureOf(clientOf(endpointOf(mock.url), clock))).toMatchObject({ cause: 'slow' });
  });

  it('says that an endpoint is down, or has no address', async () => {
    const down = await failureOf(clientOf(endpointOf(`http://127.0.0.1:${await freePort()}`)));
    expect(down).toMatchObject({ text: expect.stringContaining('ECONNREFUSED'), retryMs: 1000 });
    expect((await failureOf(clientOf(endpointOf('http://other.test')))).text).toContain('DNS has no address');
  });

  it('sends path, query, password and headers over one connection, and dials again when it was closed', async () => {
    const mock = await serve();
    const seen: unknown[] = [];
    const sockets = new Set<unknown>();
    mock.faults.respond = ({ url, headers, socket }) => {
      sockets.add(socket);
      if (seen.push([url, headers.authorization, headers['x-key'], headers.host]) !== 3) return false;
      socket.destroy();
      return true;
    };
    const origin = mock.url.replace('127.0.0.1', 'rpc.test');
    const client = clientOf(endpointOf(origin, { headers: { 'x-key': 'k' } }));
    for (let count = 0; count < 3; count++) await client.call('status', {});
    expect(seen.at(-1)).toEqual(['/SECRET?key=SECRET', `Basic ${btoa('user:SECRET')}`, 'k', origin.slice(7)]);
    expect([seen.length, sockets.size]).toEqual([4, 2]);
  });

  it('trusts a private CA only if it is given, and only for the right name', async () => {
    const now = new Date();
    const authority = await createNodeAuthority({ now });
    const server = await issueNodeCertificate({ authority, role: 'signer', subjectAltNames: ['rpc.test'], now });
    const mock = await serve({ tls: { cert: server.certificatePem, key: server.keyPem } });
    const origin = mock.url.replace('127.0.0.1', 'rpc.test');
    const caPem = authority.certificatePem;
    expect((await failureOf(clientOf(endpointOf(origin)))).text).toContain('set caFile');
    expect((await failureOf(clientOf(endpointOf(mock.url, { caPem })))).text).toContain('ALTNAME');
    expect(mock.calls).toEqual([]);
    expect(await clientOf(endpointOf(origin, { caPem })).call('status', {})).toHaveProperty('sync_info');
    const plain = await serve();
    expect((await failureOf(clientOf(endpointOf(plain.url.replace('http', 'https'))))).text).toContain('needs http://');
  });
});

describe('the watch', () => {
  it('has a thread only with endpoints, starts it again, repeats nothing, and shows no secret', async () => {
    const mock = await serve();
    const { chain } = mock;
    const { chainId } = chain;
    const workers: Worker[] = [];
    const lines: unknown[] = [];
    const blocks: bigint[] = [];
    const precommits: bigint[] = [];
    const log = (...line: unknown[]) => void lines.push(line);
    const watch = new RpcWatch({
      clock: systemClock,
      addressBook,
      logger: { debug: log, info: log, warn: log, error: log },
      events: { block: (_, { height }) => blocks.push(height), precommit: ({ height }) => precommits.push(height) },
      started: (worker) => workers.push(worker),
    });
    ends.push(() => watch.stop());
    watch.set([{ chainId, endpoints: [], publicKeys: [chain.publicKey] }]);
    expect([workers, watch.view(chainId)]).toEqual([[], undefined]);
    const endpoints = [endpointOf(mock.url.replace('127.0.0.1', 'rpc.test')), endpointOf('http://other.test')];
    watch.set([{ chainId, endpoints, publicKeys: [chain.publicKey] }]);
    await watch.firstLook(60_000);
    await vi.waitFor(() => expect(blocks).toHaveLength(20), PATIENCE);
    expect(await watch.blockAt(chainId, 3n)).toEqual({ height: 3n, inclusion: 'signed' });
    expect(await watch.request(chainId, 'validators', { height: '3' })).toMatchObject({ result: { total: '4' } });
    await workers[0]?.terminate();
    expect(watch.view(chainId)?.endpoints[0]).toMatchObject({ state: 'failing', height: 30n });
    chain.add();
    await vi.waitFor(() => expect(blocks.at(-1)).toBe(30n), PATIENCE);
    expect([blocks.length, precommits.length, workers.length]).toEqual([21, 22, 2]);
    const shown = JSON.stringify([lines, watch.view(chainId)], (_, value) => (typeof value === 'bigint' ? 0 : value));
    expect(shown).toContain('DNS has no address for other.test');
    expect(shown).not.toMatch(/SECRET|user/);
    await watch.stop();
    expect(workers.map(({ threadId }) => threadId)).toEqual([-1, -1]);
  });

  it('follows a chain that was rolled back, and remembers a block that is only pruned', async () => {
    const mock = await serve();
    const { chainId, publicKey } = mock.chain;
    const watch = new RpcWatch({ clock: systemClock, addressBook, logger: silentLogger, events: {} });
    ends.push(() => watch.stop());
    watch.set([{ chainId, endpoints: [endpointOf(mock.url)], publicKeys: [publicKey] }]);
    await watch.firstLook(60_000);
    mock.chain.height = 25;
    mock.chain.addPast(5, 200, 'missed');
    mock.faults.earliest = 22;
    expect(await watch.blockAt(chainId, 27n)).toEqual({ height: 27n, inclusion: 'missed' });
    expect(await watch.blockAt(chainId, 20n)).toEqual({ height: 20n, inclusion: 'signed' });
  });

  it('can look once', async () => {
    const { url, chain } = await serve();
    const chains = [{ chainId: chain.chainId, endpoints: [endpointOf(url)], publicKeys: [chain.publicKey] }];
    const { views, precommits } = await lookOnce(chains, { environment: {} }, 60_000);
    expect(views).toMatchObject([{ isActive: true, endpoints: [{ height: 30n }] }]);
    expect(precommits).toHaveLength(21);
  });
});

/** Strangers open more connections than the port for nodes holds, or cause refusals without end. */

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connectivityState, Metadata } from '@grpc/grpc-js';
import { describe, expect, it, type TestContext } from 'vitest';
import { SOCKETS_MAX } from '../src/grpc/node-listener.js';
import { HEADER_BYTES_MAX } from '../src/grpc/request-budget.js';
import { CHAIN_ID } from './fakes.js';
import { call, Lab, targetOf, until } from './grpc-lab.js';

const STRANGERS = 300;
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const SETTINGS = Buffer.from('000000040000000000', 'hex');
const PUB_KEY = '/tendermint.privval.PrivValidatorAPI/GetPubKey';
const REQUEST = Uint8Array.of(0x0a, CHAIN_ID.length, ...new TextEncoder().encode(CHAIN_ID));

/** Each test has a lab of its own, so that one can wait for a time limit while others work. */
async function setUp({ onTestFinished }: TestContext) {
  const lab = await Lab.create();
  const sockets: Socket[] = [];
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    await lab.stop();
  });
  async function crowd(target: string, bytes: Uint8Array, count = STRANGERS): Promise<void> {
    const [host = '', port] = target.split(':');
    for (let left = count; left > 0; left--) {
      // The server closes it to make room.
      const socket = connect({ host, port: Number(port) }).on('error', () => {});
      sockets.push(socket);
      await once(socket, 'connect');
      if (bytes.length > 0) socket.write(bytes);
    }
  }
  return { lab, sockets, crowd };
}

describe(`${STRANGERS} silent connections`, () => {
  it.for([
    ['none', 'without a byte', Buffer.alloc(0)],
    ['none', 'behind a good beginning', Buffer.concat([PREFACE, SETTINGS])],
    ['one-way', 'without a byte', Buffer.alloc(0)],
    ['mutual', 'without a byte', Buffer.alloc(0)],
  ] as const)(
    'do not block new nodes or disconnect known ones: tls.mode %s, %s',
    async ([mode, _what, bytes], test) => {
      const { lab, crowd } = await setUp(test);
      const server = await lab.start(lab.tls(mode));
      const own = mode === 'mutual' ? await lab.issue('node') : undefined;
      const credentials = () => (mode === 'none' ? undefined : lab.credentials(own));
      const known = lab.client(server, credentials());
      expect(await call(known, PUB_KEY, REQUEST)).toHaveProperty('body');
      await crowd(targetOf(server), bytes);
      const late = lab.client(server, credentials());
      expect(await call(late, PUB_KEY, REQUEST, { deadlineMs: 20_000 })).toHaveProperty('body');
      expect(known.getChannel().getConnectivityState(false)).toBe(connectivityState.READY);
    },
  );
});

it.concurrent('strangers that make one call and stay connected do not block a node', {
  timeout: 60_000,
}, async (test) => {
  const { lab } = await setUp(test);
  const server = await lab.start(lab.tls('one-way'));
  for (let left = SOCKETS_MAX; left > 0; left--) {
    expect(await call(lab.client(server, lab.credentials()), PUB_KEY, REQUEST)).toHaveProperty('body');
  }
  expect(await call(lab.client(server, lab.credentials()), PUB_KEY, REQUEST)).toHaveProperty('body');
});

it.concurrent(`${STRANGERS} refusals are all counted but logged once, even if others are admitted in between`, async (test) => {
  const { lab, sockets, crowd } = await setUp(test);
  const server = await lab.start(lab.tls('none'));
  for (let refused = 1; refused <= STRANGERS; refused++) {
    await crowd(targetOf(server), Buffer.concat([PREFACE, SETTINGS]), 1);
    await until(() => server.status().connections > 0);
    await crowd(targetOf(server), Buffer.from('GET / HTTP/1.1\r\n\r\n'), 1);
    await until(() => server.status().refused >= refused);
    for (const socket of sockets.splice(0)) socket.destroy();
  }
  expect(lab.logger.lines.filter(({ message }) => message === 'a node was refused')).toHaveLength(1);
});

it.concurrent('a call with too many bytes of headers is refused, and its connection goes on', async (test) => {
  const { lab } = await setUp(test);
  const server = await lab.start(lab.tls('none'));
  const client = lab.client(server);
  const same = (bytes: Buffer) => bytes;
  const isAnswered = (headerBytes: number) => {
    const metadata = new Metadata();
    metadata.set('padding', 'x'.repeat(headerBytes));
    return new Promise((resolve) =>
      client.makeUnaryRequest(PUB_KEY, same, same, Buffer.from(REQUEST), metadata, (error) => resolve(error === null)),
    );
  };
  expect(await isAnswered(HEADER_BYTES_MAX)).toBe(false);
  expect(JSON.stringify(server.status().lastRefusal)).toContain('more than 16384 bytes of headers');
  expect(await isAnswered(HEADER_BYTES_MAX - 1024)).toBe(true);
});

it.concurrent('a connection that never begins its TLS handshake is closed', { timeout: 60_000 }, async (test) => {
  const { lab, sockets, crowd } = await setUp(test);
  const server = await lab.start(lab.tls('one-way'));
  await crowd(targetOf(server), Buffer.alloc(0), 1);
  await new Promise((resolve) => sockets[0]?.resume().once('close', resolve));
  expect(JSON.stringify(server.status().lastRefusal)).toContain('an unfinished handshake');
});

/** A status is built on the thread that signs, and anybody who reaches the port can ask for thousands at once. */

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createHttpServer } from '../../src/status/http-server.js';
import { createMetrics } from '../../src/status/metrics.js';
import { sampleStatus } from './sample-status.js';

const get = (path: string) => `GET ${path} HTTP/1.1\r\nHost: a\r\n\r\n`;

/** `turns` has the turn of the event loop in which each status was built. */
async function start(others: () => Promise<[]> = async () => []) {
  const turns: number[] = [];
  let turn = 0;
  let counter = setImmediate(function count() {
    turn++;
    counter = setImmediate(count);
  });
  const status = () => {
    turns.push(turn);
    return sampleStatus();
  };
  const metrics = createMetrics({ processMetrics: false });
  const server = await createHttpServer({ listen: '127.0.0.1:0', status, others, metrics });
  onTestFinished(async () => {
    clearImmediate(counter);
    await server.stop();
  });
  async function dial(): Promise<Socket> {
    const socket = connect(Number(server.address.split(':')[1]), '127.0.0.1').on('error', () => {}); // A reset is an end too.
    // Node accepts only one connection in a turn, which would spread the requests by itself.
    socket.write('HEAD /healthz HTTP/1.1\r\nHost: a\r\n\r\n');
    await once(socket, 'data');
    return socket;
  }
  return { turns, dial, address: server.address };
}

it.each(['/readyz', '/metrics', '/status', '/status?others', '/'])(
  'many connections that ask for %s at once leave a turn to the votes after each status',
  async (path) => {
    const { turns, dial } = await start();
    const sockets = await Promise.all(Array.from({ length: 20 }, dial));
    for (const socket of sockets) socket.write(get(path));
    await Promise.all(sockets.map((socket) => once(socket, 'data')));
    expect(turns).toHaveLength(20);
    expect(new Set(turns).size).toBe(20);
  },
);

it('pages that have all waited for the other cosigners take turns too, and none is built for a client that has gone', async () => {
  const answers: (() => void)[] = [];
  const { turns, dial, address } = await start(() => new Promise((resolve) => answers.push(() => resolve([]))));
  const sockets = await Promise.all(Array.from({ length: 20 }, dial));
  for (const socket of sockets) socket.write(get('/'));
  await vi.waitUntil(() => answers.length === 20, 60_000);
  await Promise.all(sockets.splice(0, 10).map((socket) => once(socket.resume().end(), 'close')));
  await fetch(`http://${address}/healthz`);
  for (const answer of answers) answer();
  await Promise.all(sockets.map((socket) => once(socket, 'data')));
  for (let left = 20; left > 0; left--) await nextTurn();
  expect(turns).toHaveLength(10);
  expect(new Set(turns).size).toBe(10);
});

it('a few pipelined requests are answered in their order', async () => {
  const { dial } = await start();
  const socket = await dial();
  socket.write(`${['/status', '/nothing', '/healthz'].map(get).join('')}POST / HTTP/1.0\r\n\r\n`);
  const answers = (await socket.setEncoding('utf8').toArray()).join('');
  expect(answers.match(/(?<=HTTP\/1\.1 )\d+/g)).toEqual(['200', '404', '200', '405']);
});

it('a connection may ask any number of requests, one after the other', async () => {
  const { turns, dial } = await start();
  const socket = (await dial()).resume();
  for (let asked = 1; asked <= 100; asked++) {
    socket.write(get('/readyz'));
    await vi.waitUntil(() => turns.length === asked, { interval: 1, timeout: 60_000 });
  }
  expect(socket.destroyed).toBe(false);
});

it('a connection that pipelines a thousand requests is closed, and gets one status at most', async () => {
  const { turns, dial } = await start();
  const socket = (await dial()).resume();
  socket.write(get('/status').repeat(1000));
  await new Promise((resolve) => socket.once('close', resolve));
  expect(turns.length).toBeLessThanOrEqual(1);
});

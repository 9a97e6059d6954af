import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { bufferedSocket } from '../../src/grpc-guard/buffered-socket.js';

/** More than the kernel holds for a connection. */
const MANY = Buffer.alloc(48 * 2 ** 20, randomBytes(1009));

async function connected() {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const far = connect(server.address().port, '127.0.0.1').on('error', () => {});
  const [socket] = await once(server, 'connection');
  socket.on('error', () => {});
  server.close();
  onTestFinished(() => void far.destroy());
  return { far, socket, stream: bufferedSocket(socket) };
}

it('stops reading the socket soon after the stream has paused, and loses nothing', async () => {
  const { far, socket, stream } = await connected();
  const pieces = [];
  stream.on('data', (piece) => pieces.push(piece)).once('data', () => stream.pause());
  far.write(MANY);
  await once(socket, 'pause');
  expect(Buffer.concat(pieces).length).toBeLessThan(2 ** 20);
  stream.resume();
  await vi.waitFor(() => expect(socket.bytesRead).toBe(MANY.length), 10_000);
  expect(Buffer.concat(pieces).equals(MANY)).toBe(true);
});

it('holds a write back until the other end reads, and ends after it', async () => {
  const { far, stream } = await connected();
  const written = vi.fn();
  stream.write(MANY, written);
  stream.end();
  await once(far, 'readable');
  expect(written).not.toHaveBeenCalled();
  expect((await buffer(far)).equals(MANY)).toBe(true);
  expect(written).toHaveBeenCalledOnce();
});

it.each(['end', 'resetAndDestroy'])('closes when the other end calls %s', async (leave) => {
  const { far, stream } = await connected();
  stream.resume();
  far[leave]();
  await once(stream, 'close');
  expect(stream.errored).toBeNull();
});

it('closes the socket with itself', async () => {
  const { socket, stream } = await connected();
  stream.destroy();
  expect(socket.destroyed).toBe(true);
});

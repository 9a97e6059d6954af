/**
 * Keeps Node's HTTP/2 away from the handle of a TLS socket.
 *
 * Given the socket itself, HTTP/2 writes to it while it parses. If the other end has gone, TLS
 * reports the failure before that write returns, and HTTP/2 parses the same bytes again from within
 * its parser. That delivers damaged messages or aborts the process (Node 20.20, 22.22, 24.10). It
 * also drops the error and may never read again, so nobody learns that the connection is lost.
 *
 * Through a plain stream, each write ends in a later callback, and one that fails closes the socket.
 */

import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

/** HTTP/2 gets this much after it has paused. Then the socket is not read. */
const BACKLOG_BYTES_MAX = 256 * 1024;
/** What a TLS record takes in memory, even if it has only one byte. */
const RECORD_BYTES = 128;

/**
 * The bytes of `socket` as a stream. Each closes with the other. Errors stay with the socket's own listeners.
 *
 * @param unsentBytesMax - a write waits only if the socket holds more than this, and more than its own high-water mark
 */
export function bufferedSocket(socket: Socket, unsentBytesMax: number = 0): Duplex {
  const stream = new Duplex({
    read(): void {},
    writev(pieces, written): void {
      if (socket.writable) socket.write(Buffer.concat(pieces.map(({ chunk }) => chunk)));
      if (socket.writableNeedDrain && socket.writableLength > unsentBytesMax) socket.once('drain', written);
      else written();
    },
    final: (ended): void => void socket.end(() => ended()),
    destroy(error, destroyed): void {
      socket.destroy();
      destroyed(error);
    },
  });
  passRecords(socket, stream);
  socket.once('close', () => stream.destroy());
  return stream;
}

/**
 * HTTP/2 pauses for a turn of the event loop after each answer. If the records waited for that, a busy process
 * would read one in each turn, and fall ever further behind. So they go on at once, as TLS itself would pass them.
 */
function passRecords(socket: Socket, stream: Duplex): void {
  let backlogBytes = 0;
  socket.pause();
  socket.on('data', (record: Buffer) => {
    // An answer that fails closes the socket, so first read all that has arrived. It may end with a goodbye.
    if (socket.writableCorked === 0) {
      socket.cork();
      setImmediate(() => socket.uncork());
    }
    stream.emit('data', record);
    if (stream.isPaused()) backlogBytes += RECORD_BYTES + record.length;
    if (backlogBytes > BACKLOG_BYTES_MAX) socket.pause();
  });
  stream.on('resume', () => {
    if (stream.isPaused()) return;
    backlogBytes = 0;
    socket.resume();
  });
}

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

/** The bytes of `socket` as a stream. Each closes with the other. Errors stay with the socket's own listeners. */
export function bufferedSocket(socket: Socket): Duplex {
  const stream = new Duplex({
    read: (): void => void socket.resume(),
    writev(pieces, written): void {
      if (socket.write(Buffer.concat(pieces.map(({ chunk }) => chunk)))) written();
      else socket.once('drain', written);
    },
    final: (ended): void => void socket.end(() => ended()),
    destroy(error, destroyed): void {
      socket.destroy();
      destroyed(error);
    },
  });
  socket.on('data', (bytes: Buffer) => {
    if (!stream.push(bytes)) socket.pause();
  });
  socket.once('close', () => stream.destroy());
  return stream;
}

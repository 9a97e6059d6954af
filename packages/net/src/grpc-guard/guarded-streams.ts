/**
 * Prevents a client from ending the process.
 *
 * Version 1.14.7 of `@grpc/grpc-js` does not check that a stream still exists before it answers a
 * call with an unknown method or a wrong content type. The session may have ended in the meantime,
 * by a frame that breaks HTTP/2 between the headers of two calls. Node.js then throws an error that
 * nothing catches.
 *
 * This guard ignores such a stream. Nobody waits for its answer.
 */

import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Server } from '@grpc/grpc-js';

/** The methods to which a server passes each new stream: without and with channelz. */
const HANDLERS = ['_streamHandler', '_channelzHandler'];

/**
 * Must be called before the server gets its first connection.
 *
 * @param admit - sees each live stream before gRPC does. If it returns false, it has ended the
 *   stream.
 * @throws Error if this version of grpc-js is not the expected one
 */
export function guardStreams(
  server: Server,
  admit: (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => boolean = () => true,
): void {
  for (const name of HANDLERS) {
    const handle: unknown = Reflect.get(server, name);
    if (typeof handle !== 'function')
      throw new Error(`expected grpc-js to have ${name}, found none; look whether the guard is still needed`);
    Reflect.set(server, name, (interceptors: unknown, stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
      if (!stream.destroyed && !stream.closed) {
        if (admit(stream, headers)) Reflect.apply(handle, server, [interceptors, stream, headers]);
        return;
      }
      // The stream still gets the error that ended its session. Without a listener, that error
      // would also end the process.
      stream.on('error', () => undefined);
    });
  }
}

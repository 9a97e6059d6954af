/** The methods of our gRPC services carry plain bytes, without a copy. Our own strict decoders read them. */

import type { MethodDefinition } from '@grpc/grpc-js';

export function passThrough(bytes: Buffer): Buffer {
  return bytes;
}

export function bytesMethod(
  path: string,
  { requestStream = false, responseStream = false } = {},
): MethodDefinition<Buffer, Buffer> {
  return {
    path,
    requestStream,
    responseStream,
    requestSerialize: passThrough,
    requestDeserialize: passThrough,
    responseSerialize: passThrough,
    responseDeserialize: passThrough,
  };
}

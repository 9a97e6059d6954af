/**
 * Checks whether this cosigner can listen at the addresses in quorumsign.yaml. Each port is opened
 * and closed again at once. So a port in use is reported before the shares are opened, which takes
 * seconds. If another process takes a port later, the server itself reports it with the same
 * message.
 */

import { createServer } from 'node:net';
import { ConsoleError, parseListenAddress } from '@quorumsign/net/http';
import { PeerError } from '@quorumsign/net/peer';
import { PrivvalError } from '@quorumsign/privval';
import { type BadChains, forChain } from '../bad-chains.js';
import type { Config } from '../config/schema.js';

/** @throws PeerError `LISTEN`; ConsoleError, PrivvalError `LISTEN_FAILED` */
export async function checkPorts({ peer, http, chains }: Config, bad?: BadChains): Promise<void> {
  await tryAddress(peer.listen, (detail, options) => new PeerError({ code: 'LISTEN', ...detail }, options));
  await tryAddress(http.listen, (detail, options) => new ConsoleError({ code: 'LISTEN_FAILED', ...detail }, options));
  for (const { chainId, node } of chains.flatMap(({ chainId, nodes }) => nodes.map((node) => ({ chainId, node })))) {
    if (node.kind === 'dial') continue;
    const address = node.listen.slice('grpc://'.length);
    await forChain(bad, chainId, () =>
      tryAddress(address, (detail, options) => new PrivvalError({ code: 'LISTEN_FAILED', ...detail }, options)),
    );
  }
}

async function tryAddress(
  address: string,
  refusal: (detail: { readonly address: string; readonly reason: string }, options: ErrorOptions) => Error,
): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause: NodeJS.ErrnoException) => {
      reject(refusal({ address, reason: cause.code ?? cause.message }, { cause }));
    });
    server.listen(parseListenAddress(address), resolve);
  });
  await new Promise<void>((resolve) => server.close(() => resolve()));
}

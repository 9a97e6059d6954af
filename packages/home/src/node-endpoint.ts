/**
 * Turns a node entry of quorumsign.yaml into the form that the cosigner uses. Paths relative to the
 * home become absolute.
 */

import { resolve } from 'node:path';
import type { NodeServerTls } from '@quorumsign/privval';
import type { NodeConfig } from './config/node-entry.js';

/** How a node and this cosigner connect: one of them dials the other. */
export type NodeEndpoint =
  | { readonly kind: 'dial' /** In a form that `parseNodeAddress` accepts. */; readonly address: string }
  | {
      readonly kind: 'listen';
      /** `grpc://host:port` */
      readonly listen: string;
      /** Paths are absolute. */
      readonly tls: NodeServerTls;
    };

export function nodeEndpoint(home: string, node: NodeConfig): NodeEndpoint {
  if (node.kind === 'dial') return { kind: 'dial', address: node.address };
  const { listen, tls } = node;
  if (tls.mode === 'none') return { kind: 'listen', listen, tls };
  const certificateFile = resolve(home, tls.certificate);
  const keyFile = resolve(home, tls.key);
  if (tls.mode === 'one-way') return { kind: 'listen', listen, tls: { mode: tls.mode, certificateFile, keyFile } };
  const files = { mode: tls.mode, certificateFile, keyFile, clientCaFile: resolve(home, tls.clientCa) };
  return { kind: 'listen', listen, tls: tls.allowed === undefined ? files : { ...files, allowed: tls.allowed } };
}

/**
 * Checks the TLS files for the addresses where nodes dial this cosigner. The checks are the same as
 * those of the server.
 */

import { checkKeyPermissions, checkNodeServerFiles } from '@quorumsign/net/pki';
import { isLoopback } from '@quorumsign/privval';
import { type NodeConfig, parseGrpcListen } from '../config/node-entry.js';
import { readServerFiles } from '../create/node-tls-files.js';
import { nodeEndpoint } from '../node-endpoint.js';

/**
 * Checks one entry. A node that this cosigner dials has no files.
 *
 * @returns warnings, in words
 * @throws Problem `FILE`; PkiError if the files do not fit together, are not valid now, or can be
 *   read by others
 */
export async function checkNodeTls(home: string, node: NodeConfig, now: Date): Promise<readonly string[]> {
  const endpoint = nodeEndpoint(home, node);
  if (endpoint.kind === 'dial') return [];
  const { listen, tls } = endpoint;
  if (tls.mode === 'none') {
    if (isLoopback(parseGrpcListen(listen)?.host ?? '')) return [];
    return [
      `${listen}: plain text on an address that others reach; any client that connects gets signatures. Use tls: { mode: mutual }`,
    ];
  }
  await checkKeyPermissions(tls.keyFile);
  const sources = { certificate: tls.certificateFile, key: tls.keyFile };
  const files = await readServerFiles(
    tls.mode === 'mutual' ? { mode: tls.mode, ...sources, clientCa: tls.clientCaFile } : { mode: tls.mode, ...sources },
  );
  return checkNodeServerFiles(files, now).warnings;
}

/** Checks the files that connections with peers, nodes and RPC endpoints need. */

import { checkKeyPermissions, checkNodeServerFiles, loadTlsIdentity, type TlsIdentity } from '@quorumsign/net/pki';
import { isLoopback } from '@quorumsign/privval';
import { type BadChains, forChain } from '../bad-chains.js';
import { readNodeIdentity } from '../certs/node-identity.js';
import { type NodeConfig, nodeEndpoint, parseGrpcListen } from '../config/node-entry.js';
import { readEndpoints } from '../config/read-endpoints.js';
import type { Config } from '../config/schema.js';
import { readServerFiles } from '../create/node-tls-files.js';
import { homePaths } from '../home-paths.js';

interface Options {
  readonly home: string;
  readonly config: Config;
  readonly now: Date;
}

/**
 * Checks the files that prove this cosigner's identity to the others and to nodes. This is quick
 * and does not need the shares.
 *
 * @throws Problem `certificate`, `key`, `FILE`
 */
export async function checkCertificates({
  home,
  config: { cluster, cosigner, chains },
  now,
}: Options): Promise<{ tls: TlsIdentity; nodeIdentitySeed: Uint8Array }> {
  const paths = homePaths(home);
  const tls = await loadTlsIdentity(paths.tls, { cluster, cosigner, now });
  const nodeIdentitySeed = await readNodeIdentity(paths.nodeIdentity);
  // This only checks whether the server could start. The server itself warns of certificates that
  // end soon.
  for (const node of chains.flatMap(({ nodes }) => nodes)) await checkNodeTls(home, node, now);
  return { tls, nodeIdentitySeed };
}

/**
 * Checks the files that the entries of `chains` name, each chain by itself.
 *
 * @throws as {@link checkNodeTls} and {@link readEndpoints}, if no good chain is left
 */
export async function checkChainFiles(home: string, { chains }: Config, now: Date, bad?: BadChains): Promise<void> {
  for (const chain of chains)
    await forChain(bad, chain.chainId, async () => {
      for (const node of chain.nodes) await checkNodeTls(home, node, now);
      await readEndpoints(home, chain);
    });
}

/**
 * Checks the TLS files of an address where nodes dial this cosigner, as the server does. A node that
 * this cosigner dials has no files.
 *
 * @returns warnings, in words
 * @throws Problem `FILE`, `certificate` if the files do not fit together, are not valid now, or can be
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

/**
 * The certificate, key and authority that the `--tls` flags name. They are read and checked before
 * anything is written. Then they are copied into each home.
 */

import { checkNodeServerFiles, NODE_PEM_BYTES_MAX, type NodeServerFiles } from '@quorumsign/net/pki';
import { readTextFile } from '../files/text-file.js';

/** The files of a server for nodes, with their current paths. */
export type NodeTlsSources =
  | { readonly mode: 'one-way'; readonly certificate: string; readonly key: string }
  | { readonly mode: 'mutual'; readonly certificate: string; readonly key: string; readonly clientCa: string };

/** Where the copies are in a home, whatever they were called before. */
export const NODE_TLS_FILES = {
  certificate: 'tls/node.pem',
  key: 'tls/node-key.pem',
  clientCa: 'tls/node-ca.pem',
} as const;

/**
 * @returns the texts by their paths in a home
 * @throws Problem `FILE`, `certificate` if the files do not fit together or are not valid now
 */
export async function readNodeTlsFiles(
  sources: NodeTlsSources,
  now: Date,
): Promise<{ files: Record<string, string>; warnings: readonly string[] }> {
  const read = await readServerFiles(sources);
  const { warnings } = checkNodeServerFiles(read, now);
  const files = {
    [NODE_TLS_FILES.certificate]: read.certificate.text,
    [NODE_TLS_FILES.key]: read.key.text,
    ...(read.clientCa && { [NODE_TLS_FILES.clientCa]: read.clientCa.text }),
  };
  return { files, warnings };
}

/**
 * Reads the files that a server for nodes needs. Paths are used as they are.
 *
 * @throws Problem `FILE`
 */
export async function readServerFiles(sources: NodeTlsSources): Promise<NodeServerFiles> {
  const read = async (what: string) => ({ what, text: await readTextFile(what, NODE_PEM_BYTES_MAX) });
  return {
    certificate: await read(sources.certificate),
    key: await read(sources.key),
    clientCa: sources.mode === 'mutual' ? await read(sources.clientCa) : undefined,
  };
}

/**
 * The certificate, key and authority that the `--tls` flags name. They are read and checked before
 * anything is written. Then they are copied into each home.
 */

import { checkNodeServerFiles, NODE_PEM_BYTES_MAX, type NodeServerFiles } from '@quorumsign/net/pki';
import { readTextFile } from '../text-file.js';
import type { NodeTlsSources } from './cluster-plan.js';

export interface NodeTlsContents {
  readonly certificate: string;
  readonly key: string;
  /** Undefined if nodes are not asked for a certificate. */
  readonly clientCa: string | undefined;
  readonly warnings: readonly string[];
}

/** @throws Problem `FILE`; PkiError if the files do not fit together or are not valid now */
export async function readNodeTlsFiles(sources: NodeTlsSources, now: Date): Promise<NodeTlsContents> {
  const files = await readServerFiles(sources);
  const { warnings } = checkNodeServerFiles(files, now);
  return {
    certificate: files.certificate.text,
    key: files.key.text,
    clientCa: files.clientCa?.text,
    warnings,
  };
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

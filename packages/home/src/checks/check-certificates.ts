import { loadTlsIdentity, type TlsIdentity } from '@quorumsign/net/pki';
import type { Config } from '../config/schema.js';
import { homePaths } from '../home-paths.js';
import { readNodeIdentity } from '../node-identity.js';
import { checkNodeTls } from './check-node-tls.js';

interface Options {
  readonly home: string;
  readonly config: Config;
  readonly now: Date;
}

/**
 * Checks the files that prove this cosigner's identity to the others and to nodes. This is quick
 * and does not need the shares.
 *
 * @throws PkiError, KeystoreError; Problem `FILE`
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

/** What a reload tells the operator. */

import { Problem } from '@quorumsign/base';
import type { BadChain, Config } from '@quorumsign/home';
import type { TlsIdentity } from '@quorumsign/net/pki';
import { verdictOf } from '../chain-problems.js';
import type { CosignerConfig } from '../cosigner/config.js';
import type { KeptChains } from './take-over.js';

/** The command fails, because a script must not go on as if a new floor or node counted. */
export function badEntriesError(
  bad: readonly BadChain[],
  { kept, missing }: KeptChains,
  changes: readonly string[],
): Problem {
  const served = kept.map(({ chainId }) => chainId);
  const problem = [
    ...bad.map(({ chainId, error }) => `${verdictOf({ chainId, served: served.includes(chainId) })}: ${error.message}`),
    ...missing.map(
      (chainId) => `${chainId} is not removed yet, because a bad entry may be this chain with a mistyped id`,
    ),
    changes.length === 0 ? 'nothing was changed' : 'The rest was applied',
  ].join('\n');
  return new Problem('REFUSED', problem, { changes });
}

export function backupChanges(shares: number, { keys }: Config): string[] {
  if (shares === 0) return [];
  const warning = keys.backup.length === 0 ? '. NO BACKUP KEY IS LEFT: new backups need the passphrase' : '';
  return [`${shares} share${shares === 1 ? '' : 's'} encrypted anew, backup keys: ${keys.backup.length}${warning}`];
}

/** The changes in the TLS files between cosigners, in words. */
export function tlsChanges(before: CosignerConfig['tls'], after: TlsIdentity): string[] {
  const until = after.notAfter.toISOString();
  return [
    ...(after.caPem === before.caPem ? [] : ['CAs between cosigners changed (ca.pem)']),
    ...(after.certificatePem === before.certificatePem
      ? []
      : [`certificate between cosigners renewed, until ${until}`]),
  ];
}

/** The paths of the files and folders in a home. */

import { join } from 'node:path';

export interface HomePaths {
  readonly root: string;
  readonly config: string;
  readonly shares: string;
  readonly tls: string;
  /** Seed of this cosigner's identity towards nodes (SecretConnection), in hexadecimal. */
  readonly nodeIdentity: string;
  readonly store: string;
  /** The change of epoch that has admitted this cosigner; only in the home of a newcomer. */
  readonly admission: string;
  /** Says that the key went to another signer; only in a home that must never sign again. */
  readonly retired: string;
  /** Which shares the last backup holds. */
  readonly lastBackup: string;
  /** From which heights the next keys count; only around a rotation. */
  readonly switchHeights: string;
  readonly adminSocket: string;
  /** What this cosigner has seen. `recover` needs it to know what was signed last. */
  readonly history: string;
  /** Who has given which command. */
  readonly acts: string;
}

export function homePaths(root: string): HomePaths {
  return {
    root,
    config: join(root, 'quorumsign.yaml'),
    shares: join(root, 'shares'),
    tls: join(root, 'tls'),
    nodeIdentity: join(root, 'tls', 'node-identity.key'),
    store: join(root, 'store'),
    admission: join(root, 'admission.json'),
    retired: join(root, 'retired.json'),
    lastBackup: join(root, 'last-backup.json'),
    switchHeights: join(root, 'next-keys.json'),
    adminSocket: join(root, 'admin.sock'),
    history: join(root, 'audit'),
    acts: join(root, 'audit', 'acts'),
  };
}

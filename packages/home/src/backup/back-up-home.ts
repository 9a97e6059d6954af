/** A backup that an operator asks for: what seals it, where it goes, and what it lacks. The cosigner may be running. */

import { mkdir } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import { assertNotRootIn } from '../checks/permissions.js';
import type { ConfiguredHome, HomeContext, Warn } from '../context.js';
import { syncFolder } from '../files/private-file.js';
import type { Seal } from '../keystore/sealed-file.js';
import { findPassphrase, passphraseCommandOf } from '../passphrase/find.js';
import { assertNotRetired } from '../retired.js';
import { readCurrentEpoch } from '../shares-in-use/current-epoch.js';
import { ONLY_PASSPHRASE } from './advice.js';
import { isOfEpoch } from './contents.js';
import { isOpenedBy, sendBackup, writeBackup } from './create.js';
import { type Snapshot, takeSnapshot } from './snapshot.js';

export interface BackupRequest extends ConfiguredHome {
  /** A directory, or `-` for `send`. Undefined: `backup.directory` of the configuration. */
  readonly out?: string | undefined;
  readonly passphraseFile?: string | undefined;
  readonly warn: Warn;
  /** Rejects if the text was not written. Then the backup does not count. */
  send(text: string): Promise<void>;
}

export interface BackupResult {
  readonly file: string;
  readonly isNew: boolean;
  readonly isSent: boolean;
  readonly epoch: Snapshot['epoch'];
  readonly opens: 'backup key' | 'passphrase';
  readonly warnings: readonly string[];
  /** Why the older backups are still needed. */
  readonly incomplete: string | undefined;
}

/** @throws Problem `USAGE`, `FILE`, `HOME`, `RETIRED`, `key` */
export async function backUpHome(context: HomeContext, request: BackupRequest): Promise<BackupResult> {
  const { home, config } = request;
  await assertNotRootIn(home);
  await assertNotRetired(home);
  const out = request.out ?? config.backup?.directory;
  if (out === undefined || out === '')
    throw usageError('Say where the backup goes: give --out DIR, or set backup.directory in quorumsign.yaml');
  const snapshot = await takeSnapshot(home, async () => (await readCurrentEpoch(home, config))?.epoch);
  const seal = await chooseSeal(snapshot, request, context);
  const making = { home, config, snapshot, seal, frost: await loadFrost(), now: context.now() };
  // Only its last part, so that a disk that is not mounted is noticed. The next step reports a failure.
  if (request.out !== undefined && out !== '-')
    await mkdir(out, { mode: 0o700 }).then(
      () => syncFolder(dirname(resolve(out))),
      () => undefined,
    );
  const made = out === '-' ? await sendBackup(making, request.send) : await writeBackup(making, out);
  const { epoch, otherEpochs, leftOut } = snapshot;
  const held = snapshot.shares.filter((share) => isOfEpoch(share, epoch)).map(({ chainId }) => chainId);
  const keyless = config.chains.filter(({ chainId }) => !held.includes(chainId));
  const warnings = [
    ...keyless.map(({ chainId }) => `The home has no key share of ${chainId}, so the backup has none`),
    ...leftOut.map(
      (path) =>
        `quorumsign.yaml names ${path}, which is not in the home, or hidden, or unusable. The backup does not have it`,
    ),
    ...made.damaged.map(
      ({ path, problem }) => `shares/${path} is damaged in the home, and so in the backup: ${problem}`,
    ),
    ...(made.unrecorded === undefined ? [] : [made.unrecorded]),
    ...(snapshot.knownRecords === undefined
      ? ['The store cannot be read, so the backup has no reset numbers and no holds']
      : []),
    ...otherEpochs.map((number) => `The home has key shares of epoch ${number} too, and so has the backup`),
    ...('passphrase' in seal ? [ONLY_PASSPHRASE] : []),
  ];
  const opens = 'recipients' in seal ? 'backup key' : 'passphrase';
  return {
    file: made.file,
    isNew: made.isNew,
    isSent: out === '-',
    epoch,
    opens,
    warnings,
    incomplete: made.incomplete,
  };
}

/** The backup keys, if they open the shares too. Otherwise a passphrase. */
async function chooseSeal(
  snapshot: Snapshot,
  { home, passphraseFile, warn }: BackupRequest,
  context: HomeContext,
): Promise<Seal> {
  const recipients = snapshot.config.keys.backup;
  if (await isOpenedBy(snapshot, recipients, await loadFrost())) return { recipients };
  if (recipients.length > 0)
    warn(
      'The key shares are not encrypted to keys.backup yet, so this backup needs the passphrase. To change that, start the cosigner or run quorumsign config reload',
    );
  const isNew = snapshot.shares.every(({ encrypted }) => !encrypted);
  const command = passphraseCommandOf(home, snapshot.config);
  const passphrase = await findPassphrase(context, { passphraseFile, command, isNew });
  if (passphrase !== undefined) return { passphrase, workFactor: context.shareWorkFactor };
  throw usageError(
    'A backup is always encrypted. Give --passphrase-file FILE, or set up a backup key: see docs/backups.md',
  );
}

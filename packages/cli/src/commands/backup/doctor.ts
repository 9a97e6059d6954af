/** What `doctor` says of backups. A missing one stops no signing, so it never changes the exit code. */

import {
  backupDirectoryWarnings,
  type Config,
  hasBackupOf,
  lastBackupNeedsPassphrase,
  ONLY_PASSPHRASE,
  readCurrentEpoch,
} from '@quorumsign/home';

export async function backupFindings(home: string, config: Config): Promise<{ isFine: boolean; text: string }[]> {
  const warnings = (await backupDirectoryWarnings(home, config)).map((text) => ({ isFine: false, text }));
  // A home that is removed, or whose shares cannot be read, has other findings.
  const epoch = (await readCurrentEpoch(home, config).catch(() => undefined))?.epoch;
  const isDone = epoch && (await hasBackupOf(home, config, epoch).catch(() => false));
  if (epoch === undefined || isDone === undefined) return warnings;
  if (isDone && (await lastBackupNeedsPassphrase(home))) warnings.push({ isFine: false, text: ONLY_PASSPHRASE });
  const text = isDone
    ? `epoch ${epoch.number} has a backup`
    : `no backup of epoch ${epoch.number} is known. Run quorumsign backup, and see docs/operation/backing-up.md`;
  return [{ isFine: isDone, text }, ...warnings];
}

/** `backup create`: one encrypted file with everything that a new machine needs. The cosigner may be running. */

import { mkdir } from 'node:fs/promises';
import { loadFrost } from '@quorumsign/frost';
import {
  assertNotRetired,
  assertNotRootIn,
  findPassphrase,
  isOfEpoch,
  isOpenedBy,
  ONLY_PASSPHRASE,
  passphraseCommandOf,
  readCurrentEpoch,
  type Snapshot,
  sendBackup,
  takeSnapshot,
  writeBackup,
} from '@quorumsign/home';
import type { Seal } from '@quorumsign/keystore';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { CliError, usageError } from '../../errors.js';
import { loadCommandConfig } from '../usable-config.js';

export interface BackupFlags {
  readonly out?: string;
  readonly passphraseFile?: string;
}

/** @throws CliError `USAGE`, `FILE`, `HOME`; HomeError, KeystoreError */
export async function backupCreate(flags: BackupFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  const { home } = options;
  const { config } = await loadCommandConfig(home, context);
  await assertNotRootIn(home);
  await assertNotRetired(home);
  const out = flags.out ?? config.backup?.directory;
  if (out === undefined || out === '')
    throw usageError('Say where the backup goes: give --out DIR, or set backup.directory in quorumsign.yaml');
  const snapshot = await takeSnapshot(home, async () => (await readCurrentEpoch(home, config))?.epoch);
  const seal = await chooseSeal(home, snapshot, flags, context);
  const making = { home, config, snapshot, seal, frost: await loadFrost(), now: context.now() };
  // Only its last part, so that a disk that is not mounted is noticed. The next step reports a failure.
  if (flags.out !== undefined && out !== '-') await mkdir(out, { mode: 0o700 }).catch(() => undefined);
  const made = out === '-' ? await sendBackup(making, (text) => print(text, context)) : await writeBackup(making, out);
  const { epoch, otherEpochs, leftOut } = snapshot;
  const held = snapshot.shares.filter((share) => isOfEpoch(share, epoch)).map(({ chainId }) => chainId);
  const keyless = config.chains.filter(({ chainId }) => !held.includes(chainId));
  const warnings = [
    ...keyless.map(({ chainId }) => `The home has no key share of ${chainId}, so the backup has none`),
    ...leftOut.map(
      (path) => `quorumsign.yaml names ${path}, which is not in the home, or hidden. The backup does not have it`,
    ),
    ...made.damaged.map(
      ({ path, problem }) => `shares/${path} is damaged in the home, and so in the backup: ${problem}`,
    ),
    ...(made.unrecorded === undefined ? [] : [made.unrecorded]),
    ...(snapshot.standings === undefined
      ? ['The store cannot be read, so the backup has no reset numbers and no holds']
      : []),
    ...otherEpochs.map((number) => `The home has key shares of epoch ${number} too, and so has the backup`),
    ...('passphrase' in seal ? [ONLY_PASSPHRASE] : []),
  ];
  for (const warning of warnings) context.stderr.write(`!! ${withoutControls(warning)}\n`);
  const opens = 'recipients' in seal ? 'backup key' : 'passphrase';
  const what = `epoch ${epoch.number} of ${config.cosigner}`;
  if (out === '-') {
    context.stderr.write(`Printed a backup of ${what}. The ${opens} opens it. Name it ${made.file}\n`);
  } else {
    printAnswer(context, options, {
      json: { file: made.file, written: made.isNew, cosigner: config.cosigner, epoch: epoch.number, opens },
      text: made.isNew
        ? `Wrote a backup of ${what}: ${made.file}\nThe ${opens} opens it. Try that with quorumsign backup verify`
        : `Nothing is new. This is a backup of ${what}: ${made.file}`,
    });
  }
  // A script must not go on to delete the older backups.
  if (made.incomplete !== undefined) throw new CliError({ code: 'HOME', problem: made.incomplete });
}

/** The backup keys, if they open the shares too. Otherwise a passphrase. */
async function chooseSeal(
  home: string,
  snapshot: Snapshot,
  { passphraseFile }: BackupFlags,
  context: CommandContext,
): Promise<Seal> {
  const recipients = snapshot.config.keys.backup;
  if (await isOpenedBy(snapshot, recipients, await loadFrost())) return { recipients };
  if (recipients.length > 0)
    context.stderr.write(
      '!! The key shares are not encrypted to keys.backup yet, so this backup needs the passphrase. To change that, start the cosigner or run quorumsign config reload\n',
    );
  const isNew = snapshot.shares.every(({ encrypted }) => !encrypted);
  const command = passphraseCommandOf(home, snapshot.config);
  const passphrase = await findPassphrase(context, { passphraseFile, command, isNew });
  if (passphrase !== undefined) return { passphrase, workFactor: context.shareWorkFactor };
  throw usageError(
    'A backup is always encrypted. Give --passphrase-file FILE, or set up a backup key: see docs/operation/backing-up.md',
  );
}

async function print(text: string, { stdout }: CommandContext): Promise<void> {
  if (stdout.writeAndWait === undefined) return stdout.write(text);
  await stdout.writeAndWait(text).catch((cause: unknown) => {
    const problem = `The backup could not be written (${cause instanceof Error ? cause.message : cause}), and does not count`;
    throw new CliError({ code: 'FILE', path: 'standard output', problem }, { cause });
  });
}

/** `backup verify`, and what `backup restore` does first: opens a backup, and says what is in it. */

import { Problem, usageError } from '@quorumsign/base';
import {
  isOfEpoch,
  loadUsableConfig,
  ONLY_PASSPHRASE,
  type OpenedBackup,
  offlinePassphraseOf,
  type PassphraseCommand,
  passphraseCommandOf,
  type UnlockedBackup,
  unlockBackup,
} from '@quorumsign/home';
import type { CheckedShare } from '@quorumsign/home/keystore';
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';

const STANDARD_INPUT = '/dev/stdin';

export interface OpenFlags {
  readonly identity?: string;
  readonly passphraseFile?: string;
}

/** @throws Problem; BackupError, NewerFormatError, KeystoreError */
export async function backupVerify(
  file: string,
  flags: OpenFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { backup, needsPassphrase } = await openWith(file, flags, options, context);
  if (needsPassphrase) context.stderr.write(`!! ${ONLY_PASSPHRASE}\n`);
  const { json, lines, errors } = describeBackup(backup);
  const text = [...lines, ...(errors === 0 ? ['The backup is good'] : [])].join('\n');
  printAnswer(context, options, { json: { ok: errors === 0, ...json }, text });
  if (errors > 0) throw new Problem({ code: 'CHECK_FAILED', errors });
}

export async function openWith(
  given: string,
  { identity, passphraseFile }: OpenFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<UnlockedBackup> {
  const file = given === '-' ? STANDARD_INPUT : given;
  if (
    [file, identity, passphraseFile, options.offlinePassphraseFile].filter((each) => each === STANDARD_INPUT).length > 1
  )
    throw usageError('Only one of the backup, its key and its passphrase can come from standard input');
  return await unlockBackup(context, {
    file,
    identity,
    offlinePassphrase: offlinePassphraseOf(context, options),
    passphraseFile,
    findCommand: () => commandOfHome(options, context),
  });
}

/** Never the command in the backup. These commands also run where there is no home, or a broken one. */
async function commandOfHome(options: GlobalOptions, context: CommandContext): Promise<PassphraseCommand | undefined> {
  try {
    const command = passphraseCommandOf(options.home, (await loadUsableConfig(options.home)).config);
    if (command !== undefined)
      context.stderr.write(
        "Trying this home's keys.passphraseCommand. For another passphrase, give --passphrase-file\n",
      );
    return command;
  } catch (error) {
    if (error instanceof Problem) return undefined;
    throw error;
  }
}

export function describeBackup(backup: OpenedBackup): { json: object; lines: string[]; errors: number } {
  const { config, epoch, madeAt, shares, missing } = backup;
  const { cluster, cosigner } = config;
  const bad = shares.filter(
    (each) => each.verdict === 'damaged' || (each.verdict === 'locked' && isOfEpoch(each, epoch)),
  );
  return {
    json: {
      ...{ cluster, cosigner, epoch: epoch.number, madeAt, missing },
      shares: shares.map(({ chainId, address, epoch: of, verdict, problem }) => ({
        ...{ chainId, address: address ?? null, epoch: of?.number ?? null, verdict, problem: problem ?? null },
      })),
    },
    lines: [
      `${cosigner} of the cluster ${cluster}, epoch ${epoch.number}, made ${madeAt}`,
      ...shares.map(shareLine),
      ...backup.invalid.map(
        ({ chainId }) =>
          `  The entry of ${chainId} is invalid. After a restore, fix it and check the files that it names`,
      ),
      ...missing.map((path) => `  ${path} is MISSING. The cosigner cannot start without it`),
    ],
    errors: bad.length + missing.length,
  };
}

function shareLine({ chainId, address, epoch, verdict, problem }: CheckedShare): string {
  const words = {
    good: 'the key share fits the public key',
    locked: 'NOT CHECKED: give the passphrase of the home with --passphrase-file',
    damaged: `DAMAGED. Use another backup for this chain (${problem})`,
  };
  const of = epoch === undefined ? 'not in use yet' : `epoch ${epoch.number}`;
  return `  ${chainId}  ${address ?? 'unknown address'}  ${of}  ${words[verdict]}`;
}

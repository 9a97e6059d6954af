/** `backup create`, `list`, `verify` and `restore`. */

import { basename, resolve } from 'node:path';
import { EXIT_OK, type ExitCode, isProblem, messageOf, Problem, usageError } from '@quorumsign/base';
import {
  assertRestorable,
  backUpHome,
  certificateProblem,
  findPassphrase,
  isOfEpoch,
  listBackups,
  loadUsableConfig,
  ONLY_PASSPHRASE,
  type OpenedBackup,
  offlinePassphraseOf,
  type PassphraseCommand,
  passphraseCommandOf,
  type Relock,
  readIfWhole,
  restoreBackup,
  type UnlockedBackup,
  unlockBackup,
} from '@quorumsign/home';
import type { CheckedShare } from '@quorumsign/home/keystore';
import type { CommandAnswer } from '../answer.js';
import type { Input } from '../command-table/table.js';
import { type CommandContext, type GlobalOptions, warnOn } from '../context.js';
import { checkFailed } from '../errors.js';
import { loadCommandConfig } from './usable-config.js';

const STANDARD_INPUT = '/dev/stdin';

/** One encrypted file with everything that a new machine needs. The cosigner may be running. @throws Problem */
export async function backupCreate(
  flags: Input<'backup create'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer | ExitCode> {
  const { home } = options;
  const { config } = await loadCommandConfig(home, context);
  const warn = warnOn(context);
  const { epoch, opens, isSent, warnings, ...made } = await backUpHome(context, {
    ...flags,
    home,
    config,
    warn,
    send: (text) => print(text, context),
  });
  for (const warning of warnings) warn(warning);
  const what = `epoch ${epoch.number} of ${config.cosigner}`;
  // A script must not go on to delete the older backups.
  const problem = made.incomplete === undefined ? undefined : new Problem('HOME', made.incomplete);
  if (isSent) {
    context.stderr.write(`Printed a backup of ${what}. The ${opens} opens it. Name it ${made.file}\n`);
    if (problem !== undefined) throw problem;
    return EXIT_OK;
  }
  return {
    json: { file: made.file, written: made.isNew, cosigner: config.cosigner, epoch: epoch.number, opens },
    text: made.isNew
      ? `Wrote a backup of ${what}: ${made.file}\nThe ${opens} opens it. Try that with quorumsign backup verify`
      : `Nothing is new. This is a backup of ${what}: ${made.file}`,
    problem,
  };
}

async function print(text: string, { stdout }: CommandContext): Promise<void> {
  if (stdout.writeAndWait === undefined) return stdout.write(text);
  await stdout.writeAndWait(text).catch((cause: unknown) => {
    const problem = `The backup could not be written (${messageOf(cause)}), and does not count`;
    throw new Problem('FILE', problem, { place: 'standard output', cause });
  });
}

/** What a directory has, without any key. @throws Problem */
export async function backupList(
  { dir }: Input<'backup list'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const directory = dir ?? (await loadCommandConfig(options.home, context)).config.backup?.directory;
  if (directory === undefined)
    throw usageError('quorumsign.yaml has no backup.directory. Name the directory: quorumsign backup list DIR');
  const backups = [];
  for (const stored of await listBackups(directory)) {
    const { file, cosigner, epoch, otherEpochs, madeAt } = stored;
    backups.push({ file, cosigner, epoch, otherEpochs, madeAt, whole: (await readIfWhole(stored)) !== undefined });
  }
  const lines = backups.map(
    ({ file, epoch, madeAt, whole }) =>
      `epoch ${epoch}  ${madeAt}  ${whole ? 'whole' : 'DAMAGED or unreadable'}  ${basename(file)}`,
  );
  return {
    json: { directory, backups },
    text: lines.join('\n') || `${directory} has no backups`,
  };
}

/** @throws Problem */
export async function backupVerify(
  flags: Input<'backup verify'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { backup, needsPassphrase } = await openWith(flags, options, context);
  if (needsPassphrase) context.stderr.write(`!! ${ONLY_PASSPHRASE}\n`);
  const { json, lines, errors } = describeBackup(backup);
  const text = [...lines, ...(errors === 0 ? ['The backup is good'] : [])].join('\n');
  return { json: { ok: errors === 0, ...json }, text, problem: checkFailed(errors) };
}

async function openWith(
  { file: given, identity, passphraseFile }: Input<'backup verify'>,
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
    if (isProblem(error, 'command')) return undefined;
    throw error;
  }
}

function describeBackup(backup: OpenedBackup): { json: object; lines: string[]; errors: number } {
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

/**
 * Makes a home without a store, from which a recovery can begin. A backup of which only
 * some shares are good is restored too: it may be the last one.
 *
 * @throws Problem
 */
export async function backupRestore(
  flags: Input<'backup restore'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const home = resolve(options.home);
  const { newPassphraseFile } = flags;
  if (newPassphraseFile !== undefined && flags.identity === undefined)
    throw usageError('--new-passphrase-file needs the backup key: give --identity FILE too');
  await assertRestorable(home);
  const passphrase =
    newPassphraseFile === undefined
      ? undefined
      : await findPassphrase(context, { passphraseFile: newPassphraseFile, isNew: true });
  const { backup, backupKey } = await openWith(flags, options, context);
  const isEncrypted = backup.shares.some(({ encrypted }) => encrypted);
  if (passphrase !== undefined && !isEncrypted)
    throw usageError('The key shares in this backup have no passphrase, and get none. Leave --new-passphrase-file out');
  const relock: Relock | undefined =
    passphrase === undefined || backupKey === undefined
      ? undefined
      : { backupKey, passphrase, workFactor: context.shareWorkFactor };
  const kept = await restoreBackup(home, backup, relock);
  const { json, lines } = describeBackup(backup);
  const problem = await certificateProblem(home, context.now());
  const hasCommand = (await loadUsableConfig(home)).config.keys.passphraseCommand !== undefined;
  const which = relock === undefined ? 'passphrase that the cosigner had when the backup was made' : 'new passphrase';
  const command = hasCommand ? undefined : backup.config.keys.passphraseCommand;
  return {
    json: { home, ...json, kept, certificateProblem: problem ?? null, passphraseCommandLeftOut: command ?? null },
    text: [
      ...lines,
      ...kept.map((path) => `The home had another ${path}, and keeps it`),
      ...(command === undefined
        ? []
        : [
            `!! keys.passphraseCommand was left out, because a forged backup could run any program. If it is yours, put it back into quorumsign.yaml: ${JSON.stringify(command)}`,
          ]),
      ...(problem === undefined ? [] : [`!! Fix this before the recovery: ${problem}`]),
      `Restored into ${home}.${isEncrypted ? ` Its key shares need the ${which}.` : ''}`,
      'It has no store, so it signs nothing yet. Go on with the recovery: docs/recovery.md',
    ].join('\n'),
  };
}

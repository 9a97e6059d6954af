/**
 * `keys export`: hands the whole key of the last cosigner to tmkms. The home is retired by it.
 *
 * First the home is retired, then the files are written and synced, and then the shares are
 * destroyed. So a crash never leaves two signers, and never loses the key: the same command goes
 * on. Only the shares of exported keys are destroyed.
 */

import { realpath, rm } from 'node:fs/promises';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { type Frost, loadFrost } from '@quorumsign/frost';
import type { CurrentEpoch } from '@quorumsign/home';
import {
  assertLast,
  assertNothingThere,
  assertNotRetired,
  findLeftBehind,
  findPassphrase,
  homePaths,
  keptText,
  keyName,
  leftBehindText,
  type PassphraseCommand,
  passphraseCommandOf,
  type Retirement,
  readRetirement,
  restoredText,
  type StoppedSigner,
  unfinishedFolders,
  withStoppedSigner,
  writeFreshFolder,
  writeRetirement,
} from '@quorumsign/home';
import {
  type DiskShare,
  listAllShares,
  listDiskShares,
  listShares,
  removeSpentShares,
  restoreKeys,
  syncFolder,
} from '@quorumsign/keystore';
import { type CommandContext, type GlobalOptions, printAnswer, withoutControls } from '../../context.js';
import { CliError, usageError } from '../../errors.js';
import { confirm } from '../confirm.js';
import { chooseChains } from './export-choice.js';
import { areExported, exportedFiles, openChains, writeChains } from './exported-chains.js';
import { tmkmsLines } from './tmkms-lines.js';

export interface ExportFlags {
  readonly out: string;
  /** Undefined: all chains of this home. */
  readonly chainId: string | undefined;
  readonly passphraseFile: string | undefined;
}

/**
 * @throws CliError `USAGE`, `REFUSED`, `RETIRED`, `WOULD_OVERWRITE`, `FILE`; KeystoreError,
 *   StoreError
 */
export async function keysExport(flags: ExportFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
  // No cosigner can start here before the shares are gone.
  await withStoppedSigner(options.home, context.now(), (signer) => exportFrom(signer, flags, options, context));
}

async function exportFrom(
  signer: StoppedSigner,
  flags: ExportFlags,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const { home } = signer;
  const { shares } = homePaths(home);
  const frost = await loadFrost();
  const before = await readRetirement(home);
  if (before !== undefined && (await isDone(before, shares, frost, context))) {
    await destroyExported(shares, before.chains, context);
    await assertNotRetired(home);
  }
  const current = await assertLast(signer);
  for (const stale of await restoreKeys(shares)) context.stderr.write(`!! ${withoutControls(restoredText(stale))}\n`);
  await assertNoneLeftBehind(shares, current);
  const { chainIds, warnings } = await chooseChains(signer, current, flags.chainId);
  const out = resolve(flags.out);
  await assertNothingThere(out);
  await assertOutside(home, out);
  const passphrase = await passphraseFor(current, flags, passphraseCommandOf(home, signer.config), context);
  const chains = await openChains(signer, current, chainIds, passphrase, frost, context);
  for (const warning of warnings) context.stderr.write(`!! ${withoutControls(warning)}\n`);
  for (const { chainId, address } of chains)
    await confirm(
      chainId,
      `The whole key of ${chainId} (${address}) goes to ${out}, for tmkms. A person who has that file can sign alone. This home never signs again, and its shares ` +
        'are destroyed. Their backups are still the key: destroy those, too. ' +
        'Check your version of tmkms first: tmkms 0.15.0 cannot sign for a chain with vote extensions.',
      options,
      context,
    );
  // A killed run may have left the whole key. The shares were just opened, so that is not its last
  // copy.
  for (const left of await unfinishedFolders(before?.to ?? out)) await rm(left, { recursive: true });
  const exported = chains.map(({ chainId, address }) => ({ chainId, address }));
  await writeRetirement(home, { at: context.now().toISOString(), to: out, chains: exported });
  try {
    await writeFreshFolder(out, context, (building) => writeChains(building, chains));
  } catch (error) {
    // Nothing is there. If an earlier export was complete, its files may be in use.
    await writeRetirement(home, before);
    throw error;
  }
  await syncFolder(dirname(out));
  if (!(await areExported(out, chains, frost, context)))
    throw new CliError({
      code: 'FILE',
      path: out,
      problem: "the key that was read back is not the validator's key; the shares are kept",
    });
  await destroyExported(shares, exported, context);
  const files = exported.map((each) => ({ ...each, ...exportedFiles(out, each.chainId) }));
  printAnswer(context, options, {
    json: { out, chains: files },
    text: [
      ...chains.map(
        ({ chainId, address }) => `${chainId}: the key of ${address}, and what it has signed, are in ${out}`,
      ),
      'The shares of these keys are destroyed, and this home never signs again',
      `Add to tmkms.toml, with the prefixes of your chain and the address of your node:\n\n${tmkmsLines(files)}`,
    ].join('\n'),
  });
}

/** Names each share that stays. */
async function destroyExported(shares: string, exported: Retirement['chains'], context: CommandContext): Promise<void> {
  const kept = await removeSpentShares(
    shares,
    exported.map(({ address }) => address),
  );
  for (const share of kept) context.stderr.write(`!! ${withoutControls(keptText(share))}\n`);
}

/** A retired home can rescue no key, and its operator is about to destroy it. @throws CliError `REFUSED` */
async function assertNoneLeftBehind(shares: string, current: CurrentEpoch): Promise<void> {
  const left = await findLeftBehind(shares, current.epoch);
  if (left.length === 0) return;
  const whole = (await listDiskShares(shares)).filter(({ folder }) => folder === current.directory);
  const problem =
    `This home can export ${whole.map(keyName).join(', ')}, but that is not all it has. ${left.map(leftBehindText).join('. ')}. ` +
    `To export without such a key, first move its files to a safe place outside ${shares}, with a copy of home.key if there is one. Nothing was changed`;
  throw new CliError({ code: 'REFUSED', problem });
}

/**
 * Whether an earlier export has written its files. The shares may not be destroyed yet, or only
 * some of them.
 */
async function isDone(
  { to, chains }: Retirement,
  shares: string,
  frost: Frost,
  context: CommandContext,
): Promise<boolean> {
  // The files may have been moved to where they are used.
  const ofEpochs = (await listAllShares(shares)).map(({ file }) => file);
  const isLeft = ({ file, address }: DiskShare) =>
    ofEpochs.includes(file) && (address === undefined || chains.some((each) => each.address === address));
  if (!(await listDiskShares(shares)).some(isLeft)) return true;
  if (!(await areExported(to, chains, frost, context))) return false;
  await syncFolder(dirname(to));
  return true;
}

/** The home is not the place for the key: its shares are destroyed. @throws CliError `USAGE` */
async function assertOutside(home: string, out: string): Promise<void> {
  // The name of a new folder is durable only if the folder around it is.
  const around = await realpath(dirname(out)).catch(() => undefined);
  if (around === undefined) throw usageError(`--out: the directory ${dirname(out)} does not exist; create it first`);
  const inside = relative(await realpath(home), around);
  if (inside.split(sep)[0] === '..' || isAbsolute(inside)) return;
  throw usageError(`--out: ${out} is inside ${home}, which this command retires; give a directory outside it`);
}

async function passphraseFor(
  { directory }: CurrentEpoch,
  { passphraseFile }: ExportFlags,
  command: PassphraseCommand | undefined,
  context: CommandContext,
): Promise<string | undefined> {
  if ((await listShares(directory)).every(({ encrypted }) => !encrypted)) return undefined;
  const passphrase = await findPassphrase(context, { passphraseFile, command, isNew: false });
  if (passphrase !== undefined) return passphrase;
  throw usageError('the shares are encrypted: there is no terminal to ask at; give --passphrase-file FILE');
}

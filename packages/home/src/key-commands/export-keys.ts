/**
 * Hands the whole key of the last cosigner to another signer. The home is retired by it.
 *
 * First the home is retired, and then the files are written. So a crash never leaves two signers.
 * Nothing is destroyed: the files may lie in memory or get lost, and then the same command runs again.
 */

import { realpath, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { refused, usageError } from '@quorumsign/base';
import { loadFrost } from '@quorumsign/frost';
import { isInside } from '../backup/contents.js';
import type { HomeContext, Warn } from '../context.js';
import { assertMakeable, assertNothingThere, unfinishedFolders, writeFreshFolder } from '../create/fresh-folder.js';
import { badFile } from '../files/problems.js';
import { homePaths } from '../home-paths.js';
import { listDiskShares } from '../keystore/disk-shares.js';
import { restoredText, restoreKeys } from '../keystore/restore-keys.js';
import { listShares } from '../keystore/share-files.js';
import { assertNotEmptied } from '../migrate/emptied-home.js';
import { stateLine } from '../other-signers/render-state.js';
import type { PassphraseCommand } from '../passphrase/command.js';
import { findPassphrase, passphraseCommandOf } from '../passphrase/find.js';
import { type Retirement, readRetirement, writeRetirement } from '../retired.js';
import type { CurrentEpoch } from '../shares-in-use/current-epoch.js';
import { findLeftBehind, keyName, leftBehindText } from '../shares-in-use/keys-aside.js';
import {
  asIfStopped,
  assertLast,
  assertMayBeLast,
  type StoppedSigner,
  withStoppedSigner,
} from '../state/last-signer.js';
import { chooseChains } from './export-choice.js';
import { chooseFormat, type ExportFormat, type FormatRequest, type FormatTools } from './export-formats.js';
import { areExported, type ExportedChain, openChains, writeChains } from './exported-chains.js';

export interface ExportRequest extends FormatRequest {
  readonly home: string;
  readonly out: string;
  /** Undefined: all chains of this home. */
  readonly chainId: string | undefined;
  readonly passphraseFile: string | undefined;
  readonly warn: Warn;
  /** Asked for each key before the home is retired. Rejects if the operator does not agree. */
  approve(key: { readonly chainId: string; readonly address: string; readonly out: string }): Promise<void>;
}

export interface ExportedKeys {
  readonly out: string;
  /** `key` and `state` are paths. For Horcrux they are those of its first cosigner. */
  readonly chains: readonly {
    readonly chainId: string;
    readonly address: string;
    readonly key: string;
    readonly state: string;
  }[];
}

/**
 * @throws Problem `USAGE`, `REFUSED`, `RETIRED`, `WOULD_OVERWRITE`, `FILE`, `key`,
 *   Problem `store`
 */
export async function exportKeys(context: HomeContext, request: ExportRequest): Promise<ExportedKeys> {
  // No cosigner can start here before the home is retired.
  return await withStoppedSigner(request.home, context.now(), (signer) => exportFrom(signer, request, context));
}

async function exportFrom(signer: StoppedSigner, request: ExportRequest, context: HomeContext): Promise<ExportedKeys> {
  const { warn } = request;
  const { home } = signer;
  const { shares } = homePaths(home);
  const format = chooseFormat(request);
  const tools = await toolsOf(context);
  const before = await readRetirement(home);
  await assertNotEmptied(home);
  const current = await assertLast(signer);
  for (const stale of await restoreKeys(shares)) warn(restoredText(stale));
  const { out, chains, leftOut } = await prepare({ signer, current, format, tools }, request, context);
  for (const { chainId, address } of chains) await request.approve({ chainId, address, out });
  // A killed run may have left the whole key. The shares were just opened, so that is not its last
  // copy.
  for (const left of await unfinishedFolders(before?.to ?? out)) await rm(left, { recursive: true });
  const exported = chains.map(({ chainId, address }) => ({ chainId, address }));
  await writeRetirement(home, { at: context.now().toISOString(), to: out, chains: exported });
  // Nothing is there then. If an earlier export was complete, its files may be in use.
  const undo = (): Promise<void> => writeRetirement(home, before);
  await writeFreshFolder(out, context, (building) => writeChains(building, chains, format), undo);
  if (!(await areExported(out, chains, format, tools)))
    throw badFile(out, "the key that was read back is not the validator's key; export it again, to another directory");
  for (const chainId of leftOut) warn(`The state of ${chainId}: ${stateLine(signer.markOf(chainId), format.signer)}`);
  const files = exported.map((each) => {
    const { keys, states } = format.paths(each.chainId);
    return { ...each, key: join(out, keys[0] ?? ''), state: join(out, states[0] ?? '') };
  });
  return { out, chains: files };
}

export interface RehearsedExport {
  readonly out: string;
  readonly chains: Retirement['chains'];
  /** The members that have to leave first. */
  readonly others: readonly string[];
  /** What cannot be checked before they have left. */
  readonly unchecked: readonly string[];
}

/**
 * Makes the checks of {@link exportKeys} while the cosigner signs, and leaves nothing on the disk.
 *
 * @throws as `exportKeys`
 */
export async function rehearseExport(
  context: HomeContext,
  request: Omit<ExportRequest, 'approve'>,
): Promise<RehearsedExport> {
  const format = chooseFormat(request);
  await assertNotEmptied(request.home);
  const signer = await asIfStopped(request.home, context.now());
  const current = await assertMayBeLast(signer);
  const { out, chains } = await prepare({ signer, current, format, tools: await toolsOf(context) }, request, context);
  return {
    out,
    chains: chains.map(({ chainId, address }) => ({ chainId, address })),
    others: current.members.flatMap(({ name }) => (name === signer.config.cosigner ? [] : name)),
    unchecked: chains.flatMap(({ unchecked }) => unchecked),
  };
}

interface Source {
  readonly signer: StoppedSigner;
  readonly current: CurrentEpoch;
  readonly format: ExportFormat;
  readonly tools: FormatTools;
}

/** Every check belongs here, so that a rehearsal makes it too. */
async function prepare(
  { signer, current, format, tools }: Source,
  request: Omit<ExportRequest, 'approve'>,
  context: HomeContext,
): Promise<{ out: string; chains: ExportedChain[]; leftOut: string[] }> {
  const { home, config } = signer;
  await assertNoneLeftBehind(homePaths(home).shares, current);
  const { chainIds, leftOut, warnings } = await chooseChains(signer, current, request.chainId, format.signer);
  const out = resolve(request.out);
  await assertNothingThere(out);
  await assertOutside(home, out);
  await assertMakeable(out, context);
  const passphrase = await passphraseFor(current, request, passphraseCommandOf(home, config), context);
  const chains = await openChains(signer, { current, chainIds, passphrase, format }, tools);
  for (const warning of warnings) request.warn(warning);
  const earlier = await readRetirement(home);
  if (earlier !== undefined)
    request.warn(
      `The key was exported on ${earlier.at} to ${earlier.to}, and the state will have only what this home has signed. If another signer has had the key meanwhile, stop that one, and use ITS state.`,
    );
  return { out, chains, leftOut };
}

async function toolsOf(context: HomeContext): Promise<FormatTools> {
  return { frost: await loadFrost(), randomBytes: (length) => context.randomBytes(length) };
}

/** A retired home can rescue no key, and its operator is about to destroy it. @throws Problem `REFUSED` */
async function assertNoneLeftBehind(shares: string, current: CurrentEpoch): Promise<void> {
  const left = await findLeftBehind(shares, current.epoch);
  if (left.length === 0) return;
  const whole = (await listDiskShares(shares)).filter(({ folder }) => folder === current.directory);
  const problem =
    `This home can export ${whole.map(keyName).join(', ')}, but that is not all it has. ${left.map(leftBehindText).join('. ')}. ` +
    `To export without such a key, first move its files to a safe place outside ${shares}, with a copy of home.key if there is one. Nothing was changed`;
  throw refused(problem);
}

/** The home is not the place for the key: its operator is about to destroy it. @throws Problem `USAGE` */
async function assertOutside(home: string, out: string): Promise<void> {
  // The name of a new folder is durable only if the folder around it is.
  const around = await realpath(dirname(out)).catch(() => undefined);
  if (around === undefined) throw usageError(`--out: the directory ${dirname(out)} does not exist; create it first`);
  if (!isInside(await realpath(home), around)) return;
  throw usageError(`--out: ${out} is inside ${home}, which this command retires; give a directory outside it`);
}

async function passphraseFor(
  { directory }: CurrentEpoch,
  { passphraseFile }: Pick<ExportRequest, 'passphraseFile'>,
  command: PassphraseCommand | undefined,
  context: HomeContext,
): Promise<string | undefined> {
  if ((await listShares(directory)).every(({ encrypted }) => !encrypted)) return undefined;
  const passphrase = await findPassphrase(context, { passphraseFile, command, isNew: false });
  if (passphrase !== undefined) return passphrase;
  throw usageError('the shares are encrypted: there is no terminal to ask at; give --passphrase-file FILE');
}

/** `config check`: reads a home without starting or changing anything. */

import { resolve } from 'node:path';
import { noKeyYet } from '@quorumsign/console';
import {
  assertNotRetired,
  backupDirectoryWarnings,
  type CurrentEpoch,
  checkChain,
  checkListedHomeKey,
  checkNodeTls,
  checkRoom,
  checkSocketPath,
  checkStore,
  countSharesWithoutBackup,
  fileSystemWarnings,
  findFurtherChains,
  findLeftBehind,
  firstReleaseNotes,
  homePaths,
  leftBehindText,
  loadConfig,
  messagesOf,
  newSettingNotes,
  openFilesWarnings,
  platformProblem,
  readAdmission,
  readCurrentEpoch,
  readEndpoints,
  readNodeIdentity,
  safetyMarginWarning,
  splitByKey,
  staleFileWarnings,
  writableWarnings,
} from '@quorumsign/home';
import type { FurtherChain } from '@quorumsign/keystore';
import { loadTlsIdentity } from '@quorumsign/pki';
import { type CommandContext, type GlobalOptions, printAnswer } from '../context.js';
import { CliError } from '../errors.js';

/**
 * Checks everything that needs neither the passphrase nor a start. If a start would fail because of
 * a problem, the problem is an error. If a start would only warn of it, it is a warning. An
 * encrypted share is not opened. Only its presence, mode and form are checked.
 *
 * @throws CliError `CHECK_FAILED`; `RETIRED`; `FILE`, `CONFIG` if there is no configuration to
 *   check against
 */
export async function configCheck(options: GlobalOptions, context: CommandContext): Promise<void> {
  const paths = homePaths(options.home);
  const config = await loadConfig(options.home);
  // Whatever else is wrong does not matter any more.
  await assertNotRetired(options.home);
  const errors: unknown[] = [];
  const warnings: string[] = [];
  const warn = (messages: readonly (string | undefined)[]): void => {
    for (const message of messages) if (message !== undefined) warnings.push(message);
  };
  /** One for each error that concerns only that chain. */
  const blamed: string[] = [];
  const attempt = async (check: () => Promise<unknown>, chainId?: string): Promise<void> => {
    try {
      await check();
    } catch (error) {
      errors.push(error);
      if (chainId !== undefined) blamed.push(chainId);
    }
  };
  // Checks the absolute path, because a service uses that one.
  await attempt(async () => checkSocketPath(resolve(options.home)));
  let current: CurrentEpoch | undefined;
  await attempt(async () => {
    current = await readCurrentEpoch(options.home, config);
  });
  let further: FurtherChain[] = [];
  await attempt(async () => {
    if (current === undefined) return;
    warn((await findLeftBehind(paths.shares, current.epoch)).map(leftBehindText));
    warn(await staleFileWarnings(paths.shares));
    await checkRoom(current.directory, config);
    further = await findFurtherChains(current.directory, config);
    const { keyed, keyless } = await splitByKey(current.directory, config);
    warn(keyless.map(({ chainId }) => noKeyYet(chainId)));
    for (const { chainId } of keyed) {
      if (!further.some((each) => each.chainId === chainId))
        await attempt(() => checkChain(current as CurrentEpoch, config, chainId, options.home), chainId);
    }
  });
  await attempt(async () => {
    warn([await checkListedHomeKey({ home: options.home, config }, current)]);
  });
  const backup = { keys: config.keys.backup.length, sharesWithout: 0 };
  await attempt(async () => {
    backup.sharesWithout = await countSharesWithoutBackup({ home: options.home, config });
  });
  await attempt(async () => {
    const { cluster, cosigner } = config;
    const { expiryWarning } = await loadTlsIdentity(paths.tls, { cluster, cosigner, now: context.now() });
    warn([expiryWarning]);
  });
  for (const { chainId, nodes } of config.chains)
    for (const node of nodes)
      await attempt(async () => warn(await checkNodeTls(options.home, node, context.now())), chainId);
  for (const chain of config.chains) await attempt(() => readEndpoints(options.home, chain), chain.chainId);
  // Only a newcomer reads this file at its start.
  if (current === undefined) await attempt(() => readAdmission(options.home));
  await attempt(() => readNodeIdentity(paths.nodeIdentity));
  const goingBack = newSettingNotes(config);
  await attempt(async () => {
    await checkStore(paths.store, { cluster: config.cluster, cosigner: config.cosigner });
    goingBack.push(...(await firstReleaseNotes(options.home)));
  });
  await attempt(async () => warn(await writableWarnings(options.home)));
  warn(await backupDirectoryWarnings(options.home, config));
  const unsupported = await platformProblem();
  if (unsupported !== undefined) errors.push(unsupported);
  warn(await fileSystemWarnings(options.home));
  warn(await openFilesWarnings(config));
  const { redis } = config.audit;
  if (redis !== null) {
    const { redisFileWarnings } = await import('@quorumsign/daemon/redis');
    warn(await redisFileWarnings(options.home, config.cosigner, redis, context.now()));
  }
  const { threshold, members } = current ?? { threshold: config.threshold, members: config.cosigners };
  warn([safetyMarginWarning(threshold, members.length)]);
  const findings = [
    ...messagesOf(errors).map((message) => ({ level: 'error', message })),
    ...warnings.map((message) => ({ level: 'warning', message })),
  ];
  const errorCount = findings.length - warnings.length;
  const lines = findings.map(({ level, message }) => `${level}: ${message}`);
  const bad = [...new Set(blamed)];
  const startsWithout = blamed.length === errors.length && bad.length < config.chains.length ? bad : [];
  const text = [
    ...lines,
    ...further.map(
      ({ chainId, keyOf }) =>
        `${chainId} has no share yet: config reload, or the next start, makes it from that of ${keyOf}`,
    ),
    ...describeBackup(backup),
    ...goingBack,
    verdictOf(options.home, errorCount, warnings.length, startsWithout),
  ].join('\n');
  printAnswer(context, options, { json: { ok: errorCount === 0, findings, backup, further, goingBack }, text });
  if (errorCount > 0) throw new CliError({ code: 'CHECK_FAILED', errors: errorCount });
}

function verdictOf(home: string, errors: number, warnings: number, without: readonly string[]): string {
  const count = (number: number, word: string) => `${number} ${word}${number === 1 ? '' : 's'}`;
  if (without.length > 0) return `${home} would not serve ${without.join(', ')}: ${count(errors, 'error')}`;
  if (errors > 0) return `${home} cannot be started: ${count(errors, 'error')}`;
  return warnings > 0 ? `${home} can be started: ${count(warnings, 'warning')}` : `${home} is fine`;
}

/** @param sharesWithout - shares that are not encrypted to exactly these keys yet */
function describeBackup({ keys, sharesWithout }: { readonly keys: number; readonly sharesWithout: number }): string[] {
  if (keys === 0 && sharesWithout === 0) return [];
  const left =
    sharesWithout === 0 ? '' : `; shares that do not have them yet: ${sharesWithout}; run config reload, or start`;
  return [`backup keys: ${keys}${left}`];
}

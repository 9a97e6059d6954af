/** `config check`: reads a home without starting or changing anything. */

import { checkHome, homeFacts } from '@quorumsign/daemon';
import {
  assertNotRetired,
  countSharesWithoutBackup,
  findFurtherChains,
  loadConfig,
  messagesOf,
} from '@quorumsign/home';
import type { CommandAnswer } from '../answer.js';
import type { CommandContext, GlobalOptions } from '../context.js';
import { checkFailed } from '../errors.js';

/**
 * Checks everything that needs neither the passphrase nor a start. If a start would fail because of
 * a problem, the problem is an error. If a start would only warn of it, it is a warning. An
 * encrypted share is not opened. Only its presence, mode and form are checked.
 *
 * @throws Problem `RETIRED`; `FILE`, `CONFIG` if there is no configuration to
 *   check against
 */
export async function configCheck(
  _input: object,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const config = await loadConfig(options.home);
  // Whatever else is wrong does not matter any more.
  await assertNotRetired(options.home);
  const facts = homeFacts({ home: options.home, config }, context);
  const found = await checkHome(facts, 'config check');
  const critical = found.filter(({ severity }) => severity === 'critical');
  const errors = critical.map(({ error, cause }) => error ?? cause);
  const blamed = critical.flatMap(({ chainId }) => chainId ?? []);
  const warnings = found.flatMap(({ severity, cause }) => (severity === 'warning' ? cause : []));
  // These only inform. If one cannot be read, a check has said why.
  const further = await facts
    .epoch()
    .then((current) => (current ? findFurtherChains(current.directory, config) : []))
    .catch(() => []);
  const backup = {
    keys: config.keys.backup.length,
    sharesWithout: await countSharesWithoutBackup(facts).catch(() => 0),
  };
  // What would keep release 0.4.0 from starting on this home. No setting does.
  const goingBack: string[] = [];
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
    verdictOf(options.home, errorCount, warnings.length, startsWithout),
  ].join('\n');
  return {
    json: { ok: errorCount === 0, findings, backup, further, goingBack },
    text,
    problem: checkFailed(errorCount),
  };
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

/** `certs renew`: chooses one of the three ways to renew the certificate of a cosigner, and says what comes next. */

import { resolve } from 'node:path';
import { usageError } from '@quorumsign/base';
import {
  type ConfiguredHome,
  type InstalledCertificate,
  installRenewed,
  offlinePassphraseOf,
  renewInHome,
  renewInto,
} from '@quorumsign/home';
import type { CommandAnswer } from '../../answer.js';
import type { Input } from '../../command-table/table.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { wholeNumber } from '../flag-values.js';
import { loadCommandConfig } from '../usable-config.js';

/**
 * @throws Problem `USAGE`, `CONFIG`, `FILE`, `AUTHORITY_KEY_MISSING`, `WOULD_OVERWRITE`, `certificate`,
 *   Problem `key`
 */
export async function certsRenew(
  flags: Input<'certs renew'>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const { ca, certificate, out, from } = flags;
  const days = wholeNumber('--days', flags.days);
  const offlinePassphrase = offlinePassphraseOf(context, options);
  if (from !== undefined) {
    if ([ca, certificate, out, flags.days].some((each) => each !== undefined))
      throw usageError('--from takes no other flags, because its files are renewed already');
    return await installWith((home) => installRenewed(context, { ...home, from }), options, context);
  }
  if (certificate === undefined && out === undefined)
    return await installWith(
      (home) => renewInHome(context, { ...home, ca, days, offlinePassphrase }),
      options,
      context,
    );
  if (certificate === undefined || out === undefined || ca === undefined)
    throw usageError(
      'give --ca DIR, --certificate FILE and --out DIR together (away from the home), or --ca DIR alone (in the home)',
    );
  const { identity, files, fingerprint, notAfter } = await renewInto(context, {
    ca,
    certificate,
    out,
    days,
    offlinePassphrase,
  });
  return {
    json: { ...identity, ...files, backups: [], fingerprint, notAfter },
    text: `${files.certificate}  cosigner ${identity.cosigner} of ${identity.cluster}, until ${notAfter}
${files.key}  its key, a new one

Copy ${resolve(out)} to the machine of ${identity.cosigner}, to no other, keeping the modes; delete it here; then there:
  quorumsign certs renew --from DIR --home HOME`,
  };
}

async function installWith(
  install: (home: ConfiguredHome) => Promise<InstalledCertificate>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const home = resolve(options.home);
  const { config } = await loadCommandConfig(home, context);
  const { cluster, cosigner } = config;
  const { files, fingerprint, notAfter, expiresSoonAt } = await install({ home, config });
  if (expiresSoonAt !== undefined)
    context.stderr.write(
      `warning: it expires ${expiresSoonAt.toISOString()} already, with its CA or after the days that were asked for; a cluster whose CA expires needs a new one\n`,
    );
  const kept = files.backups.length === 0 ? '' : `\nthe old ones are ${files.backups.join(' and ')}`;
  return {
    json: { cluster, cosigner, ...files, fingerprint, notAfter },
    text: `${files.certificate}  cosigner ${cosigner} of ${cluster}, until ${notAfter}
${files.key}  its key, a new one${kept}

The running cosigner takes them for its next connections, without a restart, with:
  quorumsign config reload --home ${home}`,
  };
}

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
import { type CommandContext, type GlobalOptions, printAnswer } from '../../context.js';
import { loadCommandConfig } from '../usable-config.js';
import { wholeNumber } from '../whole-number.js';

export interface RenewFlags {
  readonly ca: string | undefined;
  readonly certificate: string | undefined;
  readonly out: string | undefined;
  readonly from: string | undefined;
  readonly days: string | undefined;
}

/**
 * @throws Problem `USAGE`, `CONFIG`, `FILE`, `AUTHORITY_KEY_MISSING`, `WOULD_OVERWRITE`; PkiError,
 *   KeystoreError
 */
export async function certsRenew(flags: RenewFlags, options: GlobalOptions, context: CommandContext): Promise<void> {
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
  printAnswer(context, options, {
    json: { ...identity, ...files, backups: [], fingerprint, notAfter },
    text: `${files.certificate}  cosigner ${identity.cosigner} of ${identity.cluster}, until ${notAfter}
${files.key}  its key, a new one

Copy ${resolve(out)} to the machine of ${identity.cosigner}, to no other, keeping the modes; delete it here; then there:
  quorumsign certs renew --from DIR --home HOME`,
  });
}

async function installWith(
  install: (home: ConfiguredHome) => Promise<InstalledCertificate>,
  options: GlobalOptions,
  context: CommandContext,
): Promise<void> {
  const home = resolve(options.home);
  const { config } = await loadCommandConfig(home, context);
  const { cluster, cosigner } = config;
  const { files, fingerprint, notAfter, expiresSoonAt } = await install({ home, config });
  if (expiresSoonAt !== undefined)
    context.stderr.write(
      `warning: it expires ${expiresSoonAt.toISOString()} already, with its CA or after the days that were asked for; a cluster whose CA expires needs a new one\n`,
    );
  const kept = files.backups.length === 0 ? '' : `\nthe old ones are ${files.backups.join(' and ')}`;
  printAnswer(context, options, {
    json: { cluster, cosigner, ...files, fingerprint, notAfter },
    text: `${files.certificate}  cosigner ${cosigner} of ${cluster}, until ${notAfter}
${files.key}  its key, a new one${kept}

The running cosigner takes them for its next connections, without a restart, with:
  quorumsign config reload --home ${home}`,
  });
}

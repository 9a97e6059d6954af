/** Makes the secret of a new home, and tries that of an existing one. */

import { join } from 'node:path';
import { isProblem, refused } from '@quorumsign/base';
import { type PartRequest, PREPARED_KEY_FILE } from '@quorumsign/daemon/apply';
import { passphraseCommandFor, releaseOf, serviceOf } from '../file/schema.js';
import type { Host } from '../machines/host.js';
import type { Session } from './session.js';

/** Where the Helm chart mounts it. */
const POD_PASSPHRASE = '/run/quorumsign/passphrase';

/** @throws Problem `machine` */
export async function makeSecret({ wanted, run }: Session, host: Host): Promise<void> {
  const init = (file: string): string[] =>
    host.command(['keys', 'init', `--passphrase-file=${file}`, `--out=${join(host.home, PREPARED_KEY_FILE)}`]);
  const command = passphraseCommandFor(wanted, host.entry);
  if (serviceOf(host.entry) === 'helm') await host.must(init(POD_PASSPHRASE));
  else if (command === undefined) await host.script('secret', init('/dev/stdin'));
  else {
    await host.script('no-credential', [releaseOf(wanted, host.entry)?.name ?? 'quorumsign']);
    await asService(host, { do: 'make-secret', run, command });
  }
}

/**
 * Opens the home's key as the next start would.
 *
 * @param command - a `keys.passphraseCommand` that is not written yet
 * @throws Problem `REFUSED`, `machine`
 */
export async function trySecret(host: Host, command?: string[]): Promise<void> {
  if (serviceOf(host.entry) !== 'systemd') return;
  await asService(host, { do: 'try-secret', command }).catch((error: unknown) => {
    if (!isProblem(error, 'MACHINE_FAILED')) throw error;
    const kept = command ? 'its keys.passphraseCommand was not changed' : 'it was not stopped. Keep it running';
    throw refused(
      `${host.name} could not open its key shares at a start, so ${kept}. See docs/backups.md#the-passphrase-of-a-home\n${error.text}`,
    );
  });
}

async function asService(host: Host, request: PartRequest): Promise<void> {
  await host.script('as-service', [host.program], { stdin: JSON.stringify(request) });
}

/** Gives a home a new secret, also if the old one is lost. */
export function replaceSecret(_session: Session, _host: Host): Promise<void> {
  throw new Error('expected no such step');
}

/** The words for files of an older key that were copied into a home (ADR 28). */

import { type StaleKey, surveyKeys } from '../keystore/stale-keys.js';

const SEE = 'See "Old files in a home" in docs/operation/a-new-consensus-key.md';

/**
 * Changes nothing, so the cosigner may be running.
 *
 * @param directory - the `shares` folder of a home
 * @throws KeystoreError
 */
export async function staleFileWarnings(directory: string): Promise<string[]> {
  return (await surveyKeys(directory)).flatMap(({ stale, spares }) => [
    ...stale.map((key) => `${foundText(key)} The next start or config reload puts that right. ${SEE}`),
    ...spares
      .filter(({ role }) => role === 'aside')
      .map(
        ({ chainId, path }) =>
          `${path} has a key share of ${chainId} that is not in use. Delete that directory if no validator needs its key. ${SEE}`,
      ),
  ]);
}

/** For files that `restoreKeys` has dealt with. */
export function restoredText(key: StaleKey): string {
  const done = key.kind === 'unknown' ? 'set aside' : 'deleted';
  return `${foundText(key)} The stale files were ${done}. Make sure that nothing copies them in again. ${SEE}`;
}

function foundText({ keyId, folder, address, kind, instead }: StaleKey): string {
  const which = {
    removed: 'which keys remove has removed',
    promoted: 'which is no longer a next key',
    unknown: 'which this cosigner did not use',
  }[kind];
  const kept = instead === undefined ? '' : ` The cosigner goes on with ${instead.address}.`;
  return `Found stale files of ${keyId} in ${folder}, with the key ${address}, ${which}.${kept}`;
}

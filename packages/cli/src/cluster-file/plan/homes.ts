/** Plans the homes of a new cluster, and what every new home needs first. */

import { passphraseCommandFor, serviceOf } from '../file/schema.js';
import { newChainProblems } from './endpoints.js';
import { inShardOrder } from './horcrux.js';
import { dealText, keyProblems } from './keys.js';
import { GIVE_PASSPHRASE } from './offline.js';
import { sharesCa } from './refusals.js';
import { firstEpoch, firstSettings, settingsFor } from './settings.js';
import type { Draft, Seen, Step } from './types.js';

export function acceptHome(name: string): Step {
  return { kind: 'accept', name, text: 'make its home' };
}

export function startStep(name: string): Step {
  return { kind: 'start', name, text: 'start the service' };
}

export function planPin({ wanted, steps }: Draft): void {
  if (wanted.pin.ca === undefined)
    steps.push({ kind: 'pin', name: '', text: `write the CA's certificate to ${wanted.pin.file}` });
}

export function planSecrets({ wanted, steps, notes }: Draft, machines: readonly Seen[]): void {
  for (const { name, entry, probe } of machines.filter(({ homeKey }) => homeKey === undefined)) {
    const isFetched = serviceOf(entry) === 'systemd' && passphraseCommandFor(wanted, entry) !== undefined;
    const text = isFetched ? 'take its secret from keys.passphraseCommand' : 'make its secret, which stays there';
    steps.push({ kind: 'secret', name, text });
    if (!isFetched && probe?.fitness?.lacks.includes('systemd-creds'))
      notes.push(`${name} has no systemd-creds, so its secret is a plain file that only root can read`);
  }
}

export function lacksBackupKey({ wanted }: Draft, { entry, settings }: Seen): boolean {
  const { keys } = settings ? settingsFor(wanted, entry, settings, []) : firstSettings(wanted, entry, []);
  return keys?.backup?.length === 0;
}

/** No machine that has answered has a store. */
export function planNewCluster(draft: Draft): void {
  const { wanted, seen, absent, steps, refusals } = draft;
  const trace = wanted.pin.ca === undefined ? wanted.fetched[0] && wanted.backups : wanted.pin.file;
  if (trace !== undefined) {
    refusals.push(
      `No machine that answers has a member's home, but ${trace} shows that this cluster was made before. A second one could double sign. ` +
        'Check the entries and the mounts. If the homes are lost, see docs/recovery.md',
    );
    return;
  }
  if (draft.options.isLocked)
    refusals.push(`A new cluster seals its CA and its backup keys with an offline passphrase. ${GIVE_PASSPHRASE}`);
  if (absent.length > 0) refusals.push(`A new cluster needs every machine, and ${absent.join(', ')} did not take part`);
  if (seen.some(({ entry }) => serviceOf(entry) !== 'systemd'))
    refusals.push(
      'Only machines with systemd get their first homes from this file. Use quorumsign cluster create, start the cosigners, and write their file with quorumsign cluster init --local or --pod',
    );
  const chainIds = wanted.chains.flatMap(({ chainId, key, keyOf }) => (key || keyOf ? [] : chainId));
  const numbered = inShardOrder(wanted);
  const epoch = firstEpoch(numbered);
  refusals.push(...keyProblems(wanted, epoch, chainIds), ...newChainProblems(wanted, []));
  const homes = wanted.cosigners.map((entry) => firstSettings(numbered, entry, chainIds));
  const text = ['make the CA, and give each cosigner its home', ...dealText(wanted, chainIds)].join('\n');
  planSecrets(draft, seen);
  steps.push({ kind: 'deal', name: '', text, epoch, chainIds, homes });
  planPin(draft);
  steps.push(...seen.map(({ name }) => startStep(name)));
}

/** Whether a killed run has left this machine a first home, of the same dealing as that of `member`. */
export function awaitsFirstHome({ hasStore, delivery }: Seen, member: Seen): boolean {
  if (hasStore || member.epoch?.number !== 1 || !delivery?.ca || !sharesCa(delivery.ca, member.ca ?? '')) return false;
  return delivery.keys.every(({ dealing }) => member.keys.some((key) => key.dealing === dealing));
}

/** What a plan needs of the offline passphrase. */

import { offlineKeys, type Wanted } from '../file/schema.js';
import { otherCaText, sharesCa } from './refusals.js';
import type { Draft, Step } from './types.js';

export const GIVE_PASSPHRASE = 'Run quorumsign cluster apply at a terminal, or give it --offline-passphrase-file FILE';

/** Whether the step writes a private key. */
export function seals({ caKey }: Wanted, step: Step): boolean {
  return ['backup-key', 'seal'].includes(step.kind) || (step.kind === 'deal' && step.homes !== undefined && !caKey);
}

/** Whether the step needs a backup key, or issues a certificate with a sealed CA. */
export function opens({ caKey, cosigners }: Wanted, step: Step): boolean {
  if (step.kind === 'new-secret') return true;
  const isPod = cosigners.some(({ name, kubectl }) => name === step.name && kubectl);
  const issues = step.kind === 'deal' ? step.homes !== undefined : ['certificate', 'admit'].includes(step.kind);
  return issues && !isPod && caKey?.isSealed === true;
}

/** Private keys outside their places. Nobody knows what else reads such a file, so it is not sealed. */
export function strayKeyTexts({ clearCopies = [] }: Wanted): string[] {
  return clearCopies.map(
    (file) =>
      `${file} has a private key in the clear. Delete it if it is a copy, or name it NAME-backup.key in the top directory to have it sealed`,
  );
}

/** The directory may be put away on purpose, so this holds back no step. */
export function planMissingKeys({ wanted, steps, notes }: Draft): void {
  if (offlineKeys(wanted).length > 0 || steps.some(({ kind }) => kind === 'backup-key')) return;
  notes.push(
    `Neither the CA nor a backup key is in ${wanted.offline}. Make sure that you have them elsewhere: new certificates and a recovery need them`,
  );
}

/** It comes last, so that a stick which is read-only keeps no machine waiting. */
export function planSeal({ wanted, options, steps, later, notes, refusals }: Draft): void {
  const { offline, offlineCa, pin } = wanted;
  // Git brings the new certificate to a colleague, and leaves the old keys there.
  if (offlineCa && pin.ca && !sharesCa(pin.ca, offlineCa)) refusals.push(otherCaText(offline, pin.file));
  notes.push(...wanted.unusable.map((problem) => `This is not used: ${problem}`));
  if (!options.leavesKeys) later.push(...strayKeyTexts(wanted));
  const clear = offlineKeys(wanted).flatMap(({ file, isSealed }) => (isSealed ? [] : file));
  if (clear.length === 0 || options.leavesKeys) return;
  const text = clear.map((file) => `seal ${file} with the offline passphrase`).join('\n');
  if (options.isLocked)
    later.push(`${wanted.offline} has private keys in the clear. ${GIVE_PASSPHRASE}, which seals them`);
  else steps.push({ kind: 'seal', name: '', text });
}

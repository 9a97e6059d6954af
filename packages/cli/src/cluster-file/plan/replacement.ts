/**
 * Plans `cluster replace-secrets`. Each kind of step needs all steps before it, on every machine:
 *
 * - No backup has a new certificate's key while an old backup key opens it.
 * - The new keys become those of `offline` when their backups are checked. Until then, the old ones serve a recovery.
 * - A cosigner restarts when nobody trusts the old CA, so no connection with an old certificate is left.
 * - The new key shares come last, and so never meet an old key or certificate.
 */

import { restartRank } from '@quorumsign/daemon/status';
import { isIssuedBy, readNodeCertificates } from '@quorumsign/net/pki';
import { serviceOf, type Wanted } from '../file/schema.js';
import { NEW_PASSPHRASE_BY_HAND } from '../machines/secret-scripts.js';
import { lockedOut } from './fitness.js';
import { statusesOf } from './quorum.js';
import { homeProblems, identityProblems, sharesCa } from './refusals.js';
import { isSame, namesBackupKeys, newBackupKeys } from './settings.js';
import type { Observed, Seen } from './types.js';

export const GONE_WITH_CA = 'docs/members.md#a-machine-is-gone-and-the-ca-too';
const BY_HAND = 'docs/members.md#secrets-by-hand';

export interface Replacement {
  /** With the new keys, as far as they are made. */
  readonly fresh: Wanted;
  /** The path of `offline`, and whether it has those keys. */
  readonly offline: string;
  readonly isInUse: boolean;
  /** By cosigner: its home key at a time when all trusted only the new CA. */
  readonly oldHomeKeys: Readonly<Record<string, string>> | undefined;
}

export interface ReplacementStep {
  readonly kind: 'keys' | 'trust' | 'backup-key' | 'use' | 'certificate' | 'distrust' | 'secret' | 'by-hand' | 'shares';
  /** Empty for a step on this computer. */
  readonly name: string;
  readonly text: string;
}

export function replacementProblems(wanted: Wanted, { seen, away, unreadable }: Observed): string[] {
  const problems = [
    ...away.map(
      ({ name, reason }) =>
        `${name} is away, and would keep the old secrets: ${reason}. If it is gone for good, see ${GONE_WITH_CA}`,
    ),
    ...unreadable.map(({ name, reason }) => `${name}: ${reason}`),
    ...identityProblems(wanted, seen),
  ];
  if (problems.length === 0) problems.push(...homeProblems(wanted, seen));
  return [...new Set(problems.length > 0 ? problems : seen.flatMap((each) => problemOf(wanted, each) ?? []))];
}

function problemOf({ cosigners, threshold, settings }: Wanted, machine: Seen): string | undefined {
  const { name, entry, epoch } = machine;
  const namesOf = (members: readonly { name: string }[]): string[] => members.map((each) => each.name).sort();
  if (serviceOf(entry) === 'helm') return `${name} is a pod, and Helm has its certificates and keys. See ${BY_HAND}`;
  if (namesBackupKeys({ settings }, entry))
    return 'The file names keys.backup, and cluster apply would bring those back. Take that setting out of the file';
  if (!isSame([namesOf(epoch?.members ?? []), epoch?.threshold], [namesOf(cosigners), threshold]))
    return `The members or the threshold are not those of the file. Run quorumsign cluster apply first. Without the CA, see ${GONE_WITH_CA}`;
  if (machine.revisions === undefined) return `The release of ${name} cannot replace secrets. Upgrade it first`;
  if (machine.status === undefined) return `${name} does not run. Start it, as with quorumsign cluster apply`;
  if (machine.homeKey === undefined) return `The key shares of ${name} are not encrypted to a home key. See ${BY_HAND}`;
  return lockedOut(machine);
}

export function planReplacement(
  { fresh, offline, isInUse, oldHomeKeys }: Replacement,
  seen: readonly Seen[],
): ReplacementStep[] {
  const { offlineCa: ca = '', backups } = fresh;
  const steps: ReplacementStep[] = [];
  const add = (kind: ReplacementStep['kind'], text: string, isNeeded: (machine: Seen) => boolean): void =>
    void steps.push(...seen.filter(isNeeded).map(({ name }) => ({ kind, name, text })));
  if (ca === '' || seen.some(({ name }) => newBackupKeys(fresh, name).length === 0))
    steps.push({ kind: 'keys', name: '', text: 'make a CA and backup keys, sealed with a NEW offline passphrase' });
  add('trust', 'trust the new CA too', (machine) => !sharesCa(machine.ca ?? '', ca));
  // This step also reloads whatever a killed one has only written.
  add('backup-key', 'use only its new backup key', ({ name, settings, running, needs }) => {
    const keys = newBackupKeys(fresh, name);
    const isUsed = keys.length > 0 && [settings, running].every((each) => isSame(each?.keys?.backup, keys));
    return !isUsed || needs === 'reload';
  });
  if (!isInUse)
    steps.push({ kind: 'use', name: '', text: `fetch and check backups, and then put the new keys into ${offline}` });
  add('certificate', 'take a certificate of the new CA', (machine) => !hasIssued(ca, machine));
  add('distrust', 'refuse every certificate of the old CA', (machine) => !isOnlyCa(machine.ca, ca));
  const noted = steps.length === 0 ? oldHomeKeys : undefined;
  const rank = ({ name }: Seen): number => restartRank(name, statusesOf(seen));
  for (const machine of seen.toSorted((a, b) => rank(a) - rank(b))) {
    const { name, homeKey } = machine;
    if ((noted?.[name] ?? homeKey) !== homeKey) continue;
    const reason = whyByHand(fresh, machine);
    if (reason === undefined) steps.push({ kind: 'secret', name, text: 'restart with a new passphrase and home key' });
    else {
      const text = `YOU give it a new passphrase and home key, because ${reason}. See ${NEW_PASSPHRASE_BY_HAND}`;
      steps.push({ kind: 'by-hand', name, text });
    }
  }
  const text = `refresh the key shares, fetch and check their backups, and set the old ones in ${backups} aside`;
  return [...steps, { kind: 'shares', name: '', text }];
}

function whyByHand({ threshold, cosigners }: Wanted, { entry, settings, probe }: Seen): string | undefined {
  if (serviceOf(entry) !== 'systemd') return 'you start it yourself';
  if (settings?.keys?.passphraseCommand) return 'a secret store has its passphrase';
  if ((probe?.fitness?.credential ?? 'other') === 'other') return 'its unit has a credential of another kind';
  return threshold === cosigners.length
    ? 'NOTHING IS SIGNED while it is stopped. Rather add a cosigner with cluster apply, and run this again'
    : undefined;
}

/** A home takes at most four. So the CA of a replacement that was given up goes, unless something rests on it. */
export function bothCas({ pin, offlineCa = '' }: Wanted, { ca }: Seen, seen: readonly Seen[]): string {
  const isNeeded = (each: string): boolean => sharesCa(each, pin.ca ?? '') || seen.some((one) => hasIssued(each, one));
  return [...casIn(ca).filter(isNeeded), offlineCa].join('\n');
}

export function isOnlyCa(pem: string | undefined, ca: string): boolean {
  return casIn(pem).length === 1 && sharesCa(pem ?? '', ca);
}

function casIn(pem = ''): string[] {
  return pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
}

export function hasIssued(ca: string, { name, certificate }: Seen): boolean {
  if (!ca || !certificate) return false;
  const [own] = readNodeCertificates(`the certificate of ${name}`, certificate);
  return readNodeCertificates('a CA', ca).some((issuer) => own !== undefined && isIssuedBy(own, issuer));
}

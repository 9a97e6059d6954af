/** Whether a machine can take the release, and whether its cosigner could start again. */

import { isOlder, OLDEST_RELEASE, passphraseCommandFor, type Release, releaseOf, type Wanted } from '../file/schema.js';
import { owedKeys } from './keys.js';
import { GIVE_PASSPHRASE } from './offline.js';
import type { Draft, Fitness, Seen } from './types.js';

/** The first with LoadCredential=. */
export const SYSTEMD_MIN = 247;
/** An unpacked release, with some room to spare. */
const FREE_MB_MIN = 200;
const CPUS: Readonly<Record<string, string>> = { x86_64: 'x64', aarch64: 'arm64' };

/** A machine is refused only for what a step would need. */
export function* fitnessProblems(wanted: Wanted, { name, entry, probe }: Seen): Generator<string> {
  if (probe?.fitness === undefined) return;
  const { systemd, fetches } = probe.fitness;
  const release = releaseOf(wanted, entry);
  const command = passphraseCommandFor(wanted, entry);
  if (!fetches) yield `${name} lacks ${JSON.stringify(command?.[0])}, the program of keys.passphraseCommand`;
  if (!probe.has.files && systemd < SYSTEMD_MIN)
    yield `${name} needs systemd ${SYSTEMD_MIN} or newer, and runs ${systemd || 'none'}. See docs/install.md#the-machines`;
  if (release === undefined || (probe.has.release && probe.has.user)) return;
  if (isOlder(release.version, OLDEST_RELEASE))
    yield `${name} needs release ${OLDEST_RELEASE} or newer, and the file names ${release.version}. Correct release`;
  yield* installProblems(name, probe.fitness, release);
}

export function* installProblems(
  name: string,
  { cpu, megabytes, lacks }: Fitness,
  release: Release,
): Generator<string> {
  const missing = lacks.filter((each) => each !== 'systemd-creds');
  if (missing.length > 0) yield `${name} lacks ${missing.join(', ')}. Install that there`;
  if (!release.name.endsWith(`-${CPUS[cpu]}`))
    yield `${name} has the CPU ${cpu}, which cannot run ${release.name}. Give its entry a release of its own`;
  if (megabytes === null) yield `${name} cannot tell its free space. See why df -B1M /opt fails there`;
  else if (megabytes < FREE_MB_MIN)
    yield `${name} has ${megabytes} MB free in /opt, and a release needs ${FREE_MB_MIN}`;
}

/** @returns undefined unless its credential keeps the cosigner from starting */
export function lockedOut({ name, probe, hasShares }: Seen): string | undefined {
  const state = probe?.fitness?.credential;
  if (!hasShares || (state !== 'lost' && state !== 'only-in-use')) return undefined;
  const next =
    state === 'lost'
      ? 'Run quorumsign cluster apply, which gives its home a new one'
      : 'Do not stop it. Run quorumsign cluster apply, which makes it anew from the running service';
  return `The credential of ${name} no longer opens, so its cosigner cannot start. ${next}`;
}

export function isLost({ probe, hasShares }: Seen): boolean {
  return hasShares && probe?.fitness?.credential === 'lost';
}

export function planCredential(draft: Draft, machine: Seen): void {
  const { steps, later, notes } = draft;
  const { name, probe } = machine;
  const state = probe?.fitness?.credential;
  if (state === 'no-tpm') notes.push(`${name} has no TPM, so a copy of its whole disk opens its key shares`);
  if (state === 'tpm-unused')
    steps.push({
      kind: 'reseal',
      name,
      text: 'seal its credential with its TPM, so that no copy of its disk opens it',
    });
  if (state === 'pcr7')
    steps.push({ kind: 'reseal', name, text: 'seal its credential anew, so that no update of Secure Boot locks it' });
  if (state === 'only-in-use')
    steps.push({ kind: 'reseal', name, text: 'its credential NO LONGER OPENS: make it anew from the running service' });
  if (!isLost(machine)) return;
  const obstacle = obstacleToNewSecret(draft, machine);
  if (obstacle !== undefined) later.push(`The credential of ${name} no longer opens, so it cannot start. ${obstacle}`);
  else steps.push({ kind: 'new-secret', name, text: 'its passphrase is LOST: make a new one, with its backup key' });
}

function obstacleToNewSecret({ wanted, seen, options }: Draft, machine: Seen): string | undefined {
  const { name, status, settings, revisions, delivery } = machine;
  const keys = wanted.backupKeys.filter((key) => key.name === name);
  if (settings?.keys?.passphraseCommand || !machine.isEncrypted) return 'It needs none, so take it out of the unit';
  if (status !== undefined) return `Stop it when quorumsign may-stop ${name} says yes, and run this again`;
  if (keys.length === 0)
    return `Bring its backup key to ${wanted.offline}, as ${name}-backup.key. Without one, see docs/members.md#a-disk-is-gone`;
  if (options.isLocked && keys.every(({ isSealed }) => isSealed)) return GIVE_PASSPHRASE;
  if (revisions === undefined) return 'Its release cannot make a new one. Set release to a newer archive';
  // They are encrypted to the old key of the home, and the step finds only those that are in place.
  if (delivery?.isAccepted || owedKeys(machine, seen).length > 0) return 'It first takes its delivered key shares';
  return undefined;
}

/** Finds the machines and files with which nothing may be done. */

import { parseConfig } from '@quorumsign/home';
import { isOlder, releaseOf, type Wanted } from '../file/schema.js';
import { hasWholeQuorum } from './quorum.js';
import { firstSettings, isSame } from './settings.js';
import type { Epoch, Seen } from './types.js';

/** Whether each entry leads to a machine of its own, with that cosigner of this cluster. */
export function identityProblems({ cluster, pin, offline, backups }: Wanted, seen: readonly Seen[]): string[] {
  const first = seen.find(({ ca }) => ca !== undefined);
  return seen.flatMap(({ name, probe, homeKey, status, ca, ...machine }, at) => {
    const settings = machine.settings ?? status;
    const twin = seen
      .slice(0, at)
      .find((other) => (probe && other.probe?.id === probe.id) || (homeKey && other.homeKey === homeKey));
    if (twin !== undefined) return `${twin.name} and ${name} are one machine. Give each cosigner its own`;
    if (settings !== undefined && (settings.cluster !== cluster || settings.cosigner !== name))
      return `The machine of ${name} has the home of ${settings.cosigner} in the cluster ${JSON.stringify(settings.cluster)}. Correct its entry`;
    if (ca === undefined || sharesCa(ca, pin.ca ?? first?.ca ?? '')) return [];
    const other = `${name} is of another cluster with the same name`;
    if (pin.ca === undefined) return `${other}: its CA is not that of ${first?.name}`;
    return `${other}, or its secrets were replaced: its CA is not that of ${pin.file}. Get the newest copy of that file, as with git pull. For more than status and pause, fetch ${offline} and ${backups} from the person who has replaced them`;
  });
}

export function otherCaText(offline: string, pinFile: string): string {
  return `The CA in ${offline} is not that of this cluster, whose certificate is ${pinFile}. If the secrets were replaced, move ${offline} away, and fetch the new one, its passphrase and the backups from the person who did that`;
}

/** A home has two CAs while one replaces the other. */
export function sharesCa(a: string, b: string): boolean {
  const bodies = (pem: string): string[] => pem.replace(/\s/g, '').match(/(?<=BEGINCERTIFICATE-----)[^-]+/g) ?? [];
  return bodies(a).some((body) => bodies(b).includes(body));
}

/** The next start runs the file's release. That must be no older than the one that runs, or the one that is linked. */
export function downgradeProblem(wanted: Wanted, { name, entry, status, probe }: Seen): string | undefined {
  const version = releaseOf(wanted, entry)?.version;
  const installed = [status?.version, probe?.linked].flatMap((text) => text?.match(/\d+\.\d+\.\d+/) ?? []);
  const newer = installed.find((each) => isOlder(version ?? '', each));
  if (newer !== undefined)
    return `${name} has release ${newer}, and the file names ${version}. Correct release, or downgrade by hand: docs/cluster-file.md#upgrades`;
  return undefined;
}

export function homeProblems(wanted: Wanted, seen: readonly Seen[]): string[] {
  return seen.flatMap((machine) => {
    const { name, epoch, status } = machine;
    if (machine.settingsProblem !== undefined) return `${name}: ${machine.settingsProblem}`;
    const downgrade = downgradeProblem(wanted, machine);
    if (downgrade !== undefined) return downgrade;
    if (machine.delivery?.isAccepted) return [];
    if (!machine.hasStore && (machine.hasShares || status !== undefined))
      return hasWholeQuorum(seen)
        ? `${name} has lost its store. Stop it and move its home's content away. Keep that until it is a member again, with every key`
        : `${name} has lost its store. Keep its key shares: too few others run with all keys. Start them, or see docs/recovery.md`;
    if (machine.hasStore && !(machine.settings && machine.ca && (epoch ?? machine.admitted)))
      return `The home of ${name} is not complete. Run quorumsign config check there`;
    const other = seen.find((each) => epoch && each.epoch?.number === epoch.number && !isSameEpoch(each.epoch, epoch));
    if (other !== undefined)
      return `${name} and ${other.name} report different members for one epoch. Compare quorumsign members show on both`;
    const known = [...wanted.chains.map(({ chainId }) => chainId), ...(wanted.remove?.chains ?? [])];
    return (machine.settings?.chains ?? [])
      .filter(({ chainId }) => !known.includes(chainId))
      .map(
        ({ chainId }) =>
          `The cluster has the chain ${JSON.stringify(chainId)}, and the file does not. Is the file old? Add the chain, or name it in remove.chains`,
      );
  });
}

/** Only an entry that appears is held. One that is there, such as for a generated key, might sign at once. */
export function standbyProblems({ chains }: Wanted, seen: readonly Seen[]): string[] {
  const members = seen.filter(({ epoch }) => epoch !== undefined);
  return chains.flatMap(({ chainId, key, keyOf }) => {
    if (key || members.some(({ keys }) => keys.some(({ keyId }) => keyId === chainId))) return [];
    const listed = members.flatMap(({ settings }) => settings?.chains.find((each) => each.chainId === chainId) ?? []);
    // An entry with keyOf gets its share only at the next start or reload.
    if (listed.every((each) => keyOf !== undefined && each.keyOf === keyOf)) return [];
    return `The cluster lists ${chainId} without a key, so it would not begin in standby. Remove the chain first, and then add it with --go-back`;
  });
}

/** The rules that concern several settings, such as one node for two chains. */
export function settingsProblems(wanted: Wanted): string[] {
  const ids = wanted.chains.map(({ chainId }) => chainId);
  return wanted.cosigners.flatMap((entry) => {
    try {
      parseConfig(JSON.stringify(firstSettings(wanted, entry, ids)), '');
      return [];
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      return `The settings of ${entry.name} would not be valid: ${error.message.replace(/^(CONFIG: )?:\d+:\d+: /gm, '')}`;
    }
  });
}

/** In the first epoch, each home may dial the others at addresses of its own. */
export function isSameEpoch(a: Epoch | undefined, b: Epoch): boolean {
  const facts = ({ members, ...rest }: Epoch) => [
    rest,
    members.map((each) => `${each.name} ${each.identifier}`).sort(),
  ];
  return a !== undefined && isSame(facts(a), facts(b));
}

/**
 * The quorumsign.yaml that the file means for one cosigner. Some of it belongs to the machine, and is
 * kept: the first epoch, each floor and standby, a chain's last endpoint, and what holds or opens a secret.
 */

import { tokenPath } from '@quorumsign/daemon/apply';
import { configSchema, peerListenOf, withReceiverFiles } from '@quorumsign/home';
import type { CosignerEntry, Described, Settings } from '../file/schema.js';
import { withRelays } from '../relays/plan/nodes.js';
import { digestOf, editsOf } from './edits.js';
import { endpointsFor, givenEndpoints } from './endpoints.js';
import type { Edit, Epoch } from './types.js';

/** @param keyed - the chains of which the home has a key share by then. A chain without any key is left out */
export function settingsFor(
  wanted: Described,
  entry: CosignerEntry,
  present: Settings,
  keyed: readonly string[],
): Settings {
  const { cluster, cosigner, threshold, cosigners } = present;
  const given = { ...wanted.settings, ...entry.settings };
  const keys = { ...wanted.settings?.keys, ...entry.settings?.keys };
  const made = new Set(newBackupKeys(wanted, entry.name));
  const backupKeys = [keys.backup, present.keys?.backup].find((list) => list?.length) ?? [...made];
  // A home with key shares in the clear takes a backup key only beside this setting.
  const needsSetting = wanted.hasClearShares?.includes(entry.name) && backupKeys.length > 0;
  const chains = wanted.chains.flatMap(
    ({ keyFile: _keyFile, oldSigner: _oldSigner, ...shared }): Settings['chains'] => {
      const listed = present.chains.find(({ chainId }) => chainId === shared.chainId);
      const rpc = endpointsFor(givenEndpoints(shared, entry), listed?.rpc);
      const chain = withRelays(wanted, entry, { ...shared, ...entry.chains?.[shared.chainId], rpc }, listed);
      if (listed !== undefined) {
        const { floor, standBy, nextKey } = listed;
        return [{ ...chain, floor, standBy, nextKey }];
      }
      // Another signer may have any key that exists, also that of an entry which comes back.
      if (keyed.includes(chain.chainId) || chain.keyOf !== undefined) return [{ ...chain, standBy: true }];
      return chain.key === 'generate' ? [chain] : [];
    },
  );
  return {
    ...{ cluster, cosigner, threshold, cosigners },
    ...given,
    ...(needsSetting && { backup: given.backup ?? { required: false } }),
    notify: notifyFor(wanted, entry),
    peer: given.peer ?? { listen: peerListenOf(entry.address) },
    keys: {
      passphraseCommand: present.keys?.passphraseCommand,
      ...keys,
      backup: backupKeys,
    },
    chains,
  };
}

/** The public keys of a cosigner's backup keys in `offline`. */
export function newBackupKeys({ backupKeys = [] }: Described, cosigner: string): string[] {
  return backupKeys.flatMap(({ name, recipient }) => (name === cosigner && recipient) || []);
}

export function namesBackupKeys({ settings }: Pick<Described, 'settings'>, entry: CosignerEntry): boolean {
  return Boolean((entry.settings?.keys?.backup ?? settings?.keys?.backup)?.length);
}

/** Under `settings`, it names files on the machine. The files of the whole cluster's have one place in each home. */
export function notifyFor(wanted: Described, { settings }: CosignerEntry): Settings['notify'] {
  const carried = withReceiverFiles(wanted.notify, ({ service }) => tokenPath(service));
  return settings?.notify ?? carried ?? wanted.settings?.notify;
}

/** What a new home begins with, before the file's settings. */
export function emptySettings(
  { cluster }: Described,
  { name: cosigner, address }: CosignerEntry,
  { threshold, members }: Pick<Epoch, 'threshold' | 'members'>,
): Settings {
  const cosigners = members.map(({ name, identifier: id, address: at }) => ({ name, id, address: at }));
  return { cluster, cosigner, threshold, cosigners, peer: { listen: peerListenOf(address) }, chains: [] };
}

export function firstEpoch({ threshold, cosigners }: Described): Epoch {
  const members = cosigners.map(({ name, address }, at) => ({ name, identifier: at + 1, address }));
  return { number: 1, name: '', threshold, members };
}

/**
 * The settings of a new home, for `cluster apply` and `cluster create`.
 *
 * @param own - what belongs to the machine of each chain: its floor, its standby, and endpoints that may hold a secret
 */
export function firstSettings(
  wanted: Described,
  entry: CosignerEntry,
  keyed: readonly string[],
  own: Settings['chains'] = [],
): Settings {
  return settingsFor(wanted, entry, { ...emptySettings(wanted, entry, firstEpoch(wanted)), chains: own }, keyed);
}

export interface Differences {
  readonly added: string[];
  readonly removed: string[];
  /** The names of settings. */
  readonly changed: string[];
}

/** A default that is written out, and the order of the chains, make no difference. */
export function differences(before: Settings, after: Settings): Differences {
  const { chains: entries, version: _version, ...others } = configSchema.shape;
  // A cosigner has no use for a relay's name, so its schema drops that.
  const read = (written: Settings['chains'][number]): Record<string, unknown> => {
    const chain = entries.element.parse(written);
    return { ...chain, nodes: chain.nodes.map((node, at) => [node, written.nodes?.[at]?.relay]) };
  };
  const byId = ({ chains }: Settings) => new Map(chains.map((each) => [each.chainId, read(each)]));
  const rest = (settings: Record<string, unknown>): Record<string, unknown> =>
    Object.fromEntries(Object.entries(others).map(([key, schema]) => [key, schema.parse(settings[key])]));
  const [old, next] = [byId(before), byId(after)];
  return {
    added: [...next.keys()].filter((id) => !old.has(id)),
    removed: [...old.keys()].filter((id) => !next.has(id)),
    changed: [
      ...differingKeys(rest(before), rest(after)),
      ...[...next].flatMap(([id, chain]) => differingKeys(old.get(id) ?? chain, chain).map((key) => `${key} of ${id}`)),
    ],
  };
}

/** The values behind {@link differences}. A chain may always go, but one that was removed does not simply come back. */
export function settingEdits(before: Settings, after: Settings): Edit[] {
  const { added, removed, changed } = differences(before, after);
  const entryOf = ({ chains }: Settings, id: string): object => chains.find(({ chainId }) => chainId === id) ?? {};
  const edits = changed.flatMap((setting) => {
    const [, key = setting, of, id] = /^(\w+)( of (.+))$/s.exec(setting) ?? [];
    const [old, next] = [before, after].map((each) => Reflect.get(id ? entryOf(each, id) : each, key));
    return editsOf(key, old, next, of);
  });
  return [
    ...added.map((id) => ({ text: `add ${id}`, set: digestOf('chain', id) })),
    ...removed.map((id) => ({ text: `remove ${id}`, left: digestOf('chain', id) })),
    ...edits.map((edit) => ({ ...edit, text: `change ${edit.text}` })),
  ];
}

/** The addresses of nodes that a remaining chain loses. They are no secret: the status shows them too. */
export function droppedNodes(before: Settings, after: Settings): { chainId: string; address: string }[] {
  const addressesOf = (chain: Settings['chains'][number] | undefined): string[] =>
    chain?.nodes?.flatMap(({ address, listen }) => address ?? listen ?? []) ?? [];
  return after.chains.flatMap((chain) =>
    addressesOf(before.chains.find(({ chainId }) => chainId === chain.chainId))
      .filter((address) => !addressesOf(chain).includes(address))
      .map((address) => ({ chainId: chain.chainId, address })),
  );
}

export function isSame(a: unknown, b: unknown): boolean {
  const text = (of: unknown) => JSON.stringify(of, (_key, value) => (typeof value === 'bigint' ? `${value}` : value));
  return text(a) === text(b);
}

function differingKeys(a: Record<string, unknown>, b: Record<string, unknown>): string[] {
  return Object.keys({ ...a, ...b }).filter((key) => !isSame(a[key], b[key]));
}

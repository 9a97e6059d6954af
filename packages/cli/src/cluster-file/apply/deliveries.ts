/** Makes key shares and homes on this computer, and sends each machine only its own. */

import { refused } from '@quorumsign/base';
import { APPLY_HEAD } from '@quorumsign/daemon/apply';
import {
  type DealtShares,
  dealKey,
  destroyShares,
  packShares,
  parseChangeFile,
  renderChangeFile,
  renderSettings,
} from '@quorumsign/home';
import { backupKeyProblem } from '@quorumsign/home/keystore';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { type Settings, serviceOf } from '../file/schema.js';
import { isFromHorcrux } from '../plan/horcrux.js';
import { owedKeys } from '../plan/keys.js';
import { isWantedChange } from '../plan/members.js';
import { emptySettings } from '../plan/settings.js';
import type { Change, Epoch, MemberChange, Step } from '../plan/types.js';
import { prepareShards } from './horcrux.js';
import { issueCertificate, makeCa } from './offline.js';
import type { Session } from './session.js';

type StepOf<Kind> = Extract<Step, { kind: Kind }>;

interface Dealing {
  readonly epoch: Epoch;
  /** `address` is the one that the file had when it was first read. */
  readonly keys: readonly { keyId: string; keyFile: string | undefined; address: string | undefined }[];
  /** The chains whose shares each machine takes from its Horcrux. */
  readonly shards?: readonly string[];
  readonly homes?: readonly Settings[] | undefined;
}

export function settingsText(settings: Settings): string {
  return renderSettings(settings, APPLY_HEAD);
}

/** @throws as `deliver` */
export async function deal(session: Session, { epoch, chainIds, homes }: StepOf<'deal'>): Promise<void> {
  const { chains, addresses } = session.wanted;
  const shards = chainIds.filter((chainId) => isFromHorcrux(session.wanted, chainId));
  const keys = chains
    .filter(({ chainId }) => chainIds.includes(chainId) && !shards.includes(chainId))
    .map(({ chainId, keyFile }) => ({ keyId: chainId, keyFile, address: addresses.get(chainId) }));
  await deliver(session, { epoch, keys, shards, homes });
}

/**
 * A home has room for one delivery, and a new epoch leaves it behind.
 *
 * @throws Problem `REFUSED` while only some members have taken their shares of a key
 */
export function assertNothingOwed({ observed: { seen } }: Session): void {
  for (const machine of seen) {
    const [keyId] = owedKeys(
      machine,
      seen.filter(({ epoch }) => epoch?.name === machine.delivery?.epoch.name),
    );
    if (keyId !== undefined)
      throw refused(
        `An interrupted run has left ${machine.name} a key share of ${chainOfKeyId(keyId)} that it has not taken. Run quorumsign cluster apply first`,
      );
  }
}

/** No machine uses what it gets before all have theirs. @throws Problem; Problem `key`, `certificate`, `machine` */
export async function deliver(session: Session, { epoch, keys: files, shards = [], homes }: Dealing): Promise<void> {
  const { context, wanted, run } = session;
  assertNothingOwed(session);
  // The threshold is the file's. With one that a machine has named, a single share could be the key.
  const holders = { threshold: wanted.threshold, identifiers: epoch.members.map(({ identifier }) => identifier) };
  const addShards = await prepareShards(session, epoch, shards);
  const dealt: DealtShares[] = [];
  try {
    for (const { keyId, keyFile, address } of files) {
      const key = await dealKey(context, { keyFile, ...holders, epoch: epoch.number });
      dealt.push({ ...key, keyId });
      if (key.address !== address) throw refused(`${keyFile} has changed. Run this again`);
    }
    if (homes !== undefined && wanted.caKey === undefined) await makeCa(session);
    for (const member of epoch.members) {
      const { name, identifier } = member;
      const settings = homes?.find(({ cosigner }) => cosigner === name);
      const home = settings && {
        files: { config: settingsText(settings), ...(await issueCertificate(session, name)) },
      };
      const backup = (settings ?? session.seen(name)?.settings)?.keys?.backup ?? [];
      const lock = { recipient: recipientOf(session, name), backup };
      const keys = await packShares(dealt, identifier, lock);
      await session.host(name).change({ do: 'deliver', run, delivery: { epoch, keys, home } });
      await addShards(member, { ...lock, threshold: wanted.threshold });
    }
  } finally {
    destroyShares(dealt);
  }
  await session.look();
  for (const { name } of epoch.members) {
    const { delivery, underWay, epoch: now = epoch } = session.seen(name) ?? {};
    // A scheduled refresh that has begun meanwhile would leave the new keys behind.
    if (delivery === undefined || underWay !== undefined || now.name !== epoch.name)
      throw refused(`${name} is away or changes its epoch, so no cosigner uses the new key shares. Run this again`);
  }
  for (const { name } of epoch.members) await session.host(name).change({ do: 'accept', run });
}

/** @returns undefined for a home whose key shares are in the clear */
function recipientOf(session: Session, name: string): string | undefined {
  const { homeKey = '', isEncrypted = true } = session.seen(name) ?? {};
  if (!isEncrypted) return undefined;
  if (backupKeyProblem(homeKey) === undefined) return homeKey;
  throw refused(`${name} names no key for its key shares. Upgrade it, or run quorumsign config check there`);
}

/** The new home holds the change, so the next run finds it there. */
export async function admit(session: Session, step: StepOf<'admit'>): Promise<void> {
  const { wanted, run } = session;
  const host = session.host(step.name);
  const certificate = serviceOf(host.entry) === 'helm' ? undefined : await issueCertificate(session, step.name);
  const known = await changeOf(session, step.change);
  const { cosigners } = emptySettings(wanted, host.entry, known.change);
  const files = certificate && { ...certificate, config: settingsText({ ...step.settings, cosigners }) };
  const home = { files, admission: changeText(known) };
  await host.change({ do: 'deliver', run, delivery: { epoch: step.change.from, keys: [], home } });
  await host.change({ do: 'accept', run });
}

export async function approve(session: Session, { name, change }: StepOf<'approve'>): Promise<void> {
  await approveOn(session, name, await changeOf(session, change));
}

export async function approveOn(session: Session, name: string, change: Change): Promise<void> {
  await session.host(name).perform({ do: 'members apply', change: changeText(change), detach: true });
}

async function changeOf(session: Session, change: MemberChange): Promise<Change> {
  if (change.known !== undefined) return change.known;
  const { wanted } = session;
  const host = session.host(change.proposer);
  const text = await host.perform({
    do: 'members change',
    add: wanted.cosigners.flatMap(({ name, address }) => (change.add.includes(name) ? `${name}=${address}` : [])),
    renew: [...change.renew],
    remove: [...change.remove],
    threshold: String(wanted.threshold),
    out: '-',
  });
  const proposed = parseChangeFile(text, `the answer of ${host.name}`);
  if (isWantedChange(wanted, change, proposed)) return proposed;
  throw refused(
    `${host.name} has proposed another change than the file asks for, and may be compromised. Nobody has approved it`,
  );
}

function changeText({ id, change }: Change): string {
  return renderChangeFile({ id, change, configuration: '' }, 'Asked for by the file of the cluster');
}

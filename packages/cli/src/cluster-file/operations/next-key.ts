/** `keys next --key` with `--file`. The key is split on this computer, and its shares travel as those of a new chain do. */

import { refused } from '@quorumsign/base';
import { addressOfKeyFile } from '@quorumsign/home';
import { nextKeyId } from '@quorumsign/sign-state';
import { deliver } from '../apply/deliveries.js';
import type { Session } from '../apply/session.js';
import { isSameEpoch } from '../plan/refusals.js';
import { isSame } from '../plan/settings.js';
import type { Epoch } from '../plan/types.js';

/** A second run finishes a killed one. @throws Problem `REFUSED`, `key`, `machine` */
export async function giveNextKey(
  session: Session,
  { chainId, keyFile, whileHeld }: { readonly chainId: string; readonly keyFile: string; readonly whileHeld: boolean },
): Promise<void> {
  const [keyId, address] = [nextKeyId(chainId), await addressOfKeyFile(session.context, keyFile)];
  if (await session.lock()) await session.look();
  const epoch = settledEpoch(session);
  const { seen } = session.observed;
  const keys = seen.flatMap((each) => [...each.keys, ...(each.delivery?.isAccepted ? each.delivery.keys : [])]);
  const [current, next] = [keys.filter((key) => key.keyId === chainId), keys.filter((key) => key.keyId === keyId)];
  if (current.length < seen.length)
    throw refused(`Not every cosigner has a key of ${chainId} that a next one could replace. See quorumsign keys show`);
  if (current.some((key) => key.address === address)) throw refused(`--key is the key that ${chainId} has already`);
  // The mark knows nothing of this key's votes. The resume that ends the hold brings their floor.
  if (whileHeld && !seen.every(({ held }) => held.includes(chainId)))
    throw refused(`Not every cosigner holds ${chainId}, so this key could double sign. Run quorumsign pause first`);
  const other = next.find((key) => key.address !== address);
  if (other !== undefined)
    throw refused(
      `${chainId} has the next key ${other.address} already. Remove one of its two keys first: quorumsign keys remove`,
    );
  // Once a member has accepted a share, the others take only those of the same dealing.
  if (next.length === 0) await deliver(session, { epoch, keys: [{ keyId, keyFile, address }] });
  for (const { name, delivery, needs, config: text } of seen) {
    const host = session.host(name);
    if (delivery?.keys.some(({ dealing }) => dealing === next[0]?.dealing))
      await host.change({ do: 'accept', run: session.run });
    // A plain reload is refused while a restart waits.
    if (needs === 'restart' && text) await host.change({ do: 'settings', run: session.run, text, needs });
    else await host.perform({ do: 'config reload' });
  }
  await session.look();
  const lacking = seen.find(
    ({ name }) => !session.seen(name)?.keys.some((key) => key.keyId === keyId && key.address === address),
  );
  if (lacking !== undefined)
    throw refused(
      `${lacking.name} does not show the next key, so do not send the transaction. A key that was removed once is not taken again. See quorumsign keys show`,
    );
  if (whileHeld) return;
  session.context.tell(
    `Destroy ${keyFile} and its copies when you have tried a new backup of every cosigner. A person who holds one can still sign twice`,
  );
}

function settledEpoch({ wanted, observed }: Session): Epoch {
  const epoch = observed.seen[0]?.epoch;
  const settled = observed.seen.filter(
    (each) => epoch && each.status && !each.underWay && isSameEpoch(each.epoch, epoch),
  );
  const names = (list: readonly { name: string }[]): string[] => list.map(({ name }) => name).sort();
  if (
    epoch?.threshold === wanted.threshold &&
    [settled, epoch.members].every((list) => isSame(names(list), names(wanted.cosigners)))
  )
    return epoch;
  throw refused(
    "A key is split only while every cosigner runs and answers, with the file's members and threshold. See quorumsign cluster plan",
  );
}

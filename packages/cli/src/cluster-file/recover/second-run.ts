/** `recover` on a cluster that signs. It stops nothing, and only does what an earlier run has left. */

import { messageOf, refused } from '@quorumsign/base';
import { fetchNewBackups } from '../apply/backups.js';
import type { Session } from '../apply/session.js';
import type { OperationRequest } from '../operations/request.js';
import { finish } from './finish.js';
import { leftToOperator } from './plan/afterwards.js';
import { namedIn } from './plan/machines.js';
import type { Flags } from './plan/types.js';
import { askHomes, openKeys, tryCa } from './survey.js';

const SIGNS = 'The cluster can sign, so nothing was stopped';
/** Snapshots that were started together look like a healthy cluster. */
const IF_COPIES =
  'This run has set NO floor. If these cosigners run from snapshots or clones and were not recovered since, they CAN DOUBLE SIGN: run this again now, with --restored for each, and --floor';

/** @throws Problem `REFUSED` if the cluster needs something else than a recovery; and as `finish` */
export async function finishEarlierRun(session: Session, request: OperationRequest, flags: Flags): Promise<void> {
  const { context, wanted, observed } = session;
  const notNeeded = refused(`${SIGNS}. To replace a lost cosigner, run quorumsign cluster apply.\n${IF_COPIES}`);
  if (flags.dryRun) throw notNeeded;
  const ready = observed.seen.filter(({ status }) => status?.ready);
  const { told } = await askHomes(session, { lost: [] });
  const recovered = ready
    .flatMap(
      ({ name, epoch }) => told.get(name)?.knowledge.shareSets.find((each) => each.epoch.name === epoch?.name) ?? [],
    )
    .find(({ recoveredFrom }) => recoveredFrom !== undefined);
  if (recovered === undefined) {
    const isWhole = wanted.cosigners.every(({ name }) => session.seen(name)?.status);
    if (!isWhole || namedIn(flags).length === 0) throw notNeeded;
    await fetchNewBackups(session).catch((error: unknown) => context.tell(`!! ${messageOf(error)}`));
    throw refused(`${SIGNS}. It has all its members, and seems to have nothing to recover.\n${IF_COPIES}`);
  }
  const { number } = recovered.epoch;
  const takers = observed.seen.flatMap(({ name, epoch }) =>
    epoch?.name === recovered.epoch.name || (epoch?.number ?? 0) > number ? name : [],
  );
  const leftOut = wanted.chains.flatMap(({ chainId }) =>
    recovered.chains.some((each) => each.chainId === chainId) ? [] : chainId,
  );
  for (const problem of await openKeys(session)) context.tell(`!! ${problem}`);
  const later = leftToOperator({ wanted, observed, flags, caProblem: await tryCa(session, []) }, { takers, leftOut });
  const names = wanted.cosigners.map(({ name }) => name);
  context.tell(`${SIGNS}. It still has the key shares with which it was recovered.\n!! ${IF_COPIES}`);
  if (later.length === 0)
    await request.approve(
      wanted.cluster,
      `Each empty machine gets a new home, and ${names.join(', ')} get new key shares, as a ${wanted.threshold}-of-${names.length} cluster.`,
    );
  await finish(session, request.file, { epoch: number, takers, destroyed: flags.destroyed, later });
  request.show([], true);
}

/**
 * The one answer to "may this member stop?", for `may-stop`, `cluster apply` and `rollout`. It is pure.
 *
 * A member may stop if t healthy others are ready, and each chain that is signed with it has t such
 * signers. A stand-in counts only if its own status and the views of the other stand-ins agree. So a
 * status that is missing or out of date takes a stand-in away, and never adds one.
 */

import { type AskedStatus, type MemberView, memberViews } from './member-view.js';

export type StopCode = 'NO_MEMBER' | 'NONE_READY' | 'PARTIAL_VIEW' | 'NO_SPARE' | 'TOO_FEW' | 'CHAIN_NEEDS_IT';

export type StopVerdict =
  | { readonly may: true; readonly warnings?: string[] }
  | {
      readonly may: false;
      readonly code: StopCode;
      readonly chainId?: string;
      /** The members that cannot stand in for it. */
      readonly waitsFor: string[];
      readonly reason: string;
    };

type Views = ReadonlyMap<string, MemberView>;
/** A chain with one reset number. Members with different numbers do not sign together. */
type ChainSinceReset = { readonly chainId: string; readonly resetNumber: number };

/** @param statuses - of the cosigners that have answered just now */
export function mayStop(name: string, statuses: readonly AskedStatus[]): StopVerdict {
  const views = memberViews(statuses);
  const all = [...views.values()];
  const [newest] = all.map(({ status }) => status).sort((a, b) => b.epoch - a.epoch);
  if (newest === undefined) return no('NONE_READY', 'no cosigner answers');
  const { epoch, threshold } = newest;
  const members = [newest.cosigner, ...newest.peers.map((peer) => peer.name)].sort();
  const own = views.get(name);
  if (own === undefined && !members.includes(name)) return no('NO_MEMBER', `the members are ${members.join(', ')}`);
  // A newcomer has no key share yet.
  if (own?.status.epoch === 0) return { may: true };
  // It gives no share, so nothing gets worse, even if no cosigner is ready.
  if (own?.isSick && own.status.signers?.groups.every((group) => !group.members.includes(name))) return { may: true };

  const others = members.filter((each) => each !== name);
  const unfit = unfitAmong(others, views, epoch);
  // An election looks like this too, so it does not show that nothing is signed.
  if (all.every(({ status }) => !status.ready)) return no('NONE_READY', 'no cosigner is ready', unfit);
  if (members.filter((each) => views.has(each)).length < threshold)
    return no('PARTIAL_VIEW', `fewer than ${threshold} cosigners answer`, unfit);
  if (others.length < threshold && unfit.size === 0)
    return no('NO_SPARE', `a ${threshold}-of-${members.length} cluster needs every member`);
  const present = members.filter((each) => all.some((view) => view.reaches(each)));
  if (!present.includes(name) && !own?.status.ready) return { may: true };
  // A sick member is kept only for a chain. Otherwise two hung disks would wait for each other.
  if (others.length - unfit.size < threshold && !own?.isSick)
    return no('TOO_FEW', `the cluster needs ${threshold} healthy others`, unfit);

  for (const chain of chainsOf(all)) {
    // One that is connected and does not answer may well sign.
    const signers = present.filter((each) => views.get(each)?.whyNot(chain) === undefined);
    if (!signers.includes(name) || signers.length < threshold) continue;
    const lacking = unfitAmong(others, views, epoch, chain);
    const { chainId } = chain;
    if (others.length - lacking.size < threshold)
      return { ...no('CHAIN_NEEDS_IT', `${chainId} needs ${threshold} healthy others`, lacking), chainId };
  }
  const standIns = all.filter((each) => others.includes(each.name) && !unfit.has(each.name));
  const warnings = standIns.flatMap((each) => doubtOf(each) ?? []);
  return warnings.length > 0 && standIns.length - warnings.length < threshold ? { may: true, warnings } : { may: true };
}

/** No wait would end this doubt, so it refuses no stop. */
function doubtOf({ name, status }: MemberView): string | undefined {
  const far = status.sick?.find((each) => each.name === name);
  return (
    far && `${name} is ${far.delayMs} ms away, and each vote will wait for it. A quick chain can miss blocks meanwhile`
  );
}

/**
 * Restarts go from the lowest rank to the highest. Members that may stop come first, because the rest may
 * wait for what their restart fixes. A sick one is the very first. The leader is last, so that it changes once.
 */
export function restartRank(name: string, statuses: readonly AskedStatus[]): number {
  const own = memberViews(statuses).get(name);
  const rank = !own?.status.ready || own.isSick ? 0 : own.status.role === 'leader' ? 2 : 1;
  return mayStop(name, statuses).may ? rank : 3 + rank;
}

function no(
  code: StopCode,
  cause: string,
  unfit: ReadonlyMap<string, string> = new Map(),
): Extract<StopVerdict, { may: false }> {
  const reason = [cause, ...[...unfit].map(([name, why]) => `${name} ${why}`)].join('; ');
  return { may: false, code, waitsFor: [...unfit.keys()], reason };
}

function chainsOf(views: readonly MemberView[]): Iterable<ChainSinceReset> {
  const chains = new Map<string, ChainSinceReset>();
  for (const { chainId, resetNumber = 0 } of views.flatMap(({ status }) => status.chains))
    chains.set(`${resetNumber} ${chainId}`, { chainId, resetNumber });
  return chains.values();
}

/** @returns those that cannot stand in, each with the cause. The rest all count on each other */
function unfitAmong(
  names: readonly string[],
  views: Views,
  epoch: number,
  chain?: ChainSinceReset,
): Map<string, string> {
  const unfit = new Map<string, string>();
  const fit = new Set<MemberView>();
  for (const name of names) {
    const view = views.get(name);
    const ofChain = chain && (view?.whyNot(chain) ?? view?.whyNotYet(chain.chainId, views.values()));
    const why = view && (troubleOf(view, epoch) ?? ofChain);
    if (view !== undefined && why === undefined) fit.add(view);
    else unfit.set(name, why ?? 'does not answer');
  }
  // Any of them may lead next, so each pair must work. The one that most others doubt is left out first.
  while (fit.size > 0) {
    const [worst] = [...fit]
      .map((one) => ({ one, doubters: [...fit].filter((each) => !each.countsOn(one.name, chain?.chainId)) }))
      .sort((a, b) => b.doubters.length - a.doubters.length);
    const doubter = worst?.doubters[0];
    if (worst === undefined || doubter === undefined) break;
    const { name } = worst.one;
    unfit.set(name, `${doubter.reaches(name) ? 'is no healthy signer for' : 'is not connected with'} ${doubter.name}`);
    fit.delete(worst.one);
  }
  return unfit;
}

function troubleOf({ name, status, isSick }: MemberView, epoch: number): string | undefined {
  if (status.epoch !== epoch) return `is not in epoch ${epoch} yet`;
  if (status.signers === undefined) return 'runs a release before 0.4.0: upgrade it with the command of 0.4.0';
  const sick = status.sick?.find((each) => each.name === name);
  if (isSick && sick !== undefined) return `is sick (${sick.cause})`;
  return status.ready ? undefined : 'is not ready';
}

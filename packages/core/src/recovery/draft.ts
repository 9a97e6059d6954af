/** What the homes settle among themselves, before the operator is asked: the shares, and who takes part. */

import { equalBytes } from '@quorumsign/sign-state';
import { safetyMargin } from '../signing/safety-margin.js';
import { type Attendance, attendanceOf } from './attendance.js';
import {
  epochLabel,
  heldEpoch,
  heldShares,
  latestFirst,
  sharesNamed,
  signedChains,
  type UsableShares,
  usableShares,
} from './held-shares.js';
import { countedEpochs } from './known-epochs.js';
import type { RecoveryDraft, RecoveryRefusal, RecoveryWarning } from './outcome.js';
import { bystandersSuffice } from './outside.js';
import { carriedHold } from './recovered-holds.js';
import { signedBy, underLastResetNumber, type Witness } from './recovered-marks.js';
import type { KnownEpoch, RecoveryInput } from './types.js';

export interface Choice {
  readonly from: UsableShares;
  readonly attendance: Attendance;
  readonly counted: readonly KnownEpoch[];
}

export function chooseShares(input: RecoveryInput): Choice | RecoveryRefusal {
  const { homes, answers } = input;
  const all = heldShares(homes);
  const epochs = all.map(heldEpoch);
  if (all.length === 0) return { kind: 'no-shares' };
  const wanted = answers.epoch === undefined ? all : sharesNamed(all, answers.epoch);
  if (wanted.length === 0) return { kind: 'no-such-epoch', wanted: answers.epoch ?? '', epochs };
  const choices = latestFirst(wanted, homes).flatMap((held): Choice[] => {
    const from = usableShares(held);
    if (from === undefined) return [];
    return [{ from, attendance: attendanceOf(input, from), counted: countedEpochs(input, from) }];
  });
  // In a change to fewer members, those that leave may be enough to sign. With the older shares they
  // take part, and nobody has to retire their stores by hand.
  const best = choices.find(({ attendance, counted }) => !bystandersSuffice(attendance, counted)) ?? choices[0];
  return best ?? { kind: 'too-few-shares', epochs };
}

export function draftOf(
  input: RecoveryInput,
  choice: Choice,
  witnesses: ReadonlyMap<string, readonly Witness[]>,
): RecoveryDraft {
  const { from, attendance } = choice;
  const { takers, copies, gone } = attendance;
  const here = input.homes.map(({ cosigner }) => cosigner);
  const carrying = { margin: safetyMargin(from.threshold, from.members.length), wallMs: 0 };
  return {
    cluster: input.homes[0]?.cluster ?? '',
    from: from.epoch,
    threshold: from.threshold,
    members: from.members,
    takers,
    copies,
    gone,
    bystanders: here.filter((name) => !takers.includes(name)),
    chains: signedChains(from).map(({ chainId, holders }) => ({
      chainId,
      signed: signedBy(underLastResetNumber(witnesses.get(chainId) ?? [], from, input.answers))[0]?.mark.height,
      isHeld:
        input.answers.held?.includes(chainId) ||
        carriedHold(witnesses.get(chainId) ?? [], carrying).hold !== 'recovery' ||
        undefined,
      lacking: from.shares.flatMap(({ cosigner }) => (holders.includes(cosigner) ? [] : cosigner)),
    })),
    leftOut: from.leftOut,
    warnings: [...keysLeftBehind(input, from), ...laterEpochs(input, choice)],
  };
}

function keysLeftBehind({ homes }: RecoveryInput, from: UsableShares): RecoveryWarning[] {
  return homes.flatMap(({ cosigner, shareSets }) =>
    shareSets.flatMap(({ epoch, chains }) =>
      chains
        .filter(({ key }) => !from.chains.some((each) => equalBytes(each.key, key)))
        .map(({ chainId, key }) => ({ kind: 'key-left-behind' as const, cosigner, epoch, chainId, key })),
    ),
  );
}

function laterEpochs({ homes }: RecoveryInput, { from, attendance, counted }: Choice): RecoveryWarning[] {
  const warnings: RecoveryWarning[] = [];
  const stores = homes.flatMap((home) => home.stores).sort((a, b) => b.epoch.number - a.epoch.number);
  const latest = stores.find(({ admission }) => admission === 'admitted')?.epoch ?? from.epoch;
  const isUsed = from.shares.some(({ sources }) => sources.some((each) => epochLabel(each) === epochLabel(latest)));
  if (!isUsed && latest.number > from.epoch.number) warnings.push({ kind: 'older-shares', latest });
  const last = (isUsed ? undefined : counted.find(({ epoch }) => epochLabel(epoch) === epochLabel(latest))) ?? from;
  const isCopy = (name: string) => attendance.copies.some(({ cosigner }) => cosigner === name);
  const witnesses = last.members.flatMap((member) =>
    attendance.whereIs(member, last) === 'unseen' || isCopy(member.name) ? [] : member.name,
  );
  // t members end an epoch. One of them is here unless t are missing or lie.
  if (last.members.length - witnesses.length + safetyMargin(last.threshold, last.members.length) >= last.threshold)
    warnings.push({ kind: 'later-epochs-unknown', witnesses });
  return warnings;
}

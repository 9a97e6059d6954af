/**
 * What the newest backups know of holds and resets, and the homes that take part do not. The machines get it
 * as flags. A backup can add a hold and never end one, because anybody who knows a public key can make one.
 */

import { type HomeKnowledge, type KnownRecord, safetyMargin } from '@quorumsign/core';
import { answersOf } from '@quorumsign/home';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { keptHomes } from './machines.js';
import type { BackedUpRecords, Findings, Flags, Survey } from './types.js';

/** One member's backup must not use up the reset numbers. */
const RESETS_AHEAD_MAX = 1000;

/**
 * @param flags - as the machines get them
 * @param homes - those that take part, as far as they tell
 */
export function withBackedUpRecords(
  survey: Survey,
  flags: Flags,
  homes: readonly HomeKnowledge[],
  { warnings }: Findings,
): Flags {
  const { wanted, backedUpRecords } = survey;
  const margin = safetyMargin(wanted.threshold, wanted.cosigners.length);
  const unread = backedUpRecords.filter((each) => each.knownRecords === undefined && mayKnowMore(survey, flags, each));
  for (const { file, cosigner } of unread)
    warnings.push(
      `${file} was not opened, and may know of a pause or reset that no home knows. So EVERY CHAIN STAYS HELD until you resume it. To avoid that, bring the backup key of ${cosigner} and the offline passphrase`,
    );
  const [held, resetNumbers] = [new Set(flags.held), [...(flags.resetNumber ?? [])]];
  const chainIds = new Set([
    ...homes.flatMap(({ shareSets }) =>
      shareSets.flatMap(({ chains }) => chains.map(({ chainId }) => chainOfKeyId(chainId))),
    ),
    ...homes.flatMap(({ furtherChains }) => furtherChains.map(({ chainId }) => chainId)),
    ...keptHomes(survey).flatMap(({ keys }) => keys.map(({ keyId }) => chainOfKeyId(keyId))),
  ]);
  for (const chainId of chainIds) {
    const ofChain = (all: readonly KnownRecord[] = []): KnownRecord[] => all.filter((each) => each.chainId === chainId);
    const known = homes.flatMap(({ knownRecords }) => ofChain(knownRecords));
    const said = backedUpRecords.flatMap(({ file, knownRecords }) =>
      ofChain(knownRecords).map((each) => ({ ...each, file })),
    );
    const hold = said.find((each) => isNewHold(each, known, margin));
    if (hold !== undefined) warnings.push(`${chainId} STAYS HELD: ${hold.file} knows of a pause that the homes lack`);
    if (hold !== undefined || unread.length > 0) held.add(chainId);
    const resetNumber = Math.max(
      answersOf(flags).resetNumbers?.get(chainId) ?? 0,
      ...known.map((each) => each.resetNumber),
    );
    const [reset] = said.filter((each) => each.resetNumber > resetNumber).sort((a, b) => b.resetNumber - a.resetNumber);
    if (reset === undefined) continue;
    const number = Math.min(reset.resetNumber, resetNumber + RESETS_AHEAD_MAX);
    warnings.push(`${chainId} gets reset number ${number}: ${reset.file} knows of a reset that the homes lack`);
    resetNumbers.push(`${chainId}=${number}`);
  }
  // Release 0.4.0 refuses the field `held`, so it is left out when it says nothing.
  return { ...flags, resetNumber: resetNumbers, ...(held.size > 0 && { held: [...held] }) };
}

function isNewHold(
  { hold, number, resetNumber, provenVote }: KnownRecord,
  known: readonly KnownRecord[],
  margin: number,
): boolean {
  if (
    provenVote !== undefined &&
    known.every((each) => each.provenVote === undefined && each.resetNumber <= resetNumber)
  )
    return true;
  const isPause = (each: KnownRecord['hold']): boolean => each === 'operator' || each === 'standby';
  if (!isPause(hold)) return false;
  const later = known.filter((each) => each.number >= number);
  return !later.some((each) => isPause(each.hold)) && later.filter((each) => each.hold === undefined).length <= margin;
}

/** A confirmed pause is on t disks, and so on one of any t originals. */
function mayKnowMore(survey: Survey, { restored }: Flags, { cosigner, content }: BackedUpRecords): boolean {
  const own = keptHomes(survey).find(({ name }) => name === cosigner);
  const isItsHome = own !== undefined && (own.backup === content || !restored.includes(cosigner));
  return restored.length > 0 && !isItsHome;
}

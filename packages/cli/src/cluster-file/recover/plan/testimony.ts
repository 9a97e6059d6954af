/**
 * What the newest backups know of holds and resets, and the homes that take part do not. The machines get it
 * as flags. A backup can add a hold and never end one, because anybody who knows a public key can make one.
 */

import { type ChainStanding, type HomeKnowledge, safetyMargin } from '@quorumsign/core';
import { answersOf } from '@quorumsign/home';
import { chainOfKeyId } from '@quorumsign/sign-state';
import { keptHomes } from './machines.js';
import type { Findings, Flags, Survey, Testimony } from './types.js';

/** One member's backup must not use up the reset numbers. */
const RESETS_AHEAD_MAX = 1000;

/**
 * @param flags - as the machines get them
 * @param homes - those that take part, as far as they tell
 */
export function withTestimony(
  survey: Survey,
  flags: Flags,
  homes: readonly HomeKnowledge[],
  { warnings }: Findings,
): Flags {
  const { wanted, testimonies } = survey;
  const margin = safetyMargin(wanted.threshold, wanted.cosigners.length);
  const unread = testimonies.filter((each) => each.standings === undefined && mayKnowMore(survey, flags, each));
  for (const { file, cosigner } of unread)
    warnings.push(
      `${file} was not opened, and may know of a pause or reset that no home knows. So EVERY CHAIN STAYS HELD until you resume it. To avoid that, bring the backup key of ${cosigner} and the offline passphrase`,
    );
  const [held, resetNumber] = [new Set(flags.held), [...(flags.resetNumber ?? [])]];
  const chainIds = new Set([
    ...homes.flatMap(({ shareSets }) =>
      shareSets.flatMap(({ chains }) => chains.map(({ chainId }) => chainOfKeyId(chainId))),
    ),
    ...homes.flatMap(({ furtherChains }) => furtherChains.map(({ chainId }) => chainId)),
    ...keptHomes(survey).flatMap(({ keys }) => keys.map(({ keyId }) => chainOfKeyId(keyId))),
  ]);
  for (const chainId of chainIds) {
    const ofChain = (all: readonly ChainStanding[] = []): ChainStanding[] =>
      all.filter((each) => each.chainId === chainId);
    const known = homes.flatMap(({ standings }) => ofChain(standings));
    const said = testimonies.flatMap(({ file, standings }) => ofChain(standings).map((each) => ({ ...each, file })));
    const hold = said.find((each) => isNewHold(each, known, margin));
    if (hold !== undefined) warnings.push(`${chainId} STAYS HELD: ${hold.file} knows of a pause that the homes lack`);
    if (hold !== undefined || unread.length > 0) held.add(chainId);
    const life = Math.max(answersOf(flags).resetNumbers?.get(chainId) ?? 0, ...known.map((each) => each.life));
    const [reset] = said.filter((each) => each.life > life).sort((a, b) => b.life - a.life);
    if (reset === undefined) continue;
    const number = Math.min(reset.life, life + RESETS_AHEAD_MAX);
    warnings.push(`${chainId} gets reset number ${number}: ${reset.file} knows of a reset that the homes lack`);
    resetNumber.push(`${chainId}=${number}`);
  }
  // Release 0.4.0 refuses the field `held`, so it is left out when it says nothing.
  return { ...flags, resetNumber, ...(held.size > 0 && { held: [...held] }) };
}

function isNewHold(
  { hold, number, life, foreign }: ChainStanding,
  known: readonly ChainStanding[],
  margin: number,
): boolean {
  if (foreign !== undefined && known.every((each) => each.foreign === undefined && each.life <= life)) return true;
  const isPause = (each: ChainStanding['hold']): boolean => each === 'operator' || each === 'standby';
  if (!isPause(hold)) return false;
  const later = known.filter((each) => each.number >= number);
  return !later.some((each) => isPause(each.hold)) && later.filter((each) => each.hold === undefined).length <= margin;
}

/** A confirmed pause is on t disks, and so on one of any t originals. */
function mayKnowMore(survey: Survey, { restored }: Flags, { cosigner, content }: Testimony): boolean {
  const own = keptHomes(survey).find(({ name }) => name === cosigner);
  const isItsHome = own !== undefined && (own.backup === content || !restored.includes(cosigner));
  return restored.length > 0 && !isItsHome;
}

/** The first step of `recover`: the machines that are left find each other, and one of them leads. */

import { systemClock } from '@quorumsign/base';
import { type HomeKnowledge, planRecovery } from '@quorumsign/core';
import type { Proposal } from '@quorumsign/daemon';
import { answersOf, halfRemovedTexts, plannerDeps, refusalText } from '@quorumsign/home';
import { promptOf, type Recovering, say, until, type Waiting } from './session.js';

/** Within this time, every machine that already waits has dialled this one. */
const SETTLE_MS = 2500;
const PROMPTS_MAX = 1000;
const NOT_MET = 'Run quorumsign recover on every machine that is left, and name the others with --lost';

export type Gathered =
  | { readonly kind: 'leads'; readonly homes: readonly HomeKnowledge[] }
  | { readonly kind: 'follows'; readonly leader: string; readonly proposal: Proposal };

/** Enough machines are here, but not all. */
interface Incomplete {
  readonly kind: 'incomplete';
  readonly missing: readonly string[];
}

/** @throws Problem `REFUSED` if the others do not come */
export async function gather(recovering: Recovering): Promise<Gathered> {
  const { destroyed, restored } = recovering.flags;
  const notAwaited = destroyed.filter((name) => !restored.includes(name));
  const settledMs = systemClock.nowMs() + SETTLE_MS;
  const prompt = promptOf(recovering);
  for (let prompts = 0; prompts < PROMPTS_MAX; prompts++) {
    const found = await until(recovering, `${NOT_MET}. Nothing was changed`, () => {
      const seen = look(recovering, notAwaited, systemClock.nowMs() >= settledMs);
      return 'missing' in seen && prompt === undefined ? { waitsFor: missingText(seen.missing, recovering) } : seen;
    });
    if (found.kind !== 'incomplete') return found;
    const names = found.missing.join(' ');
    say(`Not here: ${missingText(found.missing, recovering)}`, recovering);
    const typed = await prompt?.(`Press Enter to look again, or type "without ${names}" to go on: `);
    const [word, ...given] = typed?.replaceAll('"', '').split(/[\s,]+/) ?? [];
    if (word === 'without') notAwaited.push(...given);
  }
  throw new Error(`asked ${PROMPTS_MAX} times for the missing machines. ${NOT_MET}`);
}

function look(
  recovering: Recovering,
  notAwaited: readonly string[],
  isSettled: boolean,
): Gathered | Incomplete | Waiting {
  const { meeting, own, peers, flags, context } = recovering;
  const present = meeting.present().filter(({ name }) => !flags.lost.includes(name));
  for (const { name } of present) {
    const proposal = meeting.lastFrom(name, 'propose');
    if (proposal !== undefined) return { kind: 'follows', leader: name, proposal };
  }
  const leader = present[0]?.name;
  if (leader !== own.cosigner) return { waitsFor: `the plan. The questions are asked on ${leader}` };
  // A machine that this home has not heard of cannot connect.
  const areAllHere = meeting.present().length > peers.length;
  if (!isSettled && !areAllHere) return { waitsFor: 'the other machines. Run quorumsign recover on each that is left' };
  const homes = present.map(({ knowledge }) => knowledge);
  // The members of each home's latest shares: the planner may choose any of these epochs.
  const members = homes.flatMap(
    ({ shareSets }) => shareSets.findLast(({ chains }) => chains.length > 0)?.members ?? [],
  );
  const absent = [...new Set([...members.map(({ name }) => name), ...flags.restored])].filter(
    (name) => !flags.lost.includes(name) && homes.every(({ cosigner }) => cosigner !== name),
  );
  if (absent.length === 0) return { kind: 'leads', homes };
  const outcome = planRecovery({ homes, answers: answersOf(flags) }, plannerDeps(context));
  // A machine whose disk is destroyed may still come with its backup.
  if (outcome.kind === 'refused' && outcome.refusal.kind === 'too-few-shares')
    return {
      waitsFor: `${missingText(absent, recovering)}: so far ${[refusalText(outcome.refusal), ...halfRemovedTexts(homes)].join('. ')}`,
    };
  const missing = absent.filter((name) => !notAwaited.includes(name));
  return missing.length === 0 ? { kind: 'leads', homes } : { kind: 'incomplete', missing };
}

function missingText(names: readonly string[], { meeting }: Recovering): string {
  return names.map((name) => `${name} (${meeting.whyMissing(name)})`).join(', ');
}

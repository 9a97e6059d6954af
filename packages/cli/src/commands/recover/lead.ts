/**
 * `recover` on the machine that asks the questions. No machine writes before all have approved, so
 * a refusal changes nothing.
 */

import { refused } from '@quorumsign/base';
import { epochLabel, type HomeKnowledge, type RecoveryPlan } from '@quorumsign/core';
import { type MeetingMessage, proposalOf, reasonOf } from '@quorumsign/daemon';
import { writePlan } from '@quorumsign/home';
import { type Preview, previewOf } from './preview.js';
import { askUntilPlanned } from './questions.js';
import { approve, type Recovered, type Recovering, until } from './session.js';

const NONCE_BYTES = 16;
const HALF_WRITTEN = 'Some machines may have their new stores. Start no cosigner, and run this again on every machine';

/** @throws Problem, Problem `store`, `key` */
export async function lead(homes: readonly HomeKnowledge[], recovering: Recovering): Promise<Recovered | Preview> {
  const { meeting, own, flags, context } = recovering;
  const nonce = Buffer.from(context.randomBytes(NONCE_BYTES)).toString('hex');
  const { plan, answers } = await askUntilPlanned({ homes, nonce }, recovering);
  if (!flags.dryRun) await approve(plan, answers, recovering);
  const name = epochLabel(plan.epoch);
  const tell = (message: MeetingMessage): void => {
    for (const { cosigner } of homes) meeting.send(cosigner, message);
  };
  try {
    tell(proposalOf(name, { homes, answers, nonce }));
    if (flags.dryRun) {
      await untilSeen(homes, recovering);
      tell({ kind: 'end', plan: name, problem: 'it runs with --dry-run' });
      return previewOf(plan, answers, recovering.home.config);
    }
    await fromAll('approved', plan, recovering, 'Nothing was changed');
    const retired = plan.takers.includes(own.cosigner) ? await writePlan(recovering.home, own, plan) : undefined;
    tell({ kind: 'write', plan: name });
    await fromAll('written', plan, recovering, HALF_WRITTEN);
    tell({ kind: 'end', plan: name });
    return { plan, retired };
  } catch (error) {
    tell({ kind: 'end', plan: name, problem: reasonOf(error) });
    throw error;
  }
}

/** The others take a proposal only from a machine that is still here. */
async function untilSeen(homes: readonly HomeKnowledge[], recovering: Recovering): Promise<void> {
  const { meeting, own } = recovering;
  const isOpen = (name: string): boolean =>
    name !== own.cosigner &&
    homes.some(({ cosigner }) => cosigner === name) &&
    !meeting.lastFrom(name, 'refused') &&
    !meeting.lastFrom(name, 'approved');
  await until(recovering, 'Nothing was changed', () => {
    const open = meeting
      .present()
      .map(({ name }) => name)
      .filter(isOpen);
    return open.length === 0 ? {} : { waitsFor: `${open.join(', ')} to show the plan` };
  });
}

/** @param otherwise - what a failure means for the operator */
async function fromAll(
  kind: 'approved' | 'written',
  plan: RecoveryPlan,
  recovering: Recovering,
  otherwise: string,
): Promise<void> {
  const { meeting, own } = recovering;
  const failed = (problem: string) => refused(`${problem}. ${otherwise}`);
  const isDone = (name: string): boolean => {
    const refusal = meeting.lastFrom(name, 'refused');
    if (refusal !== undefined) throw failed(`${name} has refused (${refusal.reason})`);
    const hasSent = meeting.lastFrom(name, kind)?.plan === epochLabel(plan.epoch);
    const isHere = meeting.present().some((each) => each.name === name);
    if (!isHere && !(hasSent && kind === 'written')) throw failed(`${name} has left`);
    return hasSent;
  };
  await until(recovering, otherwise, () => {
    const open = plan.takers.filter((name) => name !== own.cosigner && !isDone(name)).join(', ');
    if (open === '') return {};
    return { waitsFor: kind === 'approved' ? `your approval on ${open}` : `the new store of ${open}` };
  });
}

/** `recover` on the other machines: each computes the plan again, and its operator approves it. */

import { refused } from '@quorumsign/base';
import { approveRecovery, epochLabel, type RecoveryAnswers, type RecoveryPlan } from '@quorumsign/core';
import { inputOf, lookAtChains, type Proposal, reasonOf } from '@quorumsign/daemon';
import { answersOf, heightsOf, plannerDeps, writePlan } from '@quorumsign/home';
import { type Preview, previewOf } from './preview.js';
import { refusalError } from './refusal-error.js';
import { approve, type Recovered, type Recovering, until } from './session.js';

/** @throws Problem, Problem `store`, `key` */
export async function follow(leader: string, proposal: Proposal, recovering: Recovering): Promise<Recovered | Preview> {
  const { meeting, own, context } = recovering;
  const name = proposal.plan;
  try {
    const input = inputOf(proposal);
    // The machine that leads may have no endpoints.
    const shown = await lookAtChains(
      recovering.home,
      { chainIds: [...input.answers.heights.keys()], homes: [own] },
      context,
    );
    const outcome = approveRecovery(own, { ...input, shown }, plannerDeps(context));
    if (outcome.kind === 'refused') throw refusalError(outcome.refusal);
    if (outcome.kind === 'asks' || epochLabel(outcome.plan.epoch) !== name)
      throw refused(`${leader} has computed another plan. Use one release on all machines. Nothing was changed`);
    const { plan } = outcome;
    if (recovering.flags.dryRun) {
      meeting.send(leader, { kind: 'refused', plan: name, reason: 'it runs with --dry-run' });
      return previewOf(plan, input.answers, recovering.home.config);
    }
    if (!plan.takers.includes(own.cosigner)) {
      await from(leader, 'end', name, recovering, 'Nothing was changed here');
      return { plan, retired: undefined };
    }
    assertAsGiven(plan, input.answers, recovering);
    await approve(plan, input.answers, recovering);
    meeting.send(leader, { kind: 'approved', plan: name });
    await from(leader, 'write', name, recovering, 'Nothing was changed here. Run this again on every machine');
    const retired = await writePlan(recovering.home, own, plan);
    meeting.send(leader, { kind: 'written', plan: name });
    await from(leader, 'end', name, recovering, `This machine has its new store. Start it only if ${leader} says so`);
    return { plan, retired };
  } catch (error) {
    meeting.send(leader, { kind: 'refused', plan: name, reason: reasonOf(error) });
    throw error;
  }
}

/** An operator who gives answers on this machine too approves only a plan with those. */
function assertAsGiven(plan: RecoveryPlan, answers: RecoveryAnswers, { flags }: Recovering): void {
  const differences = [
    ...[...heightsOf(flags.floor, plan)].flatMap(([chainId, height]) =>
      answers.heights.get(chainId) === height ? [] : `the height of ${chainId} is not ${height}`,
    ),
    ...[...(answersOf(flags).resetNumbers ?? [])].flatMap(([chainId, resetNumber]) =>
      (plan.resets?.get(chainId)?.resetNumber ?? 0) >= resetNumber
        ? []
        : `the reset number of ${chainId} is below ${resetNumber}`,
    ),
    ...(flags.held ?? []).flatMap((chainId) => (answers.held?.includes(chainId) ? [] : `${chainId} is not held`)),
    ...flags.lost.flatMap((name) => (plan.takers.includes(name) ? `${name} takes part` : [])),
    ...flags.restored.flatMap((name) => (plan.restored.includes(name) ? [] : `${name} is not taken for a copy`)),
    ...answers.destroyed.flatMap((name) => {
      const isSaidToExist = [...flags.lost, ...flags.restored].includes(name) && !flags.destroyed.includes(name);
      return isSaidToExist ? `the disk of ${name} counts as destroyed` : [];
    }),
  ];
  if (differences.length > 0)
    throw refused(`the plan contradicts the flags given here: ${differences.join('; ')}. Nothing was changed`);
}

/** Waits for the next step of the machine that leads. @param otherwise - what a failure means for the operator */
async function from(
  leader: string,
  kind: 'write' | 'end',
  plan: string,
  recovering: Recovering,
  otherwise: string,
): Promise<void> {
  const { meeting } = recovering;
  await until(recovering, otherwise, () => {
    const problem = meeting.lastFrom(leader, 'end')?.problem;
    if (problem !== undefined) throw refused(`${leader} has given up (${problem}). ${otherwise}`);
    if (meeting.lastFrom(leader, kind)?.plan === plan) return {};
    if (meeting.present().every(({ name }) => name !== leader)) throw refused(`${leader} has left. ${otherwise}`);
    return { waitsFor: kind === 'write' ? 'the approval of the others' : 'the others to finish' };
  });
}

/** `pause` and `resume` for the whole cluster. */

import type { Session } from '../apply/session.js';
import { hasTooFewRunning, pauseHomes } from './pause-homes.js';
import {
  type Answer,
  type Asking,
  best,
  isUnclear,
  isUnconfirmed,
  type OperationRequest,
  pauseFirst,
  ranked,
  runOn,
} from './request.js';

export async function pause(session: Session, request: Asking<'pause'>): Promise<Answer> {
  if (hasTooFewRunning(session)) return await pauseHomes(session, request);
  // A second pause does no harm, so another machine stands in for one that is lost on the way.
  const answer = await inTurn(session, request, (each) => isUnconfirmed(each) || isUnclear(each));
  if (isUnclear(answer))
    session.context.tell(
      "!! The pause is NOT CONFIRMED, so start no other signer. Run this again, or in a cosigner's home",
    );
  return answer;
}

export async function resume(session: Session, request: OperationRequest<'resume'>): Promise<Answer> {
  const answer = await inTurn(session, request, isUnconfirmed);
  if (isUnclear(answer)) await tellWhetherReleased(session, request);
  return answer;
}

/** A cluster with a safety margin needs the same word from several cosigners. Any other refusal stands. */
async function inTurn(
  session: Session,
  { operation, output }: Asking,
  needsMore: (answer: Answer) => boolean,
): Promise<Answer> {
  let answer = await runOn(session, best(session), operation, { output });
  for (const name of ranked(session).slice(1))
    if (needsMore(answer) && !answer.isInterrupted && session.seen(name)?.status)
      answer = await runOn(session, name, operation, { output });
  return answer;
}

/** After a `resume` without an answer, the operator must know whether the old signer may start again. */
async function tellWhetherReleased(session: Session, request: OperationRequest<'resume'>): Promise<void> {
  const { context, wanted } = session;
  const { chainId } = request.operation;
  // This comes first, because the machines may hang. It holds whatever they show: a resume that a
  // cosigner has offered to the others cannot be taken back.
  context.tell(`!! ${pauseFirst(request)}`);
  // Any machine may be the one that shows the chain as released.
  session.patienceMs = undefined;
  session.forgetLate();
  await session.look();
  const [holding, signing]: [string[], string[]] = [[], []];
  for (const { name, status } of session.observed.seen) {
    const chain = status?.chains.find((each) => each.chainId === chainId);
    if (chain !== undefined) (chain.pause ? holding : signing).push(name);
  }
  if (signing.length > 0) context.tell(`!! ${chainId} IS RELEASED on ${signing.join(', ')}`);
  else if (wanted.cosigners.length - holding.length < wanted.threshold)
    context.tell(`${chainId} was not released so far: it is held on ${holding.join(', ')}`);
  else context.tell(`!! It is not known whether ${chainId} was released: too few cosigners answer`);
}

/** After a `resume` without an answer, the operator must know whether the old signer may start again. */

import type { Session } from '../apply/session.js';
import { chainOf, type ForwardRequest, pauseFirst } from './request.js';

/** Asks the machines, and tells what they show. */
export async function tellWhetherReleased(session: Session, request: ForwardRequest): Promise<void> {
  const { context, wanted } = session;
  const chainId = chainOf(request);
  // This comes first, because the machines may hang. It holds whatever they show: a resume that a
  // cosigner has offered to the others cannot be taken back.
  context.tell(`!! ${pauseFirst(request)}`);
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

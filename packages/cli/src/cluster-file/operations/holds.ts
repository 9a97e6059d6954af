/** `pause` and `resume` for the whole cluster, of one chain or of several. */

import { setMaxListeners } from 'node:events';
import { refused, shellWord } from '@quorumsign/base';
import { riskOfResume } from '../../command-table/signing.js';
import { CHAINS_AT_ONCE_MAX, type Chosen, chooseChains, isMany, sideBySide } from '../../many-chains.js';
import type { Session } from '../apply/session.js';
import { readOldStates } from './old-signer.js';
import { hasTooFewRunning, pauseHomes } from './pause-homes.js';
import {
  type Answer,
  type Asking,
  best,
  isUnclear,
  isUnconfirmed,
  type OperationRequest,
  type RunOnOptions,
  ranked,
  runOn,
  untilStopped,
} from './request.js';

export async function pauseChains(session: Session, request: OperationRequest<'pause'>): Promise<Answer | Answer[]> {
  if (!isMany(request.input)) return await pause(session, request);
  const { seen } = session.observed;
  const asked = hasTooFewRunning(session) ? seen : seen.filter(({ status }) => status);
  // The file may be an old one, so it counts only for a machine that names no chain.
  const views = asked.flatMap<{ chainId: string }>((each) => (each.status ?? each.settings ?? session.wanted).chains);
  const chosen = chooseChains('pause', request.input, views, session.wanted.threshold);
  return await onChains(session, chosen, (chainId, options) =>
    pause(session, { ...request, operation: { do: 'pause', chainId } }, options),
  );
}

export async function pause(session: Session, request: Asking<'pause'>, options?: RunOnOptions): Promise<Answer> {
  if (hasTooFewRunning(session)) return await pauseHomes(session, request);
  // A second pause does no harm, so another machine stands in for one that is lost on the way.
  const answer = await inTurn(session, request, (each) => isUnconfirmed(each) || isUnclear(each), options);
  if (isUnclear(answer))
    (options?.onSays ?? session.context.tell)(
      "!! The pause is NOT CONFIRMED, so start no other signer. Run this again, or in a cosigner's home",
    );
  return answer;
}

export async function resume(session: Session, request: OperationRequest<'resume'>): Promise<Answer | Answer[]> {
  const { input, operation, output } = request;
  const views = session.observed.seen.flatMap(({ status }) => status?.chains ?? []);
  if (input.all && views.length === 0) throw refused('No cosigner answers. See quorumsign status');
  const chosen = chooseChains('resume', input, views, session.wanted.threshold);
  if (chosen.chainIds.length > 0) await request.approve(session.wanted.cluster, riskOfResume(chosen.chainIds));
  // Only now, because the operator may have stopped the old signer during the question.
  const hasFloor = (input.state ?? input.floor) !== undefined || input.neverSigned;
  const oldState = readOldStates(session, hasFloor ? [] : chosen.chainIds);
  const one = async (chainId: string, options?: RunOnOptions): Promise<Answer> => {
    const state = await oldState(chainId, options?.onSays ?? session.context.tell);
    // Without a state, the cosigner waits for quiet blocks, and would refuse a word about that state.
    const given = state === undefined ? !hasFloor && { stoppedCleanly: undefined } : { state };
    const own = { ...operation, chainId, ...given };
    return { ...(await inTurn(session, { operation: own, output }, isUnconfirmed, options)), chainId };
  };
  const answers = isMany(input) ? await onChains(session, chosen, one) : await one(input.chainId);
  const lost = [answers].flat().flatMap((each) => (isUnclear(each) && each.chainId) || []);
  if (lost.length > 0) await tellWhetherReleased(session, lost, request.file);
  return answers;
}

/** One signal ends the work on all chains. */
async function onChains(
  session: Session,
  chosen: Chosen,
  work: (chainId: string, options: RunOnOptions) => Promise<Answer>,
): Promise<Answer[]> {
  const { context } = session;
  // Only one command can open the store of a stopped cosigner, and sshd limits the commands of one login.
  const { holdsInputBack } = session.host(best(session));
  const atOnce = holdsInputBack || hasTooFewRunning(session) ? 1 : CHAINS_AT_ONCE_MAX;
  const replies = await untilStopped(context, (signal) => {
    setMaxListeners(CHAINS_AT_ONCE_MAX, signal);
    return sideBySide(chosen, { atOnce, tell: context.tell }, async (chainId, onSays) => {
      if (signal.aborted) throw refused('The command was ended before it came to this chain');
      return await work(chainId, { signal, onSays });
    });
  });
  return replies.map((each) => ({ ...each, name: each.name ?? 'here' }));
}

/** A cluster with a safety margin needs the same word from several cosigners. Any other refusal stands. */
async function inTurn(
  session: Session,
  { operation, output }: Asking,
  needsMore: (answer: Answer) => boolean,
  options?: RunOnOptions,
): Promise<Answer> {
  let answer = await runOn(session, best(session), operation, { ...options, output });
  for (const name of ranked(session).slice(1))
    if (needsMore(answer) && !answer.isInterrupted && session.seen(name)?.status)
      answer = await runOn(session, name, operation, { ...options, output });
  return answer;
}

/** After a `resume` without an answer, the operator must know whether the old signer may start again. */
async function tellWhetherReleased(session: Session, chainIds: readonly string[], file: string): Promise<void> {
  const { context, wanted } = session;
  // This comes first, because the machines may hang. It holds whatever they show: a resume that a
  // cosigner has offered to the others cannot be taken back. A pause also ends one that still waits.
  const command = `quorumsign pause ${chainIds.map(shellWord).join(' ')} -f ${shellWord(file)}`;
  context.tell(`!! Start no other signer before this has succeeded: ${command}`);
  // Any machine may be the one that shows the chain as released.
  session.patienceMs = undefined;
  session.forgetLate();
  await session.look();
  for (const chainId of chainIds) {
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
}

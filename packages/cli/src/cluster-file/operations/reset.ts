/** `state reset` for the whole cluster. It needs each cosigner stopped, so they take turns, and other chains sign on. */

import { refused } from '@quorumsign/base';
import { type AskedStatus, mayStop } from '@quorumsign/daemon/status';
import type { Operation } from '../../command-table/table.js';
import type { Session } from '../apply/session.js';
import { assertStartsAgain, LOOK_MS, WAIT_MS_MAX } from '../apply/starts.js';
import { serviceOf } from '../file/schema.js';
import { SERVICE } from '../machines/service.js';
import { statusesOf } from '../plan/quorum.js';
import { type Answer, type OperationRequest, runOn } from './request.js';

/** The first refusal ends it. A second run forgets no vote. @throws Problem `REFUSED`, `machine` */
export async function reset(session: Session, request: OperationRequest<'state reset'>): Promise<Answer[]> {
  const { operation, output } = request;
  assertNodesStopped(session, operation);
  const shown = factsOf(session, operation);
  for (const fact of shown) session.context.tell(`!! ${fact}`);
  await request.approve(session.wanted.cluster);
  await session.lock();
  await session.look();
  assertNodesStopped(session, operation);
  const news = factsOf(session, operation).find((fact) => !shown.includes(fact));
  if (news !== undefined)
    throw refused(`${operation.chainId} may STILL BE SIGNED, so nothing was changed. Since the question: ${news}`);
  const running = session.observed.seen.filter(({ status }) => status);
  const unmanaged = running.find(({ entry }) => serviceOf(entry) !== 'systemd');
  if (unmanaged !== undefined)
    throw refused(`Only you can stop ${unmanaged.name}. Stop one cosigner at a time, and run this with --only for it`);
  const answers: Answer[] = [];
  // Stopped homes need no turn. A machine that is away ends the run, so it is last.
  const rank = (name: string): number =>
    session.seen(name) === undefined ? 2 : Number(Boolean(session.seen(name)?.status));
  for (const host of session.hosts.toSorted((a, b) => rank(a.name) - rank(b.name))) {
    const { name } = host;
    const runs = running.some((each) => each.name === name);
    if (runs) {
      await assertStartsAgain(session, name);
      await waitWhile(session, () => whyNotStop(session, name, operation.chainId));
      session.context.tell(`${name} stops for its reset. If this is interrupted, quorumsign cluster apply starts it`);
      await host.must(['systemctl', 'stop', SERVICE]);
    }
    const answer = await runOn(session, name, operation, { output });
    answers.push(answer);
    if (runs) await host.script('activate', ['start', '', '']);
    if (answer.code !== 0) break;
    if (runs) await waitWhile(session, () => (session.seen(name)?.status ? undefined : `${name} does not start`));
  }
  return answers;
}

/**
 * Without an RPC endpoint, a connected node is the only sign that the old chain goes on. Once t cosigners have
 * the number, the nodes are those of the new chain.
 */
function assertNodesStopped({ wanted, observed }: Session, { chainId, resetNumber }: Operation<'state reset'>): void {
  const chains = observed.seen.flatMap(({ status }) => status?.chains.find((each) => each.chainId === chainId) ?? []);
  const behind = chains.filter((each) => (each.resetNumber ?? 0) < Number(resetNumber));
  if (behind.length === 0 || chains.length - behind.length >= wanted.threshold) return;
  if (chains.some(({ nodes }) => nodes?.some(({ connected, relay }) => connected || relay === 'spare')))
    throw refused(
      `A node of ${chainId} is still connected, so nothing was changed. A reset of a chain that goes on lets the validator DOUBLE SIGN. If the chain has ended, stop its nodes, and run this again`,
    );
}

/** What each cosigner would say before its own question. */
function factsOf(
  { wanted, observed: { seen } }: Session,
  { chainId, resetNumber }: Operation<'state reset'>,
): string[] {
  const isIt = (each: { readonly chainId: string }): boolean => each.chainId === chainId;
  const facts = seen.flatMap(({ name, status, resets }) => {
    const from = (status?.chains ?? resets)?.find(isIt)?.resetNumber ?? 0;
    const height = status?.chains.find(isIt)?.height;
    if (Number(resetNumber) === from) return [];
    if (Number(resetNumber) < from)
      return `${name} takes its reset ${from} back. That is right only if the chain has not begun again.`;
    const again = from === 0 ? '' : ` It has reset number ${from}, so this is ANOTHER reset.`;
    return `${name} forgets its votes${height ? ` up to height ${height}` : ''}.${again}`;
  });
  const rpc = wanted.chains.find(isIt)?.rpc;
  return facts.length === 0 || (Array.isArray(rpc) && rpc.length > 0)
    ? facts
    : [...facts, `Without an RPC endpoint, NOTHING checks that ${chainId} does not go on.`];
}

/** The chain that begins again has no votes to lose. */
function whyNotStop({ observed }: Session, name: string, chainId: string): string | undefined {
  const ofOthers = (status: AskedStatus): AskedStatus => ({
    ...status,
    chains: status.chains.filter((each) => each.chainId !== chainId),
    others: status.others?.map((each) => ({ ...each, status: each.status && ofOthers(each.status) })) ?? [],
  });
  const statuses = statusesOf(observed.seen).map(ofOthers);
  if (statuses.every(({ chains }) => chains.length === 0)) return undefined;
  const verdict = mayStop(name, statuses);
  return verdict.may ? undefined : `${name} was not stopped: ${verdict.reason}`;
}

async function waitWhile(session: Session, problem: () => string | undefined): Promise<void> {
  const { context } = session;
  for (const endMs = context.now().getTime() + WAIT_MS_MAX; context.now().getTime() < endMs;) {
    await session.look();
    if (!session.mayBeStale && problem() === undefined) return;
    await context.sleep(LOOK_MS);
  }
  throw refused(
    `${problem()}. quorumsign cluster apply starts or replaces a missing cosigner. Or stop the others yourself, which costs votes. Then run this again`,
  );
}

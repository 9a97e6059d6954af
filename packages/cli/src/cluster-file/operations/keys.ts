/** The key commands that need a word from every cosigner. */

import { refused } from '@quorumsign/base';
import { decodeChange } from '@quorumsign/home';
import { chainOfKeyId, nextKeyId } from '@quorumsign/sign-state';
import { z } from 'zod';
import { approveOn, assertNothingOwed, settingsText } from '../apply/deliveries.js';
import type { Session } from '../apply/session.js';
import { LOOK_MS, WAIT_MS_MAX } from '../apply/starts.js';
import { assertNotInGit, ignoreSecrets } from '../file/git-ignore.js';
import { serviceOf } from '../file/schema.js';
import { NO_ANSWER } from '../machines/machine.js';
import { isWantedChange } from '../plan/members.js';
import { awaitedEpoch } from '../plan/quorum.js';
import type { Seen } from '../plan/types.js';
import { notDestroyedText } from '../plan/upkeep.js';
import { giveNextKey } from './next-key.js';
import { type Answer, best, type OperationRequest, runOn } from './request.js';

export async function generateKey(
  session: Session,
  { operation, output }: OperationRequest<'keys generate'>,
): Promise<Answer> {
  // The cosigner would refuse too, but with advice for a cluster without a file.
  if (entryOf(session.seen(best(session)), operation.chainId)?.key !== 'generate')
    throw refused('Add the chain to the file with key: generate, and run quorumsign cluster apply');
  return await runOn(session, best(session), operation, { output });
}

export async function makeNextKey(session: Session, request: OperationRequest<'keys next'>): Promise<Answer> {
  const { operation, output } = request;
  const { chainId, key: keyFile, whileHeld } = request.input;
  if (keyFile === undefined) await permitNextKey(session, chainId, 'generate');
  else {
    assertNotInGit(keyFile);
    await ignoreSecrets(session.context, request.file, [keyFile]);
    await giveNextKey(session, { chainId, keyFile, whileHeld });
  }
  // With a next key in place, the command only tries the endpoints and prints the transaction.
  const answer = await runOn(session, best(session), operation, { output });
  if (!whileHeld || answer.code !== 0) return answer;
  const text =
    'Every cosigner has the key. Send no transaction, and keep the key file. Go on with docs/move-in.md#the-wrong-key-was-split';
  return { ...answer, text, next: [] };
}

function entryOf(machine: Seen | undefined, id: string): NonNullable<Seen['settings']>['chains'][number] | undefined {
  return machine?.settings?.chains.find(({ chainId }) => chainId === id);
}

async function permitNextKey(session: Session, chainId: string, nextKey: 'generate' | undefined): Promise<void> {
  if (await session.lock()) await session.look();
  for (const machine of session.observed.seen) {
    const { name, entry, settings, needs } = machine;
    const listed = entryOf(machine, chainId);
    if (
      serviceOf(entry) === 'helm' &&
      listed &&
      nextKey &&
      !listed.nextKey &&
      machine.keys.every(({ keyId }) => keyId !== nextKeyId(chainId))
    )
      throw refused(
        `Add nextKey: generate to ${chainId} in Helm's values, and run helm upgrade. The pods have it within two minutes`,
      );
    if (!settings || !listed || serviceOf(entry) === 'helm' || (listed.nextKey === nextKey && needs !== 'reload'))
      continue;
    const text = settingsText({
      ...settings,
      chains: settings.chains.map((each) => (each === listed ? { ...each, nextKey } : each)),
    });
    await session.host(name).change({ do: 'settings', run: session.run, text, needs: 'reload' });
  }
}

/** The first refusal ends it. A second run leaves out the machines that are done. */
export async function removeKey(
  session: Session,
  { operation, output }: OperationRequest<'keys remove'>,
): Promise<Answer[]> {
  const [chainId, address] = [operation.chainId, operation.address.toUpperCase()];
  const { seen, away, unreadable } = session.observed;
  const holders = seen.filter(({ keys }) =>
    keys.some((key) => key.address === address && chainOfKeyId(key.keyId) === chainId),
  );
  const answers: Answer[] = [];
  await session.lock();
  for (const name of holders.length === 0 ? [best(session)] : holders.map((each) => each.name)) {
    answers.push(await runOn(session, name, operation, { output }));
    if (answers.at(-1)?.code !== 0) return answers;
  }
  await session.look();
  await permitNextKey(session, chainId, undefined);
  const refusal = { code: 'NO_ANSWER', message: 'It may still have its share. Run this again when it is back' };
  return [...answers, ...[...away, ...unreadable].map(({ name }) => ({ name, code: NO_ANSWER, text: '', refusal }))];
}

export async function refresh(session: Session): Promise<Answer | Answer[]> {
  const { context, wanted } = session;
  if (await session.lock()) await session.look();
  const { seen } = session.observed;
  const name = best(session);
  const from = session.seen(name)?.epoch;
  if (from === undefined || seen.filter(({ status }) => status).length < wanted.cosigners.length)
    throw refused('A refresh needs every cosigner. See quorumsign status');
  assertNothingOwed(session);
  const propose = async () => {
    const made = await session.host(name).ask(z.object({ id: z.string(), change: z.string() }), { do: 'keys refresh' });
    return { id: made.id, change: decodeChange(made.change) };
  };
  const change = seen.find(({ underWay }) => underWay)?.underWay ?? (await propose());
  if (!isWantedChange(wanted, { from, add: [], renew: [], remove: [] }, change))
    throw refused('The proposed members are not those of the file. See quorumsign cluster plan');
  for (const each of seen) if (each.underWay?.id !== change.id) await approveOn(session, each.name, change);
  const { epoch } = change.change;
  context.tell(`Waiting for epoch ${epoch}. The cosigners go on if this is interrupted, and then need new backups`);
  for (const endMs = context.now().getTime() + WAIT_MS_MAX; context.now().getTime() < endMs;) {
    await context.sleep(LOOK_MS);
    await session.look();
    // It is not asked again, so no wait would show its new epoch.
    const [gone] = session.observed.away;
    if (gone !== undefined)
      throw refused(
        `${gone.name} is away: ${gone.reason}\nThe refresh is not cancelled. Run quorumsign cluster apply when ${gone.name} is back, which also fetches the backups`,
      );
    const isThere = seen.every((each) => session.seen(each.name)?.epoch?.number === epoch);
    if (!isThere || awaitedEpoch(session.observed) !== undefined) continue;
    const text = `Every cosigner has new key shares, of epoch ${epoch}`;
    const answer = { name, code: 0, result: { id: change.id, epoch }, text };
    const left = session.observed.seen.flatMap(unconfirmedDestruction);
    return left.length === 0 ? answer : [answer, ...left];
  }
  throw refused('The refresh has not ended yet. See quorumsign members show on a cosigner');
}

function unconfirmedDestruction(machine: Seen): Answer[] {
  const message = machine.status
    ? notDestroyedText(machine)
    : 'It has stopped, and may still have its old key shares. Start it, and run quorumsign cluster apply';
  return message ? [{ name: machine.name, code: 1, text: '', refusal: { code: 'UNCONFIRMED', message } }] : [];
}

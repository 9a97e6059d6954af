/** Runs an ordinary command for the whole cluster: on one cosigner, or on each, as the manual has it. */

import { decodeChange } from '@quorumsign/home';
import { chainOfKeyId, nextKeyId } from '@quorumsign/sign-state';
import { z } from 'zod';
import { fetchNewBackups } from '../apply/backups.js';
import { approveOn, assertNothingOwed, settingsText } from '../apply/deliveries.js';
import { LOOK_MS, WAIT_MS_MAX } from '../apply/perform.js';
import { Session } from '../apply/session.js';
import { type ClusterContext, messageOf, refused } from '../context.js';
import { ignoreSecrets } from '../file/git-ignore.js';
import { loadFile } from '../file/load.js';
import { serviceOf } from '../file/schema.js';
import { NO_ANSWER } from '../machines/machine.js';
import { isWantedChange } from '../plan/members.js';
import { identityProblems } from '../plan/refusals.js';
import type { Seen } from '../plan/types.js';
import { withCredential } from './doctor.js';
import { tellWhetherReleased } from './lost-resume.js';
import { giveNextKey } from './next-key.js';
import { hasTooFewRunning, pauseHomes } from './pause-homes.js';
import { recover } from './recover.js';
import { type Answer, type ForwardRequest, flagOf, isUnclear, isUnconfirmed, READS, runOn } from './request.js';

/** After these, votes are missed until the operator's next step. */
const URGENT: readonly string[] = ['pause', 'resume', 'recover'];
/** A hung machine delays `pause` twice by this: before the pause, and before its backups. */
const PATIENCE_MS = 2000;

/** @throws HomeError, KeystoreError, MachineError */
export async function forward(context: ClusterContext, request: ForwardRequest): Promise<void> {
  const session = new Session(context, await loadFile(request.file), request.only);
  session.readsFitness = ['doctor', 'recover'].includes(request.command);
  if (['pause', 'resume'].includes(request.command)) session.patienceMs = PATIENCE_MS;
  await session.look();
  // After a resume, any machine may be the one that shows the chain as released.
  if (request.command === 'resume') session.patienceMs = undefined;
  const { seen, away, unreadable } = session.observed;
  const problems = identityProblems(session.wanted, seen);
  if (problems.length > 0) throw refused(problems.join('\n'));
  for (const { name, reason } of away) context.tell(`!! ${name} is away: ${reason}`);
  for (const { name, reason } of unreadable) context.tell(`!! ${name}: ${reason}`);
  session.forgetLate();
  // `recover` asks when it has a plan to show.
  if (request.command !== 'recover') await request.approve(session.wanted.cluster);
  try {
    const answers = await runCommand(session, request);
    request.show(answers, ['doctor', 'keys show', 'keys add-seed', 'keys remove', 'recover'].includes(request.command));
    if (request.command === 'resume' && answers.some(isUnclear)) await tellWhetherReleased(session, request);
    if (READS.includes(request.command) || request.args.includes('--dry-run')) return;
    if (session.wanted.backups === undefined || answers.every(({ code }) => code !== 0)) return;
    if (URGENT.includes(request.command)) {
      if (answers.some(({ code }) => code !== 0)) return;
      context.tell('Take your next step now. Meanwhile, this fetches new backups');
    }
    // The command has worked, and a script must not repeat it because of a backup.
    await fetchNewBackups(session).catch((error: unknown) =>
      context.tell(`!! A backup is missing, so run quorumsign cluster apply. ${messageOf(error)}`),
    );
  } finally {
    await session.unlock();
  }
}

async function runCommand(session: Session, request: ForwardRequest): Promise<Answer[]> {
  const on = (name: string): Promise<Answer> => runOn(session, name, request);
  switch (request.command) {
    case 'doctor':
      return await Promise.all(
        session.hosts.map(async ({ name }) => withCredential(await on(name), session.seen(name))),
      );
    case 'keys show':
    case 'keys add-seed':
      return await Promise.all(session.hosts.map(({ name }) => on(name)));
    case 'pause':
      return [await (hasTooFewRunning(session) ? pauseHomes(session, request) : untilConfirmed(session, on))];
    case 'resume':
      return [await untilConfirmed(session, on)];
    case 'keys generate':
      // For any other chain, the command would make a whole key on that cosigner.
      if (entryOf(session.seen(best(session)), flagOf(request, 'chain-id'))?.key !== 'generate')
        throw refused('Add the chain to the file with key: generate, and run quorumsign cluster apply');
      return [await on(best(session))];
    case 'keys next':
      return [await makeNextKey(session, request)];
    case 'keys remove':
      return await removeKey(session, request);
    case 'keys refresh':
      return [await refresh(session, request)];
    case 'recover':
      return await recover(session, request);
    default:
      return [await on(best(session))];
  }
}

function entryOf(machine: Seen | undefined, id: string): NonNullable<Seen['settings']>['chains'][number] | undefined {
  return machine?.settings?.chains.find(({ chainId }) => chainId === id);
}

/** The cosigners that know most come first. */
function ranked({ observed }: Session): string[] {
  const rank = ({ status, hasStore }: Seen): number =>
    status?.ready ? 3 + status.chains.length : status ? 2 : Number(hasStore);
  return observed.seen.toSorted((a, b) => rank(b) - rank(a)).map(({ name }) => name);
}

function best(session: Session): string {
  const [name] = ranked(session);
  if (name === undefined) throw refused('No machine of the cluster can be used. Run the command on a cosigner itself');
  return name;
}

/** A cluster with a safety margin needs the same word from several cosigners. Any other refusal stands. */
async function untilConfirmed(session: Session, on: (name: string) => Promise<Answer>): Promise<Answer> {
  let answer = await on(best(session));
  for (const name of ranked(session).slice(1))
    if (isUnconfirmed(answer) && session.seen(name)?.status) answer = await on(name);
  return answer;
}

async function makeNextKey(session: Session, request: ForwardRequest): Promise<Answer> {
  const [chainId, keyFile] = [flagOf(request, 'chain-id'), request.keyFile];
  const args = request.args.filter((each) => each !== '--while-held');
  if (keyFile !== undefined) await ignoreSecrets(session.context, request.file, [keyFile]);
  if (keyFile === undefined) await permitNextKey(session, chainId, 'generate');
  else await giveNextKey(session, { chainId, keyFile, whileHeld: request.args.includes('--while-held') });
  // With a next key in place, the command only tries the endpoints and prints the transaction.
  const answer = await runOn(session, best(session), { ...request, args });
  if (!request.args.includes('--while-held') || answer.code !== 0 || request.globals.includes('--output=json'))
    return answer;
  const stdout =
    'Every cosigner has the key. Send no transaction, and keep the key file. Go on with docs/operation/one-file.md#the-wrong-key-was-split';
  return { ...answer, stdout };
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
async function removeKey(session: Session, request: ForwardRequest): Promise<Answer[]> {
  const address = flagOf(request, 'address').toUpperCase();
  const chainId = flagOf(request, 'chain-id');
  const { seen, away, unreadable } = session.observed;
  const holders = seen.filter(({ keys }) =>
    keys.some((key) => key.address === address && chainOfKeyId(key.keyId) === chainId),
  );
  const answers: Answer[] = [];
  await session.lock();
  for (const name of holders.length === 0 ? [best(session)] : holders.map((each) => each.name)) {
    answers.push(await runOn(session, name, request));
    if (answers.at(-1)?.code !== 0) return answers;
  }
  await session.look();
  await permitNextKey(session, chainId, undefined);
  const stderr = 'It may still have its share. Run this again when it is back';
  return [...answers, ...[...away, ...unreadable].map(({ name }) => ({ name, code: NO_ANSWER, stdout: '', stderr }))];
}

async function refresh(session: Session, { globals }: ForwardRequest): Promise<Answer> {
  const { context, wanted } = session;
  if (await session.lock()) await session.look();
  const { seen } = session.observed;
  const name = best(session);
  const from = session.seen(name)?.epoch;
  if (from === undefined || seen.filter(({ status }) => status).length < wanted.cosigners.length)
    throw refused('A refresh needs every cosigner. See quorumsign status');
  assertNothingOwed(session);
  const propose = async () => {
    const made = await session.host(name).ask(z.object({ id: z.string(), change: z.string() }), ['keys', 'refresh']);
    return { id: made.id, change: decodeChange(made.change) };
  };
  const change = seen.find(({ underWay }) => underWay)?.underWay ?? (await propose());
  if (!isWantedChange(wanted, { from, add: [], renew: [], remove: [] }, change))
    throw refused('The proposed members are not those of the file. See quorumsign cluster plan');
  for (const each of seen) if (each.underWay?.id !== change.id) await approveOn(session, each.name, change);
  const { epoch } = change.change;
  for (const endMs = context.now().getTime() + WAIT_MS_MAX; context.now().getTime() < endMs; ) {
    await context.sleep(LOOK_MS);
    await session.look();
    if (seen.map((each) => session.seen(each.name)).some((now) => now?.epoch?.number !== epoch || now.underWay))
      continue;
    const text = `Every cosigner has new key shares, of epoch ${epoch}`;
    return {
      name,
      code: 0,
      stdout: globals.includes('--output=json') ? JSON.stringify({ id: change.id, epoch }) : text,
      stderr: '',
    };
  }
  throw refused('The refresh has not ended yet. See quorumsign members show on a cosigner');
}

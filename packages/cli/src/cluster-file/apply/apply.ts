/** The runner: it observes, plans, takes the first steps, and begins again until no step is left. */

import { refused } from '@quorumsign/base';
import { receiverEntries } from '@quorumsign/home';
import { NEW_KEY_AFTER_HORCRUX } from '../../create/readme-text.js';
import type { ClusterContext } from '../context.js';
import { assertNotInGit, ignoreSecrets } from '../file/git-ignore.js';
import { loadFile, withAddresses, withTokens } from '../file/load.js';
import type { Keyring } from '../offline/keyring.js';
import { shardOf } from '../plan/horcrux.js';
import { opens, seals } from '../plan/offline.js';
import { stepText } from '../plan/text.js';
import { isRelayStep, type Plan, type Step } from '../plan/types.js';
import { planWithRelays } from '../relays/plan/plan.js';
import { Relays } from '../relays/relays.js';
import { BACKUPS_MAX } from './backups.js';
import { findHorcrux } from './horcrux.js';
import { deleteOldBackups } from './old-backups.js';
import { perform } from './perform.js';
import { Session } from './session.js';
import { assertStartsAgain, LOOK_MS, WAIT_MS_MAX } from './starts.js';

/** These touch no cosigner that runs, so all machines take them at once. */
const AT_ONCE: readonly Step['kind'][] = ['install', 'secret', 'reseal', 'start', 'backup', 'on-call'];
/** No step of these kinds changes what the next one of its kind rests on. */
const TOGETHER: readonly Step['kind'][] = [...AT_ONCE, 'backup-key', 'accept', 'settings', 'certificate', 'tokens'];
/** Far above the steps and waits of the largest cluster. */
const ROUNDS_MAX = 5000;

export interface PlanRequest {
  readonly file: string;
  readonly only?: readonly string[] | undefined;
  readonly renew?: readonly string[] | undefined;
  readonly renewCertificates?: boolean | undefined;
  readonly goBack?: boolean | undefined;
}

export interface ApplyRequest extends PlanRequest {
  /** Called before the first step, and again before any step that it has not shown. It throws to say no. */
  approve(plan: Plan): Promise<void>;
  /** That of a recovery, which has asked for the passphrase already, and seals no old key. */
  readonly keyring?: Keyring | undefined;
}

/** Changes nothing. @throws Problem, Problem `key` */
export async function planFile(context: ClusterContext, request: PlanRequest): Promise<Plan> {
  return (await begin(context, request)).planNow(false);
}

/** @returns the steps that were taken, and what is left. @throws Problem, Problem `key`, `certificate`, `machine` */
export async function applyFile(context: ClusterContext, request: ApplyRequest): Promise<Plan> {
  const { session, relays, look, planNow } = await begin(context, request);
  const { offline, backups, chains, notify } = session.wanted;
  const files = [...chains.map(({ keyFile }) => keyFile), ...receiverEntries(notify).map(({ file }) => file)];
  for (const { keyFile } of chains) assertNotInGit(keyFile);
  await ignoreSecrets(context, request.file, [offline, backups, ...files]);
  const approved = new Set<string>();
  const done: Step[] = [];
  /** The cosigners that were found able to start, since the last step. */
  const tried = new Set<string>();
  let waiting: { readonly sinceMs: number; readonly text: string } | undefined;
  try {
    for (let round = 0; round < ROUNDS_MAX; round++, await look()) {
      const next = planNow(session.keyring.isLocked);
      const [first] = next.steps;
      if (first === undefined) {
        if (next.refusals.length === 0) await deleteOldBackups(session);
        return { ...next, steps: done, notes: [...next.notes, ...closingNotes(session, done)] };
      }
      const steps = firstSteps(next.steps);
      if (!isRelayStep(first)) assertProgress(steps, done);
      const isNew = steps.some((step) => !approved.has(stepText(step)));
      const mustAsk = isNew && first.kind !== 'wait' && (first.kind !== 'backup' || approved.size === 0);
      if (mustAsk) {
        await request.approve(next);
        for (const step of next.steps) approved.add(stepText(step));
        // Before the first step, so that a wrong passphrase changes nothing.
        if (next.steps.some((step) => seals(session.wanted, step))) await session.keyring.seal(session.wanted);
        if (next.steps.some((step) => opens(session.wanted, step))) await session.keyring.open(session.wanted);
      }
      // The operator may have thought for an hour, and another run may have worked until the lock.
      if ((approved.size > 0 && (await session.lock())) || mustAsk) {
        relays.forget();
        continue;
      }
      // The trial takes seconds, so another look decides on the stop.
      if (first.kind === 'restart' && !tried.has(first.name)) {
        await assertStartsAgain(session, first.name);
        tried.add(first.name);
        continue;
      }
      if (first.kind === 'restart' && session.mayBeStale) continue;
      const waitsFor = first.waitsFor ?? awaitedReturn(session, first, done);
      if (waitsFor !== undefined) {
        const nowMs = context.now().getTime();
        if (waiting?.text !== waitsFor) context.tell(`waiting for ${waitsFor}`);
        waiting = { sinceMs: waiting?.sinceMs ?? nowMs, text: waitsFor };
        const waitMsMax = WAIT_MS_MAX + (first.turnsMs ?? 0);
        if (nowMs - waiting.sinceMs > waitMsMax)
          throw refused(`Waited ${waitMsMax / 1000} s for ${waiting.text}. See quorumsign status, and run this again`);
        await context.sleep(LOOK_MS);
        continue;
      }
      waiting = undefined;
      tried.clear();
      if (first.kind === 'backup') await session.keyring.openIfAtHand(session.wanted);
      if (await take(session, relays, steps)) done.push(...steps);
    }
    throw refused('The machines keep changing. See quorumsign status, and run this again');
  } finally {
    await session.unlock();
  }
}

async function begin(
  context: ClusterContext,
  { file, only, renew, renewCertificates, goBack, keyring }: PlanRequest & Pick<ApplyRequest, 'keyring'>,
): Promise<{ session: Session; relays: Relays; look(): Promise<void>; planNow(isLocked: boolean): Plan }> {
  const wanted = await withAddresses(context, await withTokens(await loadFile(file)));
  const relayNames = wanted.relays?.map(({ name }) => name);
  const session = new Session(context, wanted, only, relayNames);
  const relays = new Relays(session, only);
  const look = (): Promise<void> => session.look().then(() => relays.look());
  session.readsFitness = true;
  session.reads = { offline: true, backups: true };
  session.keyring = keyring ?? session.keyring;
  await look();
  const horcrux = await findHorcrux(session);
  session.wanted = { ...session.wanted, horcrux };
  const certificates = renewCertificates ? session.observed.seen.flatMap(({ certificate }) => certificate ?? []) : [];
  const options = { only, renew, goBack, certificates, leavesKeys: keyring !== undefined };
  const planNow = (isLocked: boolean): Plan =>
    planWithRelays(
      { wanted: session.wanted, observed: session.observed, relays: relays.observed },
      { ...options, isLocked, nowMs: context.now().getTime() },
    );
  return { session, relays, look, planNow };
}

/** A large cluster could spare a second cosigner. But a release that never gets ready should cost only one. */
function awaitedReturn(session: Session, next: Step, done: readonly Step[]): string | undefined {
  const last = done.findLast(({ kind }) => kind === 'restart');
  if (next.kind !== 'restart' || last === undefined) return undefined;
  const status = session.seen(last.name)?.status;
  return status?.ready || status?.sick?.some(({ name }) => name === last.name) ? undefined : `${last.name} to be ready`;
}

function firstSteps(steps: readonly Step[]): Step[] {
  const end = steps.findIndex(({ kind }, at) => at > 0 && (kind !== steps[0]?.kind || !TOGETHER.includes(kind)));
  return steps.slice(0, end < 0 ? undefined : end);
}

/** @returns false if a relay's step has failed, which ends no run. Such a step comes alone */
async function take(session: Session, relays: Relays, steps: readonly Step[]): Promise<boolean> {
  const width = Math.max(...[...session.hosts, ...(session.wanted.relays ?? [])].map(({ name }) => name.length));
  const begun: Promise<void>[] = [];
  for (const step of steps) {
    session.context.tell(stepText(step, width));
    if (isRelayStep(step)) return await relays.take(step);
    if (AT_ONCE.includes(step.kind)) begun.push(perform(session, step));
    else await perform(session, step);
  }
  // The leases are given back only when every step has ended.
  await Promise.allSettled(begun);
  await Promise.all(begun);
  return true;
}

function assertProgress(steps: readonly Step[], done: readonly Step[]): void {
  for (const step of steps) {
    const times = done.filter((each) => stepText(each) === stepText(step)).length;
    if (times >= (step.kind === 'backup' ? BACKUPS_MAX : 1))
      throw refused(`This step was taken, but the machines do not show it. See quorumsign doctor.\n${stepText(step)}`);
  }
}

function closingNotes({ wanted, observed }: Session, done: readonly Step[]): string[] {
  const chains = observed.seen.flatMap(({ status }) => status?.chains ?? []);
  const held = [...new Set(chains.flatMap(({ chainId, pause }) => (pause ? chainId : [])))];
  const notes: string[] = [];
  if (held.length > 0)
    notes.push(
      `Not signed: ${held.join(', ')}. Stop any other signer, then run quorumsign resume ${held.length > 1 ? '--all' : 'CHAIN'} -f cluster.yaml`,
    );
  if (done.some((step) => step.kind === 'deal' && step.chainIds.some((chainId) => shardOf(wanted, chainId))))
    notes.push(NEW_KEY_AFTER_HORCRUX);
  if (done.some(({ kind }) => kind === 'backup-key' || kind === 'seal'))
    notes.push(
      `Copy ${wanted.offline} and ${wanted.backups} to a second place, and keep the offline passphrase in a third. Without it, no backup opens`,
    );
  if (done.some(({ kind }) => kind === 'seal'))
    notes.push(
      'An earlier copy of those keys still opens the backups. quorumsign cluster replace-secrets makes new ones',
    );
  return notes;
}

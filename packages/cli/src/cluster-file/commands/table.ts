/** Where each operation runs when it is given for the whole cluster. */

import { refused } from '@quorumsign/base';
import type { Operation } from '@quorumsign/daemon/channel';
import { fetchNewBackups } from '../apply/backups.js';
import { deleteOldBackups } from '../apply/old-backups.js';
import type { Session } from '../apply/session.js';
import { recover } from '../recover/recover.js';
import { offlineFindings, withCredential } from './doctor.js';
import { pause, resume } from './holds.js';
import { generateKey, makeNextKey, refresh, removeKey } from './keys.js';
import { type Answer, best, type ForwardRequest, readOn, runOn } from './request.js';
import { reset } from './reset.js';

/** `cluster apply` asks for the others. */
export type Forwarded = Exclude<Operation['do'], 'members change' | 'members apply'>;

export interface Row<Name extends Forwarded = Forwarded> {
  /** @returns a list if every machine has its own answer; undefined if it has shown its answers itself */
  run(session: Session, request: ForwardRequest<Name>): Promise<Answer | Answer[] | undefined>;
  /** It changes the homes, so new backups follow. */
  readonly outdatesBackups?: true;
  /** Votes are missed until the operator's next step, so no machine is waited for that it does not need. */
  readonly isUrgent?: true;
  readonly readsFitness?: true;
  /** It looks into `offline`. So does each that outdates the backups, unless it is urgent. */
  readonly readsKeys?: true;
  /** It asks when it has the facts to show. */
  readonly asksItself?: true;
}

function one(on: typeof runOn): (session: Session, request: ForwardRequest) => Promise<Answer> {
  return (session, { operation, output }) => on(session, best(session), operation, { output });
}

function each(on: typeof runOn): (session: Session, request: ForwardRequest) => Promise<Answer[]> {
  return (session, { operation, output }) =>
    Promise.all(session.hosts.map(({ name }) => on(session, name, operation, { output })));
}

export const TABLE: { readonly [Name in Forwarded]: Row<Name> } = {
  status: { run: one(readOn), isUrgent: true },
  explain: { run: one(readOn), isUrgent: true },
  'leader show': { run: one(readOn), isUrgent: true },
  'members show': { run: one(readOn) },
  'keys pubkey': { run: one(readOn) },
  history: { run: each(readOn) },
  'audit verify': { run: each(readOn) },
  'certs show': { run: each(readOn) },
  'config check': { run: each(readOn) },
  'keys show': { run: each(readOn) },
  'state show': { run: each(readOn) },
  doctor: { run: doctor, readsFitness: true, readsKeys: true },
  'backup create': { run: backUp, readsKeys: true },
  'leader transfer': { run: onLeader },
  'config reload': { run: each(runOn) },
  'notify test': { run: each(runOn) },
  'members withdraw': { run: each(runOn) },
  'state allow-jump': { run: each(runOn) },
  'state reset': { run: reset, asksItself: true, outdatesBackups: true, readsFitness: true },
  pause: { run: pause, outdatesBackups: true, isUrgent: true },
  resume: { run: resume, outdatesBackups: true, isUrgent: true },
  'keys generate': { run: generateKey, outdatesBackups: true },
  'keys refresh': { run: refresh, outdatesBackups: true },
  'keys next': { run: makeNextKey, outdatesBackups: true },
  'keys switch': { run: one(runOn), outdatesBackups: true, isUrgent: true },
  'keys remove': { run: removeKey, outdatesBackups: true },
  'keys add-seed': { run: each(runOn), outdatesBackups: true },
  recover: { run: recover, asksItself: true, readsFitness: true, readsKeys: true },
};

async function doctor(session: Session, request: ForwardRequest): Promise<Answer[]> {
  const answers = await each(readOn)(session, { ...request, output: 'json' });
  return [
    ...answers.map((answer) => withCredential(answer, session.seen(answer.name))),
    ...offlineFindings(session.wanted),
  ];
}

async function backUp(session: Session): Promise<Answer> {
  const directory = session.wanted.backups;
  const keyless = session.observed.seen.find(({ settings }) => settings && !settings.keys?.backup?.length);
  if (keyless !== undefined)
    throw refused(`${keyless.name} has no backup key yet. quorumsign cluster apply makes one, and fetches the backups`);
  const lacking = session.observed.seen.find(({ backup }) => backup === undefined);
  await fetchNewBackups(session);
  if (lacking !== undefined) throw refused(`${lacking.name} has no home to back up. See quorumsign cluster plan`);
  await deleteOldBackups(session);
  const cosigners = session.hosts.map(({ name }) => name);
  const text = `${directory} has a current backup of ${cosigners.join(', ')}`;
  return { name: 'here', code: 0, result: { directory, cosigners }, text };
}

function onLeader(session: Session, { operation, output }: ForwardRequest): Promise<Answer> {
  const leader = session.observed.seen.find(({ status }) => status?.role === 'leader');
  return runOn(session, leader?.name ?? best(session), operation, { output });
}

/**
 * `keys export` with the cluster's file: one chain leaves for another signer, and the others sign on.
 *
 * The key is made from backups, so a cosigner needs no way to hand out its share. As for a change of the
 * members, each machine must take part. Nothing is destroyed: the chain stays paused, with its key shares.
 */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { messageOf, refused, shellWord } from '@quorumsign/base';
import { EXPORTED_STATE_FILE, prepareWholeKey, type WholeKeyRequest } from '@quorumsign/daemon/apply';
import type { ExportedKeys } from '@quorumsign/home';
import { type MarkRecord, nextKeyId } from '@quorumsign/sign-state';
import { z } from 'zod';
import { fetchNewBackups } from '../apply/backups.js';
import { Session } from '../apply/session.js';
import type { ClusterContext } from '../context.js';
import { loadFile } from '../file/load.js';
import { machineProblem } from '../machines/failure.js';
import { identityProblems, isSameEpoch } from '../plan/refusals.js';
import { pause } from './holds.js';

const pausedSchema = z.union([
  z.object({ height: z.null() }),
  z.object({
    height: z.string().regex(/^\d{1,19}$/),
    round: z.int().min(0),
    step: z.enum(['proposal', 'prevote', 'precommit']),
  }),
]);

export interface LeaveRequest extends Omit<WholeKeyRequest, 'address' | 'backups'> {
  readonly file: string;
  readonly only: readonly string[];
  /** Called when all checks have passed. @returns false for a rehearsal */
  approve(key: { readonly address: string; readonly out: string }): Promise<boolean>;
  /** Called before new backups are fetched, because the validator misses votes meanwhile. */
  show(exported: ExportedKeys & { readonly warnings: string[] }): void;
}

/** @throws Problem */
export async function leave(context: ClusterContext, request: LeaveRequest): Promise<void> {
  const { chainId, file } = request;
  const out = resolve(request.out);
  const session = new Session(context, await loadFile(file), request.only);
  session.reads = { offline: true, backups: true };
  await session.look();
  settledKey(session, chainId);
  const wasHeld = session.observed.seen.every(({ held }) => held.includes(chainId));
  if (!wasHeld && existsSync(join(out, EXPORTED_STATE_FILE)))
    throw refused(
      `${out} has an earlier export, and ${chainId} IS NOT PAUSED. Start no signer for it with those files. Give a new directory`,
    );
  await session.keyring.open(session.wanted);
  try {
    await session.lock();
    const backups = await openableBackups(session);
    const address = settledKey(session, chainId);
    const write = await prepareWholeKey(context, { ...request, out, address, backups });
    const warnings = [...warningsOf(session, chainId, address)];
    for (const warning of warnings) context.tell(`!! ${warning}`);
    if (!(await request.approve({ address, out }))) return;
    await session.look();
    if (settledKey(session, chainId) !== address) throw refused(`${chainId} has another key now. Run this again`);
    const back = `quorumsign resume ${shellWord(chainId)} -f ${shellWord(file)}`;
    if (!wasHeld) context.tell(`Pausing ${chainId}. If no files follow, run this again, or sign on with: ${back}`);
    request.show({ ...(await write(await pausedMark(session, chainId))), warnings });
    context.tell('Take your next step now. Meanwhile, this fetches backups that have the pause');
    await fetchNewBackups(session).catch((error: unknown) =>
      context.tell(`!! A backup is missing, so run quorumsign cluster apply. ${messageOf(error)}`),
    );
  } finally {
    await session.unlock();
  }
}

/** @returns the address on which all machines agree. @throws Problem `REFUSED` */
function settledKey({ wanted, observed }: Session, chainId: string): string {
  const { seen, away, unreadable } = observed;
  const problems = identityProblems(wanted, seen);
  const without = 'To go on without it, name the others with --only';
  for (const { name, reason } of [...away, ...unreadable]) problems.push(`${name}: ${reason}. ${without}`);
  const { epoch, keys = [] } = seen.find((each) => each.keys.some(({ keyId }) => keyId === chainId)) ?? {};
  const key = keys.find(({ keyId }) => keyId === chainId);
  if (key === undefined || epoch === undefined)
    throw refused([...problems, `No cosigner shows a key of ${chainId}. See quorumsign keys show`].join('\n'));
  for (const each of seen) {
    if (each.underWay) problems.push(`${each.name} is in a change of epoch. Run quorumsign cluster apply first`);
    else if (
      !isSameEpoch(each.epoch, epoch) ||
      !each.keys.some((own) => own.keyId === chainId && own.dealing === key.dealing)
    )
      problems.push(`${each.name} has no key share of ${chainId} that fits those of the others. ${without}`);
    else if (!each.settings?.chains.some((entry) => entry.chainId === chainId))
      problems.push(
        `${each.name} does not list ${chainId}, so it cannot pause it. Put it into the file without nodes, and run quorumsign cluster apply`,
      );
  }
  if (seen.some((each) => each.keys.some(({ keyId }) => keyId === nextKeyId(chainId))))
    problems.push(`${chainId} has two keys. Remove the one that is not in use: quorumsign keys remove`);
  if (seen.length < epoch.threshold) problems.push(`The key needs ${epoch.threshold} cosigners`);
  if (problems.length > 0) throw refused(['Nothing was changed.', ...problems].join('\n'));
  return key.address;
}

async function openableBackups(session: Session): Promise<WholeKeyRequest['backups']> {
  await fetchNewBackups(session);
  const { fetched, offline } = session.wanted;
  const backupKeys = await session.keyring.backupKeys(session.wanted);
  const { seen } = session.observed;
  const found = seen.flatMap(({ name, backup, settings }) => {
    const file = fetched.findLast(({ cosigner, content }) => cosigner === name && content === backup)?.file;
    const key = backupKeys.find(({ recipient }) => settings?.keys?.backup?.includes(recipient));
    return file && key ? { name, file, key } : [];
  });
  const { threshold } = seen[0]?.epoch ?? session.wanted;
  if (found.length >= threshold) return found;
  throw refused(
    `Bring the backup keys of ${threshold} cosigners to ${offline}. It has those of ${found.map(({ name }) => name).join(', ') || 'none'}. Nothing was changed`,
  );
}

function* warningsOf({ observed: { seen } }: Session, chainId: string, address: string): Generator<string> {
  if (seen.some(({ held }) => held.includes(chainId)))
    yield `${chainId} was held before, so the exported state has only what this cluster knows. If another signer has had the key meanwhile, stop that one, and use ITS state.`;
  for (const { keyId, address: other } of seen[0]?.keys ?? [])
    if (other === address && keyId !== chainId)
      yield `${keyId} has the same key, and is not paused by this. Never use these files for it: export it by itself.`;
}

async function pausedMark(session: Session, chainId: string): Promise<MarkRecord | undefined> {
  const answer = await pause(session, { operation: { do: 'pause', chainId }, output: 'json' });
  if (answer.code !== 0)
    throw refused(`No key was written. ${answer.name}: ${machineProblem(answer.name, answer).text}`);
  if (answer.paused) return answer.paused.mark;
  const said = session.host(answer.name).check(pausedSchema, answer.result);
  if (said.height === null) return undefined;
  return { ...said, chainId, height: BigInt(said.height), signBytes: undefined, timeMs: 0 };
}

/**
 * `pause` with `--file` while fewer than t cosigners run. They cannot ask each other, so each home is
 * paused by itself, and they are counted here. Any t members of an epoch include a signer of each
 * signature. So no more can be made, and the highest of their marks covers all that were.
 */

import { refused } from '@quorumsign/base';
import { highestOf } from '@quorumsign/core';
import { decodeMarkRecord, type MarkRecord } from '@quorumsign/sign-state';
import { z } from 'zod';
import type { Session } from '../apply/session.js';
import { machineProblem } from '../machines/failure.js';
import { isSameEpoch } from '../plan/refusals.js';
import type { Epoch, Seen } from '../plan/types.js';
import { type Answer, type Asking, isUnconfirmed, runOn } from './request.js';

const stoppedSchema = z.object({ stopped: z.literal(true), epoch: z.int(), mark: z.base64().nullable() });

/** A home that has stored the pause. */
interface Stored {
  readonly name: string;
  readonly mark: MarkRecord | undefined;
}

export function hasTooFewRunning({ observed: { seen }, wanted }: Session): boolean {
  return seen.filter(({ status, epoch }) => status && epoch).length < (newestEpoch(seen) ?? wanted).threshold;
}

/** @throws Problem `REFUSED` unless t members of the newest epoch have stored it */
export async function pauseHomes(session: Session, { operation, output }: Asking<'pause'>): Promise<Answer> {
  const answers = await Promise.all(
    session.observed.seen.map(({ name, status }) =>
      runOn(session, name, operation, { output: status ? output : 'json' }),
    ),
  );
  // A cosigner may reach others that this computer does not, or have started since the look.
  const confirmed = answers.find(({ code, result }) => code === 0 && !stoppedSchema.safeParse(result).success);
  if (confirmed !== undefined) return confirmed;
  const before = session.observed.seen;
  await session.look();
  // A machine that goes away now has still shown its epoch. But its old status has no final mark.
  const seen = before.map((each) => session.seen(each.name) ?? { ...each, status: undefined });
  return countPaused(operation.chainId, seen, answers);
}

/** @param seen - after the answers. @throws Problem `REFUSED` */
export function countPaused(chainId: string, seen: readonly Seen[], answers: readonly Answer[]): Answer {
  const epoch = newestEpoch(seen);
  const resetOf = ({ resets, status }: Seen): number =>
    (status?.chains ?? resets)?.find((each) => each.chainId === chainId)?.resetNumber ?? 0;
  const reset = Math.max(...seen.map(resetOf));
  const [stored, problems]: [Stored[], string[]] = [[], []];
  for (const answer of answers) {
    const machine = seen.find(({ name }) => name === answer.name);
    const found = machine && storedOn(machine, answer, chainId);
    if (machine === undefined || found === undefined)
      problems.push(`${answer.name}: ${machineProblem(answer.name, answer).text}`);
    else if (epoch && isSameEpoch(machine.epoch, epoch) && resetOf(machine) === reset) stored.push(found);
    else problems.push(`${answer.name} does not count: it has another epoch or reset number`);
  }
  const names = stored.map(({ name }) => name);
  if (epoch === undefined || stored.length < epoch.threshold) {
    const need = `UNCONFIRMED: ${chainId} is paused on ${names.join(', ') || 'no cosigner'}, and needs ${epoch?.threshold ?? 'more'}. The cluster may still sign, so do not start another signer. Run this again when more machines can take part`;
    throw refused([need, ...problems].join('\n'));
  }
  const missing = epoch.members.map(({ name }) => name).filter((name) => !names.includes(name));
  return {
    name: names.join(', '),
    code: 0,
    text: '',
    paused: { chainId, mark: highestOf(stored.map(({ mark }) => mark)), missing },
  };
}

function newestEpoch(seen: readonly Seen[]): Epoch | undefined {
  return seen.flatMap(({ epoch }) => epoch ?? []).sort((a, b) => b.number - a.number)[0];
}

function storedOn({ name, status, epoch, held }: Seen, answer: Answer, chainId: string): Stored | undefined {
  if (answer.code !== 0 && !isUnconfirmed(answer)) return undefined;
  try {
    if (answer.result !== undefined || answer.text !== '') {
      const said = stoppedSchema.parse(answer.result);
      const mark = said.mark === null ? undefined : decodeMarkRecord(Buffer.from(said.mark, 'base64'));
      return said.epoch === epoch?.number ? { name, mark } : undefined;
    }
  } catch {
    // One garbled answer must not keep the other homes from counting.
    return undefined;
  }
  // A running cosigner prints no mark. Its status has it, and its store shows that the hold is written.
  const chain = status?.chains.find((each) => each.chainId === chainId);
  if (chain?.pause === undefined || !held.includes(chainId)) return undefined;
  const { height, round, step } = chain;
  if (!height || !step) return { name, mark: undefined };
  return { name, mark: { chainId, height: BigInt(height), round: round ?? 0, step, signBytes: undefined, timeMs: 0 } };
}

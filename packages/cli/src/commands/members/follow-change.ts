/** The wait of `members apply`. It reports only an end that the cosigner or its store has shown. */

import { isProblem, Problem } from '@quorumsign/base';
import type { EpochChange } from '@quorumsign/core';
import { type MembersJson, membersSchema } from '@quorumsign/daemon';
import { loadUsableConfig, readCurrentEpoch } from '@quorumsign/home';
import type { CommandAnswer } from '../../answer.js';
import type { CommandContext, GlobalOptions } from '../../context.js';
import { ask } from '../ask-cosigner.js';
import { repeatUntilStopped } from '../repeat.js';
import { ENDING, endText, notDestroyedText, OUT, partiesText } from './members-text.js';

const LOOK_MS = 200;

export interface Approved {
  readonly id: string;
  readonly change: EpochChange;
  /** What the cosigner showed just before the approval. */
  readonly before: MembersJson;
}

export function readMembers(options: GlobalOptions): Promise<MembersJson> {
  return ask(options, '/members/show', membersSchema);
}

/**
 * Shows each step until this cosigner needs nothing more for the change.
 *
 * @throws Problem `REFUSED` if it is interrupted, or old shares stay on the disk; Problem `socket`
 */
export async function follow(
  { id, change, before }: Approved,
  options: GlobalOptions,
  context: CommandContext,
): Promise<CommandAnswer> {
  const stays = (name: string): boolean => change.members.some((member) => member.name === name);
  const leaves = !stays(before.cosigner);
  // A removed cosigner ends before the others see the end of the change, so one look is enough to have reached it.
  const unreached = new Set(change.fromMembers.map(({ name }) => name).filter((name) => !stays(name)));
  const hear = (found: MembersJson): void => {
    const heard = found.change?.parties.filter(({ isHeard }) => isHeard).map(({ name }) => name) ?? [];
    // A cosigner that is connected follows the change, even if its own yes was never seen here.
    for (const name of [...found.connected, ...heard]) unreached.delete(name);
  };
  hear(before);
  // Given again after the end, the command cannot know who was reached.
  if (before.epoch >= change.epoch && before.change?.id !== id) unreached.clear();
  let shown = '';
  let answer: CommandAnswer | undefined;
  await repeatUntilStopped(context, LOOK_MS, async () => {
    const found = await readMembers(options).catch(async (error: unknown) => {
      const hasEnded = isProblem(error, 'ADMIN_UNREACHABLE');
      if (leaves && hasEnded && (await isOut(options.home))) return undefined;
      throw error;
    });
    if (found?.change?.id === id || found?.isEnding) {
      hear(found);
      const text = found.change === null ? ENDING : partiesText(found.change.parties);
      if (text !== shown) context.stderr.write(`${text}\n`);
      shown = text;
      return false;
    }
    if (found?.notDestroyed !== undefined) throw unconfirmed(notDestroyedText(found));
    answer = {
      json: { id, epoch: found?.epoch ?? 0 },
      text: found === undefined ? OUT : endText(found, { id, leaves, unreached: [...unreached] }),
    };
    return true;
  });
  if (answer === undefined)
    throw unconfirmed('The wait was interrupted. Your approval stands: see quorumsign members show');
  return answer;
}

/** A cosigner that was only stopped cannot be reached either. */
async function isOut(home: string): Promise<boolean> {
  const { config } = await loadUsableConfig(home);
  return await readCurrentEpoch(home, config).then(
    () => false,
    (error: unknown) => isProblem(error, 'REMOVED'),
  );
}

function unconfirmed(problem: string): Problem {
  return new Problem('REFUSED', problem, { reason: 'UNCONFIRMED' });
}

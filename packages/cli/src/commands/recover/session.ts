/** What the steps of `recover` share on one machine. */

import { refused, systemClock } from '@quorumsign/base';
import type { HomeKnowledge, RecoveryAnswers, RecoveryPlan } from '@quorumsign/core';
import type { Meeting } from '@quorumsign/daemon';
import type { RecoveringHome } from '@quorumsign/home';
import type { PeerAddress } from '@quorumsign/net/peer';
import type { Input } from '../../command-table/table.js';
import { type CommandContext, type GlobalOptions, withoutControls } from '../../context.js';
import { confirm } from '../confirm.js';
import { previewOf } from './preview.js';

const LOOK_MS = 100;

export interface Recovering {
  readonly home: RecoveringHome;
  readonly own: HomeKnowledge;
  readonly peers: readonly PeerAddress[];
  readonly meeting: Meeting;
  readonly flags: Input<'recover'>;
  /** Longest wait for other machines, at each step. */
  readonly waitMs: number;
  readonly options: GlobalOptions;
  readonly context: CommandContext;
}

export interface Recovered {
  readonly plan: RecoveryPlan;
  /** Where the old store is now. */
  readonly retired: string | undefined;
}

/** What to wait for, in words. */
export interface Waiting {
  readonly waitsFor: string;
}

export function say(words: string, { context }: Recovering): void {
  context.stderr.write(`${withoutControls(words)}\n`);
}

/** Undefined if nobody can be asked. */
export function promptOf({ options, context }: Recovering): ((question: string) => Promise<string>) | undefined {
  const { prompt } = context;
  return options.yes || prompt === undefined ? undefined : (question) => prompt(withoutControls(question));
}

/**
 * Looks until there is something to go on with. Each new reason to wait is told once.
 *
 * @param ifLate - what the operator should know if the time runs out
 * @throws Problem `REFUSED` then
 */
export async function until<T extends object>(
  recovering: Recovering,
  ifLate: string,
  look: () => T | Waiting,
): Promise<T> {
  const endMs = systemClock.nowMs() + recovering.waitMs;
  const told = new Set<string>();
  for (;;) {
    const found = look();
    if (!('waitsFor' in found)) return found;
    if (!told.has(found.waitsFor)) say(`waiting for ${found.waitsFor}`, recovering);
    told.add(found.waitsFor);
    if (systemClock.nowMs() >= endMs) throw refused(`gave up waiting for ${found.waitsFor}. ${ifLate}`);
    await new Promise<void>((resolve) => systemClock.setTimer(LOOK_MS, resolve));
  }
}

/** Shows the plan, and asks for this machine's approval. @throws Problem `USAGE` if it is not given; `REFUSED` */
export async function approve(plan: RecoveryPlan, answers: RecoveryAnswers, recovering: Recovering): Promise<void> {
  const { own, home, flags, options, context } = recovering;
  const { planId, text } = previewOf(plan, answers, home.config);
  say(`\n${text}`, recovering);
  if (flags.planId !== undefined && flags.planId !== planId)
    throw refused(
      'this is not the plan that was shown before. Nothing was changed. Begin again, and read the new plan',
    );
  await confirm(
    own.cosigner,
    'The validator can double sign if a height is too low, if a destroyed disk still exists, or if a machine "on its own disk" is a snapshot or a clone.',
    options,
    context,
  );
}

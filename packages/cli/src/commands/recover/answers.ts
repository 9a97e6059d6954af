/** What `recover` makes of its flags on one machine. */

import {
  type AnswerFlags,
  assertNotRetired,
  assertNotRootIn,
  assertPlaceForStore,
  assertStopped,
  loadConfig,
  type RecoveringHome,
} from '@quorumsign/home';
import { type CommandContext, withoutControls } from '../../context.js';

/** The machine that was given the answers must make the plan. With `rpc` they need not include heights. */
export function rankOf({ floor, lost, destroyed, restored, resetNumber = [] }: AnswerFlags): number {
  if (floor.length > 0) return Number.MAX_SAFE_INTEGER;
  return lost.length + destroyed.length + restored.length + resetNumber.length;
}

/** @throws Problem; Problem `STORE_LOCKED` while the cosigner runs */
export async function stoppedHome(
  home: string,
  { unreadable }: AnswerFlags,
  context: CommandContext,
): Promise<RecoveringHome & { readonly warnings: readonly string[] }> {
  const config = await loadConfig(home);
  await assertNotRootIn(home);
  await assertNotRetired(home);
  await assertStopped(home);
  // Later, the other machines may have written their stores.
  await assertPlaceForStore(home);
  const warnings: string[] = [];
  const note = (words: string): void => {
    warnings.push(words);
    warn(words, context);
  };
  return { home, config, warnings, reading: { unreadable, warn: note } };
}

export function warn(words: string, context: CommandContext): void {
  context.stderr.write(`!! ${withoutControls(words)}\n`);
}

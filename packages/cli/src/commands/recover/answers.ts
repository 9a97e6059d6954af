/** The flags of `recover` and `members recover`, as answers for the planner. */

import {
  createVerifier,
  hashes,
  type RecoveryAnswers,
  type RecoveryDeps,
  type RecoveryDraft,
} from '@quorumsign/cosigner';
import { assertNotRetired, assertNotRootIn, assertStopped, loadConfig, type RecoveringHome } from '@quorumsign/home';
import { type CommandContext, withoutControls } from '../../context.js';
import { parseHeight } from '../../create/floor.js';
import { usageError } from '../../errors.js';

export interface AnswerFlags
  extends Omit<RecoveryAnswers, 'heights' | 'attempt' | 'copies' | 'accepted' | 'resetNumbers'> {
  readonly acceptFloor?: readonly string[];
  /** CHAIN=NUMBER. */
  readonly resetNumber?: readonly string[];
  /** HEIGHT if there is only one chain, otherwise CHAIN=HEIGHT for each. */
  readonly floor: readonly string[];
  /** Folders of old stores, or of the history. The command goes on without them if it cannot read them. */
  readonly unreadable: readonly string[];
}

/** The machine that was given the answers must make the plan. With `rpc` they need not include heights. */
export function rankOf({ floor, lost, destroyed, restored, resetNumber = [] }: AnswerFlags): number {
  if (floor.length > 0) return Number.MAX_SAFE_INTEGER;
  return lost.length + destroyed.length + restored.length + resetNumber.length;
}

/** @throws HomeError; StoreError `STORE_LOCKED` while the cosigner runs */
export async function stoppedHome(
  home: string,
  { unreadable }: AnswerFlags,
  context: CommandContext,
): Promise<RecoveringHome> {
  const config = await loadConfig(home);
  await assertNotRootIn(home);
  await assertNotRetired(home);
  await assertStopped(home);
  return { home, config, reading: { unreadable, warn: (words) => warn(words, context) } };
}

export function warn(words: string, context: CommandContext): void {
  context.stderr.write(`!! ${withoutControls(words)}\n`);
}

export function plannerDeps(context: CommandContext): RecoveryDeps {
  return { sha256: hashes.sha256, verify: createVerifier(), wallMs: () => context.now().getTime() };
}

/** Without heights, because only a draft says which chains there are. */
export function answersOf(flags: AnswerFlags): RecoveryAnswers {
  const { lost, destroyed, restored, beganAgain, epoch, olderShares } = flags;
  const accepted = flags.acceptFloor?.map((text) =>
    parseHeight(text.slice(text.lastIndexOf('=') + 1), { flag: '--accept-floor' }),
  );
  const resetNumbers = new Map(flags.resetNumber?.map(resetNumberOf));
  return { heights: new Map(), lost, destroyed, restored, beganAgain, epoch, olderShares, accepted, resetNumbers };
}

function resetNumberOf(text: string): [string, number] {
  const [, chainId, number] = /^(.+)=([0-9]{1,9})$/.exec(text) ?? [];
  if (chainId === undefined) throw usageError(`--reset-number: expected CHAIN=NUMBER, found ${JSON.stringify(text)}`);
  return [chainId, Number(number)];
}

/** @throws CliError `USAGE` */
export function heightsOf(floors: readonly string[], { chains }: Pick<RecoveryDraft, 'chains'>): Map<string, bigint> {
  const entries = floors.map((text): [string, bigint] => {
    const at = text.lastIndexOf('=');
    if (at < 0 && chains.length > 1) {
      const all = chains.map(({ chainId }) => `--floor ${chainId}=HEIGHT`).join(' ');
      throw usageError(`--floor: there are several chains, so give a height for each: ${all}`);
    }
    return [at < 0 ? (chains[0]?.chainId ?? '') : text.slice(0, at), parseHeight(text.slice(at + 1))];
  });
  return new Map(entries);
}

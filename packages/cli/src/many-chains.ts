/**
 * `pause` and `resume` for several chains, in a home and with the cluster's file. Each chain is a request of its own,
 * so a machine of any release takes it, and a refusal concerns only that chain.
 */

import { EXIT_FAILED, EXIT_LOCKED, EXIT_OK, EXIT_UNREACHABLE, type ExitCode, usageError } from '@quorumsign/base';
import type { CommandAnswer } from './answer.js';
import type { Reply } from './channel/messages.js';
import { dashed } from './command-table/fields.js';
import type { Input } from './command-table/table.js';
import { exitCodeOf, refusalOf } from './errors.js';

type Verb = 'pause' | 'resume';

/** The admin socket has 128 places, and a chain takes two. */
export const CHAINS_AT_ONCE_MAX = 32;
/** Any other hold has a cause that the operator has to look into. */
export const PLAIN_HOLDS: readonly string[] = ['standby', 'operator'];
const OF_ONE_CHAIN = ['state', 'floor', 'neverSigned', 'replaces', 'acceptFloor', 'address'] as const;

export interface ChainReply extends Reply {
  readonly chainId: string;
}

/** What one cosigner says of one chain. */
export interface ChainView {
  readonly chainId: string;
  readonly pause?: { readonly cause: string } | null | undefined;
}

export interface Chosen {
  readonly chainIds: readonly string[];
  /** Those that `--all` leaves as they are. */
  readonly leftOut: readonly ChainReply[];
}

export function isMany({ moreChains, all }: Partial<Input<Verb>>): boolean {
  return all === true || Boolean(moreChains?.length);
}

/** @throws Problem `USAGE` */
export function assertFitsChains(input: Partial<Input<'resume'>>): void {
  const key = OF_ONE_CHAIN.find((each) => input[each] !== undefined && input[each] !== false);
  if (key !== undefined && isMany(input))
    throw usageError(`--${dashed(key)} is for one chain. Resume that one by itself`);
}

export function chooseChains(verb: Verb, input: Input<Verb>, views: readonly ChainView[], threshold: number): Chosen {
  if (!input.all) return { chainIds: [...new Set([input.chainId, ...input.moreChains])], leftOut: [] };
  const [chainIds, leftOut]: [string[], ChainReply[]] = [[], []];
  for (const [chainId, seen] of Map.groupBy(views, (each) => each.chainId)) {
    const causes = seen.flatMap(({ pause }) => pause?.cause ?? []);
    const cause = causes.find((each) => !PLAIN_HOLDS.includes(each));
    // A pause would hide the second signer from the next `resume --all`.
    const isSafelyHeld = causes.filter((each) => each === 'second-signer').length >= threshold;
    if (verb === 'resume' ? cause !== undefined : isSafelyHeld) {
      const message = `NOT_WITH_ALL: its hold (${cause}) stays as it is. See quorumsign status, and then ${verb} it by its name`;
      leftOut.push({ chainId, code: EXIT_FAILED, text: '', refusal: { code: 'NOT_WITH_ALL', message } });
    } else if (verb === 'pause' || causes.length > 0) chainIds.push(chainId);
  }
  return { chainIds, leftOut };
}

/**
 * Never rejects. @param tell - gets each chain's warnings and refusal as they come
 * @param work - gets a function for those warnings
 */
export async function sideBySide<Done extends Reply>(
  { chainIds, leftOut }: Chosen,
  { atOnce, tell }: { readonly atOnce: number; tell(text: string): void },
  work: (chainId: string, say: (text: string) => void) => Promise<Done>,
): Promise<(ChainReply & Partial<Done>)[]> {
  const sayOf = (chainId: string) => (text: string) => tell(text.trimEnd().replace(/^/gm, () => `${chainId}: `));
  for (const { chainId, refusal } of leftOut) sayOf(chainId)(refusal?.message ?? '');
  const replies: ChainReply[] = [];
  const waiting = chainIds.entries();
  const worker = async (): Promise<void> => {
    for (const [at, chainId] of waiting) {
      const failed = (error: unknown): Reply => ({ code: exitCodeOf(error), text: '', refusal: refusalOf(error) });
      const reply = await work(chainId, sayOf(chainId)).catch(failed);
      sayOf(chainId)(reply.code === EXIT_OK ? 'done' : (reply.refusal?.message ?? `exit code ${reply.code}`));
      replies[at] = { ...reply, chainId };
    }
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
  // The compiler cannot see that a reply without the further fields of `Done` has none of them.
  return [...replies, ...leftOut] as (ChainReply & Partial<Done>)[];
}

export function replyOfAnswer({ json: result, text, problem }: CommandAnswer): Reply {
  return { code: problem?.exitCode ?? EXIT_OK, result, text, refusal: problem && refusalOf(problem) };
}

/** Its exit code is the highest. */
export function manyAnswer(verb: string, replies: readonly (Reply & { chainId?: string })[]): CommandAnswer {
  const chains = replies.map(({ chainId, code, result = null, refusal }) => ({
    chainId,
    exitCode: code >= EXIT_OK && code <= EXIT_LOCKED ? code : EXIT_UNREACHABLE,
    answer: result,
    refusal,
  }));
  const failed = replies.flatMap(({ chainId = '', code }) => (code === EXIT_OK ? [] : chainId));
  const summary = failed.length === 0 ? [] : `This ${verb} has NOT SUCCEEDED for ${failed.join(', ')}`;
  const texts = [...replies.map(({ text }) => text.trimEnd()), summary].flat().filter(Boolean);
  return {
    json: { chains },
    text: texts.join('\n\n') || 'No chain stands by or is paused.',
    exitCode: Math.max(EXIT_OK, ...chains.map(({ exitCode }) => exitCode)) as ExitCode,
  };
}

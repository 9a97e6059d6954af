/** Single questions of an operator or of a key rotation, beside the polling. None of them rejects. */

import type { Clock } from '@quorumsign/base';
import type { Block, CommitAnswer, Inclusion, RpcAnswer, RpcParams } from './chain-watch.js';
import { absenceOf } from './ledger.js';
import type { EndpointReader } from './rpc/endpoint-reader.js';
import { isPassing, rpcFailed, troubleOf } from './trouble.js';

/** The next endpoint is asked too if one has not answered by then. */
const STAGGER_MS = 250;
/** `/block_results` has the events of every transaction. */
const RESULT_BYTES_MAX = 16 * 1024 * 1024;
/** The thread that signs has to take the result in. */
const MEMBER_CHARACTERS_MAX = 128 * 1024;
const RESULT_CHARACTERS_MAX = 512 * 1024;
/** After a failure that names no time. */
const RETRY_MS = 1000;
const NOBODY = 'no RPC endpoint of this chain is usable';

export interface Asked {
  readonly name: string;
  readonly reader: EndpointReader;
}

export function request(asked: readonly Asked[], method: string, params: RpcParams, clock: Clock): Promise<RpcAnswer> {
  return firstAnswer(asked, clock, async ({ name, reader }) => ({
    result: withoutLargeMembers(await reader.client.call(method, params, RESULT_BYTES_MAX)),
    endpoint: name,
  }));
}

export async function readCommit(reader: EndpointReader, wanted: bigint | undefined): Promise<CommitAnswer> {
  try {
    const { height, headerMs, isCanonical, precommits } = await reader.commit(wanted);
    return { height, timeMs: headerMs, isCanonical, isSigned: precommits.length > 0, precommits };
  } catch (error) {
    const trouble = troubleOf(error);
    return { problem: trouble.text, retryMs: trouble.retryMs ?? (isPassing(trouble) ? RETRY_MS : undefined) };
  }
}

/** Asks all, because one signature beats any number of endpoints that lack it. */
export async function readBlock(
  asked: readonly Asked[],
  height: bigint,
): Promise<Block | { readonly problem: string }> {
  const problems: string[] = [];
  const verdicts = await Promise.all(
    asked.map(({ name, reader }) =>
      readInclusion(reader, height).catch((error: unknown) => {
        const { cause, text } = troubleOf(error);
        const missing = `it has no commit of height ${height}: it is pruned, or the chain is not there yet`;
        problems.push(`${name}: ${cause === 'no-result' ? missing : text}`);
        return undefined;
      }),
    ),
  );
  const inclusion =
    (['signed', 'nil'] as const).find((each) => verdicts.includes(each)) ??
    absenceOf(verdicts.filter((each) => each === 'missed' || each === 'outside'));
  return inclusion === undefined ? { problem: problems.sort().join('; ') || NOBODY } : { height, inclusion };
}

async function readInclusion(reader: EndpointReader, height: bigint): Promise<Inclusion | undefined> {
  const commit = await reader.pastCommit(height);
  if (!commit.isCanonical) throw rpcFailed('stale', 'the next block is not there yet, and its commit counts');
  if (commit.precommits.length === 0) return await reader.absenceIn(commit);
  return commit.precommits.every(({ isNil }) => isNil) ? 'nil' : 'signed';
}

export function firstAnswer<T>(
  asked: readonly Asked[],
  clock: Clock,
  ask: (each: Asked) => Promise<T>,
): Promise<T | { readonly problem: string }> {
  if (asked.length === 0) return Promise.resolve({ problem: NOBODY });
  return new Promise((resolve) => {
    const waiting = [...asked];
    const problems: string[] = [];
    let cancel = (): void => {};
    const askNext = (): void => {
      cancel();
      const next = waiting.shift();
      if (next === undefined) return;
      cancel = clock.setTimer(STAGGER_MS, askNext);
      ask(next).then(
        (answer) => {
          waiting.length = 0;
          cancel();
          resolve(answer);
        },
        (error: unknown) => {
          problems.push(`${next.name}: ${troubleOf(error).text}`);
          askNext();
          if (problems.length === asked.length) resolve({ problem: problems.join('; ') });
        },
      );
    };
    askNext();
  });
}

function withoutLargeMembers(result: unknown): unknown {
  const size = (value: unknown): number => JSON.stringify(value).length;
  const isObject = typeof result === 'object' && result !== null && !Array.isArray(result);
  const kept = isObject
    ? Object.fromEntries(Object.entries(result).filter(([, value]) => size(value) <= MEMBER_CHARACTERS_MAX))
    : result;
  if (size(kept) > RESULT_CHARACTERS_MAX) throw rpcFailed('too-large', 'its answer is too large');
  return kept;
}

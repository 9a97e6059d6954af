/**
 * What can be wrong with an endpoint. A text never repeats the endpoint's own words, because an
 * error page may quote the URL with its token.
 */

import { isProblem, Problem } from '@quorumsign/base';

export const CAUSES = [
  'down',
  'slow',
  'tls',
  'rate-limit',
  'unavailable',
  'redirect',
  'http-status',
  'no-json',
  'too-large',
  'no-result',
  'malformed',
  'forged',
  'other-chain',
  'catching-up',
  'stale',
  'clock',
  'pruned',
  'no-validators',
  'absurd-height',
] as const;

export type Cause = (typeof CAUSES)[number];

/** It is plain data, because a reading keeps it. */
export interface Trouble {
  /** The log has one line for each cause, whatever heights the text names. */
  readonly cause: Cause;
  /** A sentence for the operator, with "it" for the endpoint. */
  readonly text: string;
  /** When to ask again; undefined: the caller backs off. */
  readonly retryMs?: number | undefined;
}

export function rpcFailed(cause: Cause, text: string, retryMs?: number): Problem {
  return new Problem('RPC_FAILED', text, { reason: cause, retryMs });
}

/** It takes any error, because no answer of one endpoint may end the thread that reads all the others. */
export function troubleOf(error: unknown): Trouble {
  if (!isProblem(error, 'RPC_FAILED'))
    return { cause: 'malformed', text: `its answer cannot be read (${error instanceof Error ? error.name : 'error'})` };
  const { reason, retryMs } = error.facts;
  return { cause: CAUSES.find((each) => each === reason) ?? 'malformed', text: error.text, retryMs };
}

/** Whether the same request may well succeed later. */
export function isPassing(trouble: Trouble): boolean {
  return ['down', 'slow', 'tls'].includes(trouble.cause) || mayBeRateLimit(trouble);
}

export function mayBeRateLimit({ cause }: Trouble): boolean {
  return cause === 'rate-limit' || cause === 'unavailable';
}

/**
 * What can be wrong with an endpoint. A text never repeats the endpoint's own words, because an
 * error page may quote the URL with its token.
 */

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

export interface Problem {
  /** The log has one line for each cause, whatever heights the text names. */
  readonly cause: Cause;
  /** A sentence for the operator, with "it" for the endpoint. */
  readonly text: string;
}

export class EndpointError extends Error {
  override readonly name = 'EndpointError';
  readonly problem: Problem;
  /** When to ask again; undefined: the caller backs off. */
  readonly retryMs: number | undefined;

  constructor(cause: Cause, text: string, retryMs?: number) {
    super(text);
    this.problem = { cause, text };
    this.retryMs = retryMs;
  }

  /** Whether the same request may well succeed later. */
  get isPassing(): boolean {
    return ['down', 'slow', 'tls'].includes(this.problem.cause) || this.mayBeRateLimit;
  }

  get mayBeRateLimit(): boolean {
    return this.problem.cause === 'rate-limit' || this.problem.cause === 'unavailable';
  }

  withRetryIn(ms: number): EndpointError {
    return new EndpointError(this.problem.cause, this.problem.text, ms);
  }
}

/** No answer of one endpoint may end the thread that reads all the others. */
export function asEndpointError(error: unknown): EndpointError {
  if (error instanceof EndpointError) return error;
  return new EndpointError('malformed', `its answer cannot be read (${error instanceof Error ? error.name : 'error'})`);
}

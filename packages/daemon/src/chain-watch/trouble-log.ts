/** One warning for each problem of an endpoint, and one line when it is over. */

import { type Clock, type Logger, Throttle } from '@quorumsign/base';
import type { Reading } from './reading.js';
import { CAUSES, type Cause } from './trouble.js';

/** A problem that comes back within this time is not logged again, unless it lasts beyond it. */
const QUIET_MS = 300_000;

export class TroubleLog {
  readonly #logger: Logger;
  readonly #fields: Readonly<Record<string, string>>;
  readonly #throttle: Throttle;
  #logged: Cause | undefined;

  constructor(
    { logger, clock }: { readonly logger: Logger; readonly clock: Clock },
    fields: { readonly chainId: string; readonly endpoint: string },
  ) {
    this.#logger = logger;
    this.#fields = fields;
    this.#throttle = new Throttle(() => clock.nowMs(), { quietMs: QUIET_MS, kindsMax: CAUSES.length });
  }

  take({ state, problem }: Reading): void {
    if (state === 'unknown' || problem?.cause === this.#logged) return;
    if (problem === undefined) {
      this.#logged = undefined;
      this.#logger.info(this.#fields, 'an RPC endpoint is in order again');
    } else if (this.#throttle.due('endpoint', problem.cause) !== undefined) {
      this.#logged = problem.cause;
      this.#logger.warn({ ...this.#fields, reason: problem.text }, 'an RPC endpoint has a problem');
    }
  }
}

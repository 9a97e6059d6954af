/**
 * Rule 5: elections, logs and commits follow the rules of the Raft paper. The trace checker of
 * raft-ts checks this. It shares no code with the core of raft-ts.
 */

import { TraceChecker } from '../../trace-check/checker.js';
import { TraceViolation } from '../../trace-check/violation.js';
import { type Checker, Violation, type WorldEvent } from '../world-events.js';

export class RaftTrace implements Checker {
  readonly #trace = new TraceChecker();

  observe(event: WorldEvent): void {
    if (event.kind !== 'raft') return;
    try {
      this.#trace.take(event.trace);
    } catch (error) {
      if (!(error instanceof TraceViolation)) throw error;
      throw new Violation("Raft's rules", error.message);
    }
  }
}

/** What a row of the table of checks is, and how its result becomes a finding (ADR 38). */

import type { Finding } from '../status/findings.js';
import type { Found, Severity } from './found.js';
import type { HomeFacts } from './home/facts.js';
import type { RunningFacts } from './running/facts.js';

interface Row extends Pick<Finding, 'code' | 'next' | 'kind' | 'state' | 'stops'> {
  readonly severity: Severity;
  /** The codes of its consequences. They stand further down in the table, so no two hide each other. */
  readonly hides?: readonly string[];
  /** Its name in `doctor`, for a finding without a subject or a chain. */
  readonly what?: string;
  /** `doctor` calls it an error, although it is only a warning. */
  readonly failsDoctor?: true;
}

/** It reads the disk or the network, so it may hang. What it throws is a critical finding. */
export interface HomeCheck extends Row {
  readonly needs: 'home';
  /** Who runs it besides `doctor`. */
  readonly also: readonly ('config check' | 'watch')[];
  run(facts: HomeFacts): Promise<readonly Found[]>;
}

/** It reads only memory, and runs for every status. */
export interface RunningCheck extends Row {
  readonly needs: 'running';
  run(facts: RunningFacts): readonly Found[];
}

export type Check = HomeCheck | RunningCheck;

export function findingOf(check: Check, { error: _error, ...found }: Found): Finding {
  const { code, severity, next, kind, state, stops, hides = [] } = check;
  return { code, severity, next, kind, state, stops, hides, ...found };
}

/**
 * What a row of the table of checks is, and how its result becomes a finding. The doc comment of a row's `code` is its
 * text in `docs/problems.md`.
 */

import { messageOf } from '@quorumsign/base';
import type { Finding } from '../status/status-schema.js';
import type { HomeFacts } from './home/facts.js';
import type { ChainFacts, RunningFacts } from './running/facts.js';

/** `critical`: votes are lost, the key is at risk, or a start would fail. `note`: nothing is wrong. */
type Severity = 'critical' | 'warning' | 'note';

/** What a check has found. The row supplies whatever is left out. */
export interface Found extends Pick<Finding, 'chainId' | 'subject' | 'cause' | 'detail' | 'reason' | 'state'> {
  readonly severity?: Severity;
  readonly next?: string;
  /** The row's `hides` without those that this finding is not known to cause. */
  readonly hides?: readonly string[];
  /** What a start would throw. */
  readonly error?: unknown;
}

export interface Check extends Pick<Finding, 'code' | 'next' | 'kind' | 'state' | 'stops'> {
  readonly severity: Severity;
  /** The codes of its consequences. They stand further down in the table, so no two hide each other. */
  readonly hides?: readonly string[];
  /** Its name in `doctor`, for a finding without a subject or a chain. */
  readonly what?: string;
  /** `doctor` calls it an error, although it is only a warning. */
  readonly failsDoctor?: true;
}

/** It reads the disk or the network, so it may hang. What it throws is a critical finding. */
export interface HomeCheck extends Check {
  /** Who runs it besides `doctor`. */
  readonly also: readonly ('config check' | 'watch')[];
  run(facts: HomeFacts): Promise<readonly Found[]>;
}

/** It reads only memory, and runs for every status. */
export interface RunningCheck extends Check {
  run(facts: RunningFacts): readonly Found[];
}

export function findingOf(check: Check, { error: _error, ...found }: Found): Finding {
  const { code, severity, next, kind, state, stops, hides = [] } = check;
  return { code, severity, next, kind, state, stops, hides, ...found };
}

/** Makes a check of all chains from the check of one. */
export function eachChain(
  check: (chain: ChainFacts, facts: RunningFacts) => Found | readonly Found[] | undefined,
): (facts: RunningFacts) => Found[] {
  return (facts) => {
    const all: Found[] = [];
    for (const chain of facts.chains) {
      const found = check(chain, facts);
      if (found === undefined) continue;
      for (const each of 'cause' in found ? [found] : found) all.push({ chainId: chain.chainId, ...each });
    }
    return all;
  };
}

export function failure(error: unknown, chainId?: string): Found {
  return { severity: 'critical', chainId, cause: messageOf(error), error };
}

/** For work whose only result is what it throws. */
export function attempt(work: Promise<unknown>, chainId?: string): Promise<Found[]> {
  return work.then(
    () => [],
    (error: unknown) => [failure(error, chainId)],
  );
}

export function warnings(texts: readonly (string | undefined)[]): Found[] {
  return texts.flatMap((cause) => (cause === undefined ? [] : { severity: 'warning', cause }));
}

/** `doctor` also shows what is in order. */
export function fine(cause: string): Found {
  return { severity: 'note', cause };
}

/** Runs rows of the table, each by itself, and decides which findings hide which. */

import { messageOf, systemClock } from '@quorumsign/base';
import { findingText, hiderAmong } from '../status/findings.js';
import type { Finding, WarningJson } from '../status/status-schema.js';
import { within } from '../waits.js';
import { type Check, type Found, failure, findingOf, type HomeCheck, type RunningCheck } from './check.js';
import type { HomeFacts } from './home/facts.js';
import { excuseToldMisses } from './running/blocks.js';
import type { RunningFacts } from './running/facts.js';
import { CHECK_FAILED, HOME_CHECKS, RUNNING_CHECKS } from './table.js';

/** Enough for the key shares of 256 chains on a busy machine. */
const CHECK_MS_MAX = 120_000;
const SEVERITIES = ['critical', 'warning', 'note'];

export type HomeFinding = Finding & Pick<Found, 'error'>;

/** For a command. The checks run one after the other, so that none disturbs a measurement. */
export async function checkHome(facts: HomeFacts, command: 'doctor' | 'config check'): Promise<HomeFinding[]> {
  const findings: HomeFinding[] = [];
  for (const check of HOME_CHECKS)
    if (command === 'doctor' || check.also.includes(command))
      findings.push(...(await inTime(check, runHomeCheck(check, facts))));
  return findings;
}

/** Never rejects. */
export async function runHomeCheck(check: HomeCheck, facts: HomeFacts): Promise<HomeFinding[]> {
  const all = await Promise.resolve(facts)
    .then(check.run)
    .catch((error: unknown) => [failure(error)]);
  return all.map((found) => ({ ...findingOf(check, found), error: found.error }));
}

/** @returns the result, or a finding that there is none after {@link CHECK_MS_MAX} */
async function inTime(check: Check, result: Promise<HomeFinding[]>): Promise<HomeFinding[]> {
  // A start would hang in the same place, so the finding is as bad as the check.
  return (await within(systemClock, CHECK_MS_MAX, result)) ?? [{ ...unanswered(check), severity: check.severity }];
}

/**
 * @param ofHome - what the checks of the home have found last
 * @returns all findings, the worst first, with the hidden ones marked
 */
export function checkRunning(
  facts: RunningFacts,
  ofHome: readonly Finding[] = [],
  checks: readonly RunningCheck[] = RUNNING_CHECKS,
): Finding[] {
  const found = checks.flatMap((check) => {
    try {
      return check.run(facts).map((each) => findingOf(check, each));
    } catch (error) {
      return failed(check, messageOf(error));
    }
  });
  const hiderOf = hiderAmong(found);
  const findings = [...found, ...ofHome].map((finding) => ({ hiddenBy: hiderOf(finding)?.code, ...finding }));
  excuseToldMisses(findings, facts);
  return findings.sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
}

/** The `warnings` of a status. Scripts know nothing of hiding, so they get all. */
export function warningsOf(findings: readonly Finding[]): WarningJson[] {
  return findings.flatMap((finding) => {
    const { kind, code, chainId } = finding;
    return kind === undefined ? [] : { kind, text: findingText(finding), code, chainId };
  });
}

/** Equal for one problem at two times, although the numbers in its words have changed. */
export function identityOf({ code, chainId, subject, reason }: Finding): string {
  return JSON.stringify([code, chainId, subject, reason]);
}

export function unanswered(check: Check): Finding {
  return failed(check, 'it does not end');
}

function failed({ code }: Check, why: string): Finding {
  return findingOf(CHECK_FAILED, { subject: code, cause: `the result of the check ${code} is not known: ${why}` });
}

// Gives a status that is made up the findings of the real table of checks.

import { checkRunning, runningFacts, warningsOf } from '@quorumsign/daemon';

/** @typedef {import('@quorumsign/daemon/status').StatusJson} StatusJson */
/** @typedef {Parameters<typeof runningFacts>[0]} Given */

/** The answers of connected peers that see the same. @param {StatusJson} status */
export function agreeing(status) {
  return status.peers.map(({ name, connected }) => ({
    name,
    status: connected ? { ...status, cosigner: name, role: 'follower' } : undefined,
  }));
}

/** @returns {(status: StatusJson, more?: Partial<Given>) => StatusJson} it remembers, as a cosigner does */
export function createJudge() {
  /** @type {Partial<Given>} */
  let kept = {};
  return (status, more = {}) => {
    const facts = runningFacts({ own: status, others: agreeing(status), nowMs: 0, ...kept, ...more });
    kept = { memory: facts.memory };
    const findings = checkRunning(facts);
    return { ...status, findings, warnings: warningsOf(findings) };
  };
}

/** The findings of a state that has lasted a minute. @param {StatusJson} status @param {Partial<Given>} [more] */
export function judged(status, more = {}) {
  const judge = createJudge();
  judge(status, { ...more, nowMs: (more.nowMs ?? 0) - 60_000 });
  return judge(status, more);
}

/** @type {NonNullable<StatusJson['chains'][number]['validator']>} */
export const ACTIVE = {
  height: '100',
  valcons: 'cosmosvalcons1rkezzmp0u30edargvmwafr3gm3ue3r64example',
  moniker: 'My Validator',
  state: 'active',
  jailedUntil: null,
  slashing: { window: 10_000, missed: 0, left: 9500, untilJailMs: null },
  upgrade: null,
};

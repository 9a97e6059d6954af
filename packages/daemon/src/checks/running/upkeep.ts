/** Checks for what costs no vote yet, but will hurt later. */

import { eachChain, type RunningCheck } from '../check.js';

/** The checks of certificates and of a chain's pace depend on the clock. */
const CLOCK_MS_MAX = 5000;
/** The pool is empty for a moment after each election. */
const EMPTY_POOL_MS_MAX = 10_000;
/** Above this, votes begin to wait for each other, and little is left for a member that fails. */
const BUSY_MAX = 0.7;

export const UPKEEP_CHECKS: readonly RunningCheck[] = [
  {
    /** The signing thread had work for over 70 % of the last minute. When it is full, votes are missed. */
    code: 'busy',
    severity: 'warning',
    kind: 'busy',
    what: 'CPU',
    next: 'Check whether other programs or a CPU quota keep it waiting. If not, give the chains that matter priority: high. Then use a faster CPU, or move chains to another cluster',
    run: ({ own: { busy = 0, cosigner } }) =>
      busy > BUSY_MAX ? [{ cause: `the signing thread of ${cosigner} is ${Math.round(100 * busy)} % busy` }] : [],
  },
  {
    /** The switch to a new consensus key needs you. */
    code: 'next-key',
    severity: 'warning',
    kind: 'key',
    what: 'keys',
    next: 'Do what the finding says, and see docs/keys.md#a-new-consensus-key',
    run: ({ inside }) => (inside.keyProblems ?? []).map(({ text, chainId }) => ({ chainId, cause: text })),
  },
  {
    /** A cosigner could not destroy the key shares of an epoch that has ended. */
    code: 'old-shares',
    severity: 'warning',
    kind: 'key',
    what: 'keys',
    next: 'Fix the cause, and restart it. Then replace its backups, which have them too',
    run: ({ own, inside: { oldSharesProblem } }) =>
      oldSharesProblem === undefined
        ? []
        : [{ cause: `${own.cosigner} could not destroy its old key shares: ${oldSharesProblem}` }],
  },
  {
    /** Two cosigners' clocks differ by more than 5 s. */
    code: 'clock',
    severity: 'warning',
    kind: 'clock',
    what: 'clocks',
    next: 'See whether NTP runs on each',
    run: ({ own, others }) => {
      const words = others.flatMap(({ name, clockMs = 0 }) => {
        if (Math.abs(clockMs) <= CLOCK_MS_MAX) return [];
        return `${Math.round(Math.abs(clockMs) / 1000)} s ${clockMs > 0 ? 'behind' : 'ahead of'} the clock of ${name}`;
      });
      return words.length === 0 ? [] : [{ cause: `the clock of ${own.cosigner} is ${words.join(', and ')}` }];
    },
  },
  {
    /** No nonces are prepared, so each vote takes one more round trip. */
    code: 'nonces',
    severity: 'warning',
    kind: 'nonces',
    next: 'See whether the other cosigners are connected, and have this chain in quorumsign.yaml too',
    run: eachChain(({ chainId, nonces, address }, { own, memory }) => {
      if (!own.ready || address === null || nonces > 0) return undefined;
      if (memory.note(`no nonces ${chainId}`) < EMPTY_POOL_MS_MAX) return undefined;
      return { cause: `no nonces are prepared for ${chainId}, so votes take longer` };
    }),
  },
  {
    /** A required backup is missing or cannot be written, and a scheduled refresh waits for it. */
    code: 'backup',
    severity: 'warning',
    kind: 'backup',
    what: 'backup',
    next: 'Run quorumsign backup, or check that backup.directory is mounted and has room',
    run: ({ inside }) => (inside.backupProblems ?? []).map(({ text }) => ({ cause: text })),
  },
  {
    /** Redis gets no history. */
    code: 'redis',
    severity: 'warning',
    kind: 'redis',
    what: 'Redis',
    next: 'Check the server and audit.redis. Signing goes on',
    run: ({ inside: { redisProblem } }) =>
      redisProblem === undefined ? [] : [{ cause: `Redis gets no history: ${redisProblem}` }],
  },
  {
    /** A receiver's file is bad, or the receiver refuses or keeps failing. */
    code: 'notify',
    severity: 'warning',
    kind: 'notify',
    what: 'notify',
    next: 'Fix that, and run quorumsign notify test. Signing goes on',
    run: ({ inside }) =>
      (inside.notifyProblems ?? []).map(({ cosigner, service, problem }) => ({
        subject: `notify.${service}`,
        cause: `${cosigner} has trouble with notify.${service}`,
        detail: problem,
      })),
  },
];

/** Checks whether an alarm would reach the operator. */

import { readReceivers } from '@quorumsign/home';
import type { Check } from './check.js';

export const NOTIFY_CHECKS: readonly Check[] = [
  {
    code: 'notify',
    severity: 'warning',
    needs: 'running',
    kind: 'notify',
    what: 'notify',
    next: 'Fix that, and run quorumsign notify test. Signing goes on',
    run: ({ inside }) =>
      (inside.notifyProblems ?? []).map(({ cosigner, service, problem }) => ({
        subject: `notify.${service}`,
        cause: `${cosigner} cannot use notify.${service}`,
        detail: problem,
      })),
  },
  {
    code: 'notify-files',
    severity: 'warning',
    needs: 'home',
    also: ['config check'],
    what: 'notify',
    next: 'See docs/operation/alerts.md',
    run: async ({ home, config }) =>
      (await readReceivers(home, config.notify)).flatMap((each) =>
        'problem' in each ? { cause: `notify.${each.service}: ${each.problem}` } : [],
      ),
  },
];

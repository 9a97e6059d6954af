/** The result of one check. */

import type { Finding } from '../status/findings.js';

/** `critical`: votes are lost, the key is at risk, or a start would fail. `note`: nothing is wrong. */
export type Severity = 'critical' | 'warning' | 'note';

/** What a check has found. The row supplies whatever is left out. */
export interface Found extends Pick<Finding, 'chainId' | 'subject' | 'cause' | 'detail' | 'reason' | 'state'> {
  readonly severity?: Severity;
  readonly next?: string;
  /** The row's `hides` without those that this finding is not known to cause. */
  readonly hides?: readonly string[];
  /** What a start would throw. */
  readonly error?: unknown;
}

// Bugs in what a leader may propose.

import { ASKS_EVERYONE, bug, FRAMES, LATE, LOG_IS_NOT_ASKED, REPORTS, REQUESTS, VOTES } from './bug.mjs';

export const PROPOSING_BUGS = [
  // There is a second protection: a session opens only if t members are known to be willing.
  // ASKS_EVERYONE removes it.
  bug(
    'a leader proposes before it holds the marks of t',
    [
      {
        file: REQUESTS,
        from: 'return this.#deps.reports.willing(message).length >= this.#deps.options.threshold;',
        to: 'return true;',
      },
      ASKS_EVERYONE,
      LOG_IS_NOT_ASKED,
    ],
    { faults: ['isolate', 'kill', 'cut'] },
  ),
  bug(
    't is counted one short',
    [
      {
        file: REQUESTS,
        from: 'return this.#deps.reports.willing(message).length >= this.#deps.options.threshold;',
        to: 'return this.#deps.reports.willing(message).length >= this.#deps.options.threshold - 1;',
      },
      ASKS_EVERYONE,
      LOG_IS_NOT_ASKED,
    ],
    { faults: ['isolate', 'kill', 'cut'] },
  ),
  bug(
    'a leader goes by marks of an older term',
    [
      { file: REPORTS, from: 'if (report.term !== this.#term) return false;', to: '' },
      { file: REPORTS, from: 'this.#byMember.clear();', to: '' },
      LOG_IS_NOT_ASKED,
    ],
    // Two of three elect a leader, and all three must sign. So one old report is enough for harm.
    { size: [3, 3], faulty: [], contrary: 1, changes: 0, faults: ['isolate', 'transfer'], faultsMax: 16 },
  ),
  bug(
    'a leader proposes two messages at one place in a term',
    [
      { file: VOTES, from: 'this.#proposed.set(message.chainId, ofChain.set(hrsKey(message), message));', to: '' },
      LOG_IS_NOT_ASKED,
    ],
    { size: [5, 3], contrary: 1, network: LATE, faults: ['cut', 'isolate'], faultsMax: 8 },
  ),
  bug('an append is refused because of a mark', [
    {
      file: FRAMES,
      from: 'if (message !== undefined) log.step(message);',
      to: "if (message !== undefined && !(message.type === 'append' && message.entries.length > 0 && signer.marks.all().length > 0 && message.previousIndex % 3n === 0n)) log.step(message);",
    },
  ]),
];

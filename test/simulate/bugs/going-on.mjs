// Bugs that keep the cluster from going on.

import { bug, COORDINATOR, RAFT, REPLICATED_LOG, REQUESTS, SESSIONS } from './bug.mjs';

/**
 * Members that refused are no longer asked again. Normally they are, when nobody else is left and
 * with the next tick.
 */
const REFUSALS_ARE_FINAL = [
  {
    file: SESSIONS,
    from: 'task.excluded.clear();\n        this.#blameForNonces',
    to: 'this.#blameForNonces',
  },
  {
    file: SESSIONS,
    from: '      // Nobody is left to ask. So ask again: the reason for a refusal may be gone by now.\n      task.excluded.clear();',
    to: '',
  },
];

const LYING_LEADER = { size: [4, 3], lies: ['forged-leadership'], faults: [] };

const DOUBT = 'packages/core/src/signing/replication/doubt.ts';

export const GOING_ON_BUGS = [
  bug('a waiting vote sends no probe', [{ file: DOUBT, from: '&& isWaiting()) this', to: '&& !isWaiting) this' }], {
    sick: 1,
  }),
  bug('a probe gets no patience', [{ file: DOUBT, from: '>= this.#patienceMs(leader, silence)', to: '>= 0' }], {
    sick: 1,
  }),
  bug(
    'what a lying leader had committed is never given up',
    [
      {
        file: REPLICATED_LOG,
        from: "if (error instanceof RaftError && error.detail.code === 'COMMITTED_CONTRADICTED') this.#raft.startOver();",
        to: '',
      },
    ],
    LYING_LEADER,
  ),
  bug(
    'a snapshot that cannot be read is taken into the log',
    [
      {
        file: REPLICATED_LOG,
        from: "if (type === 'snapshot') decodeSnapshotData(message.snapshot.data);",
        to: '',
      },
    ],
    // A cosigner that has taken in such a snapshot cannot start again.
    { ...LYING_LEADER, faults: ['kill', 'power-loss'], changes: 0 },
  ),
  bug(
    'the acceptance window never rises for a member that is ahead',
    [{ file: `${RAFT}/acceptance-window.ts`, from: '(this.#hasWaiters ? this.#value : from)', to: 'from' }],
    // A member that restarts counts from its own log. So the liar can push it to the limit twice.
    { ...LYING_LEADER, faults: ['kill'], faultsMax: 3, durationMs: 3000, changes: 0 },
  ),
  bug('a held request is not asked again of the next leader', [
    {
      file: REQUESTS,
      from: 'if (before?.connection.connectionId === to.connectionId && before.term === this.#deps.term()) return;',
      to: 'if (before !== undefined) return;',
    },
  ]),
  bug('a member that refused is never asked again', REFUSALS_ARE_FINAL, {
    size: [5, 4],
    lies: ['wrong-shares'],
    // Not the cosigners that lead most of the time.
    faulty: ['c4', 'c5'],
    faults: [],
    changes: 0,
  }),
  bug(
    'a request for a share leaves with the next tick',
    [
      {
        file: COORDINATOR,
        from: 'outbox.urgentFrame(name).shareRequests',
        to: 'outbox.frame(name).shareRequests',
      },
    ],
    { size: [3, 2], faults: [], network: { latencyMs: 1, jitterMs: 2, datagrams: false } },
  ),
];

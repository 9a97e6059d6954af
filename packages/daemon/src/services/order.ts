/**
 * The order in which the services of a cosigner's process start and stop.
 *
 * The store, the history, Raft's trace and the resolver are only in the stop order. They are opened
 * first, because the services are built from them (`open-parts.ts`).
 */

export const ORDER = {
  start: [
    // An address that is in use must end the start before anything is signed.
    'http',
    'admin',
    // A cosigner looks at the chains before it serves a node.
    'chain-watch',
    'cosigner',
    'recall',
    // These read the cosigner's status, or ask its peers.
    'rotation',
    'validators',
    'health',
    'backups',
    'notify',
    'silence',
    // Scripts wait for the log lines "started" and "ready".
    'start-log',
    // A reload reconfigures the services above. A SIGHUP that came earlier takes effect here.
    'reload-on-hangup',
    'reload-mounted',
  ],
  stop: [
    // No timer or signal may begin new work on a cosigner that stops.
    [
      'reload-mounted',
      'reload-on-hangup',
      'start-log',
      'silence',
      'notify',
      'backups',
      'health',
      'validators',
      'recall',
    ],
    // These are one step, so that a slow RPC thread cannot delay the hand-over of the leadership.
    ['chain-watch', 'rotation', 'cosigner'],
    // The cosigner needs these until it has stopped. The servers report on it for as long.
    ['store', 'raft-trace', 'resolver', 'history', 'http', 'admin'],
  ],
} as const;

export type ServiceName = (typeof ORDER.stop)[number][number];

/**
 * A cosigner that has stopped for safety must not act again, not even to stop in order. What it uses
 * stays open, and the store stays locked. The caller ends the process, which closes all of it.
 */
export const LEFT_AFTER_FATAL: readonly ServiceName[] = ['cosigner', 'store', 'raft-trace', 'resolver'];

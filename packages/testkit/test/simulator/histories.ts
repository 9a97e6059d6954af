/**
 * Makes histories of a cluster, as the events that the checkers observe, and lets the checkers
 * judge them.
 */

import type { CoreRecord } from '@quorumsign/core';
import { createCheckers } from '../../src/simulator/checkers/index.js';
import { drawPlan } from '../../src/simulator/draw-plan.js';
import type { Plan } from '../../src/simulator/plan.js';
import { signBytesOf } from '../../src/simulator/votes.js';
import type { Checker, WorldEvent } from '../../src/simulator/world-events.js';
import { markRecordOf, positionOf } from './records.js';

export const plan: Plan = {
  ...drawPlan(1),
  members: ['c1', 'c2', 'c3'],
  threshold: 2,
  raft: 'sound',
  faulty: [],
  liars: [],
  faults: [],
  isFirstStart: false,
  change: undefined,
};
export const CHANGED: Partial<Plan> = {
  change: {
    atMs: 1,
    members: plan.members,
    threshold: 2,
    dealers: ['c1', 'c2'],
    withdrawAfterMs: undefined,
    dealersAfter: undefined,
    following: undefined,
  },
};
export const vote = (height: bigint, block: number, step: 'prevote' | 'precommit' = 'prevote') =>
  signBytesOf({ chainId: 'chain-1', height, round: 0, step, block, timeMs: 1000 });
export const A = vote(5n, 1);
export const B = vote(5n, 2);
export const LATER_A = signBytesOf({
  chainId: 'chain-1',
  height: 5n,
  round: 0,
  step: 'prevote',
  block: 1,
  timeMs: 2000,
});

/**
 * A history ends this long after its last event. So a cosigner with a new store has had time to
 * join.
 */
const END_MS = 10_000;

/** @throws Violation of the first rule that a history breaks */
export function judge(events: readonly WorldEvent[], of: Partial<Plan> = {}, verifies = true): void {
  const checkers: Checker[] = createCheckers({ ...plan, ...of }, () => verifies);
  for (const event of events) for (const checker of checkers) checker.observe(event, 0);
  for (const checker of checkers) checker.finish?.(END_MS);
}

export const marks = (cosigner: string, message: Uint8Array): WorldEvent => ({
  kind: 'synced',
  cosigner,
  records: [markRecordOf(message)],
});
export const shares = (cosigner: string, message: Uint8Array, to = 'c1'): WorldEvent[] => [
  marks(cosigner, message),
  { kind: 'share-left', cosigner, to, message, nonce: 'n', epoch: 1 },
];
export const answered = (message: Uint8Array, outcome: 'signed' | 'denied', node = 'node-1'): WorldEvent => ({
  kind: 'answered',
  node,
  cosigner: 'c1',
  message,
  extension: undefined,
  outcome:
    outcome === 'signed'
      ? {
          kind: 'signed',
          signature: new Uint8Array(64),
          timestamp: { seconds: 1n, nanos: 1 },
          extensionSignature: undefined,
        }
      : { kind: 'denied', message: 'no' },
});
/** Two changes: the second one begins the second epoch. */
export const FIRST = 1;
export const OTHER = 2;
export const synced = (cosigner: string, ...records: CoreRecord[]): WorldEvent => ({
  kind: 'synced',
  cosigner,
  records,
});
export const leads = (cosigner: string, leader: string): WorldEvent => ({
  kind: 'core',
  cosigner,
  core: { kind: 'role', role: cosigner === leader ? 'leader' : 'follower', term: 3n, leader },
});
export const starts = (cosigner: string): WorldEvent => ({
  kind: 'recovered',
  cosigner,
  records: [],
  position: positionOf(0n),
});

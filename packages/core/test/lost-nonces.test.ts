/** After a long pause, the members have discarded their nonces. The leader still counts on them. */

import { describe, expect, it } from 'vitest';
import { Refusal } from '../src/gen/cosigner/cosigner.js';
import { CoreCluster } from './core-cluster.js';

/** Longer than a nonce pair is kept. */
const PAUSE_MS = 620_000;

/**
 * @returns how long the first vote after the pause takes, and which members are reported to have
 *   refused it
 */
async function voteAfterPause(change: (reply: { refused: string; refusal: Refusal }) => void) {
  const cluster = await CoreCluster.create({ seed: 4 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  const leader = cluster.leader() ?? '';
  expect(cluster.ask(leader, cluster.vote({ height: 1n })).kind).toBe('signed');
  cluster.run(PAUSE_MS);
  let refusals = 0;
  cluster.tamper = (_from, _to, frame) => {
    for (const reply of frame.shareReplies.filter(({ refused }) => refused !== '')) {
      refusals++;
      change(reply);
    }
  };
  const sinceMs = cluster.nowMs;
  expect(cluster.ask(leader, cluster.vote({ height: 2n })).kind).toBe('signed');
  const refusers = cluster.member(leader).events.flatMap((event) => (event.kind === 'share-refused' ? event.peer : []));
  return { tookMs: cluster.nowMs - sinceMs, refusals, refusers };
}

describe('a member that no longer has its nonces', () => {
  it('says so by a code, whatever its words, and is asked again at once', async () => {
    const { tookMs, refusals, refusers } = await voteAfterPause((reply) => {
      expect(reply.refusal).toBe(Refusal.UNKNOWN_NONCES);
      reply.refused = 'other words';
    });
    expect(refusals).toBeGreaterThan(0);
    expect(refusers).toEqual([]);
    expect(tookMs).toBeLessThan(50);
  });
});

/**
 * States that the protocol rules out stop the member, also in production. Mistakes of the caller
 * have other error codes.
 */
import { describe, expect, it } from 'vitest';
import { RaftError } from '../src/index.js';
import { Journal } from '../src/journal.js';
import { RaftLog } from '../src/log.js';
import { entries, Solo, text } from './solo.js';

function errorOf(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    return error instanceof RaftError ? error.message : `${error}`;
  }
  return 'none';
}

describe('two leaders in a term', () => {
  it.each(['append', 'heartbeat', 'snapshot'] as const)('make a follower throw if the second sends a %s', (type) => {
    const solo = new Solo();
    solo.receive('append', 'b', 1n, {});
    const snapshot = { index: 5n, term: 1n, data: text('') };
    expect(errorOf(() => solo.receive(type, 'c', 1n, type === 'snapshot' ? { snapshot } : {}))).toMatch(
      /^TWO_LEADERS: c leads in term 1, which b leads/,
    );
    // It follows neither of them. The election of the next term decides.
    expect(solo.raft.status()).toMatchObject({ role: 'follower', term: 2n, leader: undefined });
  });

  it('are noticed even if the follower has forgotten the first one', () => {
    const solo = new Solo();
    solo.receive('append', 'b', 1n, {});
    solo.raft.leaderLost('b');
    expect(errorOf(() => solo.receive('heartbeat', 'c', 1n))).toMatch(/^TWO_LEADERS/);
  });

  it('are not reported if their terms are different', () => {
    const solo = new Solo();
    solo.receive('append', 'b', 1n, {});
    solo.receive('append', 'c', 2n, {});
    expect(solo.raft.leader).toBe('c');
  });
});

describe('inside the core', () => {
  const log = () => new RaftLog(undefined, entries(1n, 1n, 1n, 2n));
  const journal = () => new Journal(new RaftLog(undefined, []), { term: 1n, vote: undefined, commit: 0n });

  it.each([
    ['a hole in the log', () => log().append(entries(5n, 2n)), 'entry 5 follows 3'],
    ['a term that falls along the log', () => log().append(entries(4n, 1n)), 'term 1 at 4 is not below 2'],
    ['a cut outside the log', () => log().truncate(4n), 'truncation at 4 is inside the log'],
    ['a compaction outside the log', () => log().compact(4n, text('')), 'compaction at 4'],
    ['a slice outside the log', () => log().slice(2n, 4n), 'slice 2..4'],
    [
      'a compaction of what is not on disk',
      () => {
        const undurable = journal();
        undurable.append(entries(1n, 1n));
        undurable.compact(1n, text(''));
      },
      'compaction at 1 is not above the durable 0',
    ],
  ])('%s is impossible', (_, run, message) => {
    expect(errorOf(run)).toMatch(/^INVARIANT_BROKEN: /);
    expect(errorOf(run)).toContain(message);
  });
});

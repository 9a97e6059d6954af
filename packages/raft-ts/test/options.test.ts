/** What the caller's options change. */
import { describe, expect, it } from 'vitest';
import { formatTraceEvent, type TraceEvent } from '../src/index.js';
import { entries, Solo, text } from './solo.js';

describe('committedBytesMax', () => {
  const committedIn = (committedBytesMax: number) => {
    const solo = new Solo({ term: 1n, log: [1n, 1n, 1n, 1n, 1n], options: { committedBytesMax } });
    solo.receive('heartbeat', 'b', 1n, { commit: 5n });
    const batches: number[] = [];
    for (let turn = 0; turn < 10 && solo.raft.hasReady(); turn += 1) batches.push(solo.take().committed.length);
    expect(solo.raft.status().applied).toBe(5n);
    return batches;
  };

  it.each([
    [2, [2, 2, 1]],
    [1, [1, 1, 1, 1, 1]],
    [5, [5]],
    [1000, [5]],
  ])('with %i bytes, hands out one-byte entries in batches of %j', (bytes, batches) => {
    expect(committedIn(bytes)).toEqual(batches);
  });

  it('a single entry is always handed out, however large it is', () => {
    const solo = new Solo({ term: 1n, options: { committedBytesMax: 1 } });
    const large = [{ index: 1n, term: 1n, data: text('large') }];
    solo.receive('append', 'b', 1n, { entries: large, commit: 1n });
    solo.raft.persisted(solo.take().ticket);
    expect(solo.take().committed).toEqual(large);
  });
});

describe('trace', () => {
  const run = (trace?: (event: TraceEvent) => void) => {
    const solo = new Solo(trace === undefined ? {} : { options: { trace } });
    solo.lead();
    solo.raft.propose(text('secret'));
    solo.acknowledge('b', 2n);
    solo.settle();
    solo.acknowledge('b', 2n);
    solo.settle();
    return solo;
  };

  it('has every change of state, in order, each with its member', () => {
    const events: TraceEvent[] = [];
    run((event) => events.push(event));
    expect(events.every(({ member }) => member === 'a')).toBe(true);
    const kinds = events.map((event) => (event.type === 'become' ? event.role : event.type));
    expect(kinds.filter((kind) => kind !== 'send' && kind !== 'receive')).toEqual([
      'restart',
      'pre-candidate',
      'candidate',
      'persisted',
      'leader',
      'append',
      'persisted',
      'append',
      // `b` has both entries on disk, the leader only the first.
      'commit',
      'persisted',
      'commit',
    ]);
  });

  it('consists of JSON lines with terms and indexes as decimal strings, and without data', () => {
    const lines: string[] = [];
    run((event) => lines.push(formatTraceEvent(event)));
    expect(lines.find((line) => line.includes('"commit"'))).toContain('"commit":"0"');
    expect(lines.at(-1)).not.toContain('\n');
    for (const line of lines) {
      expect(() => JSON.parse(line)).not.toThrow();
      expect(line).not.toMatch(/secret|"data"/);
    }
  });

  it('does not change what the member does', () => {
    expect(run(() => {}).raft.status()).toEqual(run().raft.status());
  });

  it('shows the entries of a received append, so that a follower can be checked alone', () => {
    const events: TraceEvent[] = [];
    const solo = new Solo({ options: { trace: (event) => events.push(event) } });
    solo.receive('append', 'b', 1n, { entries: entries(1n, 1n) });
    const received = events.find(({ type }) => type === 'receive');
    expect(received).toMatchObject({ message: { entries: [{ index: 1n, term: 1n }] } });
  });
});

import { describe, expect, it } from 'vitest';
import { QuickWhenHealed } from '../../src/simulator/checkers/quick-when-healed.js';
import { PROBE_NEW, PROBE_RUSH } from '../../src/simulator/prober.js';
import type { WorldEvent } from '../../src/simulator/world-events.js';
import { A, answered, B, judge, LATER_A, leads, marks, shares, starts, vote } from './histories.js';
import { entryRecordOf } from './records.js';

describe('a history is accepted', () => {
  it('in which two cosigners sign one message and a node that asks for another is refused', () => {
    judge([...shares('c1', A), ...shares('c2', A), answered(A, 'signed'), answered(B, 'denied')]);
  });

  it('in which shares go to the leader, its own too', () => {
    judge([leads('c1', 'c1'), leads('c2', 'c1'), ...shares('c1', A), ...shares('c2', A)]);
  });

  it('in which a nonce pair is used over the connection that it was drawn for', () => {
    judge([
      { kind: 'connected', cosigner: 'c2', peer: 'c1' },
      { kind: 'nonce-drawn', cosigner: 'c2', nonce: 'n' },
      ...shares('c2', A),
    ]);
  });

  it('in which a faulty cosigner is fenced', () => {
    judge([{ kind: 'ended', cosigner: 'c1', code: 'FENCED', reason: 'older', impossible: false }], { faulty: ['c1'] });
  });

  it('in which a share is reported after its mark has moved on', () => {
    judge([
      ...shares('c1', A),
      marks('c1', vote(6n, 1)),
      { kind: 'share-left', cosigner: 'c1', to: 'c2', message: A, nonce: 'n', epoch: 1 },
    ]);
  });

  it('in which a leader answers after the entry is on its disk', () => {
    judge([
      { kind: 'synced', cosigner: 'c1', records: [entryRecordOf(A)] },
      {
        kind: 'core',
        cosigner: 'c1',
        core: { kind: 'signed', chainId: 'chain-1', hrs: 'height 5 round 0 prevote', latencyMs: 1, step: 'prevote' },
      },
    ]);
  });

  it('in which a later term proposes another message at the same place', () => {
    judge([{ kind: 'synced', cosigner: 'c1', records: [entryRecordOf(A), entryRecordOf(LATER_A, 2n)] }]);
  });

  it('in which a new height hangs because fewer than t are up', () => {
    judge([starts('c1'), { kind: 'asked', node: PROBE_NEW, cosigner: 'c1', message: A, extension: undefined }]);
  });

  it('in which a vote is refused that no t can sign any more, whatever its timestamp', () => {
    judge([
      ...shares('c2', A),
      ...shares('c3', A),
      marks('c2', vote(6n, 1)),
      marks('c1', LATER_A),
      answered(LATER_A, 'denied'),
    ]);
  });

  it('in which two of five disks are lost before the last member has its new share', () => {
    const members = ['c1', 'c2', 'c3', 'c4', 'c5'];
    const faults = ['c2', 'c5'].map((name) => ({ kind: 'disk-lost', name, atMs: 1 }) as const);
    judge(
      [
        { kind: 'change-made', epoch: 2, name: 'a', members, threshold: 3 },
        { kind: 'probed', epoch: 2, cosigners: ['c1', 'c3'], isOver: false },
      ],
      { members, threshold: 3, faults },
    );
  });

  it('in which two messages have marks on two disks and no signature', () => {
    judge([...shares('c1', A), ...shares('c2', B), answered(vote(5n, 3), 'denied')]);
  });
});

describe('an answer in a rush', () => {
  const asked = (message: Uint8Array, node = PROBE_RUSH): WorldEvent => ({
    kind: 'asked',
    node,
    cosigner: 'c1',
    message,
    extension: undefined,
  });
  function judgeTimes(...history: readonly (readonly [atMs: number, event: WorldEvent])[]): void {
    const checker = new QuickWhenHealed();
    for (const [atMs, event] of history) checker.observe(event, atMs);
    checker.finish(1000);
  }

  it('is late after 25 ms, counted from the first asking', () => {
    judgeTimes([0, asked(A)], [20, asked(A)], [25, answered(A, 'signed', PROBE_RUSH)]);
    expect(() => judgeTimes([0, asked(A)], [20, asked(A)], [26, answered(A, 'signed', PROBE_RUSH)])).toThrow(
      'height 5 asked of c1, answered after 26 ms',
    );
  });

  it('that never comes is late', () => {
    expect(() => judgeTimes([0, asked(A)])).toThrow('no vote waits where all is well');
  });

  it('is timed apart from those of other nodes', () => {
    judgeTimes([0, asked(A, PROBE_NEW)], [900, asked(A)], [901, answered(A, 'signed', PROBE_RUSH)]);
  });
});

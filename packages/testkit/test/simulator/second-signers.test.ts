import { describe, expect, it } from 'vitest';
import { SecondSigners } from '../../src/simulator/checkers/second-signers.js';
import { plan } from './histories.js';

const UNREADABLE = 'STORE_CONTENT';

/** c1 ends, and no cosigner pauses. */
function unnoticed(raft, code) {
  const checker = new SecondSigners({ ...plan, raft, turns: undefined, sight: { endpoints: ['honest'] } });
  checker.observe({ kind: 'ended', cosigner: 'c1', reason: '', code, impossible: false });
  return () => checker.observe({ kind: 'second-signer-stopped' });
}

describe('a second signer must pause every cosigner', () => {
  it('but not one whose log a broken Raft has made unreadable', () => {
    expect(unnoticed('broken', UNREADABLE)).toThrow('not c2, c3,');
  });

  it.each([
    ['broken', 'STORE_FULL'],
    ['sound', UNREADABLE],
  ])('also one that has ended under a %s Raft with "%s"', (raft, code) => {
    expect(unnoticed(raft, code)).toThrow('not c1, c2, c3,');
  });
});

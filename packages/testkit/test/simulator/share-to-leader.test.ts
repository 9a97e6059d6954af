import { expect, it } from 'vitest';
import { ShareToLeader } from '../../src/simulator/checkers/share-to-leader.js';
import { A } from './histories.js';

/** c2 changes its leader, and a share leaves before that is reported. */
function leaves(to, { before, now }) {
  const checker = new ShareToLeader({ faulty: [] });
  checker.observe({ kind: 'role-taken', cosigner: 'c2', leader: before });
  checker.observe({ kind: 'core', cosigner: 'c2', core: { kind: 'role', role: 'follower', term: 1n, leader: before } });
  checker.observe({ kind: 'role-taken', cosigner: 'c2', leader: now });
  return () => checker.observe({ kind: 'share-left', cosigner: 'c2', to, message: A, nonce: 'n', epoch: 1 });
}

it("judges a share in its maker's own signature by the role of that moment", () => {
  expect(leaves('c2', { before: undefined, now: 'c1' })).not.toThrow();
  expect(leaves('c2', { before: 'c1', now: undefined })).toThrow(/follows nobody/);
});

it('judges a share in a frame by the role that was reported before the frame', () => {
  expect(leaves('c1', { before: 'c1', now: undefined })).not.toThrow();
  expect(leaves('c1', { before: undefined, now: 'c1' })).toThrow(/follows nobody/);
});

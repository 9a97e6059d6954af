import { expect, it } from 'vitest';
import { leftToOperator } from '../../src/cluster-file/recover/plan/afterwards.js';

it.each([
  ['systemd', {}, 'run quorumsign cluster apply'],
  ['the operator', { home: '/homes/beta' }, 'renew it: docs/separate-administrators.md#members'],
])('a home that is not recovered gets a step that works where %s runs it', (_who, entry, step) => {
  const situation = {
    wanted: { cosigners: [{ name: 'beta', ...entry }] },
    observed: { seen: [{ name: 'beta', hasStore: true }] },
    flags: { lost: [], destroyed: [], restored: [] },
  };
  expect(leftToOperator(situation as never, { takers: [], leftOut: [] })).toEqual([expect.stringContaining(step)]);
});

import { expect, it } from 'vitest';
import type { EpochChange } from '../../src/gen/cosigner/cosigner.js';
import { EpochCluster } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];

it('an operator who authorises a change when its epoch has begun learns that there is nothing left to do', () => {
  const cluster = new EpochCluster(ABC, 2);
  const change = cluster.change(ABC, 2, ['a', 'b']);
  const other = cluster.change(ABC, 2, ['a', 'b']);
  cluster.authorise(change, ABC);
  cluster.until(() => ABC.every((name) => cluster.core(name).status().epoch.number === 2));
  cluster.run(1000);
  const authoriseLate = (late: EpochChange) => {
    let isDone = false;
    const problem = cluster.input('c', (core) =>
      core.changeEpoch(late, () => {
        isDone = true;
      }),
    );
    return { problem, isDone };
  };
  expect(authoriseLate(change)).toEqual({ problem: undefined, isDone: true });
  expect(authoriseLate(other)).toMatchObject({ problem: expect.stringContaining('this cosigner is in epoch 2') });
});

import { expect, it } from 'vitest';
import { EpochCluster } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];
const areIn = (cluster: EpochCluster, epoch: number, names: readonly string[]) =>
  names.every((name) => cluster.core(name).status().epoch.number === epoch);

for (const another of [false, true])
  it(
    another
      ? 'another change, authorised while one cosigner restarts, does not shut it out of the first'
      : 'a cosigner that restarts begins the epoch that the others are in',
    () => {
      const cluster = new EpochCluster(ABC, 2);
      expect(cluster.vote('a', 1n)).toBe('signed');
      cluster.run(500);
      cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
      cluster.until(() => ['a', 'b'].every((name) => cluster.core(name).status().isClosed));
      cluster.kill('c'); // restarts soon
      cluster.until(() => areIn(cluster, 2, ['a', 'b']));
      cluster.run(200);
      if (another) cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ['a', 'b']);
      cluster.start('c');
      cluster.run(3000);
      // The operators see that c cannot follow, and withdraw from the second change.
      for (const name of ['a', 'b']) cluster.input(name, (core) => core.withdrawFromChange(() => {}));
      cluster.run(3000);
      cluster.kill('b'); // the only death
      cluster.run(5000);
      const answers = ['a', 'c'].map((name) => cluster.vote(name, 2n));
      expect(answers, `epochs ${cluster.epochs()}`).toContain('signed');
    },
  );

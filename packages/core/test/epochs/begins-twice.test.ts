import { expect, it } from 'vitest';
import { foldRecords } from '../../src/signing/storage/replay.js';
import type { CoreRecord } from '../../src/signing/types.js';
import { EpochCluster } from './epoch-cluster.js';

const OLD = ['a', 'b', 'c'];
const NEXT = ['d', 'e', 'f'];

for (let phase = 0; phase < 2; phase++)
  it(`a new member whose disk is put back to before the epoch does not sign in it twice, phase ${phase}`, () => {
    const cluster = new EpochCluster(OLD, 2, NEXT);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.run(500);
    cluster.authorise(cluster.change(NEXT, 2, ['a', 'b']), [...OLD, ...NEXT]);
    let copy: CoreRecord[] = [];
    cluster.until(() => {
      const { disk } = cluster.member('d');
      if (foldRecords(disk).changes.changes[0]?.holds && copy.length === 0) copy = [...disk];
      return copy.length > 0 && ['a', 'b'].every((name) => cluster.core(name).status().isClosed);
    });
    cluster.kill('f'); // for a while
    cluster.until(() => ['d', 'e'].every((name) => cluster.core(name).status().epoch.number === 2));
    expect(cluster.vote('d', 5n, 1)).toBe('signed');
    cluster.run(1000 + 10 * phase);
    cluster.kill('d');
    cluster.restore('d', copy);
    // e knows that d's disk is older. So d ends before it gives a share.
    expect(() => {
      cluster.start('d');
      cluster.run(3000);
    }).toThrow(/older than it was/);
  });

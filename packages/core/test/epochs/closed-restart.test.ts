import { expect, it } from 'vitest';
import { decodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { EpochCluster } from './epoch-cluster.js';

const NEXT = ['d', 'e', 'f'];

for (const old of [
  ['a', 'b'],
  ['a', 'b', 'c'],
])
  it(`2 of ${old.length}: a member that closed the epoch and restarts does not keep the others from closing it`, () => {
    const cluster = new EpochCluster(old, 2, NEXT);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.lead('b');
    cluster.authorise(cluster.change(NEXT, 2, ['a', 'b']), [...old, ...NEXT]);
    // c dies for good before the epoch ends: the only death.
    if (old.includes('c')) {
      cluster.until(() => NEXT.some((name) => cluster.member(name).shareSets.length > 0));
      cluster.kill('c');
    }
    // From its agreement on, what a sends is still on its way when a closes the epoch and restarts.
    // So it is lost.
    const boot = cluster.member('a').boot;
    for (const to of ['b', ...NEXT]) {
      const core = cluster.core(to);
      const take = core.frameReceived.bind(core);
      let isLate = false;
      core.frameReceived = (connection, bytes) => {
        const isOld = connection.peer === 'a' && cluster.member('a').boot === boot;
        const message = isCeremony(bytes) ? decodeCeremony(bytes) : undefined;
        if (isOld && ((message?.agreements.length ?? 0) > 0 || (message?.state?.agreements ?? 0) > 0)) isLate = true;
        if (!isOld || !isLate) take(connection, bytes);
      };
    }
    cluster.until(() => cluster.core('a').status().isClosed);
    const disk = cluster.member('a').disk.length;
    cluster.until(() => cluster.member('a').disk.length >= disk + 2);
    cluster.kill('a');
    cluster.start('a');
    cluster.run(60_000);
    const up = ['a', 'b', ...NEXT];
    const closed = up.map((name) => cluster.core(name).status().isClosed);
    expect(
      up.map((name) => cluster.vote(name, 2n)),
      `epochs ${cluster.epochs()}; closed ${closed}`,
    ).toContain('signed');
  });

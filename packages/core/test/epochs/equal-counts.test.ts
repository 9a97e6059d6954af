import { expect, it } from 'vitest';
import { decodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { EpochCluster } from './epoch-cluster.js';

const ABC = ['a', 'b', 'c'];

// A member drops frames about a change while another one is its current one.
const CASES = (['agreements', 'closings'] as const).flatMap((what) => [
  { what, event: 'all connections break once', breaks: true },
  { what, event: 'frames are dropped on connections that stay', breaks: false },
]);

for (const { what, event, breaks } of CASES)
  it(`${event}, when each member has only its own of the ${what}: the change goes on`, () => {
    const cluster = new EpochCluster(ABC, 2);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.run(500);
    // These frames are lost, and the later ones of the ceremony too.
    const restore = ABC.map((to) => {
      const core = cluster.core(to);
      const take = core.frameReceived.bind(core);
      const late = new Set<string>();
      core.frameReceived = (connection, bytes) => {
        const message = isCeremony(bytes) ? decodeCeremony(bytes) : undefined;
        if ((message?.[what].length ?? 0) > 0 || (message?.state?.[what] ?? 0) > 0) late.add(connection.peer);
        if (message === undefined || !late.has(connection.peer)) take(connection, bytes);
      };
      return () => {
        core.frameReceived = take;
      };
    });
    cluster.authorise(cluster.change(ABC, 2, ['a', 'b']), ABC);
    const isThere = (name: string) =>
      what === 'closings'
        ? cluster.core(name).status().isClosed
        : foldRecords(cluster.member(name).disk).changes.agreed.length > 0;
    cluster.until(() => ABC.every(isThere));
    cluster.run(20);
    for (const each of restore) each();
    if (breaks) cluster.cut();
    cluster.run(60_000);
    const closed = ABC.map((name) => cluster.core(name).status().isClosed);
    const signed = ABC.map((name) => cluster.vote(name, 2n));
    expect(cluster.epochs(), `closed ${closed}; asked for votes: ${signed}`).toEqual([2, 2, 2]);
  });

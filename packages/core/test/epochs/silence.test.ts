import { describe, expect, it } from 'vitest';
import { decodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { EpochCluster } from './epoch-cluster.js';

const ALL = ['a', 'b', 'c'];
const has = (cluster: EpochCluster, name: string, what: string) =>
  cluster.member(name).events.some((event) => event.kind === 'epoch' && event.what === what);

/**
 * Frames to c wait in order from the first closing on. A frame that waits when the
 * connection ends is lost.
 */
function slowLinksOf(cluster: EpochCluster, to: string) {
  const core = cluster.core(to);
  const take = core.frameReceived.bind(core);
  const late = new Map<string, (() => void)[]>();
  let holdsAll = false;
  core.frameReceived = (connection, bytes) => {
    const message = isCeremony(bytes) ? decodeCeremony(bytes) : undefined;
    const isClosing = (message?.closings.length ?? 0) > 0;
    const waiting = late.get(connection.connectionId);
    if (waiting !== undefined) waiting.push(() => take(connection, bytes));
    else if (isClosing || holdsAll) late.set(connection.connectionId, [() => take(connection, bytes)]);
    else take(connection, bytes);
  };
  return {
    /** The connections there were are gone. New ones are slow from their first frame on. */
    renew: () => {
      late.clear();
      holdsAll = true;
    },
    letGo: () => {
      core.frameReceived = take;
      for (const frames of late.values()) for (const each of frames) cluster.input(to, each);
    },
  };
}

/**
 * New shares for 2 of 3. a and b have begun; c has closed too, and hears from them again after 600
 * ms only.
 */
function cIsLate() {
  const cluster = new EpochCluster(ALL, 2);
  expect(cluster.vote('a', 1n)).toBe('signed');
  cluster.run(500);
  const links = slowLinksOf(cluster, 'c');
  cluster.authorise(cluster.change(ALL, 2, ['a', 'b']), ALL);
  return { cluster, links };
}

describe('a cosigner that hears nothing on new connections for 600 ms', () => {
  it('is not out of the change: it signs when another one dies', () => {
    const { cluster, links } = cIsLate();
    cluster.until(() => has(cluster, 'a', 'begun'));
    cluster.kill('b'); // for good
    cluster.kill('a'); // restarts
    links.renew();
    cluster.start('a');
    cluster.run(600);
    links.letGo();
    cluster.run(20_000);
    const found = `epochs ${cluster.epochs()}`;
    expect(
      ['a', 'c'].map((name) => cluster.vote(name, 2n)),
      found,
    ).toContain('signed');
  });

  it('has its new shares when the old ones are destroyed', () => {
    const { cluster, links } = cIsLate();
    cluster.until(() => has(cluster, 'a', 'begun') && has(cluster, 'b', 'begun'));
    cluster.kill('a');
    cluster.kill('b');
    links.renew();
    cluster.start('a');
    cluster.start('b');
    cluster.run(600);
    links.letGo();
    cluster.run(5000);
    expect(cluster.vote('a', 2n)).toBe('signed');
    cluster.kill('b'); // The only death.
    const shares = ['a', 'c'].flatMap((name) =>
      cluster.member(name).shareSets.map(({ epoch }) => `${name}${epoch.number}`),
    );
    const found = `shares left: ${shares}; epochs ${cluster.epochs()}`;
    expect(cluster.vote('a', 3n), found).toBe('signed');
  });
});

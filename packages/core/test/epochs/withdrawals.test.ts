import { describe, expect, it } from 'vitest';
import { decodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import type { Ceremony } from '../../src/gen/cosigner/cosigner.js';
import { EpochCluster } from './epoch-cluster.js';

const has = (cluster: EpochCluster, name: string, what: string) =>
  cluster.member(name).events.some((event) => event.kind === 'epoch' && event.what === what);
const withdraw = (cluster: EpochCluster, name: string) =>
  cluster.input(name, (core) => core.withdrawFromChange(() => {}));

/** Some frames of the ceremony are late at a cosigner: they wait until it is let go. */
function delay(cluster: EpochCluster, to: string, isLate: (from: string, message: Ceremony) => boolean): () => void {
  const core = cluster.core(to);
  const take = core.frameReceived.bind(core);
  const late: (() => void)[] = [];
  const lateFrom = new Set<string>();
  core.frameReceived = (connection, bytes) => {
    const message = isCeremony(bytes) ? decodeCeremony(bytes) : undefined;
    // Frames of one connection keep their order.
    if (lateFrom.has(connection.peer) || (message !== undefined && isLate(connection.peer, message))) {
      lateFrom.add(connection.peer);
      late.push(() => take(connection, bytes));
    } else take(connection, bytes);
  };
  return () => {
    core.frameReceived = take;
    for (const each of late) cluster.input(to, each);
  };
}

describe('two operators withdraw at the worst moment', () => {
  it('from a change to 3 of 4: they follow the others, and everybody signs', () => {
    const OLD = ['a', 'b', 'c'];
    const NEXT = ['d', 'e', 'f', 'g'];
    const cluster = new EpochCluster(OLD, 2, NEXT);
    expect(cluster.vote('a', 1n)).toBe('signed');
    cluster.authorise(cluster.change(NEXT, 3, ['a', 'b']), [...OLD, ...NEXT]);
    // f and g hear of the closings a little later than d and e.
    const late = ['f', 'g'].map((to) =>
      delay(
        cluster,
        to,
        (_, message) => message.agreements.length + message.closings.length > 0 || (message.state?.agreements ?? 0) > 0,
      ),
    );
    cluster.until(() => has(cluster, 'd', 'begun') && has(cluster, 'e', 'begun'));
    expect(withdraw(cluster, 'f')).toBeUndefined();
    expect(withdraw(cluster, 'g')).toBeUndefined();
    for (const letGo of late) letGo();
    cluster.run(5000);
    const refusals = [...OLD, ...NEXT].map((name) => `${name}: ${withdraw(cluster, name) ?? 'withdrawn'}`);
    cluster.run(30_000);
    const answers = [...OLD, ...NEXT].map((name) => cluster.vote(name, 2n));
    expect(answers, `epochs ${cluster.epochs()}; ${refusals.join('; ')}`).toContain('signed');
  });
});

it('a cosigner whose next authorisation is on its way to the disk does not say that it has withdrawn', () => {
  const cluster = new EpochCluster(['a', 'b', 'c'], 2, ['d']);
  const change = () => cluster.change(['a', 'b', 'd'], 2, ['a', 'b']);
  const isWithdrawn = () => cluster.core('a').status().change?.withdrawn;
  cluster.authorise(change(), ['a']);
  cluster.run(100);
  expect(withdraw(cluster, 'a')).toBeUndefined();
  cluster.run(100);
  expect(isWithdrawn()).toBe(true);
  cluster.stalled.add('a');
  cluster.authorise(change(), ['a']);
  expect(isWithdrawn()).toBe(false);
});

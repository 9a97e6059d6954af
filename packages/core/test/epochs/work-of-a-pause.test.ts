import { expect, it } from 'vitest';
import { decodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { distinctResults } from '../../src/epochs/proofs/carried-results.js';
import { EpochCluster } from './epoch-cluster.js';

it('no member sends a closing twice to a peer while it passes them on', () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const cluster = new EpochCluster(names, 3);
  cluster.vote('a', 1n);
  const core = cluster.core('e');
  const take = core.frameReceived.bind(core);
  const heard = [];
  core.frameReceived = (connection, bytes) => {
    for (const { attestation } of isCeremony(bytes) ? decodeCeremony(bytes).closings : [])
      heard.push(`${connection.peer} ${attestation.toHex().slice(0, 8)}`);
    take(connection, bytes);
  };
  cluster.authorise(cluster.change(names, 3, ['a', 'b', 'c']), names);
  cluster.until(() => cluster.epochs().every((epoch) => epoch === 2));
  cluster.run(200);
  expect(heard.length).toBeGreaterThan(2);
  expect(heard).toEqual([...new Set(heard)]);
});

/** The messages of a refresh that carry the end of the epoch. */
function endsOfARefresh() {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const cluster = new EpochCluster(names, 3);
  cluster.vote('a', 1n);
  const ends = [];
  for (const to of names) {
    const core = cluster.core(to);
    const take = core.frameReceived.bind(core);
    core.frameReceived = (connection, bytes) => {
      const message = isCeremony(bytes) ? decodeCeremony(bytes) : {};
      if (message.end !== undefined) ends.push({ link: `${connection.peer} ${to}`, ...message });
      take(connection, bytes);
    };
  }
  cluster.authorise(cluster.change(names, 3, ['a', 'b', 'c']), names);
  cluster.until(() => cluster.epochs().every((epoch) => epoch === 2));
  return ends;
}

it('the end of the epoch, which grows with the chains, goes with the first agreement only', () => {
  const links = endsOfARefresh().flatMap(({ link, agreements }) => (agreements.length > 0 ? link : []));
  expect(links.length).toBeGreaterThan(4);
  expect(links).toEqual([...new Set(links)]);
});

it.each(['signBytes', 'signature', 'extensionHash', 'extensionSignature', 'life'])(
  'a copy of a signature is not carried, but a forged one with another %s hides nothing',
  (field) => {
    const one = Uint8Array.of(1);
    const real = { signBytes: one, signature: one, extensionHash: one, extensionSignature: one };
    const forged = { ...real, [field]: field === 'life' ? 1 : Uint8Array.of(2) };
    expect(distinctResults([forged, real, structuredClone(real)])).toEqual([forged, real]);
  },
);

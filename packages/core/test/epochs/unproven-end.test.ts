import { loadFrost } from '@quorumsign/frost';
import { assert, expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { aboutChange, decodeCeremony, encodeCeremony, isCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { nameChange } from '../../src/epochs/planning/epoch-change.js';
import { type Ceremony, type CeremonyState, ClosingContent } from '../../src/gen/cosigner/cosigner.js';
import { EpochCluster } from './epoch-cluster.js';

const frost = await loadFrost();
const ABC = ['a', 'b', 'c'];
const ABCD = [...ABC, 'd'];

/** Keeps the last picked message of each peer to these members, and drops it while `drops`. */
function overhear(cluster: EpochCluster, names: string[], isPicked: (message: Ceremony) => boolean, drops = false) {
  const heard = { last: new Map<string, Ceremony>(), drops };
  for (const core of names.map((name) => cluster.core(name))) {
    const take = core.frameReceived.bind(core);
    core.frameReceived = (connection, bytes) => {
      const message = isCeremony(bytes) ? decodeCeremony(bytes) : undefined;
      if (message !== undefined && isPicked(message)) {
        heard.last.set(connection.peer, message);
        if (heard.drops) return;
      }
      take(connection, bytes);
    };
  }
  return heard;
}

function claiming(message: Ceremony | undefined, lie: Partial<CeremonyState>): Uint8Array {
  assert(message?.state !== undefined);
  return encodeCeremony({ ...message, state: { ...message.state, ...lie } });
}

function withdraw(cluster: EpochCluster, names: string[]): void {
  for (const name of names) expect(cluster.input(name, (core) => core.withdrawFromChange(() => {}))).toBeUndefined();
  cluster.run(300);
}

it('old members keep their shares if all new members only claim to have begun', () => {
  const cluster = new EpochCluster(ABCD, 3);
  cluster.vote('a', 1n);
  const change = cluster.change(['d'], 1, ABC);
  const { last } = overhear(cluster, ABC, ({ state }) => state !== undefined);
  cluster.authorise(change, ABC);
  cluster.run(300);
  withdraw(cluster, ABC);
  cluster.authorise(change, ['d']);
  cluster.run(600);
  for (const name of ABC) cluster.deliver('d', name, claiming(last.get('d'), { begun: true }));
  cluster.run(500);
  expect(cluster.epochs()).toEqual([1, 1, 1, 1]);
  expect(cluster.vote('a', 2n)).toBe('signed');
});

it('a member goes on if newcomers only claim that the change is complete', () => {
  const cluster = new EpochCluster(ABC, 2, ['d', 'e']);
  cluster.vote('a', 1n);
  const { last } = overhear(cluster, ['a'], ({ state }) => state !== undefined);
  cluster.authorise(cluster.change(['a', 'd', 'e'], 2, ['a', 'b']), ['a', 'd', 'e']);
  cluster.run(300);
  for (const name of ['d', 'e']) cluster.deliver(name, 'a', claiming(last.get(name), { complete: true }));
  expect(cluster.vote('a', 2n)).toBe('signed');
});

it("closings are sent again to a member that has t of them, of which a liar's is of no use", () => {
  const cluster = new EpochCluster(ABCD, 3);
  cluster.vote('a', 1n);
  cluster.run(500);
  const change = cluster.change(ABCD, 3, ABC);
  const { idBytes } = nameChange(change, hashes.sha256);
  const heard = overhear(cluster, ABCD, ({ closings }) => closings.length > 0, true);
  cluster.authorise(change, ABCD);
  cluster.until(() => heard.last.size === ABCD.length);
  cluster.run(20);
  cluster.mute.add('d');
  const [a, b, c, d] = ABCD.map((name) => heard.last.get(name)?.closings[0]);
  const share = cluster.member('d').shareSets[0]?.chains[0]?.share;
  assert(a && b && c && d && share);
  const lie = ClosingContent.decode(d.content);
  assert(lie.position);
  const position = { ...lie.position, store: new Uint8Array(16) };
  const content = ClosingContent.encode({ ...lie, position }).finish();
  const useless = { content, attestation: frost.attest(share, hashes.sha256(Buffer.concat([idBytes, content]))) };
  heard.drops = false;
  for (const [name, honest] of Object.entries({ a: b, b: c, c: a }))
    cluster.deliver('d', name, encodeCeremony(aboutChange(idBytes, { closings: [useless, honest] })));
  cluster.kill('d');
  heard.drops = true;
  cluster.run(200);
  heard.drops = false;
  cluster.run(5000);
  expect(cluster.vote('a', 2n)).toBe('signed');
});

/** The log ends the epoch, the newcomers are down, and the operators have withdrawn. */
function withdrawnLate() {
  const cluster = new EpochCluster(ABC, 2, ['d', 'e']);
  cluster.vote('a', 1n);
  cluster.lead('a');
  cluster.authorise(cluster.change(['a', 'd', 'e'], 2, ['a', 'b']), ['a', 'b', 'd', 'e']);
  const parties = () => cluster.core('a').status().change?.parties ?? [];
  cluster.until(() => parties().filter(({ holds }) => holds).length >= 3);
  for (const name of ['d', 'e']) cluster.kill(name);
  cluster.run(1000);
  withdraw(cluster, ['a', 'b']);
  return { cluster, added: cluster.dealChain('two', ABC, 2) };
}

it('no chain is added while a withdrawn change is in the log', () => {
  const { cluster, added } = withdrawnLate();
  for (const [name, chain] of added)
    expect(cluster.input(name, (core) => core.setChain(chain))).toMatch(/about to end/);
});

it('a chain that restarts have added keeps its shares when the newcomers of that change come back', () => {
  const { cluster, added } = withdrawnLate();
  for (const [name, chain] of added) {
    cluster.kill(name);
    const { shareSets } = cluster.member(name);
    assert(shareSets[0]);
    shareSets[0] = { ...shareSets[0], chains: [...shareSets[0].chains, chain] };
    cluster.start(name);
    cluster.run(1000);
  }
  for (const name of ['d', 'e']) cluster.start(name);
  cluster.run(5000);
  for (const name of ABC) expect(cluster.core(name).sharedChain('two')).toBeDefined();
});

it('a member that is two epochs behind learns that it is out from newcomers that got no agreements', () => {
  const cluster = new EpochCluster(ABC, 2, ['d', 'e', 'f']);
  const newcomers = ['d', 'e', 'f'];
  cluster.vote('a', 1n);
  const change = cluster.change(newcomers, 2, ['a', 'b']);
  cluster.authorise(change, ['c']);
  cluster.run(100);
  cluster.kill('c');
  for (const core of newcomers.map((name) => cluster.core(name))) {
    const take = core.frameReceived.bind(core);
    core.frameReceived = (connection, bytes) => {
      const message = isCeremony(bytes) && ABC.includes(connection.peer) ? decodeCeremony(bytes) : undefined;
      take(connection, message === undefined ? bytes : encodeCeremony({ ...message, agreements: [] }));
    };
  }
  cluster.authorise(change, ['a', 'b', ...newcomers]);
  cluster.run(3000);
  cluster.authorise(cluster.change(newcomers, 2, ['d', 'e']), newcomers);
  cluster.run(3000);
  expect(cluster.epochs().slice(-3)).toEqual([3, 3, 3]);
  cluster.start('c');
  cluster.run(5000);
  expect(cluster.member('c').shareSets).toEqual([]);
});

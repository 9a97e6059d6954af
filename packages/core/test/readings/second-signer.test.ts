import { encodeMarkRecord, floorMark } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { Frame, type PauseNote, type PauseRecord } from '../../src/gen/cosigner/cosigner.js';
import { PRECOMMITS_KEPT } from '../../src/signing/signer/marked-precommits.js';
import { NO_RECORD, storedRecord } from '../../src/signing/storage/chain-record.js';
import { foldRecords } from '../../src/signing/storage/replay.js';
import { resetsRecord } from '../../src/signing/storage/resets-record.js';
import { emptyFrame } from '../../src/signing/wire/split-frame.js';
import { CHAIN, START_MS } from '../epochs/epoch-cluster.js';
import { SeeingCluster } from './seeing-cluster.js';

const THREE = ['a', 'b', 'c'];
const FOUR = [...THREE, 'd'];
const PAUSED = 'second-signer';
const all = (cause: string, count = 3) => Array(count).fill(cause);

function signing(names = THREE, threshold = 2, newcomers: string[] = []) {
  const cluster = new SeeingCluster(names, threshold, newcomers);
  cluster.run(1000);
  cluster.own('a', 1n);
  return cluster;
}

function paused(names = THREE, threshold = 2, newcomers: string[] = []) {
  const cluster = signing(names, threshold, newcomers);
  cluster.show(cluster.secondSignersVote(2n), names);
  return cluster;
}

/** A frame of a Byzantine cosigner. */
function noteFrame({ pause, ...note }: Partial<Omit<PauseNote, 'pause'>> & { pause: Partial<PauseRecord> }) {
  const record = { version: 1, chainId: CHAIN, life: 0, ...pause };
  const notes = [{ suspects: [], holdsBack: false, ...note, pause: record }];
  return Frame.encode({ ...emptyFrame(), pauses: { notes } }).finish();
}

describe('a second signer', () => {
  it('pauses all cosigners, although only one has an endpoint', () => {
    const cluster = signing();
    cluster.show(cluster.secondSignersVote(2n), ['c']);
    expect(cluster.holds()).toEqual(all(PAUSED));
    expect(cluster.answer('b', cluster.precommit(3n))).toMatchObject({
      kind: 'denied',
      message: expect.stringMatching(/a second signer .* quorumsign resume chain-1/),
    });
  });

  it('is found by its timestamp, at a height that the cluster has signed too', () => {
    const cluster = signing();
    cluster.own('a', 2n);
    cluster.own('a', 3n);
    cluster.show(cluster.secondSignersVote(2n));
    expect(cluster.holds()).toEqual(all(PAUSED));
  });

  it('keeps the chain paused over a restart of all, and over a snapshot', () => {
    const cluster = paused();
    expect(foldRecords(cluster.core('a').dump()).chainRecords?.get(CHAIN)?.provenVote?.message.height).toBe(2n);
    cluster.restart();
    expect(cluster.holds()).toEqual(all(PAUSED));
  });

  it('pauses a cosigner that was away, and a new member', () => {
    const cluster = signing(THREE, 2, ['d']);
    cluster.kill('c');
    cluster.run(1000);
    cluster.show(cluster.secondSignersVote(2n), ['a']);
    cluster.start('c');
    cluster.run(1000);
    cluster.authorise(cluster.change(FOUR, 3, THREE), FOUR);
    cluster.until(() => cluster.epochs().every((epoch) => epoch === 2));
    cluster.run(1000);
    expect(cluster.holds()).toEqual(all(PAUSED, 4));
  });

  it('gets no share from a paused cosigner, even for a leader that is not paused', () => {
    const cluster = paused(FOUR, 3);
    cluster.kill('a');
    const resumed = floorMark(5n, CHAIN, START_MS);
    cluster.member('a').disk.push(storedRecord(CHAIN, { ...NO_RECORD, hold: undefined, resumed }));
    cluster.restart(['a']);
    cluster.lead('a');
    expect(cluster.holds()).toEqual(['-', ...all(PAUSED)]);
    expect(cluster.answer('a', cluster.precommit(6n)).kind).not.toBe('signed');
  });
});

describe('no false alarm comes from', () => {
  it('a signature whose leader died before the third cosigner heard of it', () => {
    const cluster = signing();
    cluster.lead('a');
    cluster.kill('c');
    cluster.start('c');
    cluster.run(1000);
    const own = cluster.own('a', 2n);
    cluster.kill('a');
    cluster.show(own);
    cluster.run(3000);
    expect(cluster.holds()).toEqual(all('-', 2));
  });

  it('a restart of all, with a node whose clock is ahead', () => {
    const cluster = signing();
    const own = cluster.own('a', 2n, 30_000);
    for (const name of THREE) cluster.kill(name);
    // No log has the signature.
    for (const name of THREE)
      cluster.restore(
        name,
        cluster.member(name).disk.filter(({ type }) => type === 5 || type === 11),
      );
    for (const name of THREE) cluster.start(name);
    cluster.run(1000);
    cluster.show(own);
    expect(cluster.holds()).toEqual(all('-'));
  });

  it('an endpoint that replays precommits which nobody remembers', () => {
    const cluster = signing();
    const old = cluster.own('a', 2n);
    for (let height = 3n; height < 4 + PRECOMMITS_KEPT; height++) cluster.own('a', height);
    cluster.show(old);
    expect(cluster.holds()).toEqual(all('-'));
  });

  it('a change of epoch', () => {
    const cluster = signing(THREE, 2, ['d', 'e']);
    const own = cluster.own('a', 2n, 30_000);
    cluster.authorise(cluster.change(['a', 'd', 'e'], 2, THREE), [...THREE, 'd', 'e']);
    cluster.until(() => cluster.core('d').status().epoch.number === 2 && cluster.core('e').status().epoch.number === 2);
    cluster.run(1000);
    cluster.show(own);
    cluster.show(cluster.own('a', 3n));
    expect(cluster.holds()).toEqual(all('-', 5));
  });

  it('a recovery', () => {
    const cluster = signing();
    const own = cluster.own('a', 2n, 30_000);
    for (const name of THREE) cluster.kill(name);
    for (const name of ['a', 'b']) cluster.recover(name, 10n, ['c']);
    cluster.run(1000);
    cluster.show(own);
    expect(cluster.holds()).toEqual(all('-', 2));
  });

  it('the old chain after a reset, and it raises no mark', () => {
    const cluster = signing();
    const old = cluster.secondSignersVote(900n, 30_000);
    for (const name of THREE) cluster.kill(name);
    const resets = { resetNumber: 1, others: new Map(), resetMs: START_MS, floor: 0n, batches: 0 };
    for (const name of THREE) cluster.member(name).disk.push(resetsRecord(CHAIN, resets));
    for (const name of THREE) cluster.start(name);
    cluster.run(1000);
    cluster.show(old);
    expect(cluster.holds()).toEqual(all('-'));
    cluster.own('a', 1n);
  });

  it('one Byzantine cosigner of four, and one that gave no share', () => {
    const cluster = signing(FOUR, 3);
    const shown = cluster.secondSignersVote(2n);
    for (const name of THREE) cluster.mute.add(name);
    for (const name of THREE) {
      const note = { pause: { chainId: CHAIN, foreign: shown }, suspects: [shown], holdsBack: true };
      cluster.deliver('d', name, noteFrame(note));
    }
    expect(cluster.holds()).toEqual(all('-', 4));
  });

  it('a signature that does not verify', () => {
    const cluster = signing();
    const forged = { signBytes: cluster.precommit(2n), signature: new Uint8Array(64) };
    cluster.deliver('c', 'a', noteFrame({ pause: { chainId: CHAIN, foreign: forged }, suspects: [forged] }));
    expect(cluster.holds()).toEqual(all('-'));
  });
});

describe('resume', () => {
  it('on one cosigner sets the floor on all, also on one that comes back later', () => {
    const cluster = paused();
    cluster.kill('c');
    expect(cluster.resume('b', 10n)).toBeUndefined();
    cluster.restart(['a', 'b']);
    cluster.start('c');
    cluster.run(1000);
    expect(cluster.holds()).toEqual(all('-'));
    expect(THREE.map((name) => cluster.core(name).status().chains[0]?.mark?.height)).toEqual([10n, 10n, 10n]);
    expect(cluster.answer('c', cluster.precommit(10n)).kind).toBe('denied');
    cluster.own('c', 11n);
  });

  it('refuses a floor below a signature that was seen, and one far above the chain', () => {
    const cluster = paused();
    cluster.show(cluster.secondSignersVote(7n));
    expect(cluster.resume('a', 6n)).toMatch(
      /shows a signature of this key at height 7 round 0 precommit, above the floor/,
    );
    expect(cluster.resume('a', 1_000_000n)).toMatch(/above where chain-1 can be/);
    expect(cluster.holds()).toEqual(all(PAUSED));
  });

  it('lets a node that is still below the floor go on at once, at any cosigner', () => {
    const cluster = paused();
    cluster.resume('a', 10n);
    const startMs = cluster.nowMs;
    for (const name of THREE) expect(cluster.answer(name, cluster.precommit(9n)).kind).toBe('denied');
    expect(cluster.nowMs - startMs).toBeLessThan(500);
  });

  it('sees the other signer in the first minute after a reset too', () => {
    const cluster = signing();
    for (const name of THREE) cluster.kill(name);
    const resets = { resetNumber: 1, others: new Map(), resetMs: START_MS, floor: 0n, batches: 0 };
    for (const name of THREE) cluster.member(name).disk.push(resetsRecord(CHAIN, resets));
    cluster.standBy = true;
    for (const name of THREE) cluster.start(name);
    cluster.run(1000);
    cluster.witness(20n);
    for (const height of [900n, 20n]) cluster.show(cluster.secondSignersVote(height));
    expect(cluster.resume('a', 19n)).toMatch(/signature of this key at height 20 /);
  });

  it('is not held up by a signature of a chain that has begun again', () => {
    const cluster = new SeeingCluster(THREE, 2).withNewStores(true);
    cluster.show(cluster.secondSignersVote(5025n, -60_000));
    cluster.witness(20n);
    expect(cluster.resume('a', 22n)).toBeUndefined();
  });

  it('is not undone by an old signature, but by a new one', () => {
    const cluster = paused();
    const old = cluster.secondSignersVote(9n);
    cluster.resume('a', 10n);
    cluster.show(old);
    expect(cluster.holds()).toEqual(all('-'));
    cluster.show(cluster.secondSignersVote(11n));
    expect(cluster.holds()).toEqual(all(PAUSED));
  });

  it('of one cosigner in four counts only where the endpoints show the chain quiet', () => {
    const cluster = paused(FOUR, 3);
    cluster.resume('a', 5n);
    expect(cluster.holds()).toEqual(all(PAUSED, 4));
    cluster.show(cluster.secondSignersVote(4n), ['b']);
    cluster.witness(5n, ['b']);
    cluster.witness(50n, ['c']);
    expect(cluster.holds()).toEqual(all(PAUSED, 4));
    cluster.witness(5n, ['d']);
    cluster.run(50);
    expect(cluster.holds()).toEqual(all('-', 4));
  });

  it('takes a floor that cannot be read for a bad frame', () => {
    const cluster = paused();
    const resumed = encodeMarkRecord(floorMark(10n, CHAIN, 0)).slice(0, 9);
    cluster.deliver('c', 'a', noteFrame({ pause: { chainId: CHAIN, resumed } }));
    expect(cluster.member('a').events.at(-1)).toMatchObject({ kind: 'bad-frame' });
    expect(cluster.holds()).toEqual(all(PAUSED));
  });
});

describe('a cluster that stands by', () => {
  it('signs nothing, takes the old signer for no second one, and signs the first height above the floor', () => {
    const cluster = new SeeingCluster(THREE, 2).withNewStores(true);
    cluster.show(cluster.secondSignersVote(5000n, -60_000));
    cluster.show(cluster.secondSignersVote(5001n));
    cluster.restart();
    expect(cluster.holds()).toEqual(all('standby'));
    expect(cluster.answer('a', cluster.precommit(5002n))).toMatchObject({
      message: expect.stringMatching(/stands by/),
    });
    cluster.witness(5004n);
    expect(cluster.resume('a', 5004n)).toBeUndefined();
    cluster.own('b', 5006n);
    cluster.restart();
    expect(cluster.holds()).toEqual(all('-'));
  });
});

describe('a new store', () => {
  it('raises its mark to a signature that the chain shows, and holds the chain', () => {
    const cluster = new SeeingCluster(THREE, 2).withNewStores(false);
    cluster.show(cluster.secondSignersVote(70n, -60_000));
    expect(cluster.holds()).toEqual(all(PAUSED));
    expect(THREE.map((name) => cluster.core(name).status().chains[0].mark.height)).toEqual([70n, 70n, 70n]);
  });

  it('ignores an old signature above a chain that is live', () => {
    const cluster = new SeeingCluster(THREE, 2).withNewStores(false);
    cluster.witness(0n);
    cluster.show(cluster.secondSignersVote(70n, -60_000));
    cluster.own('a', 1n);
  });
});

it('a signature from before its chain was added holds the chain', () => {
  const cluster = signing();
  const { limits, rawBytes } = cluster.core('a').signedChain(CHAIN) ?? expect.fail();
  for (const name of THREE) cluster.input(name, (core) => core.removeChain(CHAIN));
  const earlier = cluster.secondSignersVote(5n);
  cluster.run(1000);
  for (const name of THREE) cluster.input(name, (core) => core.setChain({ chainId: CHAIN, limits, rawBytes }));
  cluster.show(earlier);
  expect(cluster.holds()).toEqual(all(PAUSED));
});

import { describe, expect, it } from 'vitest';
import { DEFAULT_LIMITS } from '../../src/signing/limits.js';
import { RECORD_PAUSE } from '../../src/signing/storage/chain-record.js';
import { resetsRecord } from '../../src/signing/storage/resets-record.js';
import { CHAIN, START_MS } from '../epochs/epoch-cluster.js';
import { all, at, signing, standingBy, THREE } from './operated-cluster.js';

const SIDE = 'side-1';

describe('standBy', () => {
  it('holds a chain whose entry appears, whatever mark it has', () => {
    const cluster = signing();
    cluster.unlist(THREE);
    cluster.list(THREE, { standBy: true });
    expect(cluster.holds()).toEqual(all('standby'));
  });

  it('releases nothing when it gives way to a floor', () => {
    const cluster = standingBy();
    cluster.standBy = false;
    cluster.restart();
    cluster.list(THREE, { floor: 5n });
    expect(cluster.holds()).toEqual(all('standby'));
  });

  it('only warns if it comes back on a chain that signs, also after an invalid entry', () => {
    const cluster = signing();
    cluster.unlist(THREE, { isInvalid: true });
    cluster.list(THREE, { standBy: true });
    expect(cluster.holds()).toEqual(all('-'));
    expect(cluster.member('a').events).toContainEqual(expect.objectContaining({ kind: 'entry-ignored' }));
  });

  it('that was left in the file does not hold the chain after a reset', () => {
    const cluster = signing();
    cluster.list(THREE, { standBy: true });
    for (const name of THREE) cluster.kill(name);
    const resets = { resetNumber: 1, others: new Map([[0, at(1n)]]), resetMs: START_MS, floor: 0n, batches: 0 };
    for (const name of THREE) cluster.member(name).disk.push(resetsRecord(CHAIN, resets));
    cluster.standBy = true;
    cluster.restart(THREE);
    expect(cluster.holds()).toEqual(all('-'));
  });

  it('does not hold what an earlier release has signed', () => {
    const cluster = signing();
    for (const name of THREE) {
      cluster.kill(name);
      cluster.restore(
        name,
        cluster.member(name).disk.filter(({ type }) => type !== RECORD_PAUSE),
      );
    }
    cluster.standBy = true;
    cluster.restart(THREE);
    expect(cluster.holds()).toEqual(all('-'));
  });

  it('on one machine does not stop the others, and resume needs no floor then', () => {
    const cluster = signing();
    cluster.lead('c');
    cluster.unlist(['c']);
    cluster.list(['c'], { standBy: true });
    cluster.own('c', 2n);
    expect(cluster.holds()).toEqual(['-', '-', 'standby']);
    expect(cluster.release('a', undefined)).toMatchObject({ wasHeld: false, missing: [] });
    expect(cluster.holds()).toEqual(all('-'));
  });

  it('on a machine that gets the entry after the resume ends by itself', () => {
    const cluster = signing();
    cluster.list(['a', 'b'], { chainId: SIDE, standBy: true });
    cluster.release('a', 30n, { chainId: SIDE });
    cluster.list(['c'], { chainId: SIDE, standBy: true });
    expect(cluster.states(SIDE)).toEqual(all('30'));
  });
});

describe('an entry that comes back without standBy', () => {
  it('is paused if the chain shows that another signer has had the key', () => {
    const cluster = signing();
    cluster.unlist(THREE);
    const provenVote = cluster.secondSignersVote(5n);
    cluster.run(1000);
    cluster.list(THREE);
    cluster.show(provenVote);
    expect(cluster.holds()).toEqual(all('second-signer'));
  });

  it('is paused too if the chain shows that only after a restart', () => {
    const cluster = signing();
    cluster.unlist(THREE);
    const provenVote = cluster.secondSignersVote(5n);
    cluster.list(THREE);
    cluster.run(1000);
    cluster.restart();
    expect(cluster.core('a').status().chains[0].hasReturned).toBe(true);
    cluster.show(provenVote);
    expect(cluster.holds()).toEqual(all('second-signer'));
  });

  it.each([
    [3_600_000, 'second-signer'],
    [1000, '-'],
  ])('on a chain that was reset %d ms before such a vote: %s', (agoMs, cause) => {
    const cluster = signing();
    for (const name of THREE) cluster.kill(name);
    const resets = { resetNumber: 1, others: new Map([[0, at(1n)]]), resetMs: START_MS - agoMs, floor: 0n, batches: 0 };
    for (const name of THREE) cluster.member(name).disk.push(resetsRecord(CHAIN, resets));
    cluster.restart(THREE);
    cluster.unlist(THREE);
    const provenVote = cluster.secondSignersVote(5n);
    cluster.list(THREE);
    cluster.witness(5n);
    cluster.show(provenVote);
    expect(cluster.holds()).toEqual(all(cause));
  });

  it('is not paused by what the other members have signed', () => {
    const cluster = signing();
    cluster.unlist(['c']);
    const own = cluster.own('a', 5n);
    cluster.unlist(['a', 'b']);
    cluster.run(1000);
    cluster.list(THREE);
    cluster.show(own);
    cluster.own('c', 6n);
  });
});

describe('a new chain', () => {
  it('is held until its entry has a floor, which needs neither an endpoint nor all members', () => {
    const cluster = signing();
    cluster.kill('c');
    cluster.list(cluster.up, { chainId: SIDE });
    expect(cluster.states(SIDE)).toEqual(all('standby', 2));
    cluster.list(cluster.up, { chainId: SIDE, floor: 7n });
    expect(cluster.states(SIDE)).toEqual(all('7', 2));
  });

  it.each([
    [{ floor: 50n }, '50'],
    [{ standBy: true }, 'standby'],
  ])('takes %o of one member over "never signed" of the others', (entry, state) => {
    const cluster = signing();
    cluster.list(['a'], { chainId: SIDE, ...entry });
    cluster.list(['b', 'c'], { chainId: SIDE, floor: 0n });
    expect(cluster.states(SIDE)).toEqual(all(state));
  });

  it('is not released by a file after a recovery', () => {
    const cluster = signing();
    for (const name of THREE) cluster.kill(name);
    for (const name of THREE) cluster.recover(name, 10n, []);
    cluster.run(1000);
    cluster.list(THREE, { chainId: SIDE, floor: 0n });
    expect([cluster.states(), cluster.states(SIDE)]).toEqual([all('10'), all('recovery')]);
    cluster.release('a', 7n, { chainId: SIDE });
    expect(cluster.states(SIDE)).toEqual(all('7'));
  });
});

describe('a floor in the file', () => {
  it('is refused far above a live endpoint', () => {
    const cluster = signing();
    cluster.witness(90n);
    expect(cluster.list(THREE, { floor: 900n })).toMatch(/far above/);
  });

  it('does not count if it is from before a reset', () => {
    const cluster = signing();
    for (const name of THREE) cluster.kill(name);
    const resets = { resetNumber: 1, others: new Map([[0, at(5001n)]]), resetMs: START_MS, floor: 0n, batches: 0 };
    for (const name of THREE) cluster.member(name).disk.push(resetsRecord(CHAIN, resets));
    cluster.restart(THREE);
    expect(cluster.list(THREE, { floor: 5000n })).toBeUndefined();
    cluster.own('a', 1n);
  });
});

it('a share of another key is not used until resume names that key', () => {
  const cluster = standingBy();
  cluster.release('a', 10n);
  const key = cluster.swapKey();
  expect(cluster.holds()).toEqual(all('wrong-key'));
  const chain = { chainId: CHAIN, limits: DEFAULT_LIMITS, rawBytes: { 'sign-bytes': ['not-a-vote'] } };
  for (const name of THREE) cluster.input(name, (core) => core.setChain(chain));
  const raw = () => {
    let kind: string | undefined;
    const request = { chainId: CHAIN, kind: 'sign-bytes', bytes: new TextEncoder().encode('not-a-vote') } as const;
    cluster.input('a', (core) =>
      core.signRaw(request, (outcome) => {
        kind = outcome.kind;
      }),
    );
    cluster.until(() => kind !== undefined);
    return kind;
  };
  expect(raw()).not.toBe('signed');
  expect(cluster.release('a', 20n)).toMatchObject({ code: 'WRONG_KEY' });
  expect(cluster.release('a', 20n, { key })).toMatchObject({ missing: [] });
  cluster.own('b', 21n);
  expect(raw()).toBe('signed');
});

import { floorMark, type MarkRecord } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { hashes } from '../../home/src/hashes.js';
import { Admission } from '../src/gen/cosigner/cosigner.js';
import { OwnStore } from '../src/signing/fence/own-store.js';
import { reportedMark } from '../src/signing/wire/reported-mark.js';

const CHAIN = 'chain-1';
const OTHERS = ['b', 'c', 'd', 'e'];

/** The store of cosigner a that does not take part yet. Its mark is at height 100. */
function opened(admission: Admission, { threshold = 3, lost = [] as readonly string[] } = {}) {
  const marks = new Map<string, MarkRecord>([[CHAIN, floorMark(100n, CHAIN, 0)]]);
  const store = new OwnStore(
    {
      others: OTHERS,
      threshold,
      store: { id: new Uint8Array(16), recovered: 1n, batches: () => 1n },
      bootId: new Uint8Array(16),
      startedMs: 0,
      ...hashes,
      mark: (chainId) => marks.get(chainId),
      hasChain: (chainId) => chainId === CHAIN,
      wallMs: () => 0,
      raise: (floor) => {
        const before = marks.get(floor.chainId);
        if (before === undefined || before.height < floor.height) marks.set(floor.chainId, floor);
      },
      admitted: () => {},
      end: () => {},
    },
    { admission, refusal: '', lost },
  );
  const hears = (peer: string, height = 100n, its: Admission = admission) =>
    store.heard(peer, its, { position: undefined, marks: [reportedMark(floorMark(height, CHAIN, 0), true)] });
  return { store, marks, hears };
}

describe.each([
  ['first', Admission.FIRST],
  ['recovered', Admission.RECOVERED],
])('a %s store', (_, admission) => {
  it('takes part when all others were heard, and not before', () => {
    const { store, hears } = opened(admission);
    for (const peer of OTHERS) {
      expect([store.isJoining, store.releases(10_000)]).toEqual([true, 'no']);
      hears(peer);
    }
    expect([store.isJoining, store.releases(10_000)]).toEqual([false, 'yes']);
  });

  it('waits for one that was refused', () => {
    const { store, hears } = opened(admission);
    for (const peer of OTHERS) hears(peer, 100n, peer === 'c' ? Admission.REFUSED : admission);
    expect(store.isJoining).toBe(true);
    expect(store.waitsFor).toEqual(['c']);
  });
});

describe('a recovered store', () => {
  it('waits for nobody who was lost for good', () => {
    const { store, hears } = opened(Admission.RECOVERED, { lost: ['d', 'e'] });
    hears('b');
    expect(store.waitsFor).toEqual(['c']);
    hears('c');
    expect(store.isJoining).toBe(false);
  });

  it('begins at the highest mark that any of the others still has, and signs nothing there', () => {
    const { marks, hears } = opened(Admission.RECOVERED);
    for (const [at, peer] of OTHERS.entries()) hears(peer, 100n + BigInt(at % 3));
    expect(marks.get(CHAIN)).toMatchObject({ height: 102n, signBytes: undefined });
  });

  it('does not believe a height far above its own where one liar is tolerated', () => {
    const { marks, hears } = opened(Admission.RECOVERED, { threshold: 4 });
    for (const peer of OTHERS) hears(peer, peer === 'b' ? 10_101n : 102n);
    expect(marks.get(CHAIN)?.height).toBe(102n);
  });

  it('learns the mark of a chain that it has a floor for, and does not serve at the moment', () => {
    const { store, marks } = opened(Admission.RECOVERED, { lost: ['c', 'd', 'e'] });
    marks.set('chain-2', floorMark(5n, 'chain-2', 0));
    store.heard('b', Admission.RECOVERED, {
      position: undefined,
      marks: [reportedMark(floorMark(7n, 'chain-2', 0), true)],
    });
    expect(marks.get('chain-2')?.height).toBe(7n);
  });

  it('learns of no chain that this cosigner does not have', () => {
    const { store, marks, hears } = opened(Admission.RECOVERED, { lost: ['c', 'd', 'e'] });
    store.heard('b', Admission.RECOVERED, {
      position: undefined,
      marks: [reportedMark(floorMark(7n, 'chain-2', 0), true)],
    });
    expect([...marks.keys()]).toEqual([CHAIN]);
    hears('b');
  });
});

it('a first store keeps its own floor, whatever a liar tells of heights', () => {
  const { marks, hears } = opened(Admission.FIRST);
  for (const peer of OTHERS) hears(peer, 5000n);
  expect(marks.get(CHAIN)?.height).toBe(100n);
});

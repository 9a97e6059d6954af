import { describe, expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { combineDeals, makeDeals, verifyDeal } from '../../src/epochs/ceremony/deals.js';
import { KnownHolders, makeHolders } from '../../src/epochs/proofs/known-holders.js';
import type { Holders } from '../../src/gen/cosigner/cosigner.js';
import type { KeyShareSet } from '../../src/signing/types.js';
import { frost, named, shares } from './a-change.js';
import { whole } from './slices.js';

const deps = { frost, sha256: hashes.sha256 };
const members = named.change.members.map(({ identifier }) => identifier);

/** @param context - a dealer that lies deals another polynomial to some members */
function shareSetOf(member: number, context = named.id): KeyShareSet {
  const deals = new Map(
    [0, 1].map((at) => {
      const deal = whole(makeDeals({ ...named, id: at === 0 ? context : named.id }, frost, () => shares[at])).get(
        member,
      );
      if (deal === undefined) throw new Error('no deal');
      return [at + 1, whole(verifyDeal(named, deal, { dealer: at + 1, member }, frost))] as const;
    }),
  );
  return whole(combineDeals(named, member, deals, frost));
}

const statementOf = (member: number, context?: string) => makeHolders(named, member, shareSetOf(member, context), deps);
const together = (...all: Holders[]): Holders => {
  const [first] = all;
  if (first === undefined) throw new Error('nobody');
  return { ...first, members: all.flatMap((each) => each.members) };
};

describe('the proof that enough new members hold their shares', () => {
  it('is made of what they state of themselves, and convinces who has heard none of them', () => {
    const known = new KnownHolders(named, deps, undefined);
    for (const member of members) {
      expect(known.proof).toBeUndefined();
      known.hear(member, statementOf(member));
    }
    const other = new KnownHolders(named, deps, undefined);
    other.learn(known.proof ?? together());
    expect(other.proof).toEqual(known.proof);
  });

  it('does not come about if a dealer has dealt different polynomials', () => {
    const known = new KnownHolders(named, deps, undefined);
    for (const member of members) known.hear(member, statementOf(member, member === 4 ? 'other' : undefined));
    expect(known.countOf(members)).toBe(2);
    expect(known.proof).toBeUndefined();
  });

  const all = members.map((member) => statementOf(member));
  const [one, two, four] = all as [Holders, Holders, Holders];
  const bad: [string, Holders, RegExp][] = [
    ['with fewer members', together(one, two), /expected 3 different members, found 2/],
    ['with one member twice', together(one, two, two), /expected 3 different members, found 2/],
    [
      'with a statement about other shares',
      together(one, two, statementOf(4, 'other')),
      /member 4 to have attested it/,
    ],
    ['with another digest', { ...together(one, two, four), digest: new Uint8Array(32) }, /to have attested it/],
    [
      'of another key',
      { ...together(one, two, four), commitments: [...one.commitments].reverse() },
      /shares of the same key/,
    ],
    ['with a lower threshold', { ...together(one, two, four), commitments: one.commitments.slice(0, 1) }, /threshold/],
    [
      'with a point that is none',
      {
        ...together(one, two, four),
        commitments: [one.commitments[0] ?? new Uint8Array(), new Uint8Array(32).fill(7)],
      },
      /POINT_MALFORMED/,
    ],
  ];
  for (const [name, proof, reason] of bad) {
    it(`${name} is refused`, () => {
      expect(() => new KnownHolders(named, deps, undefined).learn(proof)).toThrow(reason);
    });
  }

  it('takes no statement of one member from another', () => {
    expect(() => new KnownHolders(named, deps, undefined).hear(2, one)).toThrow(/the statement of its sender/);
  });
});

import { describe, expect, it } from 'vitest';
import { hashes } from '../../../home/src/hashes.js';
import { type ClosingMember, Closings, makeClosing } from '../../src/epochs/proofs/closings.js';
import { type Closing, ClosingContent, type ReportedMark } from '../../src/gen/cosigner/cosigner.js';
import { frost, markAt, named, positionOf, shares } from './a-change.js';

const deps = { frost, sha256: hashes.sha256 };

function closingOf(identifier: 1 | 2 | 3, of: Partial<ClosingMember> = {}, change = named): Closing {
  const [share] = shares.slice(identifier - 1);
  if (share === undefined) throw new Error('no share');
  const peerStores = new Map([['b', positionOf(2, 1, 0, 5)]]);
  const member = { identifier, position: positionOf(1, 1, 0, 9), peerStores, marks: [markAt(7n)], results: [], share };
  return makeClosing(change, { ...member, ...of }, deps);
}

const collect = (...closings: Closing[]) => {
  const all = new Closings(named, deps, []);
  for (const closing of closings) all.add(closing);
  return all;
};

describe('a closing', () => {
  it('has the mark of its member with its bytes, and what the member remembers of the others', () => {
    const [closing] = collect(closingOf(1)).verified;
    expect(closing?.member.name).toBe('a');
    expect([...(closing?.marks.values() ?? [])]).toEqual([markAt(7n)]);
    expect(closing?.remembered.get('b')?.batches).toBe(5n);
  });

  it('counts once for each member, whatever comes later', () => {
    const all = collect(closingOf(1), closingOf(1, { marks: [markAt(8n)] }), closingOf(2));
    expect(all.members).toEqual([1, 2]);
    expect(all.verified[0]?.marks.get('chain-1')?.height).toBe(7n);
  });

  it('is refused for another change, although the same members made it', () => {
    const other = { ...named, id: 'ff'.repeat(32), idBytes: new Uint8Array(32).fill(255) };
    expect(() => collect(closingOf(1, {}, other))).toThrow(/another attestation/);
  });

  it('is refused if somebody else has made it', () => {
    const [, foreign] = shares;
    if (foreign === undefined) throw new Error('no share');
    expect(() => collect(closingOf(1, { share: foreign }))).toThrow(/expected a to have attested it/);
    expect(() => collect(closingOf(1, { identifier: 9 }))).toThrow(/no member of the old epoch is 9/);
  });

  it('is refused if any byte of it was changed on its way', () => {
    const { content, attestation } = closingOf(1);
    for (let at = 0; at < content.length; at++) {
      const altered = content.slice();
      altered[at] = (altered[at] ?? 0) ^ 1;
      expect(() => collect({ content: altered, attestation }), `byte ${at}`).toThrow();
    }
  });

  it('is refused if it is longer than the store can keep of all members', () => {
    const remembered = Array.from({ length: 10_000 }, (_, at) => [`peer ${at}`, positionOf(2, 1, 0, 5)] as const);
    expect(() => collect(closingOf(1, { peerStores: new Map(remembered) }))).toThrow(/expected at most 701440 bytes/);
  });

  const bad: [string, Partial<ReportedMark>, RegExp][] = [
    ['of another chain', { chainId: 'other' }, /expected a mark of/],
    ['whose bytes have another height', { height: 8n }, /the HRS of its sign bytes/],
    ['that no disk would give back', { round: 2 ** 31, signBytes: new Uint8Array() }, /int32 round/],
    ['of a height that no chain has', { height: 2n ** 63n, signBytes: new Uint8Array() }, /int64 height/],
  ];
  for (const [name, spoilt, reason] of bad) {
    it(`with a mark ${name} is refused`, () => {
      const content = ClosingContent.decode(closingOf(1).content);
      Object.assign(content.chains[0]?.mark ?? {}, spoilt);
      const bytes = ClosingContent.encode(content).finish();
      const [share] = shares;
      if (share === undefined) throw new Error('no share');
      const attestation = frost.attest(share, hashes.sha256(Buffer.concat([named.idBytes, bytes])));
      expect(() => collect({ content: bytes, attestation })).toThrow(reason);
    });
  }
});

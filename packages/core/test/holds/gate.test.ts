import { encodeVoteSignBytes, floorMark, type MarkRecord, parseSignBytes } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { highestOf } from '../../src/signing/holds/agreement.js';
import type { Claim, Evidence, GateRefusal, GateWarning, MemberMark } from '../../src/signing/holds/claims.js';
import { askGate, released } from '../../src/signing/holds/gate.js';
import { type ChainRecord, NO_RECORD } from '../../src/signing/storage/chain-record.js';

const CHAIN = 'chain-1';

function precommit(height: bigint, seconds = 50n, chainId = CHAIN) {
  const timestamp = { seconds, nanos: 0 };
  const bytes = encodeVoteSignBytes({ type: 'precommit', height, round: 0, blockId: undefined, timestamp, chainId });
  return { message: parseSignBytes(bytes), signature: Uint8Array.of(7) };
}

const floor = (height: bigint): MarkRecord => floorMark(height, CHAIN, 0);
const bare = (height: bigint): MarkRecord => ({ ...floor(height), round: 0 });
const vote = (height: bigint, seconds?: bigint): MarkRecord => ({
  ...bare(height),
  signBytes: precommit(height, seconds).message,
});
const voted = (height: bigint): MemberMark => ({ mark: vote(height) });
const typed = (height: bigint, over?: MarkRecord): MemberMark => ({
  mark: floor(height),
  covers: { mark: over, floors: [] },
});

/** Unless a case says otherwise, an operator claims the floor 100. */
const ask = (claim: Partial<Claim>, evidence: Evidence) =>
  askGate({ chainId: CHAIN, by: 'operator', floor: floor(100n), ...claim }, evidence);
const NEVER = { floor: undefined };
const FILE = { by: 'file' } as const;
const STATE = { proof: precommit(100n) };

type Case<Result> = [name: string, claim: Partial<Claim>, evidence: Evidence, result: Result];

function grants(...cases: Case<MarkRecord | undefined>[]): void {
  for (const [name, claim, evidence, granted] of cases)
    it(name, () =>
      expect(ask(claim, evidence)).toMatchObject({
        kind: 'granted',
        floor: granted,
        correctedFloors: claim.correctedFloors ?? (claim.replaces ? [claim.replaces] : []),
      }),
    );
}

function refuses(...cases: Case<GateRefusal>[]): void {
  for (const [name, claim, evidence, refusal] of cases)
    it(`refuses ${name}`, () => expect(ask(claim, evidence)).toEqual({ kind: 'refused', refusal }));
}

describe('the gate, with the marks of the members,', () => {
  const [near, far] = [voted(10_100n), voted(10_101n)];
  grants(
    ['takes a floor without any evidence', {}, {}, floor(100n)],
    ['takes "never signed" if nobody has a mark', NEVER, { peers: [{ mark: undefined }] }, undefined],
    ['raises "never signed" to the mark of a peer', NEVER, { peers: [{ mark: undefined }, voted(5n)] }, vote(5n)],
    ['raises a floor to the highest mark', {}, { own: voted(101n), peers: [voted(102n), voted(103n)] }, vote(103n)],
    ['takes a higher floor', {}, { own: typed(99n) }, floor(100n)],
    ['does not take a lower floor', {}, { own: typed(101n) }, floor(101n)],
    ['believes any peer if none may lie', {}, { peers: [voted(1n), far, voted(2n)] }, far.mark],
    ['believes a possible liar 10,000 heights ahead', {}, { peers: [near], margin: 1 }, near.mark],
    ['believes a possible liar no further', {}, { peers: [voted(1n), far], margin: 1 }, floor(100n)],
    ['counts those heights from 0 for "never signed"', NEVER, { peers: [near], margin: 1 }, undefined],
    ['counts those heights from its own mark', {}, { own: voted(101n), peers: [far], margin: 1 }, far.mark],
    ['believes more peers than may lie', {}, { peers: [far, voted(1n), far], margin: 1 }, far.mark],
    ['takes no peer without a mark for a witness', {}, { peers: [{ mark: undefined }, far], margin: 1 }, floor(100n)],
    ['lets no peer without a mark hide another', {}, { peers: [{ mark: undefined }, far] }, far.mark],
    ['makes no floor of votes that are under way', {}, { isSigning: true, peers: [voted(101n)] }, floor(100n)],
  );
});

describe('the gate, with a signature of the key,', () => {
  const signed = bare(101n);
  const above = { code: 'SIGNED_ABOVE', height: 100n, signed } as const;
  const signing = { signed, isSigning: true };
  refuses(
    ['a floor below it', {}, { signed }, above],
    ['a state below it', STATE, { signed }, above],
    [
      'an earlier step of its height',
      { floor: { ...signed, step: 'prevote' } },
      { signed },
      { ...above, height: 101n },
    ],
    ['"never signed"', NEVER, { signed }, { ...above, height: 0n }],
    ['a floor below it that a flag confirms', { accepts: 100n }, { signed }, above],
    ['a floor below it that a mark would raise', {}, { signed, own: voted(200n) }, above],
    ['a correction below it on a signing cluster', { replaces: 900n }, { ...signing, own: typed(900n) }, above],
  );
  grants(
    ['takes a floor at its height', {}, { signed: bare(100n) }, floor(100n)],
    ['takes its exact step', { floor: signed }, { signed }, signed],
    ['does not hold its own votes against a signing cluster', {}, signing, floor(100n)],
    ['does not do so after a correction either', {}, { ...signing, correctedFloors: [900n] }, floor(100n)],
    [
      'lets a signing cluster repeat a correction',
      { replaces: 900n },
      { ...signing, correctedFloors: [900n] },
      floor(100n),
    ],
  );
});

describe('the gate, with the height of the chain,', () => {
  const chain = { tip: 50n, farAbove: 99n };
  const above = { code: 'ABOVE_CHAIN', height: 100n, tip: 50n, isStored: false } as const;
  const halted = { tip: 99n, farAbove: 200n, isNeeded: true };
  const ceiling = { canBeAt: ({ height }: MarkRecord) => height < 100n };
  refuses(
    ['a floor far above every live endpoint', {}, { chain, own: voted(40n) }, above],
    ['it with a flag that names another value', { accepts: 101n }, { chain }, above],
    ['such a floor of a peer', NEVER, { chain, peers: [typed(100n)] }, { ...above, isStored: true }],
    ['a floor that keeps the chain halted', {}, { chain: halted }, { ...above, code: 'KEEPS_HALTED', tip: 99n }],
    ['a floor that the chain cannot have reached', { accepts: 100n }, ceiling, { code: 'ABOVE_CEILING', height: 100n }],
  );
  grants(
    ['takes the highest floor that may be honest', {}, { chain: { ...chain, farAbove: 100n } }, floor(100n)],
    ['lets a flag that names the value overrule endpoints', { accepts: 100n }, { chain }, floor(100n)],
    ['does not judge by an endpoint that is down', {}, { chain: { tip: 5n } }, floor(100n)],
    ['does not judge without a tip', {}, { chain: { farAbove: 5n } }, floor(100n)],
    ['does not take a vote for a typing mistake', { floor: vote(100n) }, { chain }, vote(100n)],
    ['does not judge its own floor again', {}, { chain, own: typed(100n), ...ceiling }, floor(100n)],
    ['takes the last block of a halted chain', { floor: floor(99n) }, { chain: halted }, floor(99n)],
    ['takes an exact step at the halted height', { floor: bare(100n) }, { chain: halted }, bare(100n)],
    ['takes a floor that the chain can have reached', { floor: floor(99n) }, ceiling, floor(99n)],
  );
});

describe('the gate, with a state file,', () => {
  const other = { code: 'OTHER_CHAIN', found: 'other' } as const;
  const isOfKey = (bytes: Uint8Array, signature: Uint8Array) =>
    bytes === STATE.proof.message.bytes && signature === STATE.proof.signature;
  refuses(
    ['a signature of another key', { proof: precommit(99n) }, { isOfKey }, { code: 'OTHER_KEY' }],
    ['a message of another chain', { proof: precommit(100n, 50n, 'other') }, { isOfKey }, other],
    ['a floor of another chain', { floor: floorMark(100n, 'other', 0) }, {}, other],
  );
  grants(
    ['takes a signature of this key', STATE, { isOfKey }, floor(100n)],
    ['takes a signature that it cannot check', STATE, {}, floor(100n)],
    ['takes one without a signature', {}, { isOfKey }, floor(100n)],
  );
});

describe('the gate, after a reset,', () => {
  const reset = { atMs: 51_000, height: 100n };
  const old = { code: 'BEFORE_RESET', height: 100n } as const;
  refuses(
    ['a floor in a file that the old chain had reached', FILE, { reset }, old],
    ['it while the new chain is below it', FILE, { reset, chain: { tip: 99n } }, old],
    ['a state of the second before the reset', STATE, { reset }, old],
  );
  grants(
    ['takes a floor in a file above the old chain', FILE, { reset: { ...reset, height: 99n } }, floor(100n)],
    ['takes one that the new chain has reached', FILE, { reset, chain: { tip: 100n } }, floor(100n)],
    ['takes a typed floor', {}, { reset }, floor(100n)],
    ['takes a state of the second of the reset', STATE, { reset: { ...reset, atMs: 50_999 } }, floor(100n)],
  );
});

describe('the gate, with a mistyped floor,', () => {
  const corrects = { replaces: 900n };
  const missing = { code: 'NO_SUCH_FLOOR', height: 900n } as const;
  refuses(
    ['a correction that names another value', corrects, { own: typed(901n) }, missing],
    ['a correction where there is no mark', corrects, { peers: [{ mark: undefined }] }, missing],
    ['to correct a vote', corrects, { own: voted(900n) }, { code: 'NOT_CORRECTABLE', height: 900n }],
    [
      'a vote of one member of two',
      { replaces: 900n },
      { peers: [{ mark: floor(900n) }, { mark: floor(5n) }] },
      { code: 'NOT_CORRECTABLE', height: 900n },
    ],
    ['a file that still has it', FILE, { correctedFloors: [100n] }, { code: 'WITHDRAWN', height: 100n }],
  );
  grants(
    ['corrects its own', corrects, { own: typed(900n) }, floor(100n)],
    ['corrects that of a peer', corrects, { peers: [typed(900n)] }, floor(100n)],
    [
      'never goes below the mark that it covers',
      corrects,
      { own: typed(900n, vote(150n)), isSigning: true },
      vote(150n),
    ],
    ['keeps the vote of a peer at that height', corrects, { own: typed(900n), peers: [voted(900n)] }, vote(900n)],
    ['keeps another floor of a peer', corrects, { own: typed(900n), peers: [typed(800n)] }, floor(800n)],
    ['bears a peer that tells of one without a mark', {}, { peers: [{ ...typed(9n), mark: undefined }] }, floor(100n)],
    ['passes on what peers have corrected', { by: 'peer', correctedFloors: [800n, 900n] }, {}, floor(100n)],
    [
      'corrects one that a higher one covers',
      { replaces: 900n },
      { own: { mark: floor(950n), covers: { mark: undefined, floors: [floor(900n)] } } },
      floor(950n),
    ],
    ['lets the operator type it again', {}, { correctedFloors: [100n] }, floor(100n)],
    ['takes another floor from a file', FILE, { correctedFloors: [900n] }, floor(100n)],
  );
});

describe('the gate warns', () => {
  const chain = { tip: 100n, farAbove: 200n, isActive: true };
  const inactive = { ...chain, isActive: false };
  it.each<Case<GateWarning[]>>([
    ['of nothing beside a live endpoint', {}, { chain }, []],
    ['without an endpoint', {}, {}, ['NO_ENDPOINT']],
    ['if every endpoint is down', {}, { chain: { tip: 100n } }, ['NO_ENDPOINT']],
    ['of no endpoint while the cluster signs', {}, { isSigning: true }, []],
    ['of a key that is in no commit, nor in the set', {}, { chain: inactive }, ['NOT_IN_SET']],
    ['of no key that is in a commit', {}, { chain: inactive, signed: bare(90n) }, []],
    ['that a higher floor stays', {}, { chain, own: typed(101n) }, ['FLOOR_STAYS']],
    ['of no equal floor', {}, { chain, own: typed(100n) }, []],
    ['of no higher vote', {}, { chain, own: voted(101n) }, []],
    ['of no floor if none was claimed', NEVER, { chain, own: typed(101n) }, []],
  ])('%s', (_, claim, evidence, warnings) => expect(ask(claim, evidence)).toMatchObject({ warnings }));
});

describe('a grant', () => {
  const held: ChainRecord = {
    ...NO_RECORD,
    hold: 'operator',
    number: 5,
    provenVote: precommit(100n),
    isEveryKey: true,
  };
  it.each<[string, MarkRecord | undefined, number, Partial<ChainRecord>]>([
    ['ends the hold that it names', undefined, 5, { hold: undefined }],
    ['ends an earlier hold', floor(99n), 6, { hold: undefined, number: 6 }],
    ['ends no later hold', floor(99n), 4, {}],
    ['ends the hold of a second signer that it covers', bare(100n), 4, { provenVote: undefined, isEveryKey: false }],
  ])('%s', (_, granted, number, changes) => {
    const grant = { kind: 'granted', floor: granted, correctedFloors: [], warnings: [] } as const;
    expect(released(held, grant, number)).toEqual({ ...held, ...changes });
  });
});

describe('the highest of several marks', () => {
  it.each<[string, (MarkRecord | undefined)[], MarkRecord | undefined]>([
    ['is none without a mark', [undefined], undefined],
    ['keeps its bytes beside lower ones', [vote(1n), undefined, vote(3n), vote(2n)], vote(3n)],
    ['keeps bytes that all agree on', [vote(3n), vote(3n)], vote(3n)],
    ['loses bytes that differ', [vote(3n), vote(3n, 51n), vote(3n)], bare(3n)],
    ['loses its bytes beside a mark without any', [vote(3n), bare(3n)], bare(3n)],
  ])('%s', (_, marks, highest) => expect(highestOf(marks)).toEqual(highest));
});

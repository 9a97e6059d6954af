import { encodeVoteSignBytes, type Hrs, hrsKey, type ParsedSignBytes, parseSignBytes } from '@quorumsign/sign-state';
import * as fc from 'fast-check';
import { beforeEach, describe, expect, it } from 'vitest';
import { EpochChange } from '../src/gen/cosigner/cosigner.js';
import { decodeSnapshotData, encodeEnd, encodeIntent, encodeResult } from '../src/signing/replication/entry-data.js';
import { INTENTS_MAX, RESULT_HEIGHTS_KEPT, ReplicatedState } from '../src/signing/replication/replicated-state.js';

const CHAIN = 'chain-a';
const TRUE = new Uint8Array(64).fill(1);
const FALSE = new Uint8Array(64).fill(2);
const NOTHING = new Uint8Array();

function vote(height: number, { chainId = CHAIN, block = 1 } = {}): ParsedSignBytes {
  const hash = new Uint8Array(32).fill(block);
  const blockId = { hash, partSetTotal: 1, partSetHash: hash };
  const timestamp = { seconds: 1n, nanos: 0 };
  return parseSignBytes(
    encodeVoteSignBytes({ type: 'prevote', height: BigInt(height), round: 0, blockId, timestamp, chainId }),
  );
}

const at = (height: number): Hrs => ({ height: BigInt(height), round: 0, step: 'prevote' });

const state = () =>
  new ReplicatedState({
    parse: parseSignBytes,
    isOurs: (chainId) => chainId === CHAIN,
    isPossible: () => true,
    verify: () => true,
    isValidEnd: (end) => end.change?.epoch === 2,
  });

describe('replicated intents', () => {
  const intentsOf = (of: ReplicatedState) => decodeSnapshotData(of.encodeSnapshot(1n << 62n)).intents;

  it('far ahead, from a lying leader, do not keep older ones from being dropped', () => {
    const made = state();
    let index = 1n;
    made.append({ index: index++, term: 1n, data: encodeIntent(vote(1_000_000_000)) });
    for (let height = 1; height <= 200; height++) {
      made.append({ index: index++, term: 1n, data: encodeIntent(vote(height)) });
      made.addVerified(vote(height), TRUE, '', NOTHING);
    }
    expect(intentsOf(made).length).toBeLessThanOrEqual(Number(RESULT_HEIGHTS_KEPT) + 2);
  });

  it('are limited to the newest few thousand, whatever a leader has logged', () => {
    const made = state();
    const count = INTENTS_MAX + 500;
    for (let at = 1; at <= count; at++) {
      const chainId = at % 2 === 0 ? CHAIN : `strange-${at}`;
      made.append({ index: BigInt(at), term: 1n, data: encodeIntent(vote(1_000_000 + at, { chainId })) });
    }
    const kept = intentsOf(made);
    expect(kept).toHaveLength(INTENTS_MAX);
    expect(kept.at(-1)?.index).toBe(BigInt(count));
    expect(made.intentAt(500n)).toBeUndefined();
    expect(made.intentAt(BigInt(count))?.message.height).toBe(BigInt(1_000_000 + count));
  });
});

describe('the end of the epoch', () => {
  const endWith = (epoch: number, cluster: string) =>
    encodeEnd({ change: { ...EpochChange.decode(new Uint8Array()), epoch, cluster }, holders: undefined });

  it('is the first valid one in the log, as soon as it is committed', () => {
    const made = state();
    made.append({ index: 1n, term: 1n, data: endWith(7, 'invented') });
    made.append({ index: 2n, term: 1n, data: endWith(2, 'first') });
    made.append({ index: 3n, term: 1n, data: endWith(2, 'second') });
    expect(made.endAt(1n)).toBeUndefined();
    expect(made.endAt(3n)?.change?.cluster).toBe('first');
    const copy = state();
    copy.restoreSnapshot(made.encodeSnapshot(3n));
    expect(copy.endAt(3n)?.change?.cluster).toBe('first');
    copy.restoreSnapshot(made.encodeSnapshot(1n));
    expect(copy.hasEnd).toBe(false);
  });

  it('is gone if another leader has cut it off the log', () => {
    const made = state();
    made.append({ index: 2n, term: 1n, data: endWith(2, 'first') });
    made.truncate(2n);
    made.append({ index: 2n, term: 2n, data: endWith(2, 'second') });
    expect(made.endAt(2n)?.change?.cluster).toBe('second');
  });
});

describe('replicated results', () => {
  let verified: bigint[];
  let state: ReplicatedState;
  let nextIndex: bigint;

  function fresh(): ReplicatedState {
    return new ReplicatedState({
      parse: parseSignBytes,
      isOurs: (chainId) => chainId === CHAIN,
      isPossible: () => true,
      verify: (_chainId, message, signature) => {
        verified.push(parseSignBytes(message).height);
        return signature[0] === 1;
      },
      isValidEnd: () => false,
    });
  }

  function claim(message: ParsedSignBytes, signature: Uint8Array): void {
    const result = { signBytes: message.bytes, signature, extensionHash: NOTHING, extensionSignature: NOTHING };
    state.append({ index: nextIndex++, term: 1n, data: encodeResult(result) });
  }

  beforeEach(() => {
    verified = [];
    nextIndex = 1n;
    state = fresh();
  });

  it('are verified once, when they are first asked for', () => {
    claim(vote(1), TRUE);
    claim(vote(2), TRUE);
    expect(verified).toEqual([]);
    expect(state.result(CHAIN, at(1))?.signature).toEqual(TRUE);
    expect(state.result(CHAIN, at(1))?.signature).toEqual(TRUE);
    expect(verified).toEqual([1n]);
  });

  it('with signatures or hashes of a wrong length are not kept', () => {
    for (const change of [
      { signature: new Uint8Array(100_000) },
      { extensionHash: new Uint8Array(100_000) },
      { extensionHash: new Uint8Array(32), extensionSignature: new Uint8Array(100_000) },
      { extensionSignature: new Uint8Array(64) },
    ]) {
      const form = { signBytes: vote(1).bytes, signature: TRUE, extensionHash: NOTHING, extensionSignature: NOTHING };
      state.append({ index: nextIndex++, term: 1n, data: encodeResult({ ...form, ...change }) });
    }
    expect(state.encodeSnapshot(nextIndex).length).toBeLessThan(100);
    expect(state.result(CHAIN, at(1))).toBeUndefined();
  });

  it('keep the newest extensions, however many were invented before', () => {
    for (let made = 1; made <= 20; made++) state.addVerified(vote(1), TRUE, `hash-${made}`, TRUE);
    expect([...(state.result(CHAIN, at(1))?.extensions.keys() ?? [])].at(-1)).toBe('hash-20');
    expect(state.result(CHAIN, at(1))?.extensions.size).toBe(16);
  });

  it('do not count if the signature is invalid, and a later valid one does', () => {
    claim(vote(1), FALSE);
    expect(state.result(CHAIN, at(1))).toBeUndefined();
    claim(vote(1, { block: 2 }), FALSE);
    claim(vote(1, { block: 3 }), TRUE);
    expect(state.result(CHAIN, at(1))?.message.bytes).toEqual(vote(1, { block: 3 }).bytes);
  });

  it('count as above a height only if their signature is valid', () => {
    claim(vote(5), TRUE);
    claim(vote(9), FALSE);
    expect(state.resultAbove(CHAIN, at(4))?.message.height).toBe(5n);
    expect(state.resultAbove(CHAIN, at(5))).toBeUndefined();
    expect(state.highestResult(CHAIN)?.message.height).toBe(5n);
  });

  it('are not verified for a request above all of them', () => {
    for (let height = 1; height <= 20; height++) claim(vote(height), TRUE);
    expect(state.result(CHAIN, at(21))).toBeUndefined();
    expect(state.resultAbove(CHAIN, at(21))).toBeUndefined();
    expect(verified).toEqual([]);
  });

  it('that nobody asks for are rarely verified: at most one in thirty', () => {
    for (let height = 1; height <= 3000; height++) claim(vote(height), TRUE);
    expect(verified.length).toBeLessThanOrEqual(100);
    expect(state.highestResult(CHAIN)?.message.height).toBe(3000n);
  });

  it('are not pushed out by invalid ones of absurd heights', () => {
    for (let height = 1; height <= 10; height++) claim(vote(height), TRUE);
    for (let height = 1; height <= 500; height++) claim(vote(1_000_000 + height), FALSE);
    expect(state.highestResult(CHAIN)?.message.height).toBe(10n);
    for (let height = 1; height <= 10; height++) expect(state.result(CHAIN, at(height))?.signature).toEqual(TRUE);
  });

  it('of a chain that is not ours are not kept', () => {
    claim(vote(1, { chainId: 'chain-b' }), TRUE);
    expect(state.result('chain-b', at(1))).toBeUndefined();
    expect(verified).toEqual([]);
  });

  it('that this leader made come back through the log, and are not verified again', () => {
    state.addVerified(vote(1), TRUE, '', NOTHING);
    claim(vote(1), TRUE);
    expect(state.result(CHAIN, at(1))?.signature).toEqual(TRUE);
    expect(verified).toEqual([]);
  });

  it('are part of a snapshot, and its receiver verifies them', () => {
    claim(vote(1), TRUE);
    expect(state.result(CHAIN, at(1))).toBeDefined();
    claim(vote(2), TRUE);
    claim(vote(3), FALSE);
    const snapshot = state.encodeSnapshot(nextIndex);
    expect(verified).toEqual([1n]);
    state = fresh();
    state.restoreSnapshot(snapshot);
    expect([1, 2, 3].map((height) => state.result(CHAIN, at(height)) !== undefined)).toEqual([true, true, false]);
    expect(verified).toEqual([1n, 1n, 2n, 3n]);
  });

  it('are the same as if each had been verified when it came', async () => {
    const step = fc.record({
      height: fc.integer({ min: 1, max: 200 }),
      block: fc.integer({ min: 1, max: 2 }),
      isTrue: fc.boolean(),
      asks: fc.constantFrom('nothing', 'result', 'above', 'highest'),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 300 }), (steps) => {
        state = fresh();
        const known = new Map<string, ParsedSignBytes>();
        let highest = 0;
        for (const { height, block, isTrue, asks } of steps) {
          // Old heights are dropped at some time. The test does not depend on when.
          if (BigInt(height) + RESULT_HEIGHTS_KEPT < BigInt(highest)) continue;
          const message = vote(height, { block });
          claim(message, isTrue ? TRUE : FALSE);
          if (isTrue && !known.has(hrsKey(message))) known.set(hrsKey(message), message);
          if (isTrue) highest = Math.max(highest, height);
          if (asks === 'result')
            expect(state.result(CHAIN, message)?.message.bytes).toEqual(known.get(hrsKey(message))?.bytes);
          if (asks === 'highest') expect(Number(state.highestResult(CHAIN)?.message.height ?? 0n)).toBe(highest);
          if (asks === 'above') {
            const above = state.resultAbove(CHAIN, message)?.message.height;
            expect(above).toBe(highest > height ? BigInt(highest) : undefined);
          }
        }
      }),
    );
  });
});

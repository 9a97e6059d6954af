/** The worst case of everything that grows with chains and members, against each limit that it meets. */

import { APPEND_BYTES_MAX, RECORD_BYTES_MAX } from '@quorumsign/home/store';
import {
  CHAIN_ID_BYTES_MAX,
  encodeProposalSignBytes,
  type MarkRecord,
  parseSignBytes,
  ROUND_MAX,
} from '@quorumsign/sign-state';
import { MEMBERS_MAX } from 'raft-ts';
import { describe, expect, it } from 'vitest';
import { BODY_BYTES_MAX } from '../../../daemon/src/admin/admin-server.js';
import { CHAINS_MAX } from '../../../home/src/config/ranges.js';
import { hashes } from '../../../home/src/hashes.js';
import { ANSWER_BYTES_MAX } from '../../../net/src/http/admin-client.js';
import { aboutChange, decodeCeremony, encodeCeremony } from '../../src/epochs/ceremony/ceremony-frames.js';
import { endMessages } from '../../src/epochs/ceremony/end-messages.js';
import { formerMembers, withStart } from '../../src/epochs/planning/change-record.js';
import { closingBytesMax, closingBytesUsual, nameChange, problemOf } from '../../src/epochs/planning/epoch-change.js';
import { makeClosing } from '../../src/epochs/proofs/closings.js';
import {
  type ChangeRecord,
  ClosingContent,
  type EpochChange,
  type EpochStart,
} from '../../src/gen/cosigner/cosigner.js';
import { CHANGE_BYTES_MAX, KEYS_MAX } from '../../src/signing/capacity.js';
import {
  decodeEntryData,
  decodeSnapshotData,
  encodeEnd,
  encodeSnapshotData,
} from '../../src/signing/replication/entry-data.js';
import { INTENTS_MAX, RESULTS_MAX, ReplicatedState } from '../../src/signing/replication/replicated-state.js';
import { NEVER_RESET, RESET_NUMBER_MAX, RESETS_APART_MAX } from '../../src/signing/resets/chain-resets.js';
import { changeRecord, NO_CHANGES } from '../../src/signing/storage/records.js';
import { ENTRY_BYTES_MAX } from '../../src/signing/wire/frame-codec.js';
import { FRAME_BYTES_MAX } from '../../src/signing/wire/outbox.js';
import { decodeFromPeer } from '../../src/signing/wire/peer-decoding.js';
import { blockOf } from '../core-cluster.js';
import { frost, positionOf, shares } from './a-change.js';

const [POINT, SIGNATURE] = [new Uint8Array(32), new Uint8Array(64)];
const HEIGHT = 2n ** 63n - 1n;
const RESET_NUMBER = RESET_NUMBER_MAX - RESETS_APART_MAX;

function times<T>(count: number, make: (at: number) => T): T[] {
  return Array.from({ length: count }, (_, at) => make(at));
}

const idOf = (at: number) => `${at}`.padStart(CHAIN_ID_BYTES_MAX, 'c');
const memberOf = (at: number) => ({
  name: `${at}`.padStart(63, 'm'),
  identifier: 60_000 + at,
  address: `${'h'.repeat(294)}:65535`,
});

/** All of 15 members are replaced, and the threshold is 15. */
function largest(keys: number): EpochChange {
  const fromMembers = times(MEMBERS_MAX, memberOf);
  const points = times(MEMBERS_MAX, () => POINT);
  return {
    cluster: 'c'.repeat(200),
    epoch: 2 ** 32 - 1,
    from: new Uint8Array(8),
    fromThreshold: MEMBERS_MAX,
    fromMembers,
    dealers: fromMembers.map(({ name }) => name),
    threshold: MEMBERS_MAX,
    members: times(MEMBERS_MAX, (at) => memberOf(MEMBERS_MAX + at)),
    chains: times(keys, (at) => ({
      chainId: idOf(at),
      epoch: 2 ** 32 - 1,
      commitments: points,
      verificationShares: points,
    })),
    nonce: new Uint8Array(16),
    scheduled: true,
  };
}

/** With closings as long as a liar can make them. */
function startOf(change: EpochChange, bytesOf = closingBytesMax): EpochStart {
  const attested = (member: number) => ({ member: 60_000 + member, attestation: SIGNATURE });
  const holders = {
    digest: POINT,
    commitments: times(MEMBERS_MAX, () => POINT),
    members: times(MEMBERS_MAX, attested),
  };
  const closing = { content: new Uint8Array(bytesOf(change)), attestation: SIGNATURE };
  return {
    end: { change, holders },
    agreements: times(MEMBERS_MAX, attested),
    closings: times(MEMBERS_MAX, () => closing),
  };
}

function signBytesOf(chainId: string, height = HEIGHT): Uint8Array {
  const timestamp = { seconds: -1n, nanos: 999_999_999 };
  const blockId = { ...blockOf(1), partSetTotal: 2 ** 32 - 1 };
  return encodeProposalSignBytes({ height, round: ROUND_MAX, polRound: -1, blockId, timestamp, chainId });
}

function resultOf(signBytes: Uint8Array, resetNumber: number | undefined = RESET_NUMBER) {
  return { signBytes, signature: SIGNATURE, extensionHash: POINT, extensionSignature: SIGNATURE, life: resetNumber };
}

describe('the largest cluster', () => {
  const change = largest(KEYS_MAX);
  const start = startOf(change);
  const end = start.end ?? { change, holders: undefined };

  it('has room for a next key of each chain, and one more key is refused with the limit', () => {
    expect(KEYS_MAX).toBeGreaterThanOrEqual(2 * CHAINS_MAX);
    expect(problemOf(change)).toBeUndefined();
    expect(problemOf(largest(KEYS_MAX + 1))).toMatch(/at most 512 keys, and this one has 513/);
  });

  it('ends its epoch with one entry of the log', () => {
    const data = encodeEnd(end);
    expect(data.length).toBeLessThanOrEqual(ENTRY_BYTES_MAX);
    expect(decodeEntryData(data)?.$case).toBe('end');
  });

  it('passes its change through the admin socket, with a proposal of every party', () => {
    const base64 = Math.ceil(CHANGE_BYTES_MAX / 3) * 4 + 1024;
    expect(base64).toBeLessThanOrEqual(BODY_BYTES_MAX);
    expect(base64 * (2 * MEMBERS_MAX + 2)).toBeLessThanOrEqual(ANSWER_BYTES_MAX);
  });

  it('sends a deal and all closings in frames that a peer reads', () => {
    const chains = change.chains.map(({ chainId, commitments }) => ({
      chainId,
      commitments,
      subShare: POINT,
      sealedSeed: new Uint8Array(129),
    }));
    const frames = [aboutChange(POINT, { deal: { chains } }), ...endMessages(POINT, start)].map(encodeCeremony);
    expect(Math.max(...frames.map(({ length }) => length))).toBeLessThanOrEqual(FRAME_BYTES_MAX);
    const [, first, ...rest] = frames.map(decodeCeremony);
    expect(first?.agreements).toHaveLength(MEMBERS_MAX);
    expect([first, ...rest].flatMap((each) => each?.closings ?? [])).toHaveLength(MEMBERS_MAX);
  });

  it('has every mark of every reset number in a closing', () => {
    const marks = change.chains.map(({ chainId }): MarkRecord => {
      const signBytes = parseSignBytes(signBytesOf(chainId));
      return { chainId, height: HEIGHT, round: ROUND_MAX, step: 'proposal', signBytes, timeMs: 0 };
    });
    const near = times(2 * RESETS_APART_MAX + 1, (at) => RESET_NUMBER - RESETS_APART_MAX + at).filter(
      (resetNumber) => resetNumber !== RESET_NUMBER,
    );
    const resets = new Map(
      marks.map((mark) => [
        mark.chainId,
        { ...NEVER_RESET, resetNumber: RESET_NUMBER, others: new Map(near.map((resetNumber) => [resetNumber, mark])) },
      ]),
    );
    const position = positionOf(1, 1, 2 ** 53, 2 ** 53);
    const peerStores = new Map(change.fromMembers.map(({ name }) => [name, position]));
    const results = marks.map(({ chainId }) => resultOf(signBytesOf(chainId)));
    const [share] = shares;
    if (share === undefined) throw new Error('no share');
    const member = {
      identifier: 60_000,
      position,
      peerStores,
      marks,
      resets,
      results,
      share,
      ceiling: () => HEIGHT + 1n,
    };
    const { content } = makeClosing(nameChange(change, hashes.sha256), member, { frost, ...hashes });
    expect(content.length).toBeLessThanOrEqual(closingBytesMax(change));
    const read = decodeFromPeer(ClosingContent, content);
    expect(read.lives?.chains.flatMap((each) => each.marks)).toHaveLength(KEYS_MAX * (near.length + 1));
  });

  it.each([
    [32, [3n, 4n, 5n, 6n]],
    [200, [6n]],
    [KEYS_MAX, [6n]],
  ])('closes %i chains with only their latest signatures', (keys, heights) => {
    const results = times(6, (at) => resultOf(signBytesOf(idOf(0), BigInt(at + 1))));
    const position = positionOf(1, 1, 0, 9);
    const member = { identifier: 60_000, position, peerStores: new Map(), marks: [], results, share: shares[0] };
    const { content } = makeClosing(nameChange(largest(keys), hashes.sha256), member, { frost, ...hashes });
    const [first] = decodeFromPeer(ClosingContent, content).chains;
    expect(first?.results.map(({ signBytes }) => parseSignBytes(signBytes).height)).toEqual(heights);
  });

  it('keeps its changes in one record of the store, and the names of its former members', () => {
    const first = { ...change, fromMembers: [{ ...memberOf(0), name: 'first' }] };
    const starts = [startOf(first), ...times(16, () => start)];
    const record = starts.reduce<ChangeRecord>((before, each) => withStart(before, each), NO_CHANGES);
    const known = {
      change,
      authorised: true,
      dealt: [],
      holds: true,
      holders: end.holders,
      agreements: start.agreements,
    };
    const { length } = changeRecord({ ...record, changes: times(4, () => known) }).payload;
    // The closings of past epochs have 512 KiB at most.
    expect(length + 512 * 1024).toBeLessThanOrEqual(Math.min(RECORD_BYTES_MAX, APPEND_BYTES_MAX / 2));
    expect(formerMembers(record)).toContain('first');
    expect(record.past.at(-1)?.end).toBe(end);
  });

  it('sends a snapshot of the log in one frame', () => {
    const signBytes = signBytesOf(idOf(0));
    const results = times(RESULTS_MAX, () => resultOf(signBytes));
    const intents = times(INTENTS_MAX, () => ({
      index: HEIGHT,
      term: HEIGHT,
      intent: { signBytes, life: RESET_NUMBER },
    }));
    const data = encodeSnapshotData({ results, intents, end });
    expect(data.length + 1024).toBeLessThanOrEqual(FRAME_BYTES_MAX);
    expect(decodeSnapshotData(data).results).toHaveLength(RESULTS_MAX);
  });

  it('keeps the latest signatures of each chain in that snapshot', () => {
    const yes = () => true;
    const state = new ReplicatedState({
      parse: parseSignBytes,
      isOurs: yes,
      isPossible: yes,
      verify: yes,
      isValidEnd: yes,
    });
    for (const chainId of times(CHAINS_MAX, idOf))
      for (let height = 1n; height <= 17n; height++) state.addUnverified(resultOf(signBytesOf(chainId, height), 0));
    const { results } = decodeSnapshotData(state.encodeSnapshot(1n));
    expect(results.length).toBeLessThanOrEqual(RESULTS_MAX);
    expect(results.filter(({ signBytes }) => parseSignBytes(signBytes).height === 17n)).toHaveLength(CHAINS_MAX);
  });
});

describe('a cluster of 32 chains, which may have a cosigner of the last release', () => {
  const start = startOf(largest(32), closingBytesUsual);

  it('has its limit for a closing, and gets all closings in one message', () => {
    expect(start.closings[0]?.content).toHaveLength(256 * MEMBERS_MAX + 4096 * 32 + 96 * 16);
    expect(endMessages(POINT, start)).toEqual([aboutChange(POINT, start)]);
  });

  it('keeps the proofs of all 16 past epochs', () => {
    const { past } = times(17, () => start).reduce<ChangeRecord>((before, each) => withStart(before, each), NO_CHANGES);
    expect(past.filter(({ end }) => end === start.end)).toHaveLength(16);
  });
});

/**
 * Whose fault an error is. An error that a peer's frame provokes is reported, and the rest of the
 * frame is dropped. An error from a defect in this cosigner leaves the core and ends the process.
 */

import { SignStateError } from '@quorumsign/sign-state';
import { createRaft, type Message, RaftError } from 'raft-ts';
import { describe, expect, it } from 'vitest';
import { hashes } from '../../home/src/hashes.js';
import { encodeCeremony } from '../src/epochs/ceremony/ceremony-frames.js';
import { changeId } from '../src/epochs/planning/epoch-change.js';
import {
  Admission,
  type Ceremony,
  type CeremonyState,
  Frame,
  type LogEntry_Kind,
  type RaftMessage,
} from '../src/gen/cosigner/cosigner.js';
import { readRequest } from '../src/signing/requests/read-request.js';
import { encodeRaftMessage } from '../src/signing/wire/frame-codec.js';
import { emptyFrame } from '../src/signing/wire/split-frame.js';
import { CHAIN, CoreCluster } from './core-cluster.js';
import { EpochCluster } from './epochs/epoch-cluster.js';

const DEFECTS = [
  new RaftError({ code: 'INVARIANT_BROKEN', what: 'terms rise' }),
  new RaftError({ code: 'LIMIT_REACHED', counter: 'index' }),
  new TypeError('undefined is not a function'),
  new RangeError('Invalid array length'),
];
const NOTHING = new Uint8Array();
const STATE: CeremonyState = {
  position: {
    store: new Uint8Array(16),
    boot: new Uint8Array(16),
    recovered: 0n,
    batches: 0n,
    proof: new Uint8Array(32),
    admission: Admission.ADMITTED,
  },
  received: [],
  holds: undefined,
  takesPart: true,
  begun: false,
  agreements: 0,
  closings: 0,
  over: false,
  complete: false,
};
const EMPTY: Omit<Ceremony, 'change'> = {
  state: undefined,
  deal: undefined,
  agreements: [],
  closings: [],
  end: undefined,
  proposal: undefined,
  recovered: undefined,
};

function frameOf(part: Partial<Frame>): Uint8Array {
  return Frame.encode({ ...emptyFrame(), ...part }).finish();
}

/** A leader and two followers, after the first signature. */
async function running(makeRaft = createRaft) {
  const cluster = await CoreCluster.create({ seed: 1, makeRaft });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  const leader = cluster.leader() ?? '';
  expect(cluster.ask(leader, cluster.vote({ height: 1n })).kind).toBe('signed');
  cluster.run(200);
  const [follower = '', other = ''] = cluster.names.filter((name) => name !== leader);
  return { cluster, leader, follower, other };
}

describe('a defect of this cosigner', () => {
  it.each(DEFECTS)("that a peer's frame triggers leaves the core: %s", async (defect) => {
    let isBroken = false;
    const { cluster, leader, follower } = await running((options, restored) => {
      const raft = createRaft(options, restored);
      const step = raft.step.bind(raft);
      raft.step = (message) => {
        if (isBroken) throw defect;
        step(message);
      };
      return raft;
    });
    isBroken = true;
    const { term } = cluster.core(leader).status();
    const raft = [encodeRaftMessage({ type: 'heartbeat', from: leader, to: follower, term, commit: 0n })];
    expect(() => cluster.deliver(leader, follower, frameOf({ raft }))).toThrow(defect);
  });

  it.each(DEFECTS)('that a frame of a ceremony triggers leaves the core: %s', (defect) => {
    const cluster = new EpochCluster(['a', 'b', 'c'], 2);
    cluster.run(500);
    const change = cluster.change(['a', 'b', 'c'], 2, ['a', 'b']);
    cluster.authorise(change, ['a', 'b', 'c']);
    cluster.until(() => ['a', 'b', 'c'].every((name) => cluster.core(name).status().change === undefined));
    cluster.run(1500);
    // A peer that does not know yet that the change is over gets an answer.
    const id = Uint8Array.from(Buffer.from(changeId(change, hashes.sha256), 'hex'));
    cluster.defects.set('a', defect);
    const frame = encodeCeremony({ ...EMPTY, change: id, state: STATE });
    expect(() => cluster.deliver('b', 'a', frame)).toThrow(defect);
  });

  it("that a node's request triggers is no denial, which would be final for the node", () => {
    const asked = {
      id: 1,
      node: undefined,
      signBytes: NOTHING,
      extensionSignBytes: undefined,
      holdMs: 1,
      origin: undefined,
    };
    const read = (error: Error) =>
      readRequest(
        { ...asked, answer: () => {} },
        {
          parse: () => {
            throw error;
          },
          sha256: hashes.sha256,
          nowMs: 0,
          holdMsMax: 1,
        },
      );
    const other = new SignStateError('EXTENSION_FOREIGN', 'another vote');
    expect(read(other)).toBe(other);
    for (const defect of DEFECTS) expect(() => read(defect)).toThrow(defect);
  });
});

describe('a frame of a peer', () => {
  type Head = Pick<Message, 'from' | 'to' | 'term'>;
  const raft = (message: Message, change: (wire: RaftMessage) => void = () => {}) => {
    const wire = encodeRaftMessage(message);
    change(wire);
    return frameOf({ raft: [wire] });
  };
  const append = { type: 'append', previousIndex: 1n, commit: 0n, entries: [] } as const;
  const snapshot = { index: 1000n, term: 1n };
  const mark = { chainId: CHAIN, height: 1n, round: 0, step: 4, signBytes: NOTHING, durable: true };
  const lies: [string, string, (head: Head) => Uint8Array][] = [
    ['FRAME_MALFORMED', 'premature EOF', () => Uint8Array.of(0x0a, 0x7f, 0x01)],
    [
      'FRAME_TOO_LONG',
      'found 5000',
      (head) => frameOf({ raft: Array(5000).fill(encodeRaftMessage({ ...head, type: 'heartbeat', commit: 0n })) }),
    ],
    [
      'ENTRY_REFUSED',
      'found kind 1',
      (head) =>
        raft({ ...head, ...append, previousTerm: 1n }, (wire) => {
          wire.entries = [{ index: 2n, term: 1n, data: NOTHING, kind: 1 as LogEntry_Kind }];
        }),
    ],
    [
      'SNAPSHOT_REFUSED',
      'found 0',
      (head) => raft({ ...head, type: 'snapshot', snapshot: { ...snapshot, data: Uint8Array.of(8, 0) } }),
    ],
    [
      'FRAME_MALFORMED',
      'EOF',
      (head) => raft({ ...head, type: 'snapshot', snapshot: { ...snapshot, data: Uint8Array.of(0x12, 9) } }),
    ],
    ['LOG_CONTRADICTED', 'ENTRIES_FORGOTTEN', (head) => raft({ ...head, type: 'heartbeat', commit: 1000n })],
    [
      'LOG_CONTRADICTED',
      'COMMITTED_CONTRADICTED',
      (head) => raft({ ...head, ...append, term: head.term + 1n, previousTerm: head.term + 1n }),
    ],
    ['MARK_REFUSED', 'found 4', ({ term }) => frameOf({ marks: { term, complete: true, marks: [mark] } })],
    [
      'MARK_REFUSED',
      'SIGN_BYTES_MALFORMED',
      ({ term }) =>
        frameOf({ marks: { term, complete: true, marks: [{ ...mark, step: 1, signBytes: Uint8Array.of(1) }] } }),
    ],
  ];

  it.each(lies)('that provokes %s (%s) is reported, and the cosigner goes on', async (code, reason, lie) => {
    const { cluster, leader, follower } = await running();
    const { term } = cluster.core(leader).status();
    cluster.deliver(leader, follower, lie({ from: leader, to: follower, term }));
    const told = cluster.member(follower).events.flatMap((event) => (event.kind === 'bad-frame' ? event.reason : []));
    expect(told).toEqual([expect.stringMatching(`^${code}: .*${reason}`)]);
    expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
    expect(cluster.ask(follower, cluster.vote({ height: 2n })).kind).toBe('signed');
  });

  it('that claims to lead the term of another leader is reported, and the cosigner goes on', async () => {
    const { cluster, leader, follower, other } = await running();
    const { term } = cluster.core(leader).status();
    for (const to of [leader, follower]) {
      cluster.deliver(other, to, raft({ type: 'heartbeat', from: other, to, term, commit: 0n }));
      const reason = expect.stringMatching(/^LOG_CONTRADICTED: TWO_LEADERS/);
      expect(cluster.member(to).events).toContainEqual({ kind: 'bad-frame', peer: other, reason });
    }
    expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
    expect(cluster.ask(follower, cluster.vote({ height: 2n })).kind).toBe('signed');
  });

  const bad: [string, (change: Uint8Array) => Uint8Array][] = [
    ['FRAME_MALFORMED', (change) => encodeCeremony({ ...EMPTY, change, state: STATE }).subarray(0, 9)],
    ['STATE_REFUSED', (change) => encodeCeremony({ ...EMPTY, change, state: { ...STATE, position: undefined } })],
    ['DEAL_REFUSED', (change) => encodeCeremony({ ...EMPTY, change, deal: { chains: [] } })],
    [
      'CLOSING_REFUSED',
      (change) => encodeCeremony({ ...EMPTY, change, closings: [{ content: NOTHING, attestation: NOTHING }] }),
    ],
  ];
  it.each(bad)('of a ceremony that provokes %s is reported, and the ceremony goes on', (code, lie) => {
    const cluster = new EpochCluster(['a', 'b', 'c'], 2);
    cluster.run(500);
    const change = cluster.change(['a', 'b', 'c'], 2, ['a', 'b']);
    cluster.authorise(change, ['a']);
    cluster.deliver('b', 'a', lie(Uint8Array.from(Buffer.from(changeId(change, hashes.sha256), 'hex'))));
    const reason = expect.stringMatching(`^${code}: `);
    expect(cluster.member('a').events).toContainEqual({ kind: 'bad-ceremony', peer: 'b', reason });
    const refusals = () =>
      cluster
        .core('a')
        .status()
        .change?.parties.map(({ refusal }) => refusal);
    // Nobody can tell which change a malformed frame is about.
    expect(refusals()).toEqual([undefined, code === 'FRAME_MALFORMED' ? undefined : reason, undefined]);
    cluster.kill('b');
    cluster.start('b');
    cluster.run(10);
    expect(refusals()).toEqual([undefined, undefined, undefined]);
    cluster.authorise(change, ['b', 'c']);
    cluster.until(() => cluster.epochs().every((each) => each === 2));
  });
});

/** The versions of what cosigners send each other in protobuf (`docs/interfaces.md#formats`). */

import { FORMATS, silentLogger } from '@quorumsign/base';
import { decodeKnowledge } from '@quorumsign/core';
import { describe, expect, it } from 'vitest';
import { aboutChange, encodeCeremony, isCeremony } from '../../../core/src/epochs/ceremony/ceremony-frames.js';
import { Frame, ReplicatedSnapshot } from '../../../core/src/gen/cosigner/cosigner.js';
import { KeyAnswer, KeyQuestion } from '../../../core/src/gen/cosigner/key-generation.js';
import {
  decodeAnswer,
  decodeQuestion,
  encodeAnswer,
  encodeQuestion,
} from '../../../core/src/key-generation/messages.js';
import type { CoreEvent } from '../../../core/src/signing/types.js';
import { encodeRaftMessage } from '../../../core/src/signing/wire/frame-codec.js';
import { emptyFrame } from '../../../core/src/signing/wire/split-frame.js';
import { CoreCluster } from '../../../core/test/core-cluster.js';
import { EpochCluster } from '../../../core/test/epochs/epoch-cluster.js';
import { CoreEvents } from '../../src/cosigner/core-events.js';

const NEWER = /^NEWER_RELEASE: the other cosigner runs a newer release .* Upgrade this cosigner/;
/** Field 1 as a message that is cut off: no schema of today reads it. */
const UNREADABLE = [0x0a, 0x02, 0x0a, 0x7f];

async function running(): Promise<{ cluster: CoreCluster; leader: string; follower: string }> {
  const cluster = await CoreCluster.create({ seed: 1 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(200);
  const leader = cluster.leader() ?? '';
  return { cluster, leader, follower: cluster.names.find((name) => name !== leader) ?? '' };
}

/** The lines that the shell logs for dropped input. */
function logOf(events: readonly CoreEvent[]): unknown[] {
  const lines: unknown[] = [];
  const logger = {
    ...silentLogger,
    error: (fields: object, message: string) => void lines.push({ ...fields, message }),
  };
  // No event here reaches the observer.
  const shell = new CoreEvents({ logger, observer: {} as never, nowMs: () => 0 });
  for (const event of events) if (event.kind === 'bad-frame' || event.kind === 'bad-ceremony') shell.tell(event);
  return lines;
}

const newerLine = (peer: string) => ({
  peer,
  reason: expect.stringMatching(NEWER),
  message: 'a peer runs a newer release, and its frames are ignored',
});

describe('cosigner frame', () => {
  const version = FORMATS.frame.version + 1;

  it.each([
    ['that fits the schema', []],
    ['that does not fit it', UNREADABLE],
  ])('of a newer release is called that: one %s', async (_what, more) => {
    const { cluster, leader, follower } = await running();
    const { term } = cluster.core(leader).status();
    const raft = [encodeRaftMessage({ type: 'heartbeat', from: leader, to: follower, term: term + 1n, commit: 0n })];
    const bytes = Frame.encode({ ...emptyFrame(), raft, version }).finish();
    cluster.deliver(leader, follower, Uint8Array.of(...more, ...bytes));
    expect(logOf(cluster.member(follower).events)).toEqual([newerLine(leader)]);
    expect(cluster.core(follower).status().term).toBe(term);
    expect(cluster.ask(follower, cluster.vote({ height: 1n })).kind).toBe('signed');
  });

  it('of a newer release is called that: a ceremony', () => {
    const cluster = new EpochCluster(['a', 'b', 'c'], 2);
    expect(cluster.vote('a', 1n)).toBe('signed');
    const ceremony = aboutChange(new Uint8Array(32), {});
    cluster.deliver('b', 'a', Frame.encode({ ...emptyFrame(), ceremony, version }).finish());
    expect(logOf(cluster.member('a').events)).toEqual([newerLine('b')]);
  });

  it('without a version is read', async () => {
    const { cluster, follower } = await running();
    const stated = new Set<number | undefined>();
    cluster.tamper = (_from, _to, frame) => {
      stated.add(frame.version);
      frame.version = undefined;
    };
    expect(cluster.ask(follower, cluster.vote({ height: 1n })).kind).toBe('signed');
    expect(stated).toEqual(new Set([FORMATS.frame.version]));
  });

  it('with a ceremony has its version behind the first byte, by which every release knows it', () => {
    const bytes = encodeCeremony(aboutChange(new Uint8Array(32), {}));
    expect([isCeremony(bytes), Frame.decode(bytes).version]).toEqual([true, FORMATS.frame.version]);
  });
});

it('log snapshot of a newer release is called that, and does not get into the store', async () => {
  const { cluster, leader, follower } = await running();
  const { term } = cluster.core(leader).status();
  const newer = { version: FORMATS.logSnapshot.version + 1, results: [], intents: [], end: undefined };
  const snapshot = { index: 50n, term, data: ReplicatedSnapshot.encode(newer).finish() };
  const raft = [encodeRaftMessage({ type: 'snapshot', from: leader, to: follower, term, snapshot })];
  cluster.deliver(leader, follower, Frame.encode({ ...emptyFrame(), raft }).finish());
  expect(logOf(cluster.member(follower).events)).toEqual([newerLine(leader)]);
  cluster.run(100);
  cluster.restartAll();
  expect(cluster.ask(follower, cluster.vote({ height: 1n })).kind).toBe('signed');
});

describe('key generation message', () => {
  const question = KeyQuestion.decode(encodeQuestion({ prepare: { chainId: 'one' } }));
  const answer = KeyAnswer.decode(encodeAnswer({ problem: 'busy' }));
  const withVersion = (version: number | undefined) => ({
    asked: KeyQuestion.encode({ ...question, version }).finish(),
    answered: KeyAnswer.encode({ ...answer, version }).finish(),
  });

  it('of a newer release is called that', () => {
    const { asked, answered } = withVersion(FORMATS.keyGeneration.version + 1);
    expect(() => decodeQuestion(asked)).toThrow(NEWER);
    expect(() => decodeQuestion(Uint8Array.of(...UNREADABLE, ...asked))).toThrow(NEWER);
    expect(decodeAnswer(answered).problem).toMatch(NEWER);
  });

  it('without a version is read', () => {
    expect([question.version, answer.version]).toEqual([FORMATS.keyGeneration.version, FORMATS.keyGeneration.version]);
    const { asked, answered } = withVersion(undefined);
    expect(decodeQuestion(asked).prepare).toEqual({ chainId: 'one' });
    expect(decodeAnswer(answered).problem).toBe('busy');
  });
});

it('what the home of a newer release knows is not taken for malformed', () => {
  const bytes = new TextEncoder().encode(JSON.stringify({ version: FORMATS.homeKnowledge.version + 1 }));
  expect(() => decodeKnowledge(bytes, { sender: 'the other cosigner', receiver: 'this cosigner' })).toThrow(NEWER);
});

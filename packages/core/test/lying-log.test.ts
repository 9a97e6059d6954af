/** A lying peer claims to lead, and sends log entries without end. It ends no honest cosigner. */

import type { Entry } from 'raft-ts';
import { expect, it } from 'vitest';
import { Frame } from '../src/gen/cosigner/cosigner.js';
import { FIRST_EPOCH } from '../src/signing/epoch.js';
import { encodeRaftMessage } from '../src/signing/wire/frame-codec.js';
import { FRAME_BYTES_MAX } from '../src/signing/wire/outbox.js';
import { emptyFrame } from '../src/signing/wire/split-frame.js';
import { CoreCluster } from './core-cluster.js';

const MIB = 1024 * 1024;

/**
 * @returns the cluster, one of its followers, and a function by which another follower sends
 *   entries to it
 */
async function attacked() {
  const cluster = await CoreCluster.create({ seed: 1, members: 4, threshold: 3 });
  expect(cluster.run(3000, () => cluster.leader() !== undefined)).toBe(true);
  cluster.run(200);
  const [liar, victim] = cluster.names.filter((name) => name !== cluster.leader()) as [string, string];
  const term = cluster.core(victim).status().term + 1n;
  const log = () => cluster.core(victim).restorable().raft.entries;
  const before = log().at(-1);
  let last = { index: before?.index ?? 0n, term: before?.term ?? 0n };
  const send = (count: number, data: Uint8Array) => {
    const { index: previousIndex, term: previousTerm } = last;
    const entries = Array.from({ length: count }, (_, at) => ({ index: previousIndex + 1n + BigInt(at), term, data }));
    last = { index: previousIndex + BigInt(count), term };
    const append = {
      type: 'append',
      from: liar,
      to: victim,
      term,
      previousIndex,
      previousTerm,
      commit: 0n,
      entries,
    } as const;
    const epoch = Buffer.from(FIRST_EPOCH.name, 'hex');
    const frame = Frame.encode({ ...emptyFrame(), epoch, raft: [encodeRaftMessage(append)] }).finish();
    expect(frame.length).toBeLessThanOrEqual(FRAME_BYTES_MAX);
    cluster.deliver(liar, victim, frame);
  };
  return { cluster, liar, victim, log, send };
}

function signsWithout(cluster: CoreCluster, liar: string): boolean {
  cluster.kill(liar);
  expect(cluster.run(10_000, () => ![undefined, liar].includes(cluster.leader()))).toBe(true);
  return cluster.ask(cluster.leader() as string, cluster.vote({ height: 1n })).kind === 'signed';
}

it('with 300,000 empty entries in one frame', async () => {
  const { cluster, liar, send } = await attacked();
  send(300_000, new Uint8Array());
  expect(signsWithout(cluster, liar)).toBe(true);
});

it('with more empty entries than one frame may have, the next leader passes them on', async () => {
  const { cluster, liar, victim, log, send } = await attacked();
  for (let frames = 0; frames < 3; frames++) send(15_000, new Uint8Array());
  expect(log().length).toBeGreaterThan(45_000);
  // Without the liar every vote is needed. So only the longest log can win.
  cluster.kill(liar);
  expect(cluster.run(10_000, () => cluster.leader() === victim)).toBe(true);
  expect(cluster.ask(victim, cluster.vote({ height: 1n })).kind).toBe('signed');
  const events = cluster.names.flatMap((name) => cluster.member(name).events);
  expect(events.filter(({ kind }) => kind === 'bad-frame')).toEqual([]);
});

it('with a log just below its limit, the cluster signs when that log wins the election', async () => {
  const { cluster, liar, log, send } = await attacked();
  const entriesMax = (64 * MIB) / 1024;
  for (let frames = 0; frames < 4; frames++) send(Math.min(20_000, entriesMax - log().length), new Uint8Array());
  expect(log()).toHaveLength(entriesMax);
  expect(signsWithout(cluster, liar)).toBe(true);
});

it.each([
  ['long', 2000, 1900],
  ['empty', 20_000, 0],
])('with %s entries until the log would no longer fit into the store', async (_, count, length) => {
  const { cluster, liar, victim, log, send } = await attacked();
  const data = new Uint8Array(length).fill(255);
  let longest = 0;
  const isTooLong = () =>
    cluster
      .member(victim)
      .events.some((event) => event.kind === 'bad-frame' && event.reason.startsWith('LOG_TOO_LONG'));
  for (let frames = 0; frames < 30 && !isTooLong(); frames++) {
    send(count, data);
    longest = Math.max(longest, bytesOf(log()));
  }
  expect(isTooLong()).toBe(true);
  expect(longest).toBeLessThan(70 * MIB);
  expect(bytesOf(log())).toBe(0);
  expect(signsWithout(cluster, liar)).toBe(true);
});

function bytesOf(entries: readonly Entry[]): number {
  return entries.reduce((bytes, { data }) => bytes + data.length, 0);
}

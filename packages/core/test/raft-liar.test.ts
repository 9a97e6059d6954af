/**
 * Whatever a lying member sends to Raft, Raft throws only what `errors.ts` blames on peers. So no
 * message ends an honest cosigner.
 */

import { createRaft, type Entry, type Message, type Raft, RaftError } from 'raft-ts';
import { expect, it } from 'vitest';
import { isRaftErrorByPeer } from '../src/signing/errors.js';
import { prng } from './core-cluster.js';

type Draw = (bound: number) => number;

const HONEST = ['a', 'b'];
const LIAR = 'liar';
const RUNS = 100;
const STEPS = 300;

/** A little below or above. */
function near(value: bigint, draw: Draw): bigint {
  const found = value + BigInt(draw(5) - 2);
  return found < 0n ? 0n : found;
}

/** A message that comes close to what this member would take from an honest one. */
function lie(raft: Raft, to: string, draw: Draw): Message {
  const term = draw(3) === 0 ? near(raft.term, draw) : raft.term;
  const head = { from: LIAR, to, term };
  const index = near([raft.status().commit, raft.lastIndex, raft.firstIndex][draw(3)] ?? 0n, draw);
  const logTerm = draw(2) === 0 ? (raft.termAt(index) ?? 0n) : near(raft.term, draw);
  const entries: Entry[] = [];
  for (let at = 1n, last = logTerm; at <= draw(4); at++) {
    last = draw(2) === 0 ? (raft.termAt(index + at) ?? last) : last + BigInt(draw(2));
    entries.push({ index: index + at, term: last, data: new Uint8Array(draw(6)) });
  }
  const vote = { lastIndex: index, lastTerm: logTerm, force: draw(2) === 0 };
  const reply = { index, accepted: draw(3) > 0, hintIndex: near(index, draw), hintTerm: near(logTerm, draw) };
  const commit = near(raft.lastIndex, draw);
  const lies: Message[] = [
    { type: 'vote', ...head, ...vote },
    { type: 'pre-vote', ...head, ...vote },
    { type: 'vote-reply', ...head, granted: true },
    { type: 'pre-vote-reply', ...head, granted: true, term: raft.term + 1n },
    { type: 'append', ...head, previousIndex: index, previousTerm: logTerm, entries, commit },
    { type: 'append-reply', ...head, ...reply },
    { type: 'heartbeat', ...head, commit },
    { type: 'heartbeat-reply', ...head },
    { type: 'snapshot', ...head, snapshot: { index, term: logTerm, data: new Uint8Array(1) } },
    { type: 'timeout-now', ...head },
  ];
  return lies[draw(lies.length)] ?? { ...head, type: 'timeout-now' };
}

it('a liar provokes only the errors of Raft that are blamed on peers', () => {
  const codes = new Set<string>();
  for (let seed = 1; seed <= RUNS; seed++) {
    const draw = prng(seed);
    const onTheWay: Message[] = [];
    const members = HONEST.map((name) => {
      const options = { name, members: [...HONEST, LIAR], electionTicks: 6, heartbeatTicks: 1, random: draw };
      const hardState = { term: 0n, vote: undefined, commit: 0n };
      const raft = createRaft(options, { hardState, entries: [], snapshot: undefined });
      return { name, raft, disk: [] as { ticket: bigint; messages: readonly Message[] }[] };
    });
    const take = (raft: Raft, message: Message) => {
      try {
        raft.step(message);
      } catch (error) {
        if (!isRaftErrorByPeer(error)) throw new Error(`seed ${seed}`, { cause: error });
        codes.add(error.detail.code);
        if (error.detail.code === 'COMMITTED_CONTRADICTED') raft.startOver();
      }
    };
    for (let step = 0; step < STEPS; step++) {
      for (const { name, raft, disk } of members) {
        if (draw(3) === 0) raft.tick();
        if (draw(4) === 0) raft.propose(new Uint8Array(draw(5)));
        if (draw(3) === 0) take(raft, lie(raft, name, draw));
        const at = onTheWay.findIndex(({ to }) => to === name);
        const [message] = at < 0 ? [] : onTheWay.splice(at, 1);
        if (message !== undefined) take(raft, message);
        const [written] = draw(2) === 0 ? disk.splice(0, 1) : [];
        if (written !== undefined) {
          raft.persisted(written.ticket);
          onTheWay.push(...written.messages);
        }
        while (raft.hasReady()) {
          const ready = raft.ready();
          onTheWay.push(...ready.messages.filter(({ to }) => to !== LIAR));
          if (ready.mustPersist) disk.push({ ticket: ready.ticket, messages: ready.messagesAfterPersist });
        }
      }
    }
  }
  expect([...codes].sort()).toEqual(['COMMITTED_CONTRADICTED', 'ENTRIES_FORGOTTEN', 'TWO_LEADERS']);
  expect(isRaftErrorByPeer(new RaftError({ code: 'INVARIANT_BROKEN', what: '' }))).toBe(false);
});

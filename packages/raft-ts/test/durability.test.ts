/**
 * Which message may leave when: the order that the Ready promises, with several Readys under way.
 */
import { describe, expect, it } from 'vitest';
import { ELECTION_TICKS, entries, of, Solo, text } from './solo.js';

describe('messages and the disk', () => {
  it('a vote request waits until the own term and vote are on disk, and only then does the own vote count', () => {
    const solo = new Solo();
    solo.raft.campaign();
    solo.settle();
    solo.receive('pre-vote-reply', 'b', 1n, { granted: true });
    const ready = solo.take();
    expect(ready).toMatchObject({ mustPersist: true, hardState: { term: 1n, vote: 'a' }, messages: [] });
    expect(of(ready.messagesAfterPersist, 'vote')).toHaveLength(2);
    solo.receive('vote-reply', 'b', 1n, { granted: true });
    solo.receive('vote-reply', 'c', 1n, { granted: true });
    expect(solo.raft.status().role).toBe('candidate');
    solo.raft.persisted(ready.ticket);
    expect(solo.raft.status().role).toBe('leader');
  });

  it('a member that has not stored its term grants no further pre-vote until it has', () => {
    const solo = new Solo();
    solo.receive('vote', 'b', 1n);
    const hanging = solo.take();
    solo.receive('pre-vote', 'b', 2n);
    const held = solo.take();
    expect(held).toMatchObject({ messages: [], messagesAfterPersist: [{ type: 'pre-vote-reply', granted: true }] });
    solo.raft.persisted(hanging.ticket);
    solo.receive('pre-vote', 'b', 2n);
    expect(solo.take().messages).toMatchObject([{ type: 'pre-vote-reply', granted: true }]);
  });

  it('a granted vote and an acknowledgement wait for the write, and a refusal waits only for the term', () => {
    const solo = new Solo({ term: 1n, log: [1n] });
    solo.receive('vote', 'b', 2n, { lastIndex: 1n, lastTerm: 1n });
    const first = solo.take();
    expect(first).toMatchObject({ hardState: { term: 2n, vote: 'b' }, messages: [] });
    expect(first.messagesAfterPersist).toMatchObject([{ type: 'vote-reply', granted: true }]);
    solo.raft.persisted(first.ticket);
    solo.receive('vote', 'c', 2n, { lastIndex: 1n, lastTerm: 1n });
    const second = solo.take();
    expect(second).toMatchObject({ mustPersist: false, messages: [{ type: 'vote-reply', granted: false }] });
    solo.receive('append', 'b', 2n, { previousIndex: 1n, previousTerm: 1n, entries: entries(2n, 2n) });
    expect(solo.take().messagesAfterPersist).toMatchObject([{ type: 'append-reply', accepted: true, index: 2n }]);
  });

  it('an acknowledgement of entries on disk needs no write, unless an overwrite is under way', () => {
    const solo = new Solo({ term: 2n, log: [1n, 2n] });
    solo.receive('append', 'b', 2n, { previousIndex: 2n, previousTerm: 2n });
    expect(solo.take()).toMatchObject({ mustPersist: false, messages: [{ type: 'append-reply', index: 2n }] });
    solo.receive('heartbeat', 'c', 3n);
    solo.settle();
    solo.receive('append', 'c', 3n, { previousIndex: 1n, previousTerm: 1n, entries: entries(2n, 3n) });
    const overwriting = solo.take();
    solo.receive('append', 'c', 3n, { previousIndex: 2n, previousTerm: 3n });
    expect(solo.take()).toMatchObject({ messages: [], messagesAfterPersist: [{ index: 2n }] });
    solo.receive('append', 'c', 3n, { previousIndex: 1n, previousTerm: 1n });
    expect(solo.take()).toMatchObject({ mustPersist: false, messages: [{ index: 1n }] });
    solo.raft.persisted(overwriting.ticket);
    solo.receive('append', 'c', 3n, { previousIndex: 2n, previousTerm: 3n });
    expect(solo.take()).toMatchObject({ mustPersist: false, messages: [{ index: 2n }] });
  });

  it('no message of a term leaves before the term is on disk', () => {
    const solo = new Solo({ term: 1n });
    solo.receive('heartbeat', 'b', 5n);
    const ready = solo.take();
    expect(ready.messages).toEqual([]);
    expect(ready.messagesAfterPersist).toMatchObject([{ type: 'heartbeat-reply', term: 5n }]);
    solo.receive('heartbeat', 'b', 5n);
    expect(solo.take().messages).toEqual([]);
    solo.raft.persisted(ready.ticket);
    solo.receive('heartbeat', 'b', 5n);
    expect(solo.take().messages).toMatchObject([{ type: 'heartbeat-reply', term: 5n }]);
  });

  it('the leader counts itself only when its own write is done', () => {
    const solo = new Solo({ members: ['a', 'b'] });
    solo.lead(['b']);
    solo.acknowledge('b', 1n);
    solo.settle();
    solo.raft.propose(text('x'));
    const ready = solo.take();
    solo.acknowledge('b', 2n);
    expect(solo.raft.status()).toMatchObject({ commit: 1n, durable: 1n });
    solo.raft.persisted(ready.ticket);
    expect(solo.raft.status()).toMatchObject({ commit: 2n, durable: 2n });
  });

  it('§10.2.1: followers alone can commit an entry, but the leader hands it out only when it is on its own disk', () => {
    const solo = new Solo();
    solo.lead();
    solo.acknowledge('b', 1n);
    solo.acknowledge('c', 1n);
    solo.settle();
    solo.raft.propose(text('x'));
    const written = solo.take();
    solo.acknowledge('b', 2n);
    solo.acknowledge('c', 2n);
    expect(solo.raft.status().commit).toBe(2n);
    expect(solo.take().committed).toEqual([]);
    solo.raft.persisted(written.ticket);
    expect(solo.take().committed).toMatchObject([{ index: 2n }]);
  });

  it('a single member commits what it has written', () => {
    const solo = new Solo({ members: ['a'] });
    solo.lead([]);
    solo.raft.propose(text('x'));
    const ready = solo.take();
    expect(solo.raft.status().commit).toBe(1n);
    solo.raft.persisted(ready.ticket);
    expect(solo.take().committed).toMatchObject([{ index: 2n }]);
  });

  it('a new commit index alone is not written, but comes with the next write', () => {
    const solo = new Solo({ term: 1n, log: [1n, 1n] });
    solo.receive('heartbeat', 'b', 1n, { commit: 2n });
    expect(solo.take()).toMatchObject({ mustPersist: false, hardState: undefined });
    solo.receive('append', 'b', 1n, { previousIndex: 2n, previousTerm: 1n, entries: entries(3n, 1n) });
    expect(solo.take()).toMatchObject({ mustPersist: true, hardState: { term: 1n, commit: 2n } });
  });

  it('has no Ready when there is no work', () => {
    const solo = new Solo({ term: 1n, log: [1n], commit: 0n });
    expect(solo.raft.hasReady()).toBe(false);
    expect(solo.take()).toMatchObject({ mustPersist: false, entries: [], messages: [], committed: [] });
  });

  it('reports role, leader and term when one of them changes', () => {
    const solo = new Solo();
    solo.receive('heartbeat', 'b', 1n);
    expect(solo.take().softState).toEqual({ role: 'follower', term: 1n, leader: 'b' });
    expect(solo.take().softState).toBeUndefined();
    solo.tick(ELECTION_TICKS);
    expect(solo.take().softState).toEqual({ role: 'pre-candidate', term: 1n, leader: undefined });
  });
});

describe('a newer leader overwrites entries that are still being written', () => {
  /** Entries 2 and 3 of term 2 are being written to disk. */
  const writing = () => {
    const solo = new Solo({ term: 2n, log: [1n] });
    solo.receive('append', 'b', 2n, { previousIndex: 1n, previousTerm: 1n, entries: entries(2n, 2n, 2n) });
    return { solo, old: solo.take() };
  };
  const overwrite = (solo: Solo, term: bigint, from = 'c') =>
    solo.receive('append', from, term, { previousIndex: 1n, previousTerm: 1n, entries: entries(2n, term) });

  it('the next Ready cuts the stored log, and the old ticket does not make the new entries durable', () => {
    const { solo, old } = writing();
    overwrite(solo, 3n);
    const next = solo.take();
    expect(next).toMatchObject({ truncateFrom: 2n, entries: [{ index: 2n, term: 3n }] });
    solo.raft.persisted(old.ticket);
    expect(solo.raft.status().durable).toBe(1n);
    solo.raft.persisted(next.ticket);
    expect(solo.raft.status()).toMatchObject({ durable: 2n, lastIndex: 2n });
  });

  it('an old entry that a third leader brings back is durable only when it is written again', () => {
    const { solo, old } = writing();
    overwrite(solo, 3n);
    const second = solo.take();
    // Entry 2 of term 2 again. It has the same index and term as in the first write, but in between
    // the disk loses it.
    solo.receive('append', 'b', 4n, { previousIndex: 1n, previousTerm: 1n, entries: entries(2n, 2n) });
    const third = solo.take();
    expect(third).toMatchObject({ truncateFrom: 2n, entries: [{ index: 2n, term: 2n }] });
    for (const { ticket } of [old, second]) {
      solo.raft.persisted(ticket);
      expect(solo.raft.status().durable).toBe(1n);
    }
    solo.raft.persisted(third.ticket);
    expect(solo.raft.status().durable).toBe(2n);
  });

  it('two cuts before one Ready become one cut, at the lower index', () => {
    const solo = new Solo({ term: 2n, log: [1n, 1n, 1n, 2n] });
    const cut = (from: string, term: bigint, previousIndex: bigint) =>
      solo.receive('append', from, term, {
        previousIndex,
        previousTerm: 1n,
        entries: entries(previousIndex + 1n, term),
      });
    cut('b', 3n, 1n);
    solo.receive('append', 'b', 3n, { previousIndex: 2n, previousTerm: 3n, entries: entries(3n, 3n, 3n) });
    solo.receive('append', 'c', 4n, { previousIndex: 3n, previousTerm: 3n, entries: entries(4n, 4n) });
    expect(solo.take()).toMatchObject({ truncateFrom: 2n, entries: [{ term: 3n }, { term: 3n }, { term: 4n }] });
  });

  it('a cut that removes only entries that no Ready has carried does not cut the stored log', () => {
    const { solo } = writing();
    solo.receive('append', 'b', 2n, { previousIndex: 3n, previousTerm: 2n, entries: entries(4n, 2n, 2n) });
    solo.receive('append', 'c', 3n, { previousIndex: 4n, previousTerm: 2n, entries: entries(5n, 3n) });
    expect(solo.take()).toMatchObject({
      truncateFrom: undefined,
      entries: [
        { index: 4n, term: 2n },
        { index: 5n, term: 3n },
      ],
    });
  });

  it('an acknowledgement that has not left yet is dropped when its entries are overwritten', () => {
    const solo = new Solo({ term: 2n, log: [1n] });
    solo.receive('append', 'b', 2n, { previousIndex: 1n, previousTerm: 1n, entries: entries(2n, 2n, 2n) });
    overwrite(solo, 3n);
    const acknowledged = of(solo.take().messagesAfterPersist, 'append-reply');
    expect(acknowledged).toMatchObject([{ to: 'c', term: 3n, index: 2n }]);
  });
});

describe('tickets', () => {
  it('rise strictly, and one acknowledges all before it', () => {
    const solo = new Solo({ term: 1n });
    solo.receive('append', 'b', 1n, { entries: entries(1n, 1n) });
    const first = solo.take();
    solo.receive('append', 'b', 1n, { previousIndex: 1n, previousTerm: 1n, entries: entries(2n, 1n) });
    const second = solo.take();
    expect(second.ticket).toBeGreaterThan(first.ticket);
    solo.raft.persisted(second.ticket);
    expect(solo.raft.status().durable).toBe(2n);
    solo.raft.persisted(first.ticket);
    expect(solo.raft.status().durable).toBe(2n);
  });

  it('that were never handed out throw TICKET_UNKNOWN', () => {
    const solo = new Solo();
    expect(() => solo.raft.persisted(1n)).toThrow(/^TICKET_UNKNOWN: persisted\(1\): expected a ticket up to 0/);
  });
});

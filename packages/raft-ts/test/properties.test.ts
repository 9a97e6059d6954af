/**
 * Compares quorum arithmetic, the log and the journal with models that are too simple to be wrong.
 */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Entry, Ready, Snapshot } from '../src/index.js';
import { Journal } from '../src/journal.js';
import { RaftLog } from '../src/log.js';
import { quorumIndex, quorumSize, VoteTally } from '../src/quorum.js';
import { text } from './solo.js';

describe('quorum arithmetic', () => {
  it('any two quorums of a cluster share a member, and half of the members are no quorum', () => {
    for (let members = 1; members <= 15; members += 1) {
      expect(2 * quorumSize(members)).toBeGreaterThan(members);
      expect(2 * (quorumSize(members) - 1)).toBeLessThanOrEqual(members);
    }
  });

  it('the quorum index is the highest that a majority has reached', async () => {
    const matches = fc.array(fc.bigInt(0n, 20n), { minLength: 1, maxLength: 15 });
    await fc.assert(
      fc.property(matches, (all) => {
        const reached = (index: bigint) => all.filter((match) => match >= index).length * 2 > all.length;
        let naive = 0n;
        for (let index = 1n; index <= 20n; index += 1n) if (reached(index)) naive = index;
        expect(quorumIndex([...all])).toBe(naive);
      }),
    );
  });

  it('an election is pending as long as the silent members can still decide it', async () => {
    const votes = fc.array(fc.constantFrom(true, false, undefined), { minLength: 1, maxLength: 15 });
    await fc.assert(
      fc.property(votes, (all) => {
        const tally = new VoteTally(all.map((_, i) => `m${i}`));
        all.forEach((vote, i) => {
          if (vote !== undefined) tally.record(`m${i}`, vote);
        });
        const wins = (silentVote: boolean) => all.filter((vote) => vote ?? silentVote).length * 2 > all.length;
        const naive = wins(false) ? 'won' : wins(true) ? 'pending' : 'lost';
        expect(tally.result()).toBe(naive);
      }),
    );
  });
});

describe('the log', () => {
  it('equals a plain array of entries after any appends, cuts, compactions and restores', async () => {
    const step = fc.record({
      what: fc.constantFrom('append', 'append', 'append', 'truncate', 'compact', 'restore'),
      at: fc.nat({ max: 8 }),
      bytes: fc.nat({ max: 5 }),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
        const log = new RaftLog(undefined, []);
        let naive: Entry[] = [];
        /** The index up to which entries were compacted or restored. */
        let begin = 0;
        for (const { what, at, bytes } of steps) {
          const last = begin + naive.length;
          const term = BigInt(1 + bytes);
          const place = Math.min(begin + 1 + at, last);
          if (what === 'append') {
            const newTerm = naive.at(-1)?.term ?? log.lastTerm;
            const entry = {
              index: BigInt(last + 1),
              term: newTerm > term ? newTerm : term,
              data: new Uint8Array(bytes),
            };
            log.append([entry]);
            naive.push(entry);
          } else if (what === 'restore') {
            begin = last + at;
            naive = [];
            log.restore({ index: BigInt(begin), term: log.lastTerm + 1n, data: new Uint8Array(0) });
          } else if (place > begin && what === 'truncate') {
            log.truncate(BigInt(place));
            naive = naive.slice(0, place - begin - 1);
          } else if (place > begin) {
            log.compact(BigInt(place), new Uint8Array(0));
            naive = naive.slice(place - begin);
            begin = place;
          }
          expect(log.firstIndex).toBe(BigInt(begin + 1));
          expect(log.lastIndex).toBe(BigInt(begin + naive.length));
          expect(log.slice(log.firstIndex, log.lastIndex)).toEqual(naive);
          const from = Math.min(at, naive.length);
          let sum = 0;
          const fits = naive.slice(from).filter((entry, i) => {
            sum += entry.data.length;
            return i === 0 || sum <= bytes;
          });
          expect(log.sliceBytes(BigInt(begin + 1 + from), bytes)).toEqual(fits);
        }
      }),
      { numRuns: 500 },
    );
  });
});

type Command =
  | { readonly kind: 'append'; readonly count: number; readonly termsUp: number }
  | { readonly kind: 'overwrite'; readonly back: number; readonly termsUp: number }
  | { readonly kind: 'restore'; readonly ahead: number }
  | { readonly kind: 'take' }
  | { readonly kind: 'write'; readonly count: number }
  | { readonly kind: 'compact'; readonly back: number };

const small = fc.integer({ min: 0, max: 3 });
const command: fc.Arbitrary<Command> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('append' as const), count: small, termsUp: small }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('overwrite' as const), back: small, termsUp: small }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('restore' as const), ahead: small }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('take' as const) }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('write' as const), count: small }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('compact' as const), back: small }) },
);

type Write = Pick<Ready, 'ticket' | 'truncateFrom' | 'entries' | 'snapshot'>;

/**
 * The log is an array of terms with a placeholder at 0. The disk is a second array, which only the
 * work taken from the journal changes.
 */
class JournalModel {
  readonly journal = new Journal(new RaftLog(undefined, []), { term: 0n, vote: undefined, commit: 0n });
  memory: bigint[] = [0n];
  disk: bigint[] = [0n];
  /**
   * Each entry has its own number. So an entry that is created again differs from the first one on
   * disk, even if they are equal.
   */
  #memoryIds: number[] = [0];
  #diskIds: number[] = [0];
  #pending: Write[] = [];
  #ids = new Map<Entry | Snapshot, number>();
  #ticket = 0n;
  #term = 1n;
  /** Entries at or below this index are never replaced, as in a real core. */
  #settled = 0;

  run(next: Command): void {
    const { log } = this.journal;
    switch (next.kind) {
      case 'append':
        this.#term += BigInt(next.termsUp);
        for (let i = 0; i < next.count; i += 1) this.#append();
        break;
      case 'overwrite': {
        const from = this.memory.length - 1 - next.back;
        if (from <= this.#settled || from < Number(log.firstIndex) || from >= this.memory.length) break;
        this.#term += BigInt(next.termsUp);
        this.journal.truncate(BigInt(from));
        this.memory.length = from;
        this.#memoryIds.length = from;
        this.#append();
        break;
      }
      case 'restore': {
        const index = this.memory.length + next.ahead;
        const snapshot = { index: BigInt(index), term: this.#term, data: text('') };
        this.journal.restore(snapshot);
        this.memory = [0n, ...Array<bigint>(index).fill(this.#term)];
        this.#memoryIds = [0, ...Array<number>(index).fill(this.#identify(snapshot))];
        this.#settled = index;
        break;
      }
      case 'take':
        this.#take();
        break;
      case 'write':
        this.#write(next.count);
        break;
      case 'compact': {
        const index = this.journal.durableIndex - BigInt(next.back);
        if (index < log.firstIndex) break;
        this.journal.compact(index, text(''));
        this.#settled = Math.max(this.#settled, Number(index));
        break;
      }
    }
    this.#compare();
  }

  #append(): void {
    const entry: Entry = { index: BigInt(this.memory.length), term: this.#term, data: text('') };
    this.journal.append([entry]);
    this.memory.push(entry.term);
    this.#memoryIds.push(this.#identify(entry));
  }

  #identify(written: Entry | Snapshot): number {
    const id = this.#ids.get(written) ?? this.#ids.size + 1;
    this.#ids.set(written, id);
    return id;
  }

  #take(): void {
    const work = this.journal.take();
    this.#ticket += 1n;
    this.journal.await(this.#ticket, { term: this.#term, vote: undefined });
    this.#pending.push({ ticket: this.#ticket, ...work });
  }

  #write(count: number): void {
    const batch = this.#pending.splice(0, count);
    for (const { truncateFrom, entries, snapshot } of batch) {
      if (snapshot !== undefined) {
        // Entries that a snapshot covers are on disk only with that snapshot.
        this.disk = [0n, ...Array<bigint>(Number(snapshot.index)).fill(snapshot.term)];
        this.#diskIds = [0, ...Array<number>(Number(snapshot.index)).fill(this.#identify(snapshot))];
      }
      if (truncateFrom !== undefined) {
        this.disk.length = Number(truncateFrom);
        this.#diskIds.length = Number(truncateFrom);
      }
      for (const entry of entries) {
        expect(entry.index).toBe(BigInt(this.disk.length));
        this.disk.push(entry.term);
        this.#diskIds.push(this.#identify(entry));
      }
    }
    const last = batch.at(-1);
    if (last !== undefined) this.journal.persisted(last.ticket);
  }

  #compare(): void {
    const { log, durableIndex } = this.journal;
    expect(log.lastIndex).toBe(BigInt(this.memory.length - 1));
    for (let index = Number(log.firstIndex); index < this.memory.length; index += 1) {
      expect(log.termAt(BigInt(index))).toBe(this.memory[index]);
    }
    let common = 0;
    while (common + 1 < this.#memoryIds.length && this.#memoryIds[common + 1] === this.#diskIds[common + 1])
      common += 1;
    expect(Number(durableIndex)).toBe(common);
  }
}

describe('the journal', () => {
  it('always knows up to which index the disk equals the memory', async () => {
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 40 }), (commands) => {
        const model = new JournalModel();
        for (const next of commands) model.run(next);
      }),
      { numRuns: 1500 },
    );
  });

  it('finds the last entry that two logs may share, as a plain search does', async () => {
    const terms = fc.array(fc.bigInt(1n, 5n), { maxLength: 12 }).map((all) => all.sort((a, b) => Number(a - b)));
    await fc.assert(
      fc.property(terms, fc.bigInt(0n, 15n), fc.bigInt(0n, 6n), (all, index, term) => {
        const log = new RaftLog(
          undefined,
          all.map((t, i) => ({ index: BigInt(i + 1), term: t, data: text('') })),
        );
        let naive = 0n;
        all.forEach((t, i) => {
          if (BigInt(i + 1) <= index && t <= term) naive = BigInt(i + 1);
        });
        expect(log.lastIndexOfTermAtMost(index, term)).toBe(naive);
      }),
    );
  });
});

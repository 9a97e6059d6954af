import { expect, it } from 'vitest';
import { BACKLOG_BYTES_MAX, Backlog, SLICE_MS } from '../../src/cosigner/backlog.js';

function busy() {
  let nowMs = 0;
  let due: (() => void)[] = [];
  const done: string[] = [];
  const backlog = new Backlog({ nowMs: () => nowMs, afterTurn: (run) => due.push(run) });
  const add = (names: string, bytes = 0) => {
    for (const name of names)
      backlog.add(() => {
        nowMs += SLICE_MS / 2;
        done.push(name);
      }, bytes);
    return done.join('');
  };
  const turn = () => {
    const now = due;
    due = [];
    for (const run of now) run();
    return done.join('');
  };
  return { backlog, add, turn, isQuiet: () => due.length === 0 };
}

it('does a slice of the work in each turn, in order, and then rests', () => {
  const { add, turn, isQuiet } = busy();
  expect([add('abcde'), turn(), add('f'), turn(), turn()]).toEqual(['ab', 'abcd', 'abcd', 'abcdef', 'abcdef']);
  expect(isQuiet()).toBe(true);
  expect(add('g')).toBe('abcdefg');
});

it('does all at once when asked to, or when it holds too much', () => {
  const { backlog, add } = busy();
  add('abc');
  backlog.finish();
  expect(add('d')).toBe('abc');
  expect(add('e', BACKLOG_BYTES_MAX)).toBe('abcde');
});

it('says how long the oldest piece has waited', () => {
  const { backlog, add, turn } = busy();
  add('abcde');
  turn();
  add('f');
  expect(backlog.ageMs).toBe(SLICE_MS);
  turn();
  expect(backlog.ageMs).toBe(0);
});

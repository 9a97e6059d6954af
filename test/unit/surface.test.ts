import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';

const path = (file: string): string => fileURLToPath(new URL(`../surface/${file}`, import.meta.url));
const linesOf = (text: string): string[] => text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
const { brokenLines }: { brokenLines(snapshot: string[], today: string[]): string[] } = await import(path('needs.mjs'));

const snapshot = linesOf(readFileSync(path('snapshot.txt'), 'utf8'));
const removed = linesOf(readFileSync(path('removed.txt'), 'utf8'));
const covers = (entry: string, line: string): boolean =>
  line === entry || line.startsWith(`${entry} `) || line.startsWith(`${entry}.`);

describe('the built tree', () => {
  let today: string[];
  beforeAll(() => {
    // A process of its own, because it reads the built packages and patches their libraries.
    today = linesOf(execFileSync(process.execPath, [path('surface.mjs'), '--print'], { encoding: 'utf8' }));
  }, 120_000);

  it('nothing has left the public surface', () => {
    const broken = brokenLines(snapshot, today).filter((line) => !removed.some((entry) => covers(entry, line)));
    expect(broken, 'callers rely on these; bring them back, and make what is new optional').toEqual([]);
  });

  it('the snapshot has everything public that is there today', () => {
    const known = new Set(snapshot);
    const added = today.filter((line) => !known.has(line));
    expect(added, 'run: npm run build && node test/surface/surface.mjs').toEqual([]);
  });

  it('lacks everything that is listed as removed', () => {
    const isUntrue = (entry: string) =>
      today.some((line) => covers(entry, line)) || !snapshot.some((line) => covers(entry, line));
    expect(removed.filter(isUntrue)).toEqual([]);
  });
});

describe('a line of the snapshot', () => {
  it.each([
    ['is gone', ['command a', 'command b'], ['command a'], ['command b']],
    ['has a new neighbour', ['command a'], ['command a', 'command b'], []],
    ['demands one thing more', ['X needs: a'], ['X needs: a b'], ['X needs: a']],
    ['demands its first thing', ['X needs: nothing'], ['X needs: a'], ['X needs: nothing']],
    ['demands less', ['X needs: a b'], ['X needs: b'], []],
    ['demands what only a later release did', ['X needs: a', 'X needs: a b'], ['X needs: a b'], ['X needs: a']],
  ])('that %s is judged', (_name, before, today, broken) => {
    expect(brokenLines(before, today)).toEqual(broken);
  });
});

import { describe, expect, it } from 'vitest';
import { problemOf } from '../../src/epochs/planning/epoch-change.js';
import { named } from './a-change.js';

describe('a change', () => {
  const { change } = named;
  const withFirst = (part: object) => ({
    ...change,
    members: [{ ...change.members[0], ...part }, ...change.members.slice(1)],
  });

  it('has no names or addresses that could deceive an operator or stop a cosigner', () => {
    expect(problemOf(change)).toBeUndefined();
    for (const name of ['', 'a\u001b[2K\rb', '../a', 'a b'])
      expect(problemOf(withFirst({ name }) as never)).toMatch(/a name must/);
    for (const address of ['x', 'x:0', 'x:65536', ':1', 'x:1\n', '::1:1'])
      expect(problemOf(withFirst({ address }) as never)).toMatch(/HOST:PORT/);
    for (const address of ['x:1', '10.0.1.5:65535', '[::1]:7070', 'alpha-0.quorumsign.svc:7070'])
      expect(problemOf(withFirst({ address }) as never)).toBeUndefined();
  });
});

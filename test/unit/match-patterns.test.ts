import { expect, it, onTestFinished, vi } from 'vitest';

it('a regular expression in an expected object accepts only the strings that it matches', () => {
  expect({ reason: 'too late' }).toMatchObject({ reason: /late/ });
  expect({ reason: 'too late' }).not.toMatchObject({ reason: /early/ });
  expect({ reason: 404 }).not.toMatchObject({ reason: /404/ });
});

it('another test file adds no second tester', async () => {
  const add = vi.spyOn(expect, 'addEqualityTesters');
  onTestFinished(() => add.mockRestore());
  await import('../support/match-patterns.ts?again');
  expect(add).not.toHaveBeenCalled();
});

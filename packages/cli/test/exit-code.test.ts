import { Problem } from '@quorumsign/base';
import { SignStateError } from '@quorumsign/sign-state';
import { describe, expect, it } from 'vitest';
import { exitCodeOf } from '../src/errors.js';

describe('the exit code', () => {
  it.each([
    ['records that contradict each other', new Problem('STORE_CONTENT', 'a mark falls')],
    ['a mark that cannot be read', new SignStateError('version 1', 'version 2')],
    [
      'a mark whose sign bytes are broken',
      new SignStateError({ code: 'SIGN_BYTES_SIZE', foundBytes: 9, limitBytes: 8 }),
    ],
  ])('is 3 for a store with %s', (_what, error) => {
    expect(exitCodeOf(error)).toBe(3);
  });

  it('does not depend on the text of an error', () => {
    expect(exitCodeOf(new Error('STORE_CONTENT: words'))).toBe(1);
  });
});

import { expect, it } from 'vitest';
import { TABLE } from '../../packages/cli/src/command-table/table.js';
// @ts-expect-error: plain JavaScript
import { CASES } from '../apply/operation-cases.mjs';

it('each command that takes -f has a case in test/apply/operation-cases.mjs', () => {
  const operations = TABLE.filter(({ where }) => where !== undefined).map(({ name }) => name);
  expect(operations).toContain('pause');
  expect(operations.filter((name) => !CASES.some(({ run }) => `${run} `.startsWith(`${name} `)))).toEqual([]);
});

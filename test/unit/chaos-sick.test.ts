import { readFileSync } from 'node:fs';
import { LASTING_SCENARIOS } from 'quorumsign-chaos';
import { expect, it } from 'vitest';
// @ts-expect-error: plain JavaScript
import { FAULTS } from '../chaos/sick/faults.mjs';
// @ts-expect-error: plain JavaScript
import { readOptions } from '../chaos/sick/rows.mjs';
// @ts-expect-error: plain JavaScript
import { linesOf, totalsOf } from '../chaos/sick/table.mjs';

it('each lasting fault can be made here, and the manual names it', () => {
  const faults = new Set(LASTING_SCENARIOS.map(({ fault }) => fault));
  const page = readFileSync(new URL('../../docs/operation/rehearsing-sickness.md', import.meta.url), 'utf8');
  expect(new Set(Object.keys(FAULTS))).toEqual(faults);
  expect([...faults].filter((fault) => !page.includes(`\`${fault}\``))).toEqual([]);
});

it('a fault has a row for each pair of roles', () => {
  expect(readOptions(['--only', 'hung-disk']).rows).toMatchObject([
    { whom: 'leader', isLeadApart: true },
    { whom: 'follower', isLeadApart: false },
    { whom: 'serving', isLeadApart: false },
    { whom: 'serving', isLeadApart: true },
  ]);
});

it('Horcrux has no row that needs a patch', () => {
  expect(() => readOptions(['--signer', 'horcrux', '--only', 'no-answers'])).toThrow('--only: no row');
});

it('a skipped or exempt row has not passed', () => {
  expect(totalsOf([{ verdict: 'skipped' }, { verdict: 'exempt' }])).toMatch(/\n0 passed, 0 failed$/);
  expect(linesOf({ name: 'a', verdict: 'skipped' })).toMatch(/^!! SKIPPED/);
});

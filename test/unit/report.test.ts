import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { summed } from '../chaos/report.mjs';
import { reportCells } from '../chaos/sick/table.mjs';
import { writeFigures } from '../report/page.mjs';

const place = (name, text) => `<!-- figures: ${name} -->\n\n${text}\n\n<!-- end -->`;

function pageWith(text) {
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-report-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'page.md'), text);
  return join(directory, 'page.md');
}

it('replaces the figures of one part, and keeps the sentences and the other parts', () => {
  const page = (first) => `Before.\n${place('a', first)}\nBetween.\n${place('b', '2')}\n`;
  const file = pageWith(page('1'));
  writeFigures({ a: '$& 3' }, file);
  expect(readFileSync(file, 'utf8')).toBe(page('$& 3'));
});

it.each(['unknown', 'unclosed'])('writes nothing if a place is %s', (name) => {
  const page = `<!-- figures: unclosed -->\nA sentence.\n${place('a', '1')}`;
  const file = pageWith(page);
  expect(() => writeFigures({ a: '2', [name]: '3' }, file)).toThrow(`figures: ${name}`);
  expect(readFileSync(file, 'utf8')).toBe(page);
});

it('sums up only the faults that have run and have cost no vote', () => {
  const outcome = (name, more) => ({ scenario: { name }, gapsMs: [5], missed: [], refused: [], doubled: [], ...more });
  const costly = ['missed', 'refused', 'doubled'].map((cost) => outcome(cost, { [cost]: [1] }));
  const own = [outcome('shown', {}), outcome('broken off', { gapsMs: [] }), ...costly];
  expect(summed([outcome('a', {}), ...own, outcome('b', { gapsMs: [9] })], ['shown'])).toEqual([
    ...own,
    outcome('', { scenario: { event: '2 other faults' }, gapsMs: [5, 9] }),
  ]);
});

it('counts every missed block of a sick row, and none of a row that broke off', () => {
  const blocks = [{ isSigned: true, isNil: true }, { isSigned: false }, { isSigned: false, hasControlMissed: true }];
  expect(reportCells({ verdict: 'failed', blocks })).toEqual(['2', '1', '1', '0', '**missed**']);
  expect(reportCells({ verdict: 'failed', blocks, problem: 'no leader' }).join()).not.toMatch(/\d/);
});

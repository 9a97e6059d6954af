import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { hasCollection, readPublished } from '../support/vectors.js';

const directory = mkdtempSync(join(tmpdir(), 'quorumsign-published-'));
afterAll(() => rmSync(directory, { recursive: true }));
const file = 'some.json';
writeFileSync(join(directory, file), JSON.stringify({ a: { rows: [1, 2] }, b: { c: 3 }, list: [], map: {}, text: '' }));

describe('published vectors', () => {
  it('are found by their paths, and several paths give one list', () => {
    const groups = { one: 'a.rows', both: ['a.rows', 'b'] };
    expect(readPublished(directory, { file, groups })).toEqual({ one: [1, 2], both: [1, 2, { c: 3 }] });
  });

  it('are demanded of a directory with any of them, and not of one with only the RFC', () => {
    const onlyRfc = mkdtempSync(join(directory, 'rfc-'));
    writeFileSync(join(onlyRfc, 'rfc9591.txt'), '');
    expect([directory, onlyRfc, undefined].map(hasCollection)).toEqual([true, false, false]);
  });

  it('are refused if the file is missing', () => {
    expect(() => readPublished(directory, { file: 'none.json', groups: {} })).toThrow(/none\.json. Check QUORUMSIGN/);
  });

  it.each(['list', 'map', 'text', 'absent', 'absent.rows'])('are refused if the group %s has nothing', (path) => {
    for (const group of [path, ['a.rows', path]])
      expect(() => readPublished(directory, { file, groups: { group } })).toThrow(`"${path}" of`);
  });
});

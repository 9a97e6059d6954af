import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { openRaftTrace } from '../src/raft-trace.js';

const folder = mkdtempSync(join(tmpdir(), 'quorumsign-trace-'));
afterAll(() => rmSync(folder, { recursive: true }));

describe("Raft's trace", () => {
  it('is appended to the file, and each line begins with the time of the clock', () => {
    const path = join(folder, 'alpha.trace');
    for (const type of ['restart', 'become']) {
      const trace = openRaftTrace(path, () => {});
      trace.write(`{"type":"${type}"}`);
      trace.close();
    }
    const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line))).toEqual([
      { at: expect.stringMatching(/^\d+$/), type: 'restart' },
      { at: expect.stringMatching(/^\d+$/), type: 'become' },
    ]);
  });

  it.skipIf(!existsSync('/dev/full'))('reports its end once, and throws nothing, when the disk is full', () => {
    const reasons: string[] = [];
    const trace = openRaftTrace('/dev/full', (reason) => reasons.push(reason));
    for (let line = 0; line < 3; line++) trace.write('{"type":"append"}');
    trace.close();
    expect(reasons).toEqual([expect.stringMatching(/ENOSPC/)]);
  });

  it('says what it needs if the file cannot be opened', () => {
    const path = join(folder, 'missing', 'alpha.trace');
    expect(() => openRaftTrace(path, () => {})).toThrow(/FILE: .*cannot be appended here \(ENOENT.*--raft-trace/);
  });
});

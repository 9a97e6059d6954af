import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isProblem, type Problem } from '@quorumsign/base';
import { MemoryDisk, memoryStore } from '@quorumsign/testkit/memory-store';
import { describe, expect, it } from 'vitest';
import { BLOCK_BYTES } from '../../src/store/block-directory.js';
import type { LogRecord } from '../../src/store/durable-log.js';
import { createStore, openStore, readStore } from '../../src/store/node-store.js';
import { IDENTITY, record, STORE_ID, texts } from './records.js';

const OPTIONS = { segmentBytes: 16 * BLOCK_BYTES };
const RECORD_BYTES = 700;
const ALL = ['r0', 'r1', 'r2', 'r3'];

/** The texts that were read, or the error. */
async function outcomeOf(read: () => Promise<{ records: readonly LogRecord[] }>): Promise<readonly string[] | Problem> {
  try {
    return texts((await read()).records);
  } catch (error) {
    if (isProblem(error, 'store')) return error;
    throw error;
  }
}

/**
 * An error must name the file and the offset. Without an error all records must be there. Only the
 * last batch may be missing, because it looks torn.
 */
function judge(outcome: readonly string[] | Problem, where: string): 'said' | 'whole' | 'torn' {
  if (isProblem(outcome, 'store')) {
    if (!/^STORE_DAMAGED: .*segment-[0-9a-f]+, byte \d+: expected |^STORE_VERSION: .*segment-/.test(outcome.message))
      expect.fail(`${where}: ${outcome.message}`);
    return 'said';
  }
  const whole = outcome.length === ALL.length;
  const expected = whole ? ALL : ALL.slice(0, -1);
  if (outcome.join() !== expected.join()) expect.fail(`${where}: ${outcome.join()}`);
  return whole ? 'whole' : 'torn';
}

describe('a log with one bit flipped', () => {
  it('is refused with file and offset, or loses at most its last batch', async () => {
    const disk = new MemoryDisk();
    const store = memoryStore(disk);
    await store.create(IDENTITY, [], STORE_ID, OPTIONS);
    const log = await store.open(IDENTITY, OPTIONS);
    for (const text of ALL) await log.append([record(text, RECORD_BYTES)]);
    disk.killProcess();
    const tally = { said: 0, whole: 0, torn: 0 };
    for (const file of disk.files()) {
      const content = disk.content(file);
      const used = content.findLastIndex((byte) => byte !== 0) + 1;
      // Flips one bit in every byte written, and in every fifth zero. Also goes one block behind
      // the end: what is not zero there counts as the rest of a batch that was never acknowledged.
      for (let offset = 0; offset < used + BLOCK_BYTES; offset++) {
        if (content[offset] === 0 && offset % 5 !== 0) continue;
        const bit = (offset * 5) % 8;
        disk.flipBit(file, offset, bit);
        tally[judge(await outcomeOf(() => store.read()), `${file}, byte ${offset}, bit ${bit}`)]++;
        disk.flipBit(file, offset, bit);
      }
    }
    expect(texts((await store.read()).records)).toEqual(ALL);
    // Each of the three outcomes must occur, or the test proves nothing.
    for (const [outcome, count] of Object.entries(tally)) expect(count, outcome).toBeGreaterThan(100);
  });
});

describe('a log that was cut short', () => {
  it('is refused with file and length, wherever the cut is', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'quorumsign-store-'));
    try {
      const directory = join(folder, 'store');
      await createStore(directory, IDENTITY, [], OPTIONS);
      const log = await openStore(directory, IDENTITY, OPTIONS);
      for (const text of ALL) await log.append([record(text, RECORD_BYTES)]);
      await log.close();
      const file = (await readdir(directory)).filter((name) => name.startsWith('segment-')).at(-1) ?? '';
      const good = await readFile(join(directory, file));
      for (let length = 0; length < good.length; length += length % BLOCK_BYTES < 3 ? 1 : 211) {
        await writeFile(join(directory, file), good.subarray(0, length));
        const outcome = await outcomeOf(() => readStore(directory));
        expect(judge(outcome, `${length} bytes`)).toBe('said');
      }
      await writeFile(join(directory, file), good.subarray(0, good.length - 1));
      await expect(openStore(directory, IDENTITY, OPTIONS)).rejects.toThrow(/STORE_DAMAGED/);
      await writeFile(join(directory, file), good);
      expect(texts((await readStore(directory)).records)).toEqual(ALL);
    } finally {
      await rm(folder, { recursive: true });
    }
  });
});

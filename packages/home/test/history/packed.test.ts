import { copyFile, mkdtemp, readdir, readFile, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { FORMATS, silentLogger } from '@quorumsign/base';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../src/history/event.js';
import { findBefore, findHeight, PACKED_FILES_MAX } from '../../src/history/find-height.js';
import { FREE_BYTES_MIN, KEPT_BYTES_MIN, Keeper } from '../../src/history/keeper.js';
import { lastSignedOfEach } from '../../src/history/last-signed.js';
import { historyBegin, readHistory, verifyHistory } from '../../src/history/reader.js';
import { HistoryTail } from '../../src/history/tail.js';
import { HistoryWriter } from '../../src/history/writer.js';

const BEGIN_MS = Date.parse('2026-01-01T12:00:00Z');
const FILES = PACKED_FILES_MAX + 4;
/** No timer runs, so `close` writes, and waits until the files are packed. */
const clock = { nowMs: () => 0, setTimer: () => () => {} };
const folder = await mkdtemp(join(tmpdir(), 'quorumsign-packed-'));
const original = await mkdtemp(join(folder, 'original-'));
let directory = original;

function signed(height: number, chain = 'one'): HistoryEvent {
  const request = { chain, height: String(height), round: 0, step: 'precommit' as const, node: 'tcp://n:1', ms: 5 };
  return { kind: 'signed', ...request, bytes: 'aa==', signature: 'bb==' };
}

async function writeOneFile(events: readonly HistoryEvent[], minute: number, bytesMax = 1e9): Promise<void> {
  const date = () => new Date(BEGIN_MS + 60_000 * minute);
  const options = { directory, bytesMax, segmentBytes: 1, packs: true };
  const writer = new HistoryWriter(options, { clock, date, logger: silentLogger, freeBytes: async () => 1e12 });
  for (const event of events) writer.add(event);
  await writer.close();
}

// Each file has four entries. `quiet` signs only in the first, and `halted` asks for one height in all.
beforeAll(async () => {
  for (let at = 0; at < FILES; at++) {
    const other: HistoryEvent = at === 0 ? signed(7, 'quiet') : { kind: 'leader', leader: 'beta', term: String(at) };
    await writeOneFile([signed(10 * at + 1), signed(10 * at + 2), signed(5, 'halted'), other], at);
  }
});
beforeEach(async () => {
  directory = await mkdtemp(join(folder, 'copy-'));
  await Promise.all((await readdir(original)).map((name) => copyFile(join(original, name), join(directory, name))));
});
afterAll(() => rm(folder, { recursive: true }));

const plain = (file: number) => join(directory, `${String(4 * file + 1).padStart(12, '0')}.jsonl`);
const packed = (file: number) => `${plain(file)}.br`;
const unpack = async (file: number) => brotliDecompressSync(await readFile(packed(file))).toString();
const pack = (file: number, text: string) =>
  writeFile(packed(file), brotliCompressSync(text, { params: { [constants.BROTLI_PARAM_QUALITY]: 1 } }));
const removeIndex = () => rm(join(directory, '000000000000.index'));

async function find(chain: string, height: bigint, minute?: number) {
  const leftOut: string[] = [];
  const at = new Date(BEGIN_MS + 60_000 * (minute ?? 0));
  const span = minute === undefined ? undefined : { from: at, to: at };
  const found = await findHeight(directory, { chain, height, span }, undefined, (reason) => leftOut.push(reason));
  return { found: found.map((entry) => ('height' in entry ? entry.height : entry.kind)), leftOut };
}

describe('a packed history', () => {
  it('has two plain files, and is one chain of events', async () => {
    expect((await readdir(directory)).filter((name) => name.endsWith('.jsonl'))).toHaveLength(2);
    expect(await verifyHistory(directory)).toMatchObject({ entries: 4 * FILES, problems: [] });
    expect(await historyBegin(directory)).toEqual({ at: new Date(BEGIN_MS), isComplete: true });
    const numbers = [];
    for await (const { n } of readHistory(directory, new Date(BEGIN_MS + 120_000))) numbers.push(n);
    expect([numbers[0], numbers.length]).toEqual([9, 4 * FILES - 8]);
  });

  it('has the last height that was asked for before another', async () => {
    const before = (chain: string, height: bigint) => findBefore(directory, { chain, height }, expect.unreachable);
    expect(await before('one', 18n)).toMatchObject([{ height: '12' }]);
    expect(await before('quiet', 9000n)).toMatchObject([{ height: '7' }]);
    expect(await before('one', 1n)).toEqual([]);
    await removeIndex();
    expect(await before('one', 108n)).toMatchObject([{ height: '102' }]);
  });

  it('shows a changed entry and a damaged file', async () => {
    await pack(1, (await unpack(1)).replace('precommit', 'prevote'));
    await truncate(packed(3), 20);
    expect((await verifyHistory(directory)).problems).toEqual([
      'entry 5 was changed',
      `${packed(3)} is damaged, and cannot be unpacked`,
      'entries 13 to 16 are missing',
    ]);
  });

  it('counts a file once that a crash has left in both forms, and packs it again', async () => {
    await writeFile(plain(2), await unpack(2));
    expect(await verifyHistory(directory)).toMatchObject({ entries: 4 * FILES, problems: [] });
    await writeOneFile([signed(999)], FILES);
    await expect(readFile(plain(2))).rejects.toThrow('ENOENT');
    expect((await verifyHistory(directory)).problems).toEqual([]);
  });

  it('goes on after its plain files were deleted', async () => {
    await Promise.all([rm(plain(FILES - 1)), rm(plain(FILES - 2))]);
    await writeOneFile([signed(999)], FILES);
    expect(await verifyHistory(directory)).toMatchObject({ entries: 4 * FILES - 7, problems: [] });
  });

  it('keeps to its size', async () => {
    await writeOneFile([signed(999)], FILES, 3000);
    const { entries, problems } = await verifyHistory(directory);
    expect(problems).toEqual([]);
    expect(entries).toBeGreaterThan(9);
    expect(entries).toBeLessThan(2 * FILES);
  });

  it('is read for Redis from any entry, and past a damaged file', async () => {
    await truncate(packed(3), 20);
    const tail = new HistoryTail(directory);
    await tail.seekEnd(1000);
    const [, second] = await tail.next(2);
    await tail.seek(second ?? { n: 0, hash: '' }, new Date(0));
    const numbers = [];
    for (let at = 0; at < FILES; at++) numbers.push(...(await tail.next(100)).map(({ n }) => n));
    expect(numbers).toEqual(Array.from({ length: 4 * FILES - 2 }, (_, at) => at + 3).filter((n) => n < 13 || n > 16));
  });
});

describe('a search in a packed history', () => {
  it('opens only the files that have the height, or other events of that time', async () => {
    for (let file = 3; file < FILES - 2; file++) await truncate(packed(file), 20);
    expect(await find('one', 11n, 2)).toEqual({ found: ['11', '12', 'leader'], leftOut: [] });
    expect((await lastSignedOfEach(directory, ['quiet'], 64)).get('quiet')).toMatchObject([{ height: '7' }]);
    expect((await find('one', 41n)).leftOut).toEqual([expect.stringContaining('is damaged')]);
  });

  it('finds the same without the index', async () => {
    await removeIndex();
    expect(await find('one', 101n)).toEqual({ found: ['101', '102'], leftOut: [] });
    expect((await lastSignedOfEach(directory, ['quiet'], 64)).get('quiet')).toMatchObject([{ height: '7' }]);
  });

  it('ends at its limit, and says so', async () => {
    const { found, leftOut } = await find('halted', 5n);
    expect(found).toHaveLength(PACKED_FILES_MAX + 2);
    expect(leftOut).toEqual([expect.stringContaining('were not searched')]);
  });

  it('finds the last signatures of many chains at once', async () => {
    const all = await lastSignedOfEach(directory, ['one', 'quiet', 'never'], 3);
    const heights = [...all.values()].map((entries) => entries.map(({ height }) => height));
    expect(heights).toEqual([['192', '191', '182'], ['7'], []]);
  });

  it('does not pass over a damaged file, or an event of a newer release, for a recovery', async () => {
    const text = await unpack(5);
    await writeFile(plain(5), text.replace('"version":1}', `"version":${FORMATS.event.version + 1}}`));
    await removeIndex();
    await writeOneFile([signed(999)], FILES);
    await expect(lastSignedOfEach(directory, ['quiet'], 1)).rejects.toThrow('NEWER_RELEASE');
    await truncate(packed(6), 20);
    await expect(lastSignedOfEach(directory, ['quiet'], 1)).rejects.toMatchObject({ code: 'HISTORY_DAMAGED' });
  });
});

it.each([
  { name: 'keeps all while there is room', freeBytes: FREE_BYTES_MIN + 1, left: 6 },
  { name: 'leaves room for the store', freeBytes: FREE_BYTES_MIN - KEPT_BYTES_MIN / 2, left: 4 },
  { name: 'keeps its newest files on a full disk', freeBytes: 0, left: 3 },
])('a history $name', async ({ freeBytes, left }) => {
  directory = await mkdtemp(join(folder, 'full-'));
  for (let file = 0; file < 6; file++) {
    await writeFile(plain(file), '');
    await truncate(plain(file), 0.4 * KEPT_BYTES_MIN);
  }
  await new Keeper(directory, async () => freeBytes).tidy({ bytesMax: 1e9, segmentBytes: 1, packs: false });
  expect(await readdir(directory)).toHaveLength(left);
});

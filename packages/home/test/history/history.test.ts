import { mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger, systemClock } from '@quorumsign/base';
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { HistoryEvent } from '../../src/history/event.js';
import { findHeight } from '../../src/history/find-height.js';
import { readHistory, verifyHistory } from '../../src/history/reader.js';
import { HistoryTail } from '../../src/history/tail.js';
import { HistoryWriter, type HistoryWriterOptions, WAITING_MAX } from '../../src/history/writer.js';

const folder = await mkdtemp(join(tmpdir(), 'quorumsign-history-'));
afterAll(() => rm(folder, { recursive: true }));
let directory = '';
let count = 0;
let nowMs = 0;
beforeEach(() => {
  directory = join(folder, String(count++));
  nowMs = Date.parse('2026-01-01T12:00:00Z');
});

function writer(more: Partial<HistoryWriterOptions> = {}): HistoryWriter {
  const options = { directory, bytesMax: 1e9, ...more };
  return new HistoryWriter(options, {
    clock: systemClock,
    date: () => new Date(nowMs),
    logger: silentLogger,
    freeBytes: async () => 1e12,
  });
}

function signed(height: number, chain = 'one'): HistoryEvent {
  const request = { chain, height: String(height), round: 0, step: 'precommit' as const, node: 'tcp://n:1', ms: 5 };
  return { kind: 'signed', ...request, bytes: 'aa==', signature: 'bb==' };
}

async function write(events: readonly HistoryEvent[], more?: Parameters<typeof writer>[0]): Promise<void> {
  const history = writer(more);
  for (const event of events) history.add(event);
  await history.close();
}

const heights = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, at) => signed(from + at));

async function entries(since = new Date(0)) {
  const found = [];
  for await (const entry of readHistory(directory, since)) found.push(entry);
  return found;
}

describe('a history', () => {
  it('goes on after a restart, with the next number and the hash of the last line', async () => {
    await write(heights(1, 3));
    await write(heights(4, 5));
    expect((await entries()).map(({ n }) => n)).toEqual([1, 2, 3, 4, 5]);
    expect(await verifyHistory(directory)).toEqual({ entries: 5, since: '2026-01-01T12:00:00.000Z', problems: [] });
  });

  it('goes on after a line that was cut off by a loss of power', async () => {
    await write(heights(1, 3));
    const file = join(directory, (await readdir(directory))[0] ?? '');
    await writeFile(file, (await readFile(file, 'utf8')).slice(0, -30));
    await write(heights(4, 4));
    expect((await entries()).map(({ n }) => n)).toEqual([1, 2, 3]);
    expect((await verifyHistory(directory)).problems).toEqual([]);
  });

  it('keeps to its size, and loses the oldest files', async () => {
    for (let at = 0; at < 20; at++)
      await write(heights(10 * at, 10 * at + 9), { segmentBytes: 4000, bytesMax: 20_000 });
    const sizes = await Promise.all((await readdir(directory)).map(async (name) => readFile(join(directory, name))));
    expect(sizes.reduce((sum, { length }) => sum + length, 0)).toBeLessThan(20_000);
    const left = await entries();
    expect(left.at(-1)?.n).toBe(200);
    expect(left[0]?.n).toBeGreaterThan(1);
    expect((await verifyHistory(directory)).problems).toEqual([]);
  });

  it('shows which entry was changed, and which are missing', async () => {
    await write(heights(1, 9));
    const file = join(directory, (await readdir(directory))[0] ?? '');
    const lines = (await readFile(file, 'utf8')).split('\n');
    lines[1] = lines[1]?.replace('precommit', 'prevote') ?? '';
    lines.splice(5, 2);
    await writeFile(file, lines.join('\n'));
    expect((await verifyHistory(directory)).problems).toEqual(['entry 2 was changed', 'entries 6 to 7 are missing']);
  });

  it('lets only signatures wait longer under load, and hurries no attempt on a failing disk', async () => {
    let clockMs = 0;
    const timers = new Map<() => void, number>();
    const clock = {
      nowMs: () => clockMs,
      setTimer: (ms: number, callback: () => void) => {
        timers.set(callback, clockMs + ms);
        return () => void timers.delete(callback);
      },
    };
    const written = vi.fn();
    const history = new HistoryWriter(
      { directory, bytesMax: 1e9, segmentBytes: 1 },
      { clock, date: () => new Date(nowMs), logger: silentLogger, written },
    );
    const fire = (): void => {
      const due = [...timers.keys()];
      timers.clear();
      for (const callback of due) callback();
    };
    const other: HistoryEvent = { kind: 'leader', leader: 'beta', term: '2' };
    /** @returns when the write is due if another event comes so long after some signatures */
    const dueAfter = async (ms: number): Promise<number[]> => {
      clockMs = 0;
      for (const event of heights(1, 3)) history.add(event);
      clockMs = ms;
      history.add(other);
      const due = [...timers.values()];
      written.mockClear();
      fire();
      await vi.waitUntil(() => written.mock.calls.length > 0, 30_000);
      return due;
    };
    expect(await dueAfter(5)).toEqual([20]);
    expect(await dueAfter(5)).toEqual([25]);
    expect(await dueAfter(95)).toEqual([100]);
    await rename(directory, `${directory}.moved`);
    await writeFile(directory, 'a file in place of the folder');
    history.add(other);
    fire();
    await vi.waitUntil(() => timers.size > 0, 30_000);
    history.add(other);
    expect([...timers.values()]).toEqual([5095]);
    await history.close();
  });

  it('keeps events in memory while the disk takes none, and counts those that it drops', async () => {
    const timers: (() => void)[] = [];
    const clock = {
      nowMs: () => 0,
      setTimer: (_ms: number, callback: () => void) => {
        timers.push(callback);
        return () => {};
      },
    };
    const said: string[] = [];
    const say = (_fields: unknown, message: string) => void said.push(message);
    const options = { directory, bytesMax: 1e9 };
    const history = new HistoryWriter(options, {
      clock,
      date: () => new Date(nowMs),
      logger: { info: say, warn: say },
    });
    await writeFile(directory, 'a file in place of the folder');
    for (const event of heights(1, WAITING_MAX + 7)) history.add(event);
    timers.shift()?.();
    await vi.waitUntil(() => said.length === 1, 30_000);
    await rename(directory, `${directory}.moved`);
    timers.shift()?.();
    await vi.waitUntil(() => said.length === 2, 30_000);
    await history.close();
    const found = await entries();
    expect(found).toHaveLength(WAITING_MAX + 1);
    expect(found.at(-1)).toMatchObject({ kind: 'gap', events: 7 });
  });
});

describe('the story of a height', () => {
  it('has the requests for it and its neighbours, and what else happened in a span', async () => {
    const events: HistoryEvent[] = [
      { kind: 'process', what: 'started', text: '0.1.0' },
      ...heights(1, 30),
      { kind: 'leader', leader: 'beta', term: '2' },
      signed(31),
      signed(31, 'two'),
      ...heights(32, 60),
    ];
    const history = writer({ segmentBytes: 3000 });
    for (const event of events) {
      history.add(event);
      nowMs += 6000;
    }
    await history.close();
    const from = new Date(nowMs - 32 * 6000);
    const span = { from, to: new Date(from.getTime() + 12_000) };
    const story = await findHeight(directory, { chain: 'one', height: 31n, span });
    expect(story.map((entry) => ('height' in entry ? Number(entry.height) : entry.kind))).toEqual([
      30,
      'leader',
      31,
      32,
    ]);
  });

  it.each([
    { name: 'in the newest file', after: 3 },
    { name: 'in an older file', after: 40 },
  ])('has the requests after a reset of the chain $name', async ({ after }) => {
    const refused = heights(1, after).map((event) => ({ ...event, kind: 'refused', reason: 'no' }) as HistoryEvent);
    const lost: HistoryEvent = { kind: 'peer', peer: 'beta', state: 'lost', reason: '' };
    for (const event of [...heights(1, 60), ...Array.from({ length: 3 }, () => lost)])
      await write([event], { segmentBytes: 5000 });
    await write([...Array.from({ length: 300 }, () => lost), signed(61)], { segmentBytes: 1e6 });
    for (const [at, event] of refused.entries()) await write([event], { segmentBytes: at < 3 ? 1e6 : 3000 });
    const span = { from: new Date(0), to: new Date(nowMs) };
    for (const each of [undefined, span]) {
      const found = await findHeight(directory, { chain: 'one', height: 2n, span: each });
      expect(found.filter((entry) => 'height' in entry && entry.height === '2').at(-1)?.kind).toBe('refused');
    }
  });

  it('is empty for a height that nobody asked for', async () => {
    await write(heights(1, 3));
    expect(await findHeight(directory, { chain: 'one', height: 9n, span: undefined })).toEqual([]);
  });
});

describe('the tail of a history', () => {
  const read = async (tail: HistoryTail, count = 1000) => (await tail.next(count)).map(({ n }) => n);
  const OPENED = new Date('2026-01-01T13:00:00Z');

  it('goes on after a known entry, also in the files that come later', async () => {
    await write(heights(1, 5));
    const tail = new HistoryTail(directory);
    await tail.seekEnd(1000);
    const [, second] = await tail.next(2);
    if (second === undefined) throw new Error('expected two lines');
    await tail.seek(second, OPENED);
    expect(await read(tail, 2)).toEqual([3, 4]);
    expect(await read(tail)).toEqual([5]);
    expect(await read(tail)).toEqual([]);
    await write(heights(6, 30), { segmentBytes: 1000 });
    await write(heights(31, 32), { segmentBytes: 1000 });
    expect([...(await read(tail)), ...(await read(tail))]).toEqual(heights(6, 32).map((_, at) => at + 6));
    expect(await read(tail)).toEqual([]);
  });

  it('begins not much before the wanted number of entries', async () => {
    for (let at = 0; at < 10; at++) await write(heights(10 * at + 1, 10 * at + 10), { segmentBytes: 1000 });
    const tail = new HistoryTail(directory);
    await tail.seekEnd(25);
    const [begins = 0] = await read(tail, 1);
    expect(begins).toBeGreaterThan(60);
    expect(begins).toBeLessThanOrEqual(76);
  });

  it('goes on where this process began, if the last lines were lost with the power', async () => {
    await write(heights(1, 10));
    nowMs = OPENED.getTime() + 1000;
    await write(heights(11, 13));
    const tail = new HistoryTail(directory);
    await tail.seek({ n: 12, hash: 'of a line that was lost' }, OPENED);
    expect(await read(tail)).toEqual([11, 12, 13]);
    await tail.seek({ n: 5000, hash: 'of a line that was lost' }, OPENED);
    expect(await read(tail)).toEqual([11, 12, 13]);
  });

  it('goes on with the oldest file that is left', async () => {
    await write(heights(1, 10));
    const tail = new HistoryTail(directory);
    await tail.seekEnd(1000);
    const [third] = (await tail.next(3)).slice(-1);
    if (third === undefined) throw new Error('expected three lines');
    await write(heights(11, 200), { segmentBytes: 1000, bytesMax: 1 });
    await write(heights(201, 201), { segmentBytes: 1000, bytesMax: 1 });
    expect([...(await read(tail)), ...(await read(tail))].at(-1)).toBe(201);
    await tail.seek(third, OPENED);
    expect(await read(tail)).toEqual([201]);
  });
});

import { execFileSync } from 'node:child_process';
import { closeSync, createReadStream, fstatSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { createLogger } from '../src/log/create-logger.js';
import { logOutput, withoutBlocking } from '../src/log/log-output.js';

it('a log whose file hangs stops nothing, stays small, and says later what it has dropped', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorumsign-log-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  // A write to a full FIFO blocks, as one to a frozen disk does.
  const path = join(folder, 'log');
  execFileSync('mkfifo', [path]);
  const fd = openSync(path, 'r+');
  const log = logOutput(() => withoutBlocking({ fd } as typeof process.stderr));
  const logger = createLogger({ level: 'info', format: 'json', base: {} }, log);
  for (let line = 0; line < 3000; line++) logger.info('x'.repeat(1000));
  const read = text(createReadStream(path));
  await log.drained();
  logger.info('well again');
  await log.drained();
  closeSync(fd);
  const lines = (await read)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(lines.length).toBeLessThan(1100);
  expect(lines.slice(-2)).toMatchObject([{ msg: 'well again' }, { level: 'warn', lines: 3002 - lines.length }]);
});

it('the log goes on after its disk was full', async () => {
  const full = new Writable({ write: (_, __, done) => done(new Error('ENOSPC')) }).on('error', () => {});
  const free = new PassThrough();
  const streams = [full, free];
  const log = logOutput(() => streams.shift() ?? full);
  log.write('lost');
  await log.drained();
  log.write('kept');
  expect(String(free.read())).toBe('kept');
});

it.each(['json', 'text'])('only the journal gets the priority of each line: %s', async (format) => {
  const prefixes = async (journalStream: string) => {
    const stream = new PassThrough();
    const logger = createLogger(
      { level: 'debug', format, base: {} },
      logOutput(() => stream, journalStream),
    );
    for (const level of ['debug', 'info', 'warn', 'error', 'fatal'] as const) logger[level]('x');
    return (await text(stream.end())).match(/^<\d>/gm);
  };
  const { dev, ino } = fstatSync(2, { bigint: true });
  expect(await prefixes(`${dev}:${ino}`)).toEqual(['<7>', '<6>', '<4>', '<3>', '<2>']);
  expect(await prefixes(`${dev}:${ino + 1n}`)).toBeNull();
});

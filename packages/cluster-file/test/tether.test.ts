import { PassThrough } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { holdTether } from '@quorumsign/home/apply';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { runHere, SILENCE_MS_MAX } from '../src/machines/channel.js';

describe('a tethered command', () => {
  function held() {
    const [input, cancel, begin, every] = [new PassThrough(), vi.fn(), vi.fn(), vi.fn()];
    void holdTether({ input, cancel, every, stderr: { write: () => {} } }).then((bytes) => begin(String(bytes)));
    const pass = (seconds: number) => Array.from({ length: seconds }, every.mock.calls[0]?.[1]);
    return { input, cancel, begin, pass };
  }

  it.each(['begin aGFs', '\n'])('never begins after only %j', async (text) => {
    const { input, cancel, begin } = held();
    input.end(text);
    await turn();
    expect(cancel).toHaveBeenCalled();
    expect(begin).not.toHaveBeenCalled();
  });

  it('runs while it gets answers, and ends after five pings without one', async () => {
    const { input, cancel, begin, pass } = held();
    for (const line of [`begin ${btoa('state')}`, '', '']) {
      input.write(`${line}\n`);
      await turn();
      pass(5);
    }
    expect([cancel.mock.calls, begin.mock.calls]).toEqual([[], [['state']]]);
    pass(1);
    expect(cancel).toHaveBeenCalled();
  });

  it('takes no endless input', async () => {
    const { input, cancel } = held();
    input.write('A'.repeat(2 * 1024 * 1024 + 1));
    await turn();
    expect(cancel).toHaveBeenCalled();
  });
});

describe('a channel', () => {
  it('ends with its signal, and starts nothing afterwards', async () => {
    const stop = new AbortController();
    const options = { timeoutMs: 60_000, signal: stop.signal };
    const running = runHere(['sleep', '30'], options);
    stop.abort();
    expect(await running).toEqual({ code: 255, stdout: '', stderr: 'interrupted' });
    expect(await runHere(['echo', 'ran'], options)).toMatchObject({ code: 255, notBegun: 'unheard' });
  });

  it('that holds the input back lets no tethered command begin', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const options = { timeoutMs: 60_000, isTethered: true, stdin: 'state' };
    const running = runHere(['sh', '-c', 'cat; printf "\\005" >&2'], options);
    vi.advanceTimersByTime(SILENCE_MS_MAX);
    expect(await running).toMatchObject({ stdout: '', stderr: '', notBegun: 'late' });
  });
});

import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { Lifecycle, type Service } from '../src/services/lifecycle.js';

const STARTS = ['start a', 'start b', 'start c'];
const STOPS = ['stop b', 'stop a', 'stop c', 'stop file'];

function setUp(failing: readonly string[] = [], names: readonly string[] = ['c', 'a', 'b']) {
  const calls: string[] = [];
  const step = (call: string) => async (): Promise<void> => {
    // Others would overtake b, if the lifecycle did not wait for it.
    if (call.endsWith(' b')) await nextTurn();
    calls.push(call);
    if (failing.includes(call)) throw new Error(call);
  };
  const lifecycle = new Lifecycle({ start: ['a', 'b', 'c'], stop: [['b'], ['a', 'c'], ['file']] });
  lifecycle.adopt('file', step('stop file'));
  const services = names.map((name): Service => ({ name, start: step(`start ${name}`), stop: step(`stop ${name}`) }));
  return { calls, lifecycle, start: () => lifecycle.start(async () => ({ services })) };
}

describe('the lifecycle', () => {
  it('starts in order and stops in the stop order', async () => {
    const { calls, lifecycle, start } = setUp();
    await start();
    await lifecycle.stop();
    expect(calls).toEqual([...STARTS, ...STOPS]);
  });

  it('stops what has started when a start fails, and reports the first error', async () => {
    const { calls, start } = setUp(['start b', 'stop a']);
    await expect(start()).rejects.toThrow('start b');
    expect(calls).toEqual(['start a', 'start b', 'stop b', 'stop a', 'stop file']);
  });

  it('stops the others when one stop fails', async () => {
    const { calls, lifecycle, start } = setUp(['stop b', 'stop a']);
    await start();
    await expect(lifecycle.stop()).rejects.toThrow('stop b');
    expect(calls).toEqual([...STARTS, ...STOPS]);
  });

  it('stops once when asked twice', async () => {
    const { calls, lifecycle, start } = setUp();
    await start();
    await Promise.race([lifecycle.stop(), lifecycle.stop()]);
    expect(calls).toEqual([...STARTS, ...STOPS]);
  });

  it('leaves alone the services that must not act again', async () => {
    const { calls, lifecycle, start } = setUp();
    await start();
    await lifecycle.stop(['a', 'file']);
    expect(calls).toEqual([...STARTS, 'stop b', 'stop c']);
  });

  it.each(['ab', 'abcd'])('starts nothing if the services are %s, and the order names abc', async (names) => {
    const { calls, start } = setUp([], [...names]);
    await expect(start()).rejects.toThrow(/missing|no place/);
    expect(calls).toEqual(['stop file']);
  });
});

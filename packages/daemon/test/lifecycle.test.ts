import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { silentLogger } from '@quorumsign/base';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../../test/support/ports.js';
import { Hangups } from '../src/reload/triggers.js';
import { LEFT_AFTER_FATAL, Lifecycle } from '../src/services/lifecycle.js';
import { startServices } from '../src/services/start-services.js';

const STARTS = ['watch', 'cosigner', 'rotation', 'health', 'backups', 'notify'].map((name) => `start ${name}`);
const TRIGGERS = ['stop backups', 'stop notify', 'stop health'];
const STOPS = [...TRIGGERS, 'stop rotation', 'stop cosigner', 'stop watch', 'stop store', 'stop history'];
/** They end last in their step. The next step would overtake them, if the lifecycle did not wait. */
const SLOW = ['stop health', 'stop watch'];

async function setUp(failing: readonly string[] = []) {
  const calls: string[] = [];
  const note = (call: string): void => {
    calls.push(call);
    if (failing.includes(call)) throw new Error(call);
  };
  const step = (call: string) => () => (SLOW.includes(call) ? nextTurn().then(() => note(call)) : note(call));
  const service = (name: string) => ({ start: step(`start ${name}`), stop: step(`stop ${name}`) });
  const home = await mkdtemp(join(tmpdir(), 'life-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const timers = new Set<() => void>();
  const every = (_ms: number, callback: () => void) => {
    timers.add(callback);
    return () => void timers.delete(callback);
  };
  const lifecycle = new Lifecycle();
  lifecycle.adopt('resource', step('stop store'));
  lifecycle.adopt('report', step('stop history'));
  const parts = {
    lifecycle,
    logger: silentLogger,
    context: { every },
    options: { home },
    config: { http: { listen: `127.0.0.1:${await freePort()}` }, audit: {}, peer: {} },
    opened: { shares: { files: {}, keyless: [] } },
    reports: {},
    watch: service('watch'),
    cosigner: service('cosigner'),
    rotation: service('rotation'),
    health: service('health'),
    backups: service('backups'),
    notify: service('notify'),
  };
  return { calls, timers, lifecycle, start: () => lifecycle.start(() => startServices(parts, new Hangups())) };
}

describe('the lifecycle', () => {
  it('starts in order and stops in the stop order, the timers first', async () => {
    const { calls, timers, lifecycle, start } = await setUp();
    await start();
    expect(timers.size).toBeGreaterThan(0);
    const stopping = lifecycle.stop();
    expect(timers.size).toBe(0);
    await stopping;
    expect(calls).toEqual([...STARTS, ...STOPS]);
  });

  it('stops what has started when a start fails, and reports the first error', async () => {
    const { calls, start } = await setUp(['start cosigner', 'stop watch']);
    await expect(start()).rejects.toThrow('start cosigner');
    const stops = ['stop cosigner', 'stop watch', 'stop store', 'stop history'];
    expect(calls).toEqual(['start watch', 'start cosigner', ...stops]);
  });

  it('stops the others when one stop fails', async () => {
    const { calls, lifecycle, start } = await setUp(['stop health', 'stop cosigner']);
    await start();
    await expect(lifecycle.stop()).rejects.toThrow('stop health');
    expect(calls).toEqual([...STARTS, ...STOPS]);
  });

  it('stops once when asked twice', async () => {
    const { calls, lifecycle, start } = await setUp();
    await start();
    await Promise.race([lifecycle.stop(), lifecycle.stop()]);
    expect(calls).toEqual([...STARTS, ...STOPS]);
  });

  it('leaves alone the services that must not act again', async () => {
    const { calls, lifecycle, start } = await setUp();
    await start();
    await lifecycle.stop(LEFT_AFTER_FATAL);
    expect(calls).toEqual([...STARTS, ...TRIGGERS, 'stop rotation', 'stop watch', 'stop history']);
  });
});

import { afterEach, expect, it, vi } from 'vitest';
// @ts-expect-error: plain JavaScript
import { Asker, STUCK_MS } from '../chaos/asker.mjs';
// @ts-expect-error: plain JavaScript
import { Machines } from '../chaos/machines.mjs';

afterEach(() => void vi.useRealTimers());

it.each([
  ['a vote', 1],
  ['the request for another block', 2],
])('an outage of 2 s that holds up %s is one missed vote', async (_what, slowRequest) => {
  vi.useFakeTimers();
  const asker = new Asker({ chainId: 'a', paceMs: 20, temptMs: STUCK_MS, sentries: 1 });
  let requests = 0;
  const ask = async () => {
    const number = ++requests;
    if (number === slowRequest) await new Promise((resolve) => setTimeout(resolve, 2000));
    return number % 2 === 1 ? { kind: 'signed', signature: new Uint8Array(64) } : { kind: 'refused' };
  };
  asker.validator.nodes = [{ signVote: ask, signProposal: ask, stop() {} }];
  await Promise.all([asker.start().then(() => asker.stop()), vi.advanceTimersByTimeAsync(3000)]);
  expect(asker.problems().missed).toEqual([expect.stringContaining('signed after 2000 ms')]);
});

it('a cosigner that ends during a fault that does not kill it fails the run', async () => {
  const machines = new Machines({ cluster: { names: ['alpha'], processes: new Map() } });
  await machines.strike('hang', ['alpha']);
  await expect(machines.untilWhole()).rejects.toThrow('expected alpha to run, it has ended by itself');
});

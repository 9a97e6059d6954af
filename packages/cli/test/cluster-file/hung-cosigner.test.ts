// The machine answers, and its cosigner does not.

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { homePaths } from '../../../home/src/home-paths.js';
import { perform } from '../../src/channel/perform.js';
import { failureOf, machineProblem } from '../../src/cluster-file/machines/failure.js';

it.each([
  { silentMs: 60_000, questions: 1 },
  { silentMs: 0, questions: 3 },
])('one that is silent for $silentMs ms gets $questions questions, and is away', async ({ silentMs, questions }) => {
  const home = mkdtempSync(join(tmpdir(), 'quorumsign-hung-'));
  let asked = 0;
  const server = createServer((request) => {
    asked++;
    request.socket.destroy();
  });
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => asked * silentMs);
  onTestFinished(() => {
    clock.mockRestore();
    server.close();
    rmSync(home, { recursive: true });
  });
  await once(server.listen(homePaths(home).adminSocket), 'listening');
  const reply = await perform({ part: { do: 'report' } }, () => {}, home, { now: () => new Date() });
  expect(asked).toBe(questions);
  expect(failureOf(machineProblem('alpha', reply))).toMatchObject({
    isAway: true,
    reason: /does not answer.*restart it/,
  });
});

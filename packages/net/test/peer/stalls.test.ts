import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { GrpcLab } from './grpc-lab.js';

const CLOSES = ['destroy', 'resetAndDestroy'];
// Node writes from within its parser when more than 4 KiB wait, and a TLS record has up to 16 KiB.
const LARGE = [3, 10].flatMap((frames) =>
  [9000, 17_000, 40_000].flatMap((frameBytes) =>
    [5000, 30_000].flatMap((answerBytes) => CLOSES.map((close) => ({ frames, frameBytes, answerBytes, close }))),
  ),
);

/** Why each round's connection has ended. */
function reasonsOf(stalled, rounds) {
  const lab = new GrpcLab();
  const [alpha, beta] = ['alpha', 'beta'].map((name) => lab.options(name, { silenceMs: 10_000 }));
  const script = fileURLToPath(new URL('stalls.mjs', import.meta.url));
  const input = JSON.stringify({ stalled, rounds, alpha, beta });
  const { status, stdout, stderr } = spawnSync(process.execPath, [script], {
    input,
    encoding: 'utf8',
    timeout: 50_000,
  });
  expect(status, stderr).toBe(0);
  return stdout.trim().split('\n');
}

describe.each([
  ['dialling', 'alpha'],
  ['listening', 'beta'],
])('the %s end, with the backlog of a peer that has gone', (_, stalled) => {
  it('survives, and reads no damaged frame', () => {
    expect(reasonsOf(stalled, LARGE)).toEqual(LARGE.map(() => expect.stringMatching(/^reset: /)));
  });

  it('reads its goodbye although the answers fail', () => {
    const rounds = CLOSES.map((close) => ({ frames: 10, frameBytes: 200, answerBytes: 200, close, saysGoodbye: true }));
    expect(reasonsOf(stalled, rounds)).toEqual(rounds.map(() => expect.stringMatching(/says: shutting down$/)));
  });
});

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { GrpcLab } from './grpc-lab.js';

// Node writes from within its parser when more than 4 KiB wait, and a TLS record has up to 16 KiB.
const rounds = [3, 10].flatMap((frames) =>
  [9000, 17_000, 40_000].flatMap((frameBytes) =>
    [5000, 30_000].flatMap((answerBytes) =>
      ['destroy', 'resetAndDestroy'].map((close) => ({ frames, frameBytes, answerBytes, close })),
    ),
  ),
);

it.each([
  ['dialling', 'alpha'],
  ['listening', 'beta'],
])(
  'the %s end survives the backlog of a peer that has gone, and reads no damaged frame',
  (_, stalled) => {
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
    expect(stdout.trim().split('\n')).toEqual(rounds.map(() => expect.stringMatching(/^reset: /)));
  },
  60_000,
);

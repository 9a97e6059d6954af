import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const BIN = fileURLToPath(new URL('../dist/linked/bin.cjs', import.meta.url));
/** The pipe is full before the command writes. */
const FILL = 'head -c 65536 /dev/zero';

const shell = (line: string) =>
  spawnSync('bash', ['-c', `set -o pipefail; qs() { "$0" "$BIN" "$@"; }; ${line}`, process.execPath], {
    encoding: 'utf8',
    env: { ...process.env, BIN },
    timeout: 60_000,
  });

it('a slow reader gets the whole output', () => {
  const startMs = performance.now();
  const whole = shell('qs completion bash').stdout;
  // A command that does not wait has ended by then.
  const seconds = (2 * (performance.now() - startMs)) / 1000;
  const { stdout, status } = shell(`{ ${FILL}; qs completion bash; } | { sleep ${seconds}; tail -c +65537; }`);
  expect([status, stdout]).toEqual([0, whole]);
  expect(stdout).toContain('quorumsign');
});

it('a reader that closes early is no error', () => {
  expect(shell('qs completion bash | true')).toMatchObject({ status: 0, stderr: '' });
});

it.runIf(existsSync('/dev/full'))('a full disk is one', () => {
  expect(shell('qs completion bash >/dev/full')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('ENOSPC'),
  });
});

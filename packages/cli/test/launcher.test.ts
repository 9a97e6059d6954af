import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';

const launcher = fileURLToPath(new URL('../bin/quorumsign.js', import.meta.url));

it('the launcher uses flags that this version of V8 knows', () => {
  const { status, stderr } = spawnSync(process.execPath, [launcher, 'version'], { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});

it('the launcher refuses a Node that is too old', () => {
  const old =
    "data:text/javascript,Object.defineProperty(process,'versions',{value:{...process.versions,node:'24.24.0'}})";
  const { status, stderr } = spawnSync(process.execPath, ['--import', old, launcher, 'version'], { encoding: 'utf8' });
  const text = 'quorumsign: expected Node.js 26 or newer, found 24.24.0\n';
  expect({ status, stderr }).toEqual({ status: 2, stderr: text });
});

it('the launcher refuses Windows', () => {
  const windows = "data:text/javascript,Object.defineProperty(process,'platform',{value:'win32'})";
  const { status, stderr } = spawnSync(process.execPath, ['--import', windows, launcher], { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringContaining('Windows is not supported') });
});

it('the launcher says so if there is no Node', () => {
  const { status, stderr } = spawnSync(launcher, ['version'], { encoding: 'utf8', env: { PATH: '/nowhere' } });
  expect({ status, stderr }).toEqual({ status: 2, stderr: expect.stringContaining('Install Node.js') });
});

it('the launcher becomes Node in the same process, with its settings and the arguments as they are', () => {
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign launcher '));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const node = '#!/bin/sh\nprintf "%s\\n" $$ "$MALLOC_ARENA_MAX" "$MALLOC_MMAP_THRESHOLD_" "$@"\n';
  writeFileSync(join(directory, 'node'), node, { mode: 0o755 });
  const link = join(directory, 'quorumsign');
  symlinkSync(launcher, link);
  const args = ['two words', '', '$HOME', '*', '--inspect'];
  const { pid, stdout } = spawnSync(link, args, { encoding: 'utf8', env: { PATH: directory } });
  const heap = ['--max-semi-space-size=8', '--no-parallel-scavenge', '--max-old-space-size=256'];
  const options = ['--inspect-port=192.0.2.1:1024', ...heap];
  expect(stdout.split('\n')).toEqual([String(pid), '2', '131072', ...options, '--', link, ...args, '']);
});

it.each([
  ['redis-thread-main.cjs', 'missing', rmSync],
  ['bin.cjs', 'empty', truncateSync],
  ['sizes.json', 'empty', truncateSync],
])('the launcher refuses an installation whose %s is %s', (file, _, damage) => {
  const directory = mkdtempSync(join(tmpdir(), 'quorumsign-half-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const part of ['package.json', 'bin', 'dist/linked'])
    cpSync(join(launcher, '../..', part), join(directory, part), { recursive: true });
  const run = () => spawnSync(join(directory, 'bin/quorumsign.js'), ['--version'], { encoding: 'utf8' });
  expect(run().status).toBe(0);
  damage(join(directory, 'dist/linked', file));
  const stderr = expect.stringMatching(/^quorumsign: this installation is incomplete .* Install it again\.\n$/);
  expect(run()).toMatchObject({ status: 1, stderr });
});

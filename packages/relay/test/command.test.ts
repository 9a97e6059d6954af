/** `quorumsign relay` as it is built, through the launcher. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, type TestContext, vi } from 'vitest';
import { freePort } from '../../../test/support/ports.js';

const LAUNCHER = fileURLToPath(new URL('../../cli/bin/quorumsign.js', import.meta.url));

function run(...args: string[]): Promise<{ status: number | null; stdout: string; stderr: string }> {
  return new Promise((resolve) => {
    const child = execFile(LAUNCHER, ['relay', ...args], { timeout: 60_000 }, (_, stdout, stderr) =>
      resolve({ status: child.exitCode, stdout, stderr }),
    );
  });
}

async function makeHome({ onTestFinished }: TestContext): Promise<string> {
  const home = mkdtempSync(join(tmpdir(), 'quorumsign-relay-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const chains = [
    { chainId: 'a', listen: `127.0.0.1:${await freePort()}`, node: `tcp://127.0.0.1:${await freePort()}` },
  ];
  writeFileSync(
    join(home, 'relay.yaml'),
    JSON.stringify({ threshold: 1, cosigners: [{ name: 'a', id: 'a'.repeat(40) }], chains }),
  );
  return home;
}

async function start({ onTestFinished }: TestContext, home: string, environment: object = {}) {
  writeFileSync(join(home, 'identity'), '1'.repeat(64));
  const child = spawn(LAUNCHER, ['--home', home, 'relay'], { env: { ...process.env, ...environment } });
  onTestFinished(() => void child.kill('SIGKILL'));
  let log = '';
  child.stderr.on('data', (text) => {
    log += text;
  });
  const logged = (text: string) => vi.waitUntil(() => log.includes(text), 60_000);
  await logged('the relay has started');
  // The watchdog has the log too, so this also waits for its end.
  return { child, logged, closed: once(child, 'close') };
}

it.concurrent('id makes the identity once, and nothing starts without it', async (test) => {
  const home = await makeHome(test);
  const [config, identity] = [join(home, 'relay.yaml'), join(home, 'identity')];
  expect(await run('--home', home)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('quorumsign relay id'),
  });
  const { id } = JSON.parse((await run('id', '--home', home, '-o', 'json')).stdout);
  expect(statSync(identity).mode & 0o777).toBe(0o600);
  expect((await run('id', '--identity', identity)).stdout).toBe(`${id}\n`);
  expect((await run('check', '--config', config, '--identity', identity)).stdout).toContain(`${id} can start`);
  writeFileSync(config, 'threshold: [');
  expect(await run('check', '--home', home)).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('RELAY_CONFIG'),
  });
  writeFileSync(config, 'version: 1\nthreshold:\u00a01\nchains: []\n');
  expect((await run('check', '--home', home)).stderr).toContain('line 2: this is a no-break space');
});

it.concurrent('a running relay loads no code for key shares, Raft or the store', async (test) => {
  const home = await makeHome(test);
  const coverage = join(home, 'coverage');
  const { child, logged, closed } = await start(test, home, { NODE_V8_COVERAGE: coverage });
  child.kill('SIGHUP');
  await logged('reloaded');
  expect(await run('--home', home)).toMatchObject({ status: 1, stderr: expect.stringContaining('LISTEN_FAILED') });
  child.kill('SIGTERM');
  expect(await closed).toEqual([0, null]);
  // The linker names the source above each module.
  const loaded = readdirSync(coverage)
    .flatMap((file) => JSON.parse(readFileSync(join(coverage, file), 'utf8')).result)
    .flatMap(({ url }) =>
      url.startsWith('file:') ? [url, readFileSync(new URL(url), 'utf8').match(/^\/\/ \S+$/gm)] : [],
    )
    .join();
  // Every command has the log, and the words of errors and flags.
  const ours = new Set(loaded.match(/(?<=packages\/)[\w-]+(?=\/dist\/(?!log\/|errors|config\/ranges))/g));
  expect([...ours].sort()).toEqual(['base', 'cli', 'net', 'privval', 'relay', 'sign-state']);
  expect(loaded.match(/node_modules\/(@grpc|\w*sodium|age-)|\/test-node\//g)).toBeNull();
});

it.concurrent('the watchdog ends a frozen relay, and none that runs', async (test) => {
  const { child, logged, closed } = await start(test, await makeHome(test));
  // This line comes after more than twice the watchdog's time.
  await logged('the node is not dialled');
  child.kill('SIGSTOP');
  expect(await closed).toEqual([null, 'SIGKILL']);
  await logged('the watchdog has killed the relay');
});

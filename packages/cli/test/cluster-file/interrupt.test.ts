// The operator's command and the one on the machine are real processes of the built program.

import { execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { MockChain, MockEndpoint } from '../../../../test/support/mock-rpc.mjs';
import { PROGRAM } from '../program.js';
import { ALL, PATIENCE, RunningCluster } from '../running-cluster.js';

const desk = mkdtempSync(join(tmpdir(), 'quorumsign-interrupt-'));
const { privateKey } = generateKeyPairSync('ed25519');
const chain = new MockChain({ chainId: 'main-1', privateKey });
const WAYS = { ssh: { ssh: 'machine' }, kubectl: { kubectl: { namespace: 'signer' } } };
let mock: MockEndpoint;
let cluster: RunningCluster;

beforeAll(async () => {
  const seed = Buffer.from(privateKey.export({ format: 'jwk' }).d ?? '', 'base64url');
  writeFileSync(join(desk, 'key'), seed.toString('base64'), { mode: 0o600 });
  symlinkSync(PROGRAM, join(desk, 'quorumsign'));
  const login = fileURLToPath(new URL('login.mjs', import.meta.url));
  for (const tool of Object.keys(WAYS))
    writeFileSync(join(desk, tool), `#!/bin/sh\nexec node '${login}' '${desk}' ${tool} "$@"\n`, { mode: 0o700 });
  chain.addPast(5, 200);
  mock = await new MockEndpoint(chain).listen();
  cluster = await RunningCluster.create(false, ['--key', join(desk, 'key'), '--rpc', mock.url]);
  await cluster.start();
});
afterAll(async () => {
  await cluster.end();
  await mock.close();
  rmSync(desk, { recursive: true });
});

const holds = () => ALL.map((name) => cluster.cosigner(name)?.status().chains[0]?.pause?.cause);

/** In a process group of its own, as a shell starts it. */
function resume(way: keyof typeof WAYS, ...flags: string[]): { pid: number; said: Promise<string> } {
  const cosigners = ALL.map((name) => ({ name, address: `${name}.test:1`, home: cluster.home(name), ...WAYS[way] }));
  const file = { cluster: 'main-1', threshold: 2, cosigners, chains: [{ chainId: 'main-1' }] };
  writeFileSync(join(desk, 'cluster.yaml'), JSON.stringify(file));
  writeFileSync(join(desk, 'resume'), '');
  const child = spawn(PROGRAM, ['resume', 'main-1', '--yes', '--file=cluster.yaml', '--only=alpha', ...flags], {
    cwd: desk,
    detached: true,
    env: { ...process.env, PATH: `${desk}:${process.env.PATH}` },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  return { pid: Number(child.pid), said: text(child.stderr) };
}

/** No block comes, so the resume waits. */
async function waiting(): Promise<{ login: number; command: number }> {
  const [login, command] = (await vi.waitUntil(() => readFileSync(join(desk, 'resume'), 'utf8'), PATIENCE)).split(' ');
  return { login: Number(login), command: Number(command) };
}

/** A process that nobody has waited for stays in the table, with the state Z. */
async function hasEnded(pid: number): Promise<boolean> {
  return /^\s*(Z|$)/.test(await text(spawn('ps', ['-o', 'stat=', '-p', `${pid}`]).stdout));
}

async function expectNoRelease(command: number): Promise<void> {
  await vi.waitUntil(() => hasEnded(command), { timeout: 25_000, interval: 200 });
  const last = chain.height + 10;
  await vi.waitUntil(
    () => {
      chain.add('missed');
      return chain.height > last;
    },
    { ...PATIENCE, interval: 200 },
  );
  expect(holds()).toEqual(['standby', 'standby', 'standby']);
}

it.each([
  ['SIGINT', 'ssh'],
  ['SIGTERM', 'kubectl'],
  ['SIGHUP', 'ssh'],
  ['SIGKILL', 'ssh'],
] as const)('an interrupted resume releases nothing: %s, through %s', async (signal, way) => {
  const { pid, said } = resume(way);
  const { command } = await waiting();
  // A terminal sends Ctrl-C to the whole group.
  process.kill(signal === 'SIGINT' ? -pid : pid, signal);
  await expectNoRelease(command);
  if (signal !== 'SIGKILL') expect(await said).toMatch(/is cancelled there.*Start no other signer.*pause main-1 -f/s);
});

it.each([
  ['closed', 'SIGKILL'],
  ['silent', 'SIGSTOP'],
] as const)('a cut channel cancels the command on the machine: %s', async (_how, signal) => {
  const { said } = resume('ssh');
  const { login, command } = await waiting();
  process.kill(login, signal);
  await expectNoRelease(command);
  expect(await said).toContain('Start no other signer');
});

it('a state file reaches the machine beside the pings', async () => {
  const height = chain.height + 1;
  writeFileSync(join(desk, 'state.json'), JSON.stringify({ height: `${height}`, round: 0, step: 3 }));
  const said = await resume('kubectl', '--state=state.json').said;
  await vi.waitFor(() => expect(holds(), said).toEqual([undefined, undefined, undefined]), PATIENCE);
  expect(await cluster.must('alpha', 'state', 'show')).toContain(`${height}`);
});

it('a resume that a slow login has held up does not end a later pause, and one after the pause does', async () => {
  const [gate, floor] = [join(desk, 'gate'), `--floor=${chain.height + 2}`];
  execFileSync('mkfifo', [gate]);
  const { said } = resume('ssh', floor);
  const login = await open(gate, 'w');
  await cluster.must('beta', 'pause', 'main-1');
  rmSync(gate);
  await login.close();
  expect(await said).toContain('HELD_AGAIN');
  await vi.waitFor(() => expect(holds()).toEqual(['operator', 'operator', 'operator']), PATIENCE);

  const again = await resume('ssh', floor).said;
  await vi.waitFor(() => expect(holds(), again).toEqual([undefined, undefined, undefined]), PATIENCE);
});

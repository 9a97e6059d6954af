import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AdminServerOptions, createAdminServer } from '@quorumsign/daemon';
import { expect, it, onTestFinished } from 'vitest';
import { sampleStatus } from '../../daemon/test/status/sample-status.js';
import { run } from '../src/program.js';
import { testContext } from './context.js';

/** What `status` shows of a cosigner that knows these routes. */
async function shown(routes: AdminServerOptions['routes'], ...more: string[]): Promise<string> {
  const { code, out } = await askStatus(routes, ...more);
  expect(code).toBe(0);
  return out;
}

async function askStatus(routes: AdminServerOptions['routes'], ...more: string[]) {
  const home = await mkdtemp(join(tmpdir(), 'qs-status-'));
  const server = await createAdminServer({
    socketPath: join(home, 'admin.sock'),
    status: sampleStatus,
    routes,
  });
  onTestFinished(async () => {
    await server.stop();
    await rm(home, { recursive: true });
  });
  const context = testContext(undefined);
  const code = await run(['status', '--home', home, ...more], context);
  return { code, out: context.out, err: context.err };
}

const { peers: _, ...beta } = sampleStatus({ cosigner: 'beta', warnings: [] });

it('status shows what every cosigner says, and no other can forge a line', async () => {
  const lie = { ...beta, peers: [], ready: false, unready: 'x\n  gamma  ready\u001b[2J' };
  const others = [
    { name: 'beta', status: lie },
    { name: 'gamma', problem: 'silent' },
  ];
  const text = await shown({ '/cluster': async () => ({ ...sampleStatus(), others }) });
  expect(text).toContain('alpha  leads');
  expect(text).toContain('gamma  AWAY: connection refused');
  expect(text).toContain('NOT READY: x   gamma  ready?[2J');
  expect(text.split('\n').filter((line) => line.startsWith('  gamma'))).toHaveLength(1);
});

it('status shows the error of a cosigner that cannot ask the others', async () => {
  const answer = await askStatus({ '/cluster': () => Promise.reject(new Error('the disk is gone')) });
  expect(answer).toEqual({ code: 1, out: '', err: expect.stringContaining('the disk is gone') });
});

it('status says when the cluster may have signed higher than it shows', async () => {
  const withOthers = (...others: object[]) => shown({ '/cluster': async () => ({ ...sampleStatus(), others }) });
  expect(await withOthers({ name: 'beta' }, { name: 'gamma' })).toContain('beta, gamma may have signed higher');
  expect(await withOthers({ name: 'beta', status: { ...beta, peers: [] } }, { name: 'gamma' })).not.toContain('higher');
});

it('status as JSON has the names of /status, and the others', async () => {
  const found = JSON.parse(await shown({ '/cluster': async () => ({ ...sampleStatus(), others: [] }) }, '-o', 'json'));
  expect(Object.keys(found)).toEqual(
    expect.arrayContaining([...Object.keys(JSON.parse(JSON.stringify(sampleStatus()))), 'others']),
  );
});

it('status --chain shows that chain, also as JSON', async () => {
  const { chains, ...rest } = sampleStatus({ findings: [] });
  const both = chains.flatMap((chain) => [chain, { ...chain, chainId: 'other-1' }]);
  const routes = { '/cluster': async () => ({ ...rest, chains: both, others: [] }) };
  expect(await shown(routes)).toMatch(/^other-1 .* 1\/2$/m);
  const text = await shown(routes, '--chain', 'other-1');
  expect(text).toContain('served by alpha');
  expect(text).not.toContain('my-chain-1');
  expect(JSON.parse(await shown(routes, '--chain', 'other-1', '-o', 'json')).chains).toMatchObject([
    { chainId: 'other-1' },
  ]);
});

/** Real cosigners after a long outage, with an endpoint that the test plays. */

import { generateKeyPairSync } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { MockChain, MockEndpoint } from '../../../test/support/mock-rpc.mjs';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';

it('a vote that lies far below the tip, and above a stale floor, holds the chain', async () => {
  const { privateKey } = generateKeyPairSync('ed25519');
  const folder = await mkdtemp(join(tmpdir(), 'quorumsign-old-heights-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const seed = Buffer.from(privateKey.export({ format: 'jwk' }).d ?? '', 'base64url');
  await writeFile(join(folder, 'key'), seed.toString('base64'), { mode: 0o600 });
  const chain = new MockChain({ chainId: 'side-1', privateKey });
  for (let height = 1; height <= 90; height++) chain.add(height === 30 ? 'signed' : 'missed');
  const blocks = setInterval(() => chain.add('missed'), 200);
  onTestFinished(() => clearInterval(blocks));
  const mock = await new MockEndpoint(chain).listen();
  onTestFinished(() => mock.close());
  const cluster = await RunningCluster.create();
  onTestFinished(() => cluster.end());
  const flags = ['--chain-id', 'side-1', '--key', join(folder, 'key'), '--floor', '10', '--plaintext-shares'];
  await cluster.must('alpha', 'keys', 'split', ...flags, '--out', join(folder, 'split'));
  await cluster.copyShares(join(folder, 'split'), ALL);
  await cluster.listSide(ALL, `floor: "10", rpc: ["${mock.url}"],`);
  await cluster.start();
  const side = async (name) =>
    JSON.parse(await cluster.must(name, 'status', '-o', 'json')).chains.find(({ chainId }) => chainId === 'side-1');
  for (const name of ALL)
    await vi.waitFor(async () => expect((await side(name)).onChain.endpoints[0].state).toBe('live'), PATIENCE);
  expect((await side('alpha')).pause).toBeFalsy();

  expect((await cluster.sideVotes(11n)).signed).toEqual([false]);
  for (const name of ALL)
    await vi.waitFor(async () => expect((await side(name)).pause?.cause).toBe('second-signer'), PATIENCE);
}, 60_000);

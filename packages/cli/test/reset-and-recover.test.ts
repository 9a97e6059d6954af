/** Resets and recoveries of one home, beside an endpoint that the test plays. No cosigner runs. */

import { generateKeyPairSync } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { foldRecords, markRecord } from '@quorumsign/core';
import { editHomeStore, loadConfig } from '@quorumsign/home';
import { readStore } from '@quorumsign/home/store';
import { encodeVoteSignBytes, parseSignBytes } from '@quorumsign/sign-state';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { MockChain, MockEndpoint, type MockInclusion } from '../../../test/support/mock-rpc.mjs';
import { ALL, RunningCluster } from './running-cluster.js';

const chainId = 'main-1';
const { privateKey } = generateKeyPairSync('ed25519');
const chain = new MockChain({ chainId, privateKey });
/** Undefined: the chain is halted. */
let inclusion: MockInclusion | undefined = 'signed';
let blocks: NodeJS.Timeout;
let folder: string;
let mock: MockEndpoint;
let cluster: RunningCluster;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumsign-reset-'));
  const seed = Buffer.from(privateKey.export({ format: 'jwk' }).d ?? '', 'base64url');
  await writeFile(join(folder, 'key'), seed.toString('base64'), { mode: 0o600 });
  chain.addPast(60, 200);
  blocks = setInterval(() => inclusion && chain.add(inclusion), 200);
  mock = await new MockEndpoint(chain).listen();
  cluster = await RunningCluster.create(false, ['--key', join(folder, 'key'), '--rpc', mock.url]);
});
afterAll(async () => {
  clearInterval(blocks);
  await cluster.end();
  await mock.close();
  await rm(folder, { recursive: true });
});

async function voteAt(name: string, height: bigint, timeMs: number): Promise<void> {
  const at = { chainId, height, round: 0 };
  const timestamp = { seconds: BigInt(Math.floor(timeMs / 1000)), nanos: 0 };
  const signBytes = parseSignBytes(encodeVoteSignBytes({ ...at, type: 'prevote', blockId: undefined, timestamp }));
  const home = cluster.home(name);
  await editHomeStore(home, await loadConfig(home), (_, append) =>
    append([markRecord({ ...at, step: 'prevote', signBytes, timeMs })]),
  );
}

const reset = (name: string, ...flags: string[]) => cluster.command(name, 'state', 'reset', chainId, '--yes', ...flags);

it('state reset is refused beside new blocks, and passes just after the chain has halted', async () => {
  await voteAt('alpha', 10n, Date.now());
  expect((await reset('alpha', '--reset-number', '1')).err).toMatch(/main-1 goes on.*--forget-up-to 10\./);
  inclusion = undefined;
  expect(await reset('alpha', '--reset-number', '1')).toMatchObject({
    code: 0,
    err: expect.not.stringMatching(/nothing (has )?check/i),
  });
  inclusion = 'signed';
}, 60_000);

it('a further reset needs its number if the chain halts with its cosigners', async () => {
  const { power } = chain;
  [chain.power, inclusion] = [1000 * power, undefined];
  await voteAt('alpha', 10n, Date.now());
  expect((await reset('alpha')).err).toContain("required option '--reset-number");
  expect(await reset('alpha', '--reset-number', '2')).toMatchObject({ code: 0 });
  [chain.power, inclusion] = [power, 'signed'];
}, 60_000);

it('state reset passes beside a new chain that has overtaken the old one', async () => {
  await voteAt('beta', 10n, Date.now() - 3_600_000);
  expect(await reset('beta', '--reset-number', '1')).toMatchObject({ code: 0 });
});

it('a backup brings the reset number and the hold into a recovery, which checks a typed height', async () => {
  const pass = ['--passphrase-file', join(folder, 'key')];
  const { file } = JSON.parse(
    await cluster.must('beta', 'backup', '--out', join(folder, 'out'), ...pass, '-o', 'json'),
  );
  await cluster.must('new', 'backup', 'restore', file, ...pass);
  expect(JSON.parse(await readFile(join(cluster.home('new'), 'backup.json'), 'utf8')).version).toBe(2);
  await cluster.configure('new', (text) => text.replace(/^ *standBy:.*\n/m, ''));
  const disks = ['--restored=beta', '--restored=gamma', ...ALL.map((name) => `--destroyed=${name}`)];
  const recover = (...more: string[]) => cluster.recover(['new', 'gamma'], ...disks, '--floor', '900000', ...more);
  expect((await recover()).err).toContain('--accept-floor 900000');
  expect((await recover('--accept-floor', '900000')).err).toContain('main-1 IS NOT SIGNED');
  const { resets, chainRecords } = foldRecords((await readStore(join(cluster.home('new'), 'store'))).records);
  expect([resets?.get(chainId)?.resetNumber, chainRecords?.get(chainId)?.hold]).toEqual([1, 'standby']);
}, 60_000);

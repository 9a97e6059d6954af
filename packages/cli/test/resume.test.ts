/** A standby, a second signer and a recovery, with real cosigners and an endpoint that the test plays. */

import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { adminRequest } from '@quorumsign/net/http';
import { encodeMarkRecord, encodeVoteSignBytes, floorMark } from '@quorumsign/sign-state';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { MockChain, MockEndpoint, type MockInclusion } from '../../../test/support/mock-rpc.mjs';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';

const { privateKey } = generateKeyPairSync('ed25519');
const chain = new MockChain({ chainId: 'main-1', privateKey });
/** What the blocks say of the validator from now on. No node asks the cluster. */
let inclusion: MockInclusion = 'signed';
let blocks: NodeJS.Timeout;
let folder: string;
let mock: MockEndpoint;
let cluster: RunningCluster;
let keyFlags: string[];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorumsign-resume-'));
  const seed = Buffer.from(privateKey.export({ format: 'jwk' }).d ?? '', 'base64url');
  await writeFile(join(folder, 'key'), seed.toString('base64'), { mode: 0o600 });
  chain.addPast(5, 200);
  blocks = setInterval(() => chain.add(inclusion), 200);
  mock = await new MockEndpoint(chain).listen();
  keyFlags = ['--key', join(folder, 'key'), '--rpc', mock.url];
  cluster = await RunningCluster.create(false, keyFlags);
  await cluster.start();
});
afterAll(async () => {
  clearInterval(blocks);
  await cluster.end();
  await mock.close();
  await rm(folder, { recursive: true });
});

async function everywhere(expected: object) {
  for (const name of ALL)
    await vi.waitFor(async () => {
      const [own] = JSON.parse(await cluster.must(name, 'status', '-o', 'json')).chains;
      expect({ cause: own.pause?.cause, height: own.height }).toMatchObject(expected);
    }, PATIENCE);
}

it('cluster create and keys split stand by with --rpc, and give no floor', async () => {
  expect(await readFile(join(cluster.folder, 'c', 'README.txt'), 'utf8')).toContain('quorumsign resume main-1');
  await everywhere({ cause: 'standby', height: null });
  const flags = ['--chain-id', 'next-1', '--plaintext-shares', ...keyFlags];
  const entry = await cluster.must('alpha', 'keys', 'split', ...flags, '--out', join(folder, 'split'));
  expect(entry).toMatch(/standBy: true.*\n +rpc: \["http/);
  const members = ['--threshold', '2', '--cosigner', 'a=a.test:1', '--cosigner', 'b=b.test:1'];
  await cluster.must('alpha', 'cluster', 'create', ...flags, ...members, '--helm', join(folder, 'helm'));
  const [helm] = parse(await readFile(join(folder, 'helm', 'values.yaml'), 'utf8')).config.chains;
  expect([helm.standBy, helm.floor]).toEqual([true, undefined]);
});

it('no command takes the state of another key, or a floor below a signature', async () => {
  const vote = { height: 900n, round: 0, blockId: undefined, timestamp: { seconds: 1n, nanos: 0 }, chainId: 'main-1' };
  const bytes = Buffer.from(encodeVoteSignBytes({ type: 'prevote', ...vote }));
  const signature = sign(null, bytes, generateKeyPairSync('ed25519').privateKey).toString('base64');
  const state = join(folder, 'state.json');
  await writeFile(
    state,
    JSON.stringify({ height: '900', round: 0, step: 2, signature, signbytes: bytes.toString('hex') }),
  );
  const create = ['cluster', 'create', '--chain-id', 'main-1', '--threshold', '2', ...keyFlags];
  create.push('--cosigner', 'a=127.0.0.1:1', '--cosigner', 'b=127.0.0.1:2');
  create.push('--plaintext-shares', '--out', join(folder, 'refused'));
  expect((await cluster.command('alpha', 'resume', 'main-1', '--yes', '--state', state)).err).toContain('OTHER_KEY');
  expect((await cluster.command('alpha', ...create, '--state', state)).err).toContain('OTHER_KEY');
  expect((await cluster.command('alpha', ...create, '--never-signed')).err).toContain('SIGNED_ABOVE');
});

it.each([
  [['main-1'], /something still signs .* Nothing was changed/],
  [['main-1', '--floor', '2'], /shows a signature of this key .* above the floor/],
  [['main-2'], /main-2 is no chain of quorumsign.yaml \(main-1\)/],
  [['main-1', '--floor', '9', '--state', 'x'], /not both/],
])('resume %j changes nothing while the old signer signs', async (args, problem) => {
  expect((await cluster.command('beta', 'resume', ...args, '--yes')).err).toMatch(problem);
  await everywhere({ cause: 'standby', height: null });
});

it('a resume whose command was ended changes nothing, although the chain is quiet then', async () => {
  mock.faults = { staysAt: chain.height };
  inclusion = 'missed';
  const request = { method: 'POST', path: '/resume', body: { chainId: 'main-1' }, timeoutMs: 300 } as const;
  await adminRequest(join(cluster.home('beta'), 'admin.sock'), request).catch(() => {});
  mock.faults = {};
  const last = chain.height;
  await vi.waitFor(() => expect(chain.height).toBeGreaterThan(last + 8), PATIENCE);
  await everywhere({ cause: 'standby', height: null });
});

it('resume takes a floor above the old signer from the chain, for all cosigners', async () => {
  const last = chain.height - 8;
  const { floor, stillPaused } = JSON.parse(await cluster.must('beta', 'resume', 'main-1', '--yes', '-o', 'json'));
  expect(Number(floor)).toBeGreaterThan(last + 1);
  expect(stillPaused).toEqual([]);
  await everywhere({ cause: undefined, height: floor });
  expect(await cluster.must('alpha', 'resume', 'main-1', '--yes')).toContain('was not paused');
});

it('the old signer comes back: all pause, and a floor resumes them without a wait', async () => {
  inclusion = 'signed';
  await everywhere({ cause: 'second-signer' });
  inclusion = 'missed';
  const floor = `${chain.height + 1}`;
  await cluster.must('gamma', 'resume', 'main-1', '--floor', floor, '--yes');
  await everywhere({ cause: undefined, height: floor });
});

it('a resume that has waited at a hung cosigner does not end a later pause', async () => {
  const hung = createServer({ pauseOnConnect: true }, async (socket) => {
    await paused;
    pipeline(socket, connect(join(cluster.home('beta'), 'admin.sock')), socket, () => {});
  });
  const paused = sleep(1100).then(() => cluster.must('alpha', 'pause', 'main-1'));
  await once(hung.listen(join(folder, 'hung.sock')), 'listening');
  const height = BigInt(chain.height + 2);
  const floor = Buffer.from(encodeMarkRecord(floorMark(height, 'main-1', Date.now()))).toString('base64');
  const request = { method: 'POST', path: '/resume', body: { chainId: 'main-1', floor }, timeoutMs: 30_000 } as const;
  const answer = await adminRequest(join(folder, 'hung.sock'), request).finally(() => hung.close());
  expect(answer).toMatchObject({ status: 409, body: { error: expect.stringMatching(/^HELD_AGAIN/) } });
  await everywhere({ cause: 'operator' });
  await cluster.must('beta', 'resume', 'main-1', '--floor', `${height}`, '--yes');
});

it('a resume that names the time of its decision does not end a later pause', async () => {
  const resume = (at: string) =>
    cluster.command('beta', 'resume', 'main-1', '--floor', `${chain.height + 2}`, '--yes', '--given-at', at);
  const before = new Date(Date.now() - 1).toISOString();
  await cluster.must('alpha', 'pause', 'main-1');
  expect(await resume(before)).toMatchObject({ code: 1, err: expect.stringContaining('HELD_AGAIN') });
  expect(await resume('yesterday')).toMatchObject({ code: 2, err: expect.stringContaining('--given-at') });
  await everywhere({ cause: 'operator' });
  expect(await resume(new Date().toISOString())).toMatchObject({ code: 0 });
});

it('pause prints the state for another signer, and a mistyped floor is refused or corrected', async () => {
  const resume = (...flags: string[]) => cluster.command('alpha', 'resume', 'main-1', '--yes', ...flags);
  const { height, state } = JSON.parse(await cluster.must('beta', 'pause', 'main-1', '-o', 'json'));
  expect(JSON.parse(state.cometbft).height).toBe(height);
  await everywhere({ cause: 'operator', height });
  expect((await resume('--floor', '9000000')).err).toMatch(/ABOVE_CHAIN.*--accept-floor 9000000/);
  // The chain may not have reached the earlier floor yet, and no correction goes below that.
  const [floor, typo] = [`${chain.height + 2}`, `${chain.height + 80}`];
  expect(await resume('--floor', typo)).toMatchObject({ code: 0, err: expect.stringContaining(`--replaces ${typo}`) });
  expect((await resume('--floor', floor)).err).toContain('--replaces');
  expect(await resume('--floor', typo, '--replaces', typo)).toMatchObject({
    code: 2,
    err: expect.stringContaining('is the mistyped height'),
  });
  expect((await resume('--floor', floor, '--replaces', typo)).code).toBe(0);
  await everywhere({ cause: undefined, height: floor });
});

it('an old state is the floor as it is, because its later heights are read when a node asks for one', async () => {
  const height = Number(JSON.parse(await cluster.must('beta', 'pause', 'main-1', '-o', 'json')).height) + 1;
  const vote = { height: BigInt(height), round: 0, timestamp: { seconds: 1n, nanos: 0 }, chainId: 'main-1' };
  const bytes = Buffer.from(encodeVoteSignBytes({ type: 'prevote', ...vote }));
  const signed = { signature: sign(null, bytes, privateKey).toString('base64'), signbytes: bytes.toString('hex') };
  const state = join(folder, 'old-state.json');
  await writeFile(state, JSON.stringify({ height: `${height}`, round: 0, step: 2, ...signed }));
  await vi.waitFor(async () => {
    const [{ onChain }] = JSON.parse(await cluster.must('beta', 'status', '-o', 'json')).chains;
    expect(Number(onChain.endpoints[0].height)).toBeGreaterThan(height + 22);
  }, PATIENCE);
  const said = JSON.parse(await cluster.must('beta', 'resume', 'main-1', '--state', state, '--yes', '-o', 'json'));
  expect([Number(said.floor), said.warnings]).toEqual([height, []]);
});

it('recover reads its height from the chain', async () => {
  await cluster.stop();
  const last = chain.height;
  const recovered = ALL.map((name) => cluster.command(name, 'recover', '--yes'));
  const said = (await Promise.all(recovered)).map(({ code, err }) => (code === 0 ? err : expect.fail(err))).join('');
  expect(Number(/main-1 has passed height (\d+)/.exec(said)?.[1])).toBeGreaterThan(last + 1);
});

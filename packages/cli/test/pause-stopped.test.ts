/** `pause` on stopped cosigners. One cluster with encrypted shares goes through these tests in their order. */

import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { EXIT_LOCKED, EXIT_UNREACHABLE, EXIT_USAGE } from '@quorumsign/base';
import { homePaths } from '@quorumsign/home';
import { decodeMarkRecord } from '@quorumsign/sign-state';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';

const CHAIN = 'side-1';
let cluster: RunningCluster;

beforeAll(async () => {
  cluster = await RunningCluster.create(true);
  await cluster.addSide();
  await cluster.listSide(ALL, 'floor: "0",');
});
afterAll(() => cluster.end());

it('a home that has never run does not count', async () => {
  const { code, out, err } = await cluster.command('alpha', 'pause', CHAIN);
  expect([code, out]).toEqual([1, '']);
  expect(err).toMatch(/NOT_ADMITTED.*does not count as paused/);
});

it('a chain paused on stopped cosigners is held when they start', async () => {
  await cluster.start();
  await cluster.stopOne('gamma');
  await expectSigned(1n);
  await cluster.stop();
  const { out, err } = await pause('alpha');
  expect(err).toMatch(/paused on alpha.*height 1 round 0 prevote.*until 2 homes.*highest/);
  expect(out).toContain('{"height":"1","round":0,"step":2}');
  const { mark, ...rest } = JSON.parse((await pause('beta', '--output=json')).out);
  expect(rest).toEqual({ chainId: CHAIN, stopped: true, cosigner: 'beta', epoch: 1, threshold: 2 });
  expect(decodeMarkRecord(Buffer.from(mark, 'base64'))).toMatchObject({ chainId: CHAIN, height: 1n });
  await cluster.start(['alpha', 'beta']);
  for (const name of ['alpha', 'beta'])
    expect([await causeOn(name), await causeOn(name, 'main-1')]).toEqual(['operator', undefined]);
  expect((await cluster.sideVotes(2n)).signed).toEqual([false]);
});

it('the pause spreads to a member that missed it', async () => {
  await cluster.start(['gamma']);
  await expectEverywhere('operator');
});

it('a resume that this home missed does not end it', async () => {
  await cluster.stopOne('gamma');
  await cluster.must('alpha', 'pause', CHAIN);
  await cluster.must('alpha', 'resume', CHAIN, '--floor=2', '--yes');
  await pause('gamma');
  await cluster.start(['gamma']);
  await expectEverywhere('operator');
});

it('pausing twice is harmless', async () => {
  await cluster.stopOne('alpha');
  expect(await pause('alpha', '--output=json')).toEqual(await pause('alpha', '--output=json'));
  await cluster.start(['alpha']);
  await expectEverywhere('operator');
});

it('the pause outlasts a change of epoch', async () => {
  await cluster.apply(await cluster.propose('keys', 'refresh'), ALL);
  await cluster.have(ALL, ['2 main-1', '2 side-1']);
  await expectEverywhere('operator');
  await cluster.stop();
  for (const name of ALL) expect(JSON.parse((await pause(name, '--output=json')).out).epoch).toBe(2);
  await cluster.start();
});

it('resume ends it', async () => {
  await cluster.must('alpha', 'resume', CHAIN, '--floor=3', '--yes');
  await expectEverywhere(undefined);
  await expectSigned(4n);
});

it('a cosigner that runs but hangs is not written to', async () => {
  // It holds its store, and has no socket.
  const { adminSocket } = homePaths(cluster.home('alpha'));
  await rm(adminSocket);
  expect((await cluster.command('alpha', 'pause', CHAIN)).code).toBe(EXIT_LOCKED);
  await cluster.stop();
  // It takes the request, and gives no answer.
  const silent = createServer((socket) => socket.once('data', () => socket.destroy())).listen(adminSocket);
  await once(silent, 'listening');
  const { code } = await cluster.command('alpha', 'pause', CHAIN).finally(() => silent.close());
  expect(code).toBe(EXIT_UNREACHABLE);
  expect(await cluster.must('alpha', 'state', 'show', '--output=json')).not.toContain('operator');
});

it('a mistyped chain is refused', async () => {
  const { code, err } = await cluster.command('beta', 'pause', 'side-2');
  expect([code, err]).toEqual([EXIT_USAGE, expect.stringContaining('there is no chain side-2')]);
});

it('one home is enough if it signs alone', async () => {
  await cluster.start();
  const flags = ['--remove=beta', '--remove=gamma', '--threshold=1', '--yes'];
  await cluster.apply(await cluster.propose('members', 'change', ...flags), ALL);
  await cluster.have(['alpha'], ['3 main-1', '3 side-1']);
  await cluster.stop();
  expect(await cluster.must('alpha', 'pause', CHAIN)).toContain('signed nothing above height 4');
});

async function pause(name: string, ...flags: string[]): Promise<{ out: string; err: string }> {
  const { code, out, err } = await cluster.command(name, 'pause', CHAIN, ...flags);
  expect([code, err]).toEqual([1, expect.stringContaining('UNCONFIRMED')]);
  return { out, err };
}

async function causeOn(name: string, chainId = CHAIN): Promise<string | undefined> {
  return JSON.parse(await cluster.must(name, 'status', '--chain', chainId, '--output=json')).chains[0].pause?.cause;
}

async function expectEverywhere(cause: string | undefined): Promise<void> {
  for (const name of ALL) await vi.waitFor(async () => expect(await causeOn(name), name).toBe(cause), PATIENCE);
}

async function expectSigned(height: bigint): Promise<void> {
  expect((await cluster.sideVotes(height)).signed).toEqual([true]);
}

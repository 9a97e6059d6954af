// `pause` and `resume` of several chains. The thread that reads the endpoint, and the local logins, need a build.

import { createPrivateKey } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { MockChain, MockEndpoint } from '../../../../test/support/mock-rpc.mjs';
import { guardOnCall } from '../../src/channel/on-call.js';
import { perform } from '../../src/channel/perform.js';
import { run } from '../../src/program.js';
import { testContext } from '../context.js';
import { ALL, PATIENCE } from '../running-cluster.js';
import { give, holdsOf, labWithScripts } from './old-signers.js';

const lab = await labWithScripts();
const PLAIN = ['a-1', 'b-1', 'c-1'];
for (const chainId of PLAIN) lab.addChain(chainId);
const der = Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), lab.addChain('watched-1').seed]);
const privateKey = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
const chain = new MockChain({ chainId: 'watched-1', privateKey });
const mock = await new MockEndpoint(chain).listen();
const codes = (answers) => Object.fromEntries(answers.map(({ chainId, code }) => [chainId, code]));
let height = 10;

/** The old signers of these chains have stopped at a new height. */
function leaveStates(...chainIds: string[]): void {
  height += 10;
  for (const entry of lab.file.chains.filter(({ chainId }) => chainIds.includes(chainId))) {
    entry.oldSigner = { ssh: 'node', state: join(lab.desk, `${entry.chainId}.state`) };
    writeFileSync(entry.oldSigner.state, JSON.stringify({ height: `${height}`, round: 0, step: 3 }));
  }
}

beforeAll(async () => {
  chain.addPast(5, 1000);
  lab.file.chains[3].rpc = [mock.url];
  await lab.apply();
  await lab.forward('resume', 'watched-1', `--floor=${chain.height}`);
});
afterAll(async () => {
  await lab.cluster.end();
  await mock.close();
});

it('pause and resume take many chains, and one that is refused does not hold up the others', async () => {
  leaveStates('a-1', 'c-1');
  const approve = vi.fn(async () => {});
  // The first chain gets no answer before the last one is signed.
  const between = async ({ what }, pass) => {
    if (what === 'resume a-1') await vi.waitUntil(async () => (await holdsOf(lab))['c-1'] === 'signs', PATIENCE);
    return pass();
  };
  Object.assign(lab, { approve, between });
  expect(codes(await give(lab, 'resume', { all: true }))).toEqual({ 'a-1': 0, 'b-1': 1, 'c-1': 0 });
  expect(approve.mock.calls).toEqual([[expect.stringContaining('will sign for a-1, b-1, c-1.')]]);
  expect(lab.told).toMatch(/^b-1: .*has no rpc/m);
  expect(await holdsOf(lab)).toEqual({ 'a-1': 'signs', 'b-1': 'standby', 'c-1': 'signs', 'watched-1': 'signs' });

  Object.assign(lab, { between: (_call, pass) => pass() });
  const paused = await give(lab, 'pause', { chainId: 'none-1', moreChains: ['a-1', 'c-1', 'a-1'] });
  expect(paused).toMatchObject([{ code: 1 }, ...Array(2).fill({ code: 0, result: { height: `${height}` } })]);
  expect(await holdsOf(lab)).toMatchObject({ 'a-1': 'operator', 'c-1': 'operator', 'watched-1': 'signs' });
});

it.each([
  ['resume a-1 b-1 --floor 5', '--floor is for one chain'],
  ['resume --all --state none.json', '--state is for one chain'],
  ['resume --all --never-signed', '--never-signed is for one chain'],
  ['pause a-1 --all', 'not both'],
  ['pause', 'missing required argument'],
])('%s is refused, in a home and with the file', async (line, message) => {
  for (const place of [`--home=${lab.cluster.home('alpha')}`, `--file=${join(lab.desk, 'none.yaml')}`]) {
    const context = testContext(undefined);
    expect([await run([...line.split(' '), place], context), context.err]).toEqual([
      2,
      expect.stringContaining(message),
    ]);
  }
});

it('a key of onCall pauses many, and each pause leaves its act', async () => {
  const { connect } = lab.context;
  lab.context.connect = (entry, wanted) => {
    const [home, context] = [lab.cluster.home(entry.name), testContext(undefined)];
    const guard = guardOnCall('dana', context);
    const call = (request) => guard(request, (each) => perform(each, () => {}, home, context));
    return { ...connect(entry, wanted), open: async () => ({ call, close: () => {} }) };
  };
  const answers = await give(lab, 'pause', { chainId: 'a-1', moreChains: ['b-1', 'c-1'] }).finally(() => {
    lab.context.connect = connect;
  });
  expect(codes(answers)).toEqual({ 'a-1': 0, 'b-1': 0, 'c-1': 0 });
  const acts = (await lab.cluster.must('gamma', 'history', '--acts', '-o', 'json')).split('\n');
  for (const chainId of PLAIN)
    expect(acts.filter((line) => line.includes(`pause ${chainId}`) && line.includes('dana, on call'))).toHaveLength(1);
});

it('--all ends no hold for a second signer, and hides none', async () => {
  await vi.waitFor(
    async () => {
      chain.add('signed');
      const { others, ...own } = JSON.parse(await lab.cluster.must('alpha', 'status', '-o', 'json'));
      for (const { chains } of [own, ...others.map(({ status }) => status)])
        expect(chains.find(({ chainId }) => chainId === 'watched-1').pause?.cause).toBe('second-signer');
    },
    { ...PATIENCE, interval: 1000 },
  );
  const expected = { 'a-1': 0, 'b-1': 0, 'c-1': 0, 'watched-1': 1 };
  expect(codes(await give(lab, 'pause', { all: true }))).toEqual(expected);
  leaveStates(...PLAIN, 'watched-1');
  expect(codes(await give(lab, 'resume', { all: true }))).toEqual(expected);
  expect(lab.told).toContain('watched-1: NOT_WITH_ALL: its hold (second-signer)');
  // By its name, it waits for quiet blocks, because the second signer need not be the old one.
  lab.between = async ({ what }, pass) => (what === 'resume watched-1' ? { code: 1, stdout: '', stderr: '' } : pass());
  await give(lab, 'resume', { chainId: 'watched-1' });
  lab.between = (_call, pass) => pass();
  expect(lab.calls.findLast(({ what }) => what === 'resume watched-1')?.stdin).toBe('');
  const inHome = await lab.cluster.command('beta', 'resume', '--all');
  expect(inHome).toMatchObject({ code: 1, err: expect.stringContaining('NOT_WITH_ALL') });
  expect(await holdsOf(lab)).toEqual({ 'a-1': 'signs', 'b-1': 'signs', 'c-1': 'signs', 'watched-1': 'second-signer' });
});

it('the command asks once, prints each chain, and ends with the highest code', async () => {
  const cosigners = lab.file.cosigners.map(({ ssh: _ssh, ...each }) => ({
    ...each,
    local: true,
    home: lab.cluster.home(each.name),
  }));
  const chains = lab.file.chains.map(({ oldSigner: _oldSigner, ...each }) => each);
  for (const place of [
    `--file=${lab.save({ ...lab.file, cosigners, chains })}`,
    `--home=${lab.cluster.home('beta')}`,
  ]) {
    const prompt = vi.fn(async () => 'lab');
    const typed = async (line: string) => {
      const context = testContext(undefined, { prompt });
      return { code: await run([...line.split(' '), place], context), out: context.out };
    };
    const paused = await typed('pause a-1 none-1 b-1 -o json');
    expect([paused.code, JSON.parse(paused.out).chains]).toMatchObject([
      1,
      [
        { chainId: 'a-1', exitCode: 0, answer: { height: `${height}` } },
        { chainId: 'none-1', exitCode: 1, answer: null, refusal: { code: 'REFUSED' } },
        { chainId: 'b-1', exitCode: 0 },
      ],
    ]);
    const resumed = await typed('resume a-1 c-1');
    expect(resumed).toEqual({ code: 1, out: expect.stringMatching(/c-1 was not paused.*NOT SUCCEEDED for a-1\n$/s) });
    expect(prompt.mock.calls).toEqual([['Type lab to go on: ']]);
  }
});

it('stopped cosigners are paused one chain after the other', async () => {
  for (const name of ALL) await lab.cluster.stopOne(name);
  const answers = await give(lab, 'pause', { all: true });
  expect(answers.map(({ paused }) => paused?.chainId)).toEqual([...PLAIN, 'watched-1']);
  const { out } = await lab.cluster.command('alpha', 'pause', '--all', '-o', 'json');
  expect(JSON.parse(out).chains).toMatchObject(Array(4).fill({ exitCode: 1, refusal: { code: 'UNCONFIRMED' } }));
});

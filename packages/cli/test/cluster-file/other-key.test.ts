// The cluster has split the wrong key. The thread that reads the endpoint needs a build.

import { createPrivateKey } from 'node:crypto';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { MockChain, MockEndpoint } from '../../../../test/support/mock-rpc.mjs';
import { planText } from '../../src/cluster-file/plan/text.js';
import { PATIENCE } from '../running-cluster.js';
import { Lab } from './lab.js';

const DONE = { refusals: [], later: [] };
let lab: Lab;
let key: ReturnType<Lab['addChain']>;

beforeEach(async () => {
  lab = await Lab.create();
  key = lab.addChain('main-1');
  await lab.apply();
});
afterEach(() => lab.cluster.end());

it("a keyFile of another key than the cluster's is never passed over", async () => {
  const right = lab.addChain('main-1');
  const der = Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), right.seed]);
  const chain = new MockChain({
    chainId: 'main-1',
    privateKey: createPrivateKey({ key: der, format: 'der', type: 'pkcs8' }),
  });
  chain.addPast(5, 1000);
  const mock = await new MockEndpoint(chain).listen();
  let votes: 'signed' | 'missed' = 'signed';
  const blocks = setInterval(() => chain.add(votes), 1000);
  onTestFinished(() => {
    clearInterval(blocks);
    return mock.close();
  });
  const must = async (command: string, ...flags: string[]) => {
    for (const { code, refusal } of await lab.forward(command, '--chain-id=main-1', ...flags))
      expect(code, refusal?.message).toBe(0);
  };
  lab.file.chains = [{ chainId: 'main-1', keyFile: right.keyFile }];
  expect((await lab.apply()).later.join()).toMatch(new RegExp(`${key.address}.*${right.address}.*KEEP THE FILE`));
  // Once the chain is resumed, the file may have a node's dummy key. Only an endpoint can tell.
  await must('resume', '--floor=1');
  expect(await lab.apply()).toMatchObject({
    ...DONE,
    notes: expect.arrayContaining([expect.stringContaining('KEEP')]),
  });
  expect(planText(await lab.plan())).not.toContain('as the file says');
  lab.file.chains = [{ chainId: 'main-1', keyFile: right.keyFile, rpc: [mock.url] }];
  await lab.apply();
  await vi.waitFor(async () => expect((await lab.plan()).later.join()).toContain('KEEP THE FILE'), PATIENCE);

  // The way out, as the manual has it.
  const next = [`--key=${right.keyFile}`, '--while-held'];
  await expect(must('keys next', ...next)).rejects.toThrow('Run quorumsign pause first');
  await must('pause');
  const validators = [{ address: right.address, voting_power: '10' }];
  mock.faults = { results: { validators: { block_height: `${chain.height}`, total: '1', validators } } };
  await must('keys next', ...next);
  await must('keys switch', '--height=now');
  await must('keys remove', `--address=${key.address}`, '--without-votes');
  expect(planText(await lab.plan())).toBe('The cluster is as the file says.');
  expect(lab.told).not.toContain('Destroy');
  mock.faults = {};
  await expect(must('resume')).rejects.toThrow('still signs');
  votes = 'missed';
  await vi.waitFor(() => must('resume'), PATIENCE);
  expect(await lab.cluster.must('beta', 'status')).toContain(right.address);
}, 300_000);

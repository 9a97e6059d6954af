/** A cosigner of a release before 0.4.0 is refused, and the operator is told what to do. */

import { Frame } from '@quorumsign/core';
import { expect, it, onTestFinished, vi } from 'vitest';
import { PATIENCE, RunningCluster } from './running-cluster.js';

/** The bits of release 0.3.0. */
const WITHOUT_PULSES = 0b111;
const STEP = 'gamma runs a release before 0.4.0. Install 0.4.0 on every cosigner first';

it('an older peer takes no part until it is upgraded, and log and status say so', { timeout: 120_000 }, async () => {
  const cluster = await RunningCluster.copy();
  onTestFinished(() => cluster.end());
  await cluster.start();
  const { store } = cluster.cosigner('gamma')?.epochStatus().position ?? expect.fail('gamma does not run');
  await cluster.stopOne('gamma');

  const { encode } = Frame;
  const asOlder = vi.spyOn(Frame, 'encode').mockImplementation((frame, writer) => {
    const isOfGamma = frame.position !== undefined && Buffer.from(frame.position.store).equals(store);
    return encode(isOfGamma ? { ...frame, features: WITHOUT_PULSES } : frame, writer);
  });
  onTestFinished(() => asOlder.mockRestore());
  cluster.launch('gamma');
  const statusOf = async (name: string) => JSON.parse(await cluster.must(name, 'status', '-o', 'json'));
  for (const name of ['alpha', 'beta']) {
    await vi.waitFor(() => expect(cluster.log(name)).toMatch(new RegExp(`${STEP}.*"peer refused"`)), PATIENCE);
    expect(cluster.cosigner(name)?.epochStatus().connected).not.toContain('gamma');
    expect((await statusOf(name)).findings).toContainEqual(
      expect.objectContaining({ code: 'cosigner-away', subject: 'gamma', detail: expect.stringContaining(STEP) }),
    );
  }
  await vi.waitFor(
    async () => expect(await cluster.must('alpha', 'status')).toMatch(/with 2 of 3 cosigners/),
    PATIENCE,
  );
  expect((await cluster.command('alpha', 'may-stop')).code).not.toBe(0);

  await cluster.stopOne('gamma');
  asOlder.mockRestore();
  await cluster.start(['gamma']);
  await vi.waitFor(
    async () => expect(await cluster.must('alpha', 'status')).toMatch(/with 3 of 3 cosigners/),
    PATIENCE,
  );
});

/** What a released commit has stored opens whole. The tests of one cluster build on each other. */

import { join } from 'node:path';
import { systemClock } from '@quorumsign/base';
import { TestNode } from '@quorumsign/privval/test-node';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { run } from '../src/program.js';
import { testContext } from './context.js';
import { freePort } from './ports.js';
import { isLeftToLongForm, listReleased, moveHere, readReleased, unpack } from './released-homes.js';
import { PATIENCE, RunningCluster } from './running-cluster.js';

const { randomBytes } = testContext(undefined);
const { RELEASES } = await import(new URL('../../../test/support/releases.mjs', import.meta.url).href);

it('has homes of every released commit', () => {
  expect([...new Set(listReleased().map(([commit]) => commit))].sort()).toEqual([...RELEASES].sort());
});

describe.each(listReleased())('%s, %s', (commit, story) => {
  const released = readReleased(commit, story);
  const names = Object.keys(released.homes);
  const chains = Object.entries(released.lastVotes).map(([chainId, last]) => {
    const node = new TestNode(
      { listen: 'tcp://127.0.0.1:0', chainId, retries: 50 },
      { clock: systemClock, randomBytes },
    );
    const precommit = (
      height: bigint,
      { hash, partSetHash } = { hash: randomBytes(32), partSetHash: last.partSetHash },
    ) =>
      node.signVote({
        type: 'precommit',
        height,
        round: 0,
        blockId: { hash, partSetTotal: 1, partSetHash },
        timestamp: { seconds: last.seconds, nanos: 0 },
      });
    return { chainId, last, node, precommit };
  });
  let cluster: RunningCluster;
  let running: Promise<void> | undefined;

  beforeAll(async () => {
    cluster = await RunningCluster.empty(released.passphrase !== null);
    await unpack(released, cluster);
  });
  afterAll(async () => {
    await cluster.end();
    for (const { node } of chains) await node.stop();
  });

  /** Starts the cosigners, once. */
  function started(): Promise<void> {
    running ??= start();
    return running;
  }

  async function start(): Promise<void> {
    for (const { node } of chains) await node.start();
    await moveHere(released, cluster, Object.fromEntries(chains.map(({ chainId, node }) => [chainId, node.address])));
    await cluster.start(names);
    // A change that was under way ends by itself.
    const epoch = story.startsWith('first-epoch') || story.startsWith('readmitted') ? 1 : 2;
    await cluster.have(names, [`${epoch} main-1`, `${epoch} side-1`]);
  }

  it(`opens a home of ${commit} and finds its keys and marks whole`, async () => {
    for (const [name, { keys, marks, batches }] of Object.entries(released.homes)) {
      const shown = async (what: string) => JSON.parse(await cluster.must(name, what, 'show', '-o', 'json'));
      expect(await shown('state'), name).toMatchObject({ chains: marks, position: { batches } });
      if (keys !== null) expect(await shown('keys'), name).toMatchObject(keys);
      // On that day its own certificates were valid.
      const context = testContext(cluster.folder, { now: () => released.madeAt });
      expect(await run(['config', 'check', '--home', cluster.home(name)], context), context.out).toBe(0);
    }
    expect(Object.values(released.homes).filter(({ marks }) => marks.length === 2).length).toBeGreaterThan(1);
  });

  it('is refused a conflicting vote', async () => {
    await started();
    for (const { last, precommit } of chains) {
      for (const height of [last.height, last.height - 1n])
        expect(await precommit(height)).toMatchObject({ kind: 'refused', description: /other data|regression/ });
      // The same vote is no conflict.
      expect(await precommit(last.height, last)).toMatchObject({ kind: 'signed' });
    }
  });

  it('signs', async () => {
    await started();
    for (const { last, node, precommit } of chains) {
      // The node verifies each signature with this key.
      expect(Buffer.from(await node.getPublicKey())).toEqual(Buffer.from(last.publicKey));
      expect(await precommit(last.height + 1n)).toMatchObject({ kind: 'signed' });
    }
  });

  if (isLeftToLongForm(commit)) return;

  it('changes members', async () => {
    await started();
    const { epoch } = JSON.parse(await cluster.must('alpha', 'members', 'show', '-o', 'json'));
    const out = join(cluster.folder, 'change.json');
    const flags = ['--remove', 'beta', '--add', `omega=127.0.0.1:${await freePort()}`, '--out', out];
    const id = await cluster.propose('members', 'change', ...flags);
    await cluster.admit('omega');
    await cluster.apply(id, names);
    const members = [...names.filter((name) => name !== 'beta'), 'omega'];
    await cluster.have(members, [`${epoch + 1} main-1`, `${epoch + 1} side-1`]);
    expect(await cluster.ended('beta')).toBe(3);
    for (const { last, precommit } of chains)
      await vi.waitFor(
        async () => expect(await precommit(last.height + 2n)).toMatchObject({ kind: 'signed' }),
        PATIENCE,
      );
  });
});

/**
 * An upgrade changes nothing in whether a chain is signed, from which height, and with which key.
 * Releases have written these homes (`test/upgrade/chain-states.mjs`). Their clusters took over
 * at the floor 100, and have signed 101 and 102 unless a test says otherwise.
 */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isProblem, systemClock } from '@quorumsign/base';
import { TestNode } from '@quorumsign/privval/test-node';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { testContext } from './context.js';
import { freePort } from './ports.js';
import { isLeftToLongForm, moveHere, type Released, readReleased, unpack } from './released-homes.js';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';

const CHAIN = 'main-1';
const { randomBytes } = testContext(undefined);

let released: Released;
let cluster: RunningCluster;
let listen: string;
afterEach(() => cluster.end());

describe.each(['5b62f30d', 'bd15f6e1', '4adfa49a'].filter((commit) => !isLeftToLongForm(commit)))('%s', (commit) => {
  it('a home that stands by still stands by, and resume releases it', async () => {
    await open(commit, 'standing-by');
    await expectHeld('standby', 101n);
    await resume(100n);
    expect((await precommits(100n, 101n)).answers).toEqual(['refused', 'signed']);
  });

  it('a resumed home signs with standBy still in its file', async () => {
    await open(commit, 'resumed');
    await expectEntry({ standBy: true });
    await expectSignsOn(102n);
  });

  it('a home signs with floor still in its file', async () => {
    await open(commit, 'floor');
    await expectEntry({ floor: '100' });
    await expectSignsOn(102n);
  });

  it('a paused home stays paused', async () => {
    await open(commit, 'paused');
    const floor = (released.chainHeight ?? expect.unreachable()) + 2n;
    await expectHeld('second-signer', floor + 1n);
    await resume(floor);
    expect((await precommits(floor, floor + 1n)).answers).toEqual(['refused', 'signed']);
  });

  it('a reset home keeps its number and marks', async () => {
    await open(commit, 'reset');
    await expectSignsOn(2n);
    await cluster.stop();
    for (const name of ALL) {
      const again = await json(name, 'state', 'reset', CHAIN, '--reset-number', '1', '--yes');
      expect(again, name).toMatchObject({ resetNumber: 1, repeated: true, forgotten: null });
    }
    await cluster.start();
    expect((await precommits(4n, 5n)).answers).toEqual(['refused', 'signed']);
  });

  it('a home in a rotation keeps both keys and its height', async () => {
    await open(commit, 'rotating');
    const [{ publicKey, next }] = await json('alpha', 'keys', 'show');
    expect(next.publicKey).not.toBe(publicKey);
    await cluster.start();
    for (const name of ALL) expect((await statusOf(name)).rotation.fromHeight, name).toBe('104');
    expect(await precommits(102n, 103n)).toEqual({ answers: ['refused', 'signed'], publicKey });
    // The next node may ask any cosigner for the key.
    for (const name of ALL)
      await vi.waitFor(() => expect(cluster.cosigner(name)?.rotations?.of(CHAIN)?.signedHeight).toBe(103n), PATIENCE);
    expect(await precommits(104n)).toEqual({ answers: ['signed'], publicKey: next.publicKey });
  });

  it('a home signs with the new key after a finished rotation', async () => {
    await open(commit, 'rotated');
    await expectEntry({ nextKey: 'generate' });
    await expectSignsOn(105n);
    for (const name of ALL) expect(await cluster.onDisk(name), name).toEqual([`1 ${CHAIN}`]);
  });

  it('a backup restores and recovers', async () => {
    await prepare(commit, 'backed-up');
    for (const name of ALL) {
      const file = join(cluster.folder, `${name}.tar.age`);
      await writeFile(file, released.backups?.[name] ?? expect.unreachable(), { encoding: 'base64', mode: 0o600 });
      await cluster.must(name, 'backup', 'restore', file, ...cluster.lock);
    }
    await moveHere(released, cluster, { [CHAIN]: listen });
    const homes = ALL.flatMap((name) => ['--restored', name, '--destroyed', name]);
    expect(await cluster.recover(ALL, '--floor', '110', ...homes)).toMatchObject({ code: 0 });
    await expectSignsOn(110n);
  });
});

describe.each(['bd15f6e1', '4adfa49a'])('the chain records of %s', (commit) => {
  it("an operator's pause stays, and resume ends it", async () => {
    await open(commit, 'paused-by-operator');
    await expectHeld('operator', 103n);
    await resume(103n);
    expect((await precommits(103n, 104n)).answers).toEqual(['refused', 'signed']);
  });

  it('a floor of 150 that was corrected to 105 does not come back', async () => {
    await open(commit, 'corrected');
    await expectSignsOn(105n);
  });
});

async function prepare(commit: string, state: string): Promise<void> {
  released = readReleased(commit, `states/${state}`);
  cluster = await RunningCluster.empty(released.passphrase !== null);
  listen = `tcp://127.0.0.1:${await freePort()}`;
}

/** Unpacks the homes. This release must read the keys and marks that the older one has read in them. */
async function open(commit: string, state: string): Promise<void> {
  await prepare(commit, state);
  await unpack(released, cluster);
  await moveHere(released, cluster, { [CHAIN]: listen });
  for (const [name, { keys, marks }] of Object.entries(released.homes)) {
    expect(await json(name, 'state', 'show'), name).toMatchObject({ chains: marks });
    expect(await json(name, 'keys', 'show'), name).toMatchObject(keys ?? []);
  }
}

async function expectEntry(settings: object): Promise<void> {
  for (const name of ALL)
    expect(parse(await readFile(join(cluster.home(name), 'quorumsign.yaml'), 'utf8')).chains).toMatchObject([settings]);
}

/** Starts twice, because the second start reads what this release has made of the home. */
async function expectSignsOn(last: bigint): Promise<void> {
  const publicKey = Buffer.from(released.lastVotes[CHAIN]?.publicKey ?? []).toString('base64');
  for (const height of [last, last + 1n]) {
    await cluster.stop();
    await cluster.start();
    expect(await precommits(height, height + 1n)).toEqual({ answers: ['refused', 'signed'], publicKey });
  }
}

/** Also after a second start. A cosigner may refuse the node, or stay away from it. */
async function expectHeld(cause: string, height: bigint): Promise<void> {
  for (let starts = 0; starts < 2; starts++) {
    await cluster.stop();
    await cluster.start();
    for (const name of ALL) expect((await statusOf(name)).pause, name).toMatchObject({ cause });
  }
  const answer = await withNode(0, (node) => precommit(node, height)).catch((error: unknown) =>
    isProblem(error, 'test-node') ? error.code : error,
  );
  expect(['refused', 'NO_CONNECTION']).toContain(answer);
}

async function resume(floor: bigint): Promise<void> {
  await cluster.must('alpha', 'resume', CHAIN, '--floor', `${floor}`, '--yes');
  for (const name of ALL)
    await vi.waitFor(async () => expect((await statusOf(name)).pause?.cause, name).toBeUndefined(), PATIENCE);
}

/** A node that has just started asks for these. It verifies each signature with the key that it is told. */
function precommits(...heights: bigint[]): Promise<{ answers: string[]; publicKey: string }> {
  return withNode(50, async (node) => {
    const publicKey = Buffer.from(await node.getPublicKey()).toString('base64');
    const answers: string[] = [];
    for (const height of heights) answers.push(await precommit(node, height));
    return { answers, publicKey };
  });
}

/** The block is new, so this conflicts with any earlier precommit at the height. */
async function precommit(node: TestNode, height: bigint): Promise<string> {
  const blockId = { hash: randomBytes(32), partSetTotal: 1, partSetHash: randomBytes(32) };
  const timestamp = { seconds: 1n, nanos: 0 };
  return (await node.signVote({ type: 'precommit', height, round: 0, blockId, timestamp })).kind;
}

async function withNode<T>(retries: number, use: (node: TestNode) => Promise<T>): Promise<T> {
  const node = new TestNode({ listen, chainId: CHAIN, retries }, { clock: systemClock, randomBytes });
  await node.start();
  return await use(node).finally(() => node.stop());
}

async function statusOf(name: string) {
  return (await json(name, 'status')).chains[0];
}

async function json(name: string, ...args: string[]) {
  return JSON.parse(await cluster.must(name, ...args, '-o', 'json'));
}

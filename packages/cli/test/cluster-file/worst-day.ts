/** A cluster of the lab that signs `main-1`, with a node and an RPC endpoint. */

import { createPrivateKey, randomBytes } from 'node:crypto';
import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { systemClock } from '@quorumsign/base';
import { TestNode } from '@quorumsign/privval/test-node';
import { expect, vi } from 'vitest';
import { MockChain, MockEndpoint } from '../../../../test/support/mock-rpc.mjs';
import type { Answer } from '../../src/cluster-file/operations/request.js';
import { freePort } from '../ports.js';
import { ALL, PATIENCE } from '../running-cluster.js';
import { changes, Lab } from './lab.js';

const { MockReceivers } = await import(new URL('../../../../test/support/mock-receivers.mjs', import.meta.url).href);

const PKCS8 = Buffer.from('302e020100300506032b657004220420', 'hex');
const BLOCK_MS = 500;

export type WorstDay = Awaited<ReturnType<typeof worstDay>>;

export async function worstDay({ hasRpc, hasNotify }: { readonly hasRpc: boolean; readonly hasNotify?: boolean }) {
  const lab = await Lab.create();
  const receivers = hasNotify ? await new MockReceivers().start() : undefined;
  if (receivers) lab.file.notify = { webhook: receivers.save(lab.desk).webhook };
  const { seed, keyFile } = lab.addChain('main-1');
  const privateKey = createPrivateKey({ key: Buffer.concat([PKCS8, seed]), format: 'der', type: 'pkcs8' });
  const chain = new MockChain({ chainId: 'main-1', privateKey });
  chain.addPast(30, BLOCK_MS, 'missed');
  const blocks = setInterval(() => chain.add('missed'), BLOCK_MS);
  const endpoint = await new MockEndpoint(chain).listen();
  const address = `tcp://127.0.0.1:${await freePort()}`;
  Object.assign(lab.file.chains[0] ?? {}, { nodes: [{ address }], ...(hasRpc && { rpc: [endpoint.url] }) });
  await lab.apply();
  expect(await lab.forward('resume', '--chain-id=main-1', `--floor=${chain.height}`)).toMatchObject([{ code: 0 }]);
  rmSync(keyFile);
  /** What the operator had read at each question. */
  const asked: string[] = [];
  lab.approve = async () => void asked.push(lab.told);
  const files = (directory: string, start: string): string[] =>
    readdirSync(join(lab.desk, directory)).flatMap((name) =>
      name.startsWith(start) ? join(lab.desk, directory, name) : [],
    );

  async function withNode<T>(use: (node: TestNode) => Promise<T>): Promise<T> {
    const node = new TestNode({ listen: address, chainId: 'main-1' }, { clock: systemClock, randomBytes });
    await node.start();
    try {
      await node.getPublicKey();
      return await use(node);
    } finally {
      await node.stop();
    }
  }

  return {
    withNode,
    lab,
    chain,
    asked,
    files,

    recover(...flags: string[]): Promise<Answer[]> {
      lab.calls.length = 0;
      lab.told = '';
      asked.length = 0;
      return lab.forward('recover', ...flags);
    },

    changed: (): string[] => lab.calls.filter(changes).map(({ what, machine }) => `${what} ${machine}`),

    async lose(...names: string[]): Promise<void> {
      for (const name of names) await lab.empty(name);
      for (const name of ALL.filter((each) => !names.includes(each)))
        await vi.waitFor(async () => {
          const { out } = await lab.cluster.command(name, 'status', '-o', 'json');
          expect(JSON.parse(out).ready).toBe(false);
        }, PATIENCE);
    },

    async without<T>(paths: readonly string[], body: () => Promise<T>): Promise<T> {
      for (const path of paths) renameSync(path, `${path}.away`);
      try {
        return await body();
      } finally {
        for (const path of paths) renameSync(`${path}.away`, path);
      }
    },

    /** Asks for prevotes, each for a new block. @returns `signed`, or why not */
    votes(...heights: number[]): Promise<string[]> {
      return withNode(async (node) => {
        const answers: string[] = [];
        for (const height of heights.map(BigInt)) {
          const blockId = { hash: randomBytes(32), partSetTotal: 1, partSetHash: randomBytes(32) };
          const vote = {
            type: 'prevote',
            height,
            round: 0,
            blockId,
            timestamp: { seconds: BigInt(Math.floor(Date.now() / 1000)), nanos: 0 },
          } as const;
          const answer = await node.signVote(vote);
          answers.push(answer.kind === 'refused' ? answer.description : answer.kind);
        }
        return answers;
      });
    },

    /** A new store may leave out the first height that it is asked for. */
    async expectFloor({ old, next }: { readonly old: number; readonly next: number }): Promise<void> {
      expect(await this.votes(old, next, next + 1)).toEqual([
        expect.stringContaining('all rounds'),
        expect.any(String),
        'signed',
      ]);
    },

    /** Every member runs, and has a current backup. */
    async expectWhole(): Promise<void> {
      const { steps, ...rest } = await lab.plan();
      expect(steps.filter(({ kind }) => kind !== 'wait')).toEqual([]);
      expect(rest).toMatchObject({ refusals: [], later: [], away: [] });
    },

    async end(): Promise<void> {
      clearInterval(blocks);
      await lab.cluster.end();
      await endpoint.close();
      await receivers?.stop();
    },
  };
}

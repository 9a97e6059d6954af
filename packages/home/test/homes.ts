/** Homes for tests, made without the command line. */

import { randomBytes } from 'node:crypto';
import { floorMark } from '@quorumsign/sign-state';
import type { HomeContext } from '../src/context.js';
import { dealKey } from '../src/create/deal-key.js';
import { writeCluster } from '../src/create/write-cluster.js';

/** It has no terminal and no environment. */
export function homeContext(more: Partial<HomeContext> = {}): HomeContext {
  return {
    environment: {},
    stderr: { write: () => {} },
    now: () => new Date(),
    randomBytes: (length) => Uint8Array.from(randomBytes(length)),
    promptSecret: undefined,
    shareWorkFactor: 4,
    ...more,
  };
}

/** Writes the homes of alpha, beta and gamma into `out`, with a new key in the clear and the floor 7. */
export async function makeCluster(out: string, { chainId = 'one' } = {}): Promise<void> {
  const context = homeContext();
  const cosigners = ['alpha', 'beta', 'gamma'].map((name, at) => ({
    name,
    id: at + 1,
    address: `127.0.0.1:${7070 + at}`,
  }));
  const homes = cosigners.map(({ name, address }, at) => ({
    cluster: chainId,
    cosigner: name,
    threshold: 2,
    cosigners,
    peer: { listen: address },
    chains: [{ chainId, nodes: [], extensions: 'when-wanted' as const }],
    keys: { backup: [] },
    http: { listen: `127.0.0.1:${7170 + at}` },
  }));
  const dealt = await dealKey(context, { keyFile: undefined, threshold: 2, identifiers: [1, 2, 3], epoch: 1 });
  const floor = floorMark(7n, chainId, context.now().getTime());
  const chains = [{ chainId, dealt, floor, standBy: false, neverSigned: false }];
  await writeCluster(context, { cluster: chainId, homes, chains, readme: '', out, isHelm: false });
}

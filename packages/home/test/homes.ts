/** Homes for tests, made without the command line. */

import { randomBytes } from 'node:crypto';
import { floorMark } from '@quorumsign/sign-state';
import type { HomeContext } from '../src/context.js';
import { createCluster, dealFirstKey } from '../src/create/create-cluster.js';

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
  const cosigners = ['alpha', 'beta', 'gamma'].map((name, at) => {
    const address = `127.0.0.1:${7070 + at}`;
    return { name, id: at + 1, address, peerListen: address, httpListen: `127.0.0.1:${7170 + at}`, nodes: [] };
  });
  const plan = { cluster: chainId, chainId, noKey: false, threshold: 2, cosigners, nodeTls: undefined };
  const dealt = await dealFirstKey(context, { plan, keyFile: undefined });
  const floor = floorMark(7n, chainId, context.now().getTime());
  await createCluster(context, {
    plan,
    out,
    dealt,
    floor,
    neverSigned: false,
    passphrase: undefined,
    nodeTls: undefined,
    readme: '',
    helm: false,
  });
}

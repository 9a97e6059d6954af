import { createHash, randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '@quorumsign/base';
import { DEFAULT_LIMITS, EpochChange } from '@quorumsign/core';
import { loadFrost } from '@quorumsign/frost';
import { createStore, openStore } from '@quorumsign/home/store';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { EpochedCore } from '../../../core/src/epochs/epoched-core.js';
import { CosignerCore } from '../../../core/src/signing/core.js';
import { createCosigner } from '../../src/cosigner/cosigner.js';
import type { Cosigner } from '../../src/cosigner/cosigner-interface.js';

const OBSERVER = {
  signed: () => {},
  denied: () => {},
  failed: () => {},
  roleChanged: () => {},
  badShare: () => {},
  hedged: () => {},
  abandoned: () => {},
  peerChanged: () => {},
  epochChanged: () => {},
};

const ends: (() => Promise<void>)[] = [];
afterEach(async () => {
  vi.restoreAllMocks();
  for (const end of ends.splice(0)) await end();
});

/** A cosigner with its own store. It is not started, so it listens nowhere. */
async function idleCosigner(
  addresses = new Map<string, string>(),
  raft = { heartbeatMs: 50, electionMs: 300 },
): Promise<Cosigner> {
  const folder = await mkdtemp(join(tmpdir(), 'quorumsign-cosigner-'));
  const storeDirectory = join(folder, 'store');
  const [cluster, name] = ['cluster', 'alpha'];
  await createStore(storeDirectory, { cluster, cosigner: name }, []);
  const frost = await loadFrost();
  const random = (length: number) => randomBytes(length);
  const identifiers = [1, 2, 3];
  const { group, shares } = frost.deal({
    secret: frost.randomSecret(random),
    threshold: 2,
    identifiers,
    epoch: 1,
    random,
  });
  const share = shares[0];
  if (share === undefined) throw new Error('expected a share');
  const members = ['alpha', 'beta', 'gamma'].map((each, at) => ({
    name: each,
    identifier: at + 1,
    address: '127.0.0.1:1',
  }));
  const cosigner = await createCosigner(
    {
      cluster,
      cosigner: name,
      members,
      addresses,
      peerListen: '127.0.0.1:0',
      chains: [
        {
          chainId: 'chain-1',
          limits: DEFAULT_LIMITS,
          rawBytes: {},
          signExtensions: 'when-wanted',
          floor: undefined,
          generatesKey: false,
          nodes: [],
        },
      ],
      refreshMs: undefined,
      ...raft,
      deadlineMs: 2500,
      tls: { caPem: '', certificatePem: '', keyPem: '' },
      nodeIdentitySeed: createHash('sha256').update('alpha').digest(),
    },
    {
      logger: silentLogger,
      observer: OBSERVER,
      store: await openStore(storeDirectory, { cluster, cosigner: name }),
      shareSets: [
        { epoch: { number: 1, name: '' }, members, threshold: 2, chains: [{ chainId: 'chain-1', group, share }] },
      ],
      shareFiles: { write: async () => {}, remove: async () => {}, hold: async () => {}, use: async () => {} },
    },
  );
  ends.push(async () => {
    await cosigner.stop();
    await rm(folder, { recursive: true });
  });
  return cosigner;
}

describe('a cosigner', () => {
  it.each([
    { heartbeatMs: 10, electionMs: 50 },
    { heartbeatMs: 25, electionMs: 75 },
    { heartbeatMs: 10_000, electionMs: 60_000 },
  ])('takes the Raft times %o, which the configuration allows, and names no option of a library', async (raft) => {
    expect((await idleCosigner(undefined, raft)).status().role).toBe('follower');
  });

  it('that does not lead says who does when it is asked to transfer leadership', async () => {
    const cosigner = await idleCosigner();
    expect(cosigner.transferLeadership()).toBe('not the leader; nobody leads');
  });

  it.each(['members', 'fromMembers'])('authorises no change that moves a peer unasked, in its %s', async (list) => {
    const moved = { name: 'beta', identifier: 2, address: '127.0.0.1:2' };
    const authorise = (cosigner: Cosigner, key = cosigner.status().chains[0]?.publicKey ?? new Uint8Array()) => {
      const chains = [{ chainId: 'chain-1', epoch: 1, commitments: [key], verificationShares: [] }];
      return cosigner.authoriseChange({ ...EpochChange.decode(new Uint8Array()), epoch: 2, chains, [list]: [moved] });
    };
    vi.spyOn(EpochedCore.prototype, 'changeEpoch').mockReturnValue('it has reached the core');
    const cosigner = await idleCosigner();
    await expect(authorise(cosigner)).rejects.toThrow('beta at 127.0.0.1:1, but the change says 127.0.0.1:2');
    // The core says what is wrong with a change of another key.
    await expect(authorise(cosigner, new Uint8Array(32))).rejects.toThrow('it has reached the core');
    // An address in `peers` stays, whatever the change says.
    const settled = await idleCosigner(new Map([['beta', '127.0.0.1:3']]));
    await expect(authorise(settled)).rejects.toThrow('it has reached the core');
  });

  it('stops at an impossible state during a transfer of leadership, and takes no input after it', async () => {
    const cosigner = await idleCosigner();
    const transfer = vi.spyOn(CosignerCore.prototype, 'transferLeadership').mockImplementation(() => {
      throw new Error('impossible: for this test');
    });
    expect(cosigner.transferLeadership()).toMatch(/^stopping for safety/);
    expect(await cosigner.fatal).toEqual({ exitCode: 3, reason: 'impossible: for this test' });
    expect(cosigner.transferLeadership()).toMatch(/^stopping for safety/);
    expect(transfer).toHaveBeenCalledTimes(1);
  });
});

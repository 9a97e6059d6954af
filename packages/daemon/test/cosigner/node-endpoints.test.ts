import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { silentLogger, systemClock } from '@quorumsign/base';
import { DEFAULT_LIMITS } from '@quorumsign/core';
import type { NodeEndpoint } from '@quorumsign/home';
import type { SignerBackend } from '@quorumsign/privval';
import { TestNode } from '@quorumsign/privval/test-node';
import { floorMark } from '@quorumsign/sign-state';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { nodeEndpoint } from '../../../home/src/config/node-entry.js';
import type { CosignerConfig } from '../../src/cosigner/config.js';
import { NodeEndpoints } from '../../src/cosigner/node-endpoints.js';
import { chainChanges, keylessProblem, reloadProblems } from '../../src/cosigner/reload.js';
import { relayState } from '../../src/status/node-view.js';

type Chain = CosignerConfig['chains'][number];

const random = (length: number) => Uint8Array.from(randomBytes(length));
const backend: SignerBackend = {
  publicKey: () => new Uint8Array(32).fill(1),
  sign: async () => ({ kind: 'denied', message: 'no' }),
  signRaw: async () => ({ kind: 'denied', message: 'no' }),
};

function chain(chainId: string, nodes: readonly NodeEndpoint[]): Chain {
  const rest = {
    limits: DEFAULT_LIMITS,
    signExtensions: 'when-wanted',
    rawBytes: {},
    floor: undefined,
    generatesKey: false,
  } as const;
  return { chainId, nodes, ...rest };
}

const dial = (address: string): NodeEndpoint => ({ kind: 'dial', address });
const listen: NodeEndpoint = { kind: 'listen', listen: 'grpc://127.0.0.1:0', tls: { mode: 'none' } };

const stops: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0)) await stop();
});

function endpoints({
  connectedPeers = [] as string[],
  cosigner = 'alpha',
  names = new Set<string>(),
} = {}): NodeEndpoints {
  const backendOf = (_chainId: string, name: string) => {
    names.add(name);
    return backend;
  };
  const deps = {
    logger: silentLogger,
    identityKeySeed: random(32),
    cosigner,
    backendOf,
    connectedPeers: () => connectedPeers,
  };
  const made = new NodeEndpoints(deps);
  stops.push(() => made.stop());
  return made;
}

async function node(chainId: string, more: { pingMs?: number } = {}): Promise<TestNode> {
  const made = new TestNode(
    { listen: 'tcp://127.0.0.1:0', chainId, ...more },
    { clock: systemClock, randomBytes: random },
  );
  await made.start();
  stops.push(() => made.stop());
  return made;
}

describe('the endpoints of nodes', () => {
  it('follow the configuration: added ones start, removed ones stop, and the others go on', async () => {
    const [a, b] = [await node('c'), await node('c')];
    const made = endpoints();
    expect(await made.set([chain('c', [dial(a.address)])])).toEqual([`node ${a.address} of c added`]);
    await a.getPublicKey();
    const failures = { dns: 0, refused: 0, timeout: 0, handshake: 0, closed: 0, protocol: 0, internal: 0 };
    expect(statusOf(made, 'c')).toEqual([{ address: a.address, standby: false, connected: true, failures }]);
    expect(await made.set([chain('c', [dial(a.address), dial(b.address)])])).toEqual([`node ${b.address} of c added`]);
    await b.getPublicKey();
    expect(statusOf(made, 'c').map(({ connected }) => connected)).toEqual([true, true]);
    expect(await made.set([chain('c', [dial(b.address)])])).toEqual([`node ${a.address} of c left`]);
    expect(statusOf(made, 'c')).toEqual([{ address: b.address, standby: false, connected: true, failures }]);
    expect(await made.set([chain('c', [dial(b.address)])])).toEqual([]);
  });

  it('have different names if several cosigners listen at the same address', async () => {
    const names = new Set<string>();
    for (const cosigner of ['alpha', 'beta']) await endpoints({ cosigner, names }).set([chain('c', [listen])]);
    expect(names.size).toBe(2);
  });

  it('are spread over two cosigners after one had taken both', async () => {
    // A node notices the loss of its signer at its next ping.
    const [a, b] = [await node('c', { pingMs: 300 }), await node('c', { pingMs: 300 })];
    const nodes = [dial(a.address), dial(b.address)];
    const connected = (made: NodeEndpoints) => statusOf(made, 'c').filter((each) => each.connected).length;
    const [first, second] = [endpoints({ connectedPeers: ['beta'] }), endpoints({ connectedPeers: ['alpha'] })];
    await first.set([chain('c', nodes)]);
    await Promise.all([a.getPublicKey(), b.getPublicKey()]);
    await second.set([chain('c', nodes)]);
    expect([connected(first), connected(second)]).toEqual([2, 0]);
    // The connections have been in use for long enough.
    const clock = vi.spyOn(systemClock, 'nowMs').mockImplementation(() => performance.now() + 5000);
    stops.push(async () => clock.mockRestore());
    await vi.waitUntil(() => connected(first) === 1 && connected(second) === 1, { timeout: 20_000 });
    await Promise.all([a.getPublicKey(), b.getPublicKey()]);
    expect([connected(first), connected(second)]).toEqual([1, 1]);
  }, 30_000);

  it('say why a node is not connected', async () => {
    const made = endpoints();
    const away = await node('c');
    const { address } = away;
    await away.stop();
    await made.set([chain('c', [dial(address)])]);
    await vi.waitUntil(() => statusOf(made, 'c')[0]?.lastFailure !== undefined, { timeout: 10_000 });
    const [status] = statusOf(made, 'c');
    expect(status?.lastFailure).toMatchObject({ cause: 'refused', error: expect.stringContaining('ECONNREFUSED') });
    expect(status?.failures?.refused).toBeGreaterThan(0);
  });

  it('serve nodes that dial', async () => {
    const made = endpoints();
    await made.set([chain('c', [listen])]);
    const address = expect.stringMatching(/^grpc:\/\/127\.0\.0\.1:\d+$/);
    expect(statusOf(made, 'c')).toEqual([{ address, connected: false, failures: { 'not-admitted': 0 } }]);
  });

  it('take other TLS settings at the same address', async () => {
    const made = endpoints();
    await made.set([chain('c', [listen])]);
    const tls = { mode: 'one-way', certificateFile: '/missing/cert.pem', keyFile: '/missing/key.pem' } as const;
    await expect(made.set([chain('c', [{ ...listen, tls }])])).rejects.toThrow('/missing/');
  });

  it('report a node that dials and is not let in', async () => {
    const made = endpoints();
    await made.set([chain('c', [listen])]);
    const { port } = new URL(statusOf(made, 'c')[0]?.address.replace('grpc:', 'http:') ?? '');
    const stranger = connect(Number(port), '127.0.0.1', () => stranger.end('GET / HTTP/1.1\r\n\r\n'));
    await vi.waitUntil(() => statusOf(made, 'c')[0]?.lastFailure !== undefined, { timeout: 10_000 });
    expect(statusOf(made, 'c')[0]).toMatchObject({
      failures: { 'not-admitted': 1 },
      lastFailure: { cause: 'not-admitted', error: 'no HTTP/2 (gRPC) client' },
    });
  });

  it('are refused with an error if a server cannot start, and the earlier ones go on or start again', async () => {
    const [a, b] = [await node('c'), await node('c')];
    const made = endpoints();
    await made.set([chain('c', [listen, dial(a.address)])]);
    const [{ address } = { address: '' }] = statusOf(made, 'c');
    const taken: NodeEndpoint = { kind: 'listen', listen: address, tls: { mode: 'none' } };
    await expect(made.set([chain('c', [dial(b.address), listen, taken])])).rejects.toThrow(/LISTEN_FAILED/);
    expect(statusOf(made, 'c').map((each) => each.address)).toEqual([address, a.address]);
    await a.getPublicKey();
  });
});

describe('a reload', () => {
  const config: CosignerConfig = {
    cluster: 'c',
    cosigner: 'alpha',
    members: [{ name: 'alpha', identifier: 1, address: '127.0.0.1:1' }],
    addresses: new Map(),
    peerListen: '127.0.0.1:0',
    chains: [chain('one', [])],
    refreshMs: undefined,
    heartbeatMs: 50,
    electionMs: 300,
    deadlineMs: 2500,
    tls: { caPem: '', certificatePem: '', keyPem: '' },
    nodeIdentitySeed: new Uint8Array(32),
  };

  it('applies new chains, nodes, limits, floors and certificates', () => {
    const limits = { ...DEFAULT_LIMITS, heightJump: 5 };
    const chains = [{ ...chain('one', [listen]), limits }, chain('two', [])];
    expect(reloadProblems(config, { ...config, chains, tls: { ...config.tls, caPem: 'x' } })).toEqual([]);
  });

  it('names changed limits and floors, and new chains', () => {
    const limits = { ...DEFAULT_LIMITS, heightJump: 5 };
    const floor = floorMark(7n, 'one', 0);
    const one = { ...chain('one', []), limits, floor, rawBytes: { celestia: ['compactBlock'] } };
    const changed = { ...config, chains: [one, chain('two', [])] };
    expect(chainChanges(config, changed)).toEqual([
      'limits of one changed',
      'rawBytes of one changed',
      'floor of one: nothing at or below height 7 is signed',
      'chain two added',
    ]);
    const chains = [{ ...one, floor: floorMark(7n, 'one', 9) }, chain('two', [])];
    expect(chainChanges(changed, { ...changed, chains })).toEqual([]);
  });

  it('takes a configuration without a chain, and names that chain', () => {
    const without = { ...config, chains: [] };
    expect(reloadProblems(config, without)).toEqual([]);
    expect(chainChanges(config, without)).toEqual(['chain one removed']);
  });

  it('refuses to take "key: generate" from a chain without a key, and from no other', () => {
    const before = { ...config, chains: [{ ...chain('one', []), generatesKey: true }] };
    expect(keylessProblem(before, chain('one', []), () => false)).toBe(
      'chain one has no key yet, and "key: generate" is gone',
    );
    expect(keylessProblem(before, chain('one', []), () => true)).toBeUndefined();
  });

  const refused: [string, Partial<CosignerConfig>, string][] = [
    ['another cluster', { cluster: 'd' }, 'cluster changed'],
    ['another cosigner', { cosigner: 'beta' }, 'cosigner changed'],
    ['another peer address', { peerListen: '127.0.0.1:2' }, 'peer.listen changed'],
    ['other Raft times', { electionMs: 500 }, 'raft changed'],
    ['another deadline', { deadlineMs: 1 }, 'signing.deadline changed'],
  ];
  it.each(refused)('refuses %s', (_name, change, problem) => {
    expect(reloadProblems(config, { ...config, ...change })).toEqual([problem]);
  });
});

function statusOf(endpoints: NodeEndpoints, chainId: string) {
  return endpoints.statusByChain().get(chainId) ?? [];
}

it('a relay that has been down since the start is known as a relay', async () => {
  const made = endpoints();
  const nodes = [{ kind: 'dial' as const, address: 'unix:///nowhere/a', relay: 'sentry' }, dial('unix:///nowhere/b')];
  await made.set([
    chain(
      'c',
      nodes.map((node) => nodeEndpoint('/', node)),
    ),
  ]);
  expect(statusOf(made, 'c').map((node) => relayState([node]))).toEqual(['away', undefined]);
  // A plan takes this field for proof that the relay admits the cosigner.
  expect(statusOf(made, 'c')[0].relay).toBeUndefined();
});

it("an entry that only gets its relay's name keeps its connection", async () => {
  const [made, relay] = [endpoints(), await node('c')];
  await made.set([chain('c', [dial(relay.address)])]);
  await relay.getPublicKey();
  await made.set([chain('c', [{ kind: 'dial', address: relay.address, isRelay: true }])]);
  expect(statusOf(made, 'c')).toMatchObject([{ connected: true }]);
});

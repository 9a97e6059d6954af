import { generateKeyPairSync } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { systemClock } from '@quorumsign/base';
import { parseConfig } from '@quorumsign/home';
import { adminRequest } from '@quorumsign/net/http';
import { TestNode } from '@quorumsign/privval/test-node';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MockChain, MockEndpoint } from '../../../test/support/mock-rpc.mjs';
import { ReloadShares } from '../../daemon/src/reload/reload-shares.js';
import { testContext } from './context.js';
import { freePort, takePort } from './ports.js';
import { ALL, PATIENCE, RunningCluster } from './running-cluster.js';

// The tests go on with one cosigner, in this order. Only the last one starts the others.
const cluster = await RunningCluster.create();
afterAll(() => cluster.end());
await cluster.addSide(['alpha']);
const home = cluster.home('alpha');
const sideShare = join(home, 'shares', 'side-1.share');
const [original, share] = [await readFile(join(home, 'quorumsign.yaml'), 'utf8'), await readFile(sideShare)];
const { port, server } = await takePort();
afterAll(() => void server.close());

/** `main-1`, and these before it. */
function list(...entries: string[]): Promise<void> {
  const text = entries.map((entry) => `  - { ${entry} }\n`).join('');
  return cluster.configure('alpha', () => original.replace(/^chains:\n/m, `chains:\n${text}`));
}

async function start(): Promise<void> {
  await cluster.stop();
  cluster.launch('alpha');
  await cluster.logs('alpha', '"msg":"started"');
}

function served(): string[] {
  return (cluster.cosigner('alpha')?.status().chains ?? []).map(({ chainId }) => chainId).sort();
}

async function badChains(): Promise<unknown> {
  const { body } = await adminRequest(join(home, 'admin.sock'), { method: 'GET', path: '/status' });
  return Object(body).badChains;
}

it('a cosigner that waits for the others does not make the status of all chains at each look', async () => {
  await start();
  const [looks, statuses] = ['isReady', 'status'].map((name) => vi.spyOn(cluster.cosigner('alpha'), name));
  await vi.waitFor(() => expect(looks.mock.calls.length).toBeGreaterThan(20), PATIENCE);
  expect(looks).not.toHaveReturnedWith(true);
  expect(statuses.mock.calls.length).toBeLessThan(looks.mock.calls.length);
});

const reload = () => cluster.command('alpha', 'config', 'reload');

describe('one bad entry of chains', () => {
  const tls = 'tls: { mode: one-way, certificate: no.pem, key: no.key }';
  const BAD: [string, string, string][] = [
    ['setting', 'flor: 5', 'flor'],
    ['share', '', 'has only shares of'],
    ['tls', `nodes: [{ listen: "grpc://127.0.0.1:1", ${tls} }]`, 'no.key'],
    ['password', 'rpc: [{ url: "http://me@127.0.0.1:1", passwordFile: no.txt }]', 'no.txt'],
    ['port', `keyOf: main-1, nodes: [{ listen: "grpc://127.0.0.1:${port}", tls: { mode: none } }]`, 'LISTEN_FAILED'],
    ['key-of', 'keyOf: nothing', 'keyOf'],
  ];
  const entries = BAD.map(([chainId, more]) => `chainId: ${chainId}, ${more}`);
  const expected = BAD.map(([chainId, , problem]) => ({
    chainId,
    served: false,
    problem: expect.stringContaining(problem),
  }));

  it('does not keep the others from starting, and a reload serves it when it is fixed', async () => {
    await writeFile(sideShare, 'damaged');
    await list(...entries, 'chainId: side-1');
    await start();
    expect(served()).toEqual(['main-1']);
    expect(await badChains()).toEqual(
      expect.arrayContaining([...expected, expect.objectContaining({ chainId: 'side-1' })]),
    );
    expect(cluster.log('alpha')).toMatch(/"level":"error".*"chainId":"side-1".*this chain is not served/);
    expect((await cluster.command('alpha', 'status')).out).toMatch(/setting IS NOT SERVED.*quorumsign config check/s);
    await list('chainId: side-1');
    expect(await cluster.command('alpha', 'config', 'check')).toMatchObject({
      code: 2,
      out: expect.stringContaining('would not serve side-1'),
    });
    await writeFile(sideShare, share);
    expect(await reload()).toMatchObject({ code: 0, out: expect.stringContaining('chain side-1 added') });
    expect([served(), await badChains()]).toEqual([['main-1', 'side-1'], undefined]);
  });

  it('does not keep the others from reloading, and a chain that ran keeps its old settings', async () => {
    await list(...entries, 'chainId: side-1, limits: { roundMax: -1 }', 'chainId: new-1, keyOf: main-1');
    const { code, err } = await reload();
    expect(code).toBe(1);
    expect(err).toMatch(/chain new-1 added[\s\S]*side-1 keeps its old settings: .*roundMax/);
    expect(served()).toEqual(['main-1', 'new-1', 'side-1']);
    expect(await badChains()).toEqual(expect.arrayContaining(expected));
  });

  it('removes no chain whose id may be mistyped', async () => {
    await list('chainId: side-l');
    for (const _ of ['first', 'again']) expect((await reload()).err).toContain('side-1 is not removed yet');
    expect(served()).toContain('side-1');
  });
});

it('removes no running chain when a new entry without a key takes its node', async () => {
  const rest = `key: generate, nodes: [{ address: "tcp://127.0.0.1:${await freePort()}" }]`;
  await list(`chainId: side-1, ${rest}`);
  await cluster.must('alpha', 'config', 'reload');
  await list(`chainId: side1, ${rest}`);
  for (const _ of ['first', 'again']) expect((await reload()).err).toContain('side-1 is not removed yet');
  expect([served(), await badChains()]).toMatchObject([['main-1', 'side-1'], [{ chainId: 'side1' }]]);
});

it('adds no share that was read before a new epoch began', async () => {
  await list();
  await cluster.must('alpha', 'config', 'reload');
  await list('chainId: side-1');
  const cosigner = cluster.cosigner('alpha') ?? expect.fail();
  const now = cosigner.epochStatus();
  const { open } = ReloadShares.prototype;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(ReloadShares.prototype, 'open').mockImplementationOnce(async function (...args) {
    const opened = await open.apply(this, args);
    vi.spyOn(cosigner, 'epochStatus').mockReturnValue({ ...now, epoch: { number: 2, name: '0123456789abcdef' } });
    return opened;
  });
  expect([(await reload()).err, served()]).toEqual([expect.stringContaining('A new epoch began'), ['main-1']]);
  vi.restoreAllMocks();
  await cluster.must('alpha', 'config', 'reload');
  expect(served()).toEqual(['main-1', 'side-1']);
});

it('looks at the chain before a chain that a reload brings in signs', async () => {
  const { privateKey } = generateKeyPairSync('ed25519');
  const chain = new MockChain({ chainId: 'seen-1', privateKey });
  chain.addPast(5, 1000);
  const endpoint = await new MockEndpoint(chain).listen();
  onTestFinished(() => endpoint.close());
  const [key, out] = [join(cluster.folder, 'seen.key'), join(cluster.folder, 'seen')];
  await writeFile(key, Buffer.from(privateKey.export({ format: 'jwk' }).d ?? '', 'base64url').toString('base64'), {
    mode: 0o600,
  });
  await cluster.must(
    'alpha',
    ...'keys split --chain-id seen-1 --floor 1'.split(' '),
    '--key',
    key,
    '--out',
    out,
    ...cluster.lock,
  );
  await cluster.copyShares(out, ['alpha']);
  const cosigner = cluster.cosigner('alpha') ?? expect.fail();
  const apply = cosigner.reload.bind(cosigner);
  const seen = vi.spyOn(cosigner.readings ?? expect.fail(), 'precommitSeen');
  let seenFirst = 0;
  vi.spyOn(cosigner, 'reload').mockImplementationOnce((...args) => {
    // No socket is read before this runs.
    queueMicrotask(() => {
      seenFirst = seen.mock.calls.length;
    });
    return apply(...args);
  });
  await list('chainId: side-1', `chainId: seen-1, floor: 1, rpc: ["${endpoint.url}"]`);
  await cluster.must('alpha', 'config', 'reload');
  expect(seenFirst).toBe(5);
  const asked = endpoint.calls.length;
  const mark = () => cosigner.status().chains.find(({ chainId }) => chainId === 'seen-1')?.mark;
  await vi.waitFor(() => expect(mark()?.height).toBe(5n), PATIENCE);
  // Node leaves the modules of a thread open if it is ended while it loads them. A request shows that it is past that.
  await vi.waitFor(() => expect(endpoint.calls.length).toBeGreaterThan(asked), PATIENCE);
  await list('chainId: side-1');
  await reload();
});

it('refuses a 257th key from keyOf or key: generate, counting removed chains that still have shares', async () => {
  const length = 255 - (await cluster.onDisk('alpha')).length;
  const removed = Array.from({ length }, (_, at) => join(home, 'shares', `removed-${at}.share`));
  for (const file of removed) await writeFile(file, share, { mode: 0o600 });
  await list(
    'chainId: side-1',
    'chainId: last, key: generate',
    'chainId: a, keyOf: main-1',
    'chainId: b, key: generate',
  );
  for (const apply of [reload, start]) {
    await apply();
    expect(served()).toEqual(['last', 'main-1', 'side-1']);
    expect(await badChains()).toMatchObject(
      ['a', 'b'].map((chainId) => ({ chainId, problem: expect.stringContaining('256 chains') })),
    );
  }
  for (const file of removed) await rm(file);
  expect(await cluster.onDisk('alpha')).not.toContain('1 a');
});

it('a reload removes a chain, and forgets its key only when its files are gone', async () => {
  const shared = () => cluster.cosigner('alpha')?.epochStatus().sharedChainIds;
  await list();
  expect((await reload()).out).toContain('chain side-1 removed');
  expect([served(), shared()]).toEqual([['main-1'], expect.arrayContaining(['side-1'])]);
  await rm(sideShare);
  expect((await reload()).out).toContain('the key share of side-1 is forgotten');
  expect(shared()).not.toContain('side-1');
});

it("a removed chain's nodes are disconnected, and the other chains sign on", async () => {
  const { randomBytes } = testContext(undefined);
  const [stays, goes] = [`tcp://127.0.0.1:${await freePort()}`, `tcp://127.0.0.1:${await freePort()}`];
  const node = new TestNode({ listen: stays, chainId: 'new-1' }, { clock: systemClock, randomBytes });
  const other = new TestNode({ listen: goes, chainId: 'new-2' }, { clock: systemClock, randomBytes });
  const entry = 'chainId: new-1, keyOf: main-1, floor: 5';
  for (const name of ['beta', 'gamma']) {
    await cluster.configure(name, (text) => text.replace(/^chains:\n/m, `chains:\n  - { ${entry} }\n`));
    cluster.launch(name);
  }
  for (const name of ALL) await cluster.logs(name, '"msg":"ready"');
  for (const each of [node, other]) await each.start();
  let height = 5n;
  const vote = { type: 'prevote', round: 0, blockId: undefined, timestamp: { seconds: 1n, nanos: 0 } } as const;
  // A new store may leave out its first height.
  const signs = () =>
    vi.waitFor(async () => expect((await node.signVote({ ...vote, height: ++height })).kind).toBe('signed'), PATIENCE);
  const metrics = async () => await (await fetch(`http://${parseConfig(original, '').http.listen}/metrics`)).text();
  try {
    const kept = `${entry}, nodes: [{ address: "${stays}" }]`;
    await list(kept, `chainId: new-2, keyOf: main-1, nodes: [{ address: "${goes}" }]`);
    await cluster.must('alpha', 'config', 'reload');
    await other.getPublicKey();
    await signs();
    expect(await metrics()).toContain('chain="new-2"');
    await list(kept);
    expect((await reload()).out).toBe(`chain new-2 removed\nnode ${goes} of new-2 left\n`);
    await signs();
    expect(await metrics()).not.toContain('chain="new-2"');
  } finally {
    for (const each of [node, other]) await each.stop();
  }
});

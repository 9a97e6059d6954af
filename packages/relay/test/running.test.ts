/** A whole relay on loopback, between the test node and the dialers that cosigners use. */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger, systemClock } from '@quorumsign/base';
import { createNodeDialer, type NodeDialerOptions, secretConnectionIdOf } from '@quorumsign/privval';
import { TestNode } from '@quorumsign/privval/test-node';
import { describe, expect, it, type TestContext, vi } from 'vitest';
import { freePort } from '../../../test/support/ports.js';
import { KeyBackend, recordingLogger } from '../../privval/test/fakes.js';
import { ensureIdentity, type RelayStatus, relayFiles, runRelay } from '../src/index.js';
import { PLACES } from '../src/shell/door.js';
import { CHAIN, voteAt } from './signer.js';

const seedOf = (name: string): Buffer => Buffer.alloc(32, name);
const listed = (...names: string[]) => names.map((name) => ({ name, id: secretConnectionIdOf(seedOf(name)) }));
const until = (holds: () => unknown) => vi.waitUntil(holds, { timeout: 60_000, interval: 20 });

/** Alpha and beta are connected. Gamma is listed too. */
async function running({ onTestFinished }: TestContext) {
  const home = mkdtempSync(join(tmpdir(), 'quorumsign-relay-'));
  const files = { ...relayFiles({}, () => home), loaded: join(home, 'relay.loaded.yaml') };
  const id = await ensureIdentity(files.identity);
  const node = new TestNode(
    { listen: 'tcp://127.0.0.1:0', chainId: CHAIN, extensionsEnabled: true },
    { clock: systemClock, randomBytes },
  );
  await node.start();
  const [port, http] = [await freePort(), `127.0.0.1:${await freePort()}`];
  const chain = { chainId: CHAIN, listen: `127.0.0.1:${port}`, node: node.address };
  const write = (more: object = {}): void => {
    const config = { threshold: 2, cosigners: listed('alpha', 'beta', 'gamma'), chains: [chain], http, ...more };
    writeFileSync(`${files.config}.new`, JSON.stringify(config));
    renameSync(`${files.config}.new`, files.config);
  };
  write();
  const logger = recordingLogger();
  const signals = new EventTarget();
  const signal = (name: 'hangup' | 'stop') => signals.dispatchEvent(new Event(name));
  const ended = runRelay(files, {
    logger,
    version: '1.2.3',
    startWatchdog: () => () => {},
    stopRequested: () => once(signals, 'stop'),
    onHangup: (callback) => {
      signals.addEventListener('hangup', callback);
      return () => signals.removeEventListener('hangup', callback);
    },
  });
  onTestFinished(async () => {
    signal('stop');
    await Promise.all([node.stop(), ended]);
    rmSync(home, { recursive: true });
  });
  const dial = (name: string, more: Partial<NodeDialerOptions> = {}) => {
    const options = {
      address: `tcp://${id}@${chain.listen}`,
      chainId: CHAIN,
      identityKeySeed: seedOf(name),
      redialMs: 20,
    };
    const dialer = createNodeDialer(
      { ...options, backend: new KeyBackend(), ...more },
      { clock: systemClock, logger: silentLogger },
    );
    dialer.start();
    onTestFinished(() => dialer.stop());
    return dialer;
  };
  const [alpha, beta] = [dial('alpha'), dial('beta')];
  const vote = async (more = {}) => {
    expect((await node.signVote(voteAt(1, more))).kind).toBe('signed');
    expect(node.connections.accepted).toBe(1);
  };
  await vote();
  const get = (path: string) => fetch(`http://${http}${path}`);
  const status = async (): Promise<RelayStatus> => JSON.parse(await (await get('/status')).text());
  const linesWith = (text: string) => logger.lines.filter((line) => JSON.stringify(line).includes(text));
  return { home, node, chain, port, alpha, beta, ended, write, signal, dial, vote, get, status, linesWith };
}

// These take turns with each other. While one waits for a time limit, the tests of reloads wait for their files.
const IN_TURN = { concurrent: false };
describe.concurrent('this gets one clear log line and costs no vote:', () => {
  it('a stranger', IN_TURN, async (test) => {
    const { dial, vote, linesWith } = await running(test);
    const stranger = dial('delta');
    await until(() => stranger.status().failures.handshake >= 3);
    await vote();
    expect(linesWith('not under cosigners')).toMatchObject([{ fields: { id: listed('delta')[0]?.id } }]);
    expect(stranger.status()).toMatchObject({
      requests: 0,
      lastFailure: { error: expect.stringContaining('relay.yaml') },
    });
  });

  it('a wrong identity of the relay', IN_TURN, async (test) => {
    const { chain, dial, vote, linesWith } = await running(test);
    const gamma = dial('gamma', { address: `tcp://${'0'.repeat(40)}@${chain.listen}` });
    await until(() => gamma.status().failures.handshake >= 3);
    await vote();
    expect(gamma.status().lastFailure?.error).toContain('PEER_IDENTITY_MISMATCH');
    expect(linesWith('compare the id in its address')).toHaveLength(1);
  });

  it('silent connections', IN_TURN, async (test) => {
    const { port, alpha, dial, vote, linesWith } = await running(test);
    const { connections } = alpha.status();
    const silent = Array.from({ length: PLACES + 10 }, () => connect(port, '127.0.0.1').on('error', () => {}));
    await until(() => silent.some(({ closed }) => closed));
    const gamma = dial('gamma');
    await until(() => gamma.status().relay === 'spare');
    await vote();
    await until(() => silent.every(({ closed }) => closed));
    expect([linesWith('too many connections').length, linesWith('no handshake within').length]).toEqual([1, 1]);
    expect(alpha.status().connections).toBe(connections);
  });

  it('an oversized message', IN_TURN, async (test) => {
    const { dial, vote, linesWith } = await running(test);
    const gamma = dial('gamma', { backend: async () => ({ kind: 'reply', bytes: Buffer.alloc(10_241) }) });
    await until(() => gamma.status().connections >= 3);
    await vote();
    expect(linesWith('10241 bytes, and the limit is 10240')).toMatchObject([{ fields: { peer: 'gamma' } }]);
  });
});

it.concurrent('a reload changes whom it admits without dropping the others', async (test) => {
  const { alpha, beta, write, dial, vote } = await running(test);
  const { connections } = beta.status();
  const delta = dial('delta');
  write({ cosigners: listed('beta', 'gamma', 'delta') });
  await until(() => delta.status().relay === 'spare' && alpha.status().relay === 'away');
  await vote();
  expect(beta.status().connections).toBe(connections);
});

it.concurrent('a bad file or a port in use keeps the old settings, and a hangup tries again', async (test) => {
  const { home, chain, write, signal, status, vote, get } = await running(test);
  const read = (name: string) => readFileSync(join(home, name), 'utf8');
  const before = read('relay.yaml');
  write({ threshold: 9 });
  await until(async () => (await status()).configError?.includes('threshold'));
  const listen = `127.0.0.1:${await freePort()}`;
  const other = new TestNode({ listen: `tcp://${listen}`, chainId: 'two' }, { clock: systemClock, randomBytes });
  await other.start();
  write({ chains: [chain, { chainId: 'two', listen, node: `tcp://127.0.0.1:${await freePort()}` }] });
  await until(async () => (await status()).configError?.includes('LISTEN_FAILED'));
  expect(read('relay.loaded.yaml')).toBe(before);
  expect(await (await get('/metrics')).text()).toContain('\nquorumsign_relay_config_valid 0\n');
  await vote();
  await other.stop();
  signal('hangup');
  await until(async () => (await status()).configError === null);
  expect(read('relay.loaded.yaml')).toBe(read('relay.yaml'));
  expect((await status()).chains.map(({ state }) => state)).toEqual(['serving', 'waiting']);
  await vote();
});

it('the largest extension is signed', async (test) => {
  await (await running(test)).vote({ extension: Buffer.alloc(1024 * 1024, 1) });
});

it('a relay that is told to stop signs on until the commit', async (test) => {
  const { node, ended, signal, vote, linesWith } = await running(test);
  signal('stop');
  await until(() => linesWith('stopping').length);
  await vote();
  await node.getPublicKey();
  await ended;
});

it('a cosigner tells a node that is away from a relay that is away', async (test) => {
  const { node, alpha, signal } = await running(test);
  await node.stop();
  await until(() => alpha.status().relay === 'node-away');
  signal('stop');
  await until(() => alpha.status().relay === 'away');
});

it('the metrics count each vote, and the manual has them all', async (test) => {
  const { get } = await running(test);
  const metrics = await (await get('/metrics')).text();
  expect(metrics).toContain('quorumsign_relay_sign_latency_seconds_count{chain="test-chain",step="precommit"} 1\n');
  expect(metrics).toContain('quorumsign_relay_cosigner_connected{chain="test-chain",cosigner="gamma"} 0\n');
  expect([(await get('/healthz')).status, (await get('/')).status]).toEqual([200, 404]);
  const page = readFileSync(new URL('../../../docs/interfaces.md', import.meta.url), 'utf8');
  expect(new Set(page.match(/quorumsign_relay_\w+/g))).toEqual(new Set(metrics.match(/(?<=# TYPE )\w+/g)));
});

import { parseListenAddress, type RunningServer } from '@quorumsign/net/http';
import { afterEach, describe, expect, it } from 'vitest';
import { createHttpServer } from '../../src/status/http-server.js';
import { createMetrics } from '../../src/status/metrics.js';
import type { StatusJson } from '../../src/status/status-schema.js';
import { sampleStatus } from './sample-status.js';

let server: RunningServer | undefined;

afterEach(async () => {
  await server?.stop();
  server = undefined;
});

async function serve(status: StatusJson, metrics = createMetrics({ processMetrics: false })): Promise<string> {
  server = await createHttpServer({ listen: '127.0.0.1:0', status: () => status, others: async () => [], metrics });
  return `http://${server.address}`;
}

describe('http server', () => {
  it('answers /healthz with 200 even when the cosigner is not ready', async () => {
    const base = await serve(sampleStatus({ ready: false }));
    expect((await fetch(`${base}/healthz`)).status).toBe(200);
  });

  it('a sick member is not ready, and stays live', async () => {
    const sick = [{ name: sampleStatus().cosigner, cause: 'disk', delayMs: 12_000, lasting: true, needed: false }];
    const base = await serve(sampleStatus({ ready: false, sick }));
    const answer = await fetch(`${base}/readyz`);
    expect([answer.status, await answer.text()]).toEqual([503, 'it is sick: a write to its disk takes 12 s\n']);
    expect((await fetch(`${base}/healthz`)).status).toBe(200);
  });

  it('is ready when the cosigner is', async () => {
    const answer = await fetch(`${await serve(sampleStatus())}/readyz`);
    expect([answer.status, await answer.text()]).toEqual([200, 'ready\n']);
  });

  it.each([
    {
      name: 'too few peers, with their names and errors',
      changes: { threshold: 2, peers: [{ name: 'beta', connected: false, rttMs: undefined, lastError: 'refused' }] },
      reason: '1 of 2 needed cosigners reachable; not connected: beta (refused)',
    },
    {
      name: 'a new store that waits for all others',
      changes: { joining: true, leader: undefined },
      reason:
        'it has a new store, and waits to hear from every other cosigner; not connected: gamma (connection refused)',
    },
    {
      name: 'a home of an epoch that is over',
      changes: { closed: true, epoch: 1, leader: undefined },
      reason:
        'its epoch 1 is closed; see quorumsign members show on another cosigner. If no change is under way there and this cosigner is no member, stop it. Delete its home only if the members have every key that quorumsign keys show names there',
    },
    { name: 'no leader', changes: { leader: undefined }, reason: 'no leader elected' },
    {
      name: 'just started, and somebody away',
      changes: {},
      reason:
        'not ready to take requests yet; after a start it waits up to 2 s for cosigners that are not connected: gamma (connection refused)',
    },
    {
      name: 'anything else',
      changes: { peers: [{ name: 'beta', connected: true, rttMs: 0.6 }] },
      reason: 'not ready to take requests yet',
    },
  ])('says why it is not ready: $name', async ({ changes, reason }) => {
    const answer = await fetch(`${await serve(sampleStatus({ ready: false, ...changes }))}/readyz`);
    expect([answer.status, await answer.text()]).toEqual([503, `${reason}\n`]);
  });

  it('serves the status as JSON and as a page', async () => {
    const base = await serve(sampleStatus());
    expect(await (await fetch(`${base}/status`)).json()).toMatchObject({ cosigner: 'alpha', term: 7 });
    const page = await fetch(`${base}/`);
    expect(page.headers.get('content-type')).toContain('text/html');
    expect(await page.text()).toContain('my-validator');
  });

  it('counts results, and shows gauges from the status', async () => {
    const metrics = createMetrics({ processMetrics: false });
    const base = await serve(sampleStatus(), metrics);
    metrics.signed({ chainId: 'c', step: 'prevote', latencyMs: 4 });
    metrics.denied({ chainId: 'c' });
    metrics.failed({ chainId: 'c' });
    metrics.badShare({ culprits: ['gamma'] });
    for (const leader of ['alpha', undefined, 'alpha', 'beta'])
      metrics.roleChanged({ role: 'follower', term: 1n, leader });
    // A second scrape must not add the values of the status up.
    await fetch(`${base}/metrics`);
    const text = await (await fetch(`${base}/metrics`)).text();
    for (const line of [
      'quorumsign_sign_latency_seconds_bucket{le="0.0025",chain="c",step="prevote"} 0',
      'quorumsign_sign_latency_seconds_bucket{le="0.005",chain="c",step="prevote"} 1',
      'quorumsign_sign_results_total{chain="c",result="signed"} 1',
      'quorumsign_sign_results_total{chain="c",result="denied"} 1',
      'quorumsign_sign_results_total{chain="c",result="failed"} 1',
      'quorumsign_bad_shares_total{culprit="gamma"} 1',
      'quorumsign_leader_changes_total 1',
      'quorumsign_role{role="leader"} 1',
      'quorumsign_role{role="follower"} 0',
      'quorumsign_term 7',
      'quorumsign_safety_margin 0',
      'quorumsign_peer_connected{peer="beta"} 1',
      'quorumsign_peer_connected{peer="gamma"} 0',
      'quorumsign_peer_rtt_seconds{peer="beta"} 0.00061',
      'quorumsign_node_failures_total{chain="my-chain-1",node="tcp://127.0.0.1:26660",cause="refused"} 3',
      'quorumsign_node_failures_total{chain="my-chain-1",node="tcp://127.0.0.1:26660",cause="closed"} 1',
      'quorumsign_mark_height{chain="my-chain-1"} 9223372036854775807',
    ]) {
      expect(text.split('\n').map((each) => each.replace('9223372036854776000', '9223372036854775807'))).toContain(
        line,
      );
    }
  });

  it('every counter is there before its first event', async () => {
    const metrics = createMetrics({ processMetrics: false });
    const zeros = (chain: string, peer: string) => [
      ...['signed', 'denied', 'failed'].map(
        (result) => `quorumsign_sign_results_total{chain="${chain}",result="${result}"} 0`,
      ),
      `quorumsign_sign_latency_seconds_count{chain="${chain}",step="precommit"} 0`,
      `quorumsign_hedges_total{chain="${chain}"} 0`,
      `quorumsign_bad_shares_total{culprit="${peer}"} 0`,
      'quorumsign_leader_changes_total 0',
    ];
    const counts = { signed: 0, nil: 0, missed: 0, outside: 0 };
    const onChain = { active: null, height: null, blocks: '', missedInARow: 0, counts, endpoints: [] };
    const proposals = { asked: 0, signed: 0, committed: 0 };
    const status = sampleStatus({ chains: sampleStatus().chains.map((chain) => ({ ...chain, onChain, proposals })) });
    const first = await metrics.render(status);
    expect(first.split('\n')).toEqual(expect.arrayContaining(zeros('my-chain-1', 'gamma')));
    for (const [, name] of first.matchAll(/^# TYPE (\S+) counter$/gm))
      expect(first).toMatch(new RegExp(`^${name}[{ ]`, 'm'));
    // A chain and a peer that are added later. The chain's first event comes before its first scrape.
    metrics.signed({ chainId: 'later-1', step: 'prevote', latencyMs: 4 });
    const chains = status.chains.flatMap((chain) => ['later-1', 'later-2'].map((chainId) => ({ ...chain, chainId })));
    const later = await metrics.render({ ...status, chains, peers: [{ name: 'delta', connected: true, rttMs: 1 }] });
    expect(later.split('\n')).toEqual(expect.arrayContaining(zeros('later-2', 'delta')));
    expect(later).toContain('quorumsign_sign_latency_seconds_count{chain="later-1",step="prevote"} 1');
  });

  it('has the process metrics by default', async () => {
    const text = await createMetrics().render(sampleStatus());
    expect(text).toContain('process_resident_memory_bytes');
  });

  it.each([
    { method: 'POST', path: '/status', status: 405 },
    { method: 'DELETE', path: '/', status: 405 },
    { method: 'GET', path: '/leader/transfer', status: 404 },
    { method: 'GET', path: '/../etc/passwd', status: 404 },
  ])('answers $method $path with $status', async ({ method, path, status }) => {
    const base = await serve(sampleStatus());
    expect((await fetch(`${base}${path}`, { method })).status).toBe(status);
  });

  it('answers 500 when the status fails, and keeps serving', async () => {
    const metrics = createMetrics({ processMetrics: false });
    const status = (): StatusJson => {
      throw new Error('broken');
    };
    server = await createHttpServer({ listen: '127.0.0.1:0', status, others: async () => [], metrics });
    expect((await fetch(`http://${server.address}/status`)).status).toBe(500);
    expect((await fetch(`http://${server.address}/healthz`)).status).toBe(200);
  });

  it('LISTEN_FAILED: names the address that is in use', async () => {
    const base = await serve(sampleStatus());
    const listen = base.slice('http://'.length);
    const metrics = createMetrics({ processMetrics: false });
    await expect(
      createHttpServer({ listen, status: sampleStatus, others: async () => [], metrics }),
    ).rejects.toMatchObject({
      code: 'LISTEN_FAILED',
      message: expect.stringContaining(listen),
    });
  });

  it.each(['', '7080', ':7080', '127.0.0.1', '127.0.0.1:', '127.0.0.1:65536', '::1:7080', 'http://a:1'])(
    'ADDRESS_INVALID: %j',
    (address) => {
      expect(() => parseListenAddress(address)).toThrow('ADDRESS_INVALID');
    },
  );
});

import { createMetrics, type StatusJson, tabulate, viewChain, viewCluster } from '@quorumsign/daemon/status';
import { ANSWER_BYTES_MAX } from '@quorumsign/net/peer';
import { describe, expect, it } from 'vitest';
import { clusterText } from '../../packages/cli/src/commands/status-text.js';
import { SilenceWatch } from '../../packages/daemon/src/health/silence-watch.js';
import { answerOther, askOthers } from '../../packages/daemon/src/peer-questions/others.js';
import { encodeMessage } from '../../packages/daemon/src/peer-questions/question-format.js';
import { renderStatusPage } from '../../packages/daemon/src/status/status-page.js';
import { fleetStatus } from '../support/fleet-status.mjs';
import { agreeing, judged } from '../support/judged-status.mjs';

function viewOf(made: StatusJson) {
  const status = judged(made);
  return viewCluster(status, agreeing(status));
}

describe('status', () => {
  it("the headline says that the name is the cluster's", () => {
    const status = { ...fleetStatus(2), cluster: 'hub-4' };
    expect(clusterText(viewOf(status), false)).toMatch(/^Cluster hub-4 {2}signs/);
    expect(renderStatusPage(status, [])).toContain('<h1>Cluster hub-4</h1>');
  });

  it('has one line for each chain', () => {
    expect(
      clusterText(viewOf(fleetStatus(2)), false)
        .split('\n')
        .slice(6),
    ).toEqual([
      'CHAIN    STATE  LAST SIGNED           NODES  LAST BLOCKS',
      'chain-0  ok     20000000/0/precommit  1/1    ....................',
      'chain-1  ok     20001234/0/precommit  1/1    ....................',
      '',
      'One chain in full: quorumsign status --chain chain-0',
    ]);
  });

  it('has troubled chains first, and says the same trouble of 248 chains once', () => {
    const view = viewOf(fleetStatus(256, { isBadDay: true }));
    const states = tabulate(view)?.rows.map(({ state }) => state.words);
    expect(states).toEqual([...Array(248).fill('NO VOTES'), 'NOT IN BLOCKS', ...Array(7).fill('ok')]);
    const others = 'chain-9, chain-10, chain-11, chain-12, chain-13 and 242 more';
    expect(view.headline.words).toBe(`NO VOTES for chain-8: no node is connected. Likewise ${others}`);
    expect(clusterText(view, false).match(/No new signature/g)).toHaveLength(1);
  });

  it('calls no chain ok while no cosigner is ready', () => {
    const rows = tabulate(viewOf({ ...fleetStatus(2), ready: false }))?.rows;
    expect(rows?.map(({ state }) => state.words)).toEqual(['CANNOT SIGN', 'CANNOT SIGN']);
  });

  it('shows one chain in full, without the warnings of the others', () => {
    const view = viewOf(fleetStatus(90, { isBadDay: true }));
    const text = clusterText(viewChain(view, 'chain-8') ?? view, false);
    expect(text).toContain('rpc-8.example  RPC endpoint is live');
    expect(new Set(text.match(/chain-\d+/g))).toEqual(new Set(['chain-8']));
    expect(viewChain(view, 'chain-90')).toBeUndefined();
  });

  it('has a row for a bad entry, whose text stays text', () => {
    const chainId = '<b>"&\u001b[2J';
    const status = { ...fleetStatus(1), badChains: [{ chainId, served: false, problem: '<b>no key</b>' }] };
    const text = clusterText(viewOf(status), false);
    expect(text).toContain('<b>"&?[2J IS NOT SERVED on alpha: its entry is bad');
    expect(text).toMatch(/NODES.*\n<b>\S+ +BAD ENTRY/);
    expect(text).toContain('<b>no key</b>');
    for (const shown of [undefined, chainId, '<b>no'])
      expect(renderStatusPage(judged(status), [], shown)).not.toMatch(/<b>("|no)/);
  });
});

describe('the status of 256 troubled chains', () => {
  const now = () => new Date(0);
  const bad = fleetStatus(256, { isBadDay: true });
  const chains = bad.chains.map((chain) => ({ ...chain, nodes: Array(10).fill(chain.nodes[0]) }));
  const own = { status: () => ({ ...bad, chains }), history: '', now };

  it('fits into an answer to another cosigner', async () => {
    expect(JSON.stringify(own.status()).length).toBeGreaterThan(ANSWER_BYTES_MAX);
    const cosigner = {
      status: () => ({ peers: [] }) as never, // Only `peers` is read.
      askOthers: async (question: Uint8Array) => {
        const answer = await answerOther(question, own);
        expect(answer.length).toBeLessThan(ANSWER_BYTES_MAX);
        return [{ name: 'beta', answer, problem: undefined }];
      },
    };
    const [beta] = await askOthers(cosigner, now);
    expect([beta?.status?.chains.length, beta?.status?.warnings.length]).toEqual([256, 248]);
  });

  it('is no status if its last chain is malformed', async () => {
    const status = bad;
    const answer = encodeMessage({ now: now(), status: { ...status, chains: [...status.chains.slice(1), {}] } });
    const askOne = async () => [{ name: 'beta', answer, problem: undefined }];
    const [beta] = await askOthers({ status: () => ({ peers: [] }) as never, askOthers: askOne }, now);
    expect(beta).toEqual({ name: 'beta', problem: 'its answer is no status' });
  });

  it('is judged in turns, up to the last chain', async () => {
    let nowMs = 0;
    const silent: unknown[] = [];
    const logger = { info: () => {}, error: (fields: unknown) => void silent.push(fields) };
    const settings = bad.chains.map(({ chainId }) => ({ chainId, silenceAfter: undefined }));
    const watch = new SilenceWatch(settings, { logger, clock: { nowMs: () => nowMs }, now });
    for (nowMs of [0, 60_000]) await watch.look({ ...bad, ready: false }, []);
    nowMs = 120_000;
    const looking = watch.look({ ...bad, ready: false }, []);
    expect(silent.length).toBeLessThan(256);
    await looking;
    expect(silent).toHaveLength(256);
  });

  it('has every series in the metrics', async () => {
    const metrics = createMetrics({ processMetrics: false });
    for (const latencyMs of [1, 7, 9000]) metrics.signed({ chainId: 'chain-255', step: 'prevote', latencyMs });
    const text = await metrics.render(bad);
    expect(text.match(/^quorumsign_sign_latency_seconds_count/gm)).toHaveLength(3 * 256);
    const counts = [...text.matchAll(/chain="chain-255",step="prevote"} (\S+)/g)].map(([, count]) => Number(count));
    expect(counts).toEqual([1, 1, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 3, expect.closeTo(9.008), 3]);
  });
});

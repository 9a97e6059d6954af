/**
 * Prometheus metrics.
 *
 * The cosigner's events update the counters and the latency histogram as they happen. The gauges,
 * and the counts that the cosigner keeps itself, are read from its status at each scrape. So they
 * always agree with `/status`.
 *
 * Labels come from the configuration (chains, peers, nodes) or from closed sets, never from the
 * network. So their number is limited.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { Counter, collectDefaultMetrics, Registry } from '@prometheus-io/client';
import { LatencyHistogram } from '@quorumsign/net/http';
import { createGauges } from './gauges.js';
import type { StatusJson } from './status-schema.js';

/**
 * Upper bounds of the latency histogram. A healthy signature takes one round trip and one disk
 * flush: 1 to 50 ms.
 *
 * Three bounds are values for alarms: 0.5 is the target after a killed leader, 1 is the target
 * after a hung leader, and 2.5 is the signing deadline. An alarm on one of them needs no
 * interpolation.
 */
export const SIGN_LATENCY_BUCKETS_SECONDS: readonly number[] = [
  0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5,
];

/** The delay and the use of the event loop are measured so often. Each time wakes the process up. */
const LOOP_LOOK_MS = 500;

/** A scrape lets votes be signed after so many characters, which take a few milliseconds. */
const PIECE_CHARACTERS = 64 * 1024;

const RESULTS = ['signed', 'denied', 'failed'];
const STEPS = ['proposal', 'prevote', 'precommit'];

export interface MetricsOptions {
  /**
   * Adds metrics of the process: memory, event loop, garbage collection, open files. Default true.
   */
  readonly processMetrics?: boolean;
}

/**
 * The metrics of one cosigner. `createObserver` in `packages/daemon/src/history/observer.ts` passes
 * the cosigner's events to these methods.
 */
export interface Metrics {
  signed(event: { readonly chainId: string; readonly step: string; readonly latencyMs: number }): void;
  denied(event: { readonly chainId: string }): void;
  failed(event: { readonly chainId: string }): void;
  roleChanged(event: { readonly role: string; readonly term: bigint; readonly leader: string | undefined }): void;
  badShare(event: { readonly culprits: readonly string[] }): void;
  hedged(event: { readonly chainId: string }): void;
  readonly contentType: string;
  /** Returns all metrics in Prometheus's text format. Gauges have the values of this status. */
  render(status: StatusJson): Promise<string>;
}

/** Creates the metrics in their own registry. */
export function createMetrics(options: MetricsOptions = {}): Metrics {
  const registry = new Registry();
  if (options.processMetrics ?? true)
    collectDefaultMetrics({
      register: registry,
      eventLoopMonitoringPrecision: LOOP_LOOK_MS,
      eventLoopUtilizationTimeout: LOOP_LOOK_MS,
    });
  const counters = createCounters(registry);
  const latency = new LatencyHistogram(SIGN_LATENCY_BUCKETS_SECONDS);
  const setGauges = createGauges(registry);
  let lastLeader: string | undefined;
  // `increase()` misses the first event of a series that was not there before, at 0.
  const begun = new Set<string>();
  const begin = (chain: string): void => {
    if (begun.has(chain)) return;
    begun.add(chain);
    for (const result of RESULTS) counters.results.inc({ chain, result }, 0);
    for (const step of STEPS) latency.begin(chain, step);
    counters.hedges.inc({ chain }, 0);
  };
  // The series of a removed chain end, and its alerts with them.
  const end = (chain: string): void => {
    begun.delete(chain);
    for (const result of RESULTS) counters.results.remove({ chain, result });
    latency.remove(chain);
    counters.hedges.remove({ chain });
  };
  let shown: ReadonlySet<string> = new Set();
  return {
    signed: ({ chainId, step, latencyMs }) => {
      begin(chainId);
      latency.observe(chainId, step, latencyMs / 1000);
      counters.results.inc({ chain: chainId, result: 'signed' });
    },
    denied: ({ chainId }) => counters.results.inc({ chain: chainId, result: 'denied' }),
    failed: ({ chainId }) => counters.results.inc({ chain: chainId, result: 'failed' }),
    roleChanged: ({ leader }) => {
      // If the same leader is lost and comes back, nothing has changed. Only another name counts.
      if (leader === undefined || leader === lastLeader) return;
      if (lastLeader !== undefined) counters.leaderChanges.inc();
      lastLeader = leader;
    },
    badShare: ({ culprits }) => {
      for (const culprit of culprits) counters.badShares.inc({ culprit });
    },
    hedged: ({ chainId }) => counters.hedges.inc({ chain: chainId }),
    contentType: registry.contentType,
    render: async (status) => {
      const served = new Set(status.chains.map(({ chainId }) => chainId));
      for (const chainId of shown) if (!served.has(chainId)) end(chainId);
      shown = served;
      for (const chainId of served) begin(chainId);
      for (const culprit of [status.cosigner, ...status.peers.map(({ name }) => name)])
        counters.badShares.inc({ culprit }, 0);
      setGauges(status);
      return await renderInPieces(registry, latency);
    },
  };
}

async function renderInPieces(registry: Registry, latency: LatencyHistogram): Promise<string> {
  let [text, pausedAt] = ['', 0];
  const add = async (piece: string): Promise<void> => {
    text += piece;
    if (text.length - pausedAt < PIECE_CHARACTERS) return;
    pausedAt = text.length;
    await nextTurn();
  };
  for (const { name } of registry.getMetricsAsArray()) await add(`${await registry.getSingleMetricAsString(name)}\n\n`);
  for (const piece of latency.render()) await add(piece);
  return text;
}

function createCounters(registry: Registry) {
  const counter = (name: string, help: string, ...labelNames: string[]): Counter<string> =>
    new Counter({ name, help, labelNames, registers: [registry] });
  return {
    results: counter(
      'quorumsign_sign_results_total',
      'Requests by outcome: signed, denied by a rule, failed because no quorum answered in time or the node gave up',
      'chain',
      'result',
    ),
    leaderChanges: counter('quorumsign_leader_changes_total', 'Times that another cosigner became leader'),
    badShares: counter(
      'quorumsign_bad_shares_total',
      'Signature shares that did not verify, by the cosigner they came from',
      'culprit',
    ),
    hedges: counter('quorumsign_hedges_total', 'Requests for which a second set of signers was asked', 'chain'),
  };
}

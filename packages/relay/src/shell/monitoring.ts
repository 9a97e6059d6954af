/** `/healthz`, `/status` and `/metrics`. They are read-only, and show nothing secret. */

import type { Server } from 'node:http';
import { createBoundedServer, escapeLabel, LatencyHistogram } from '@quorumsign/net/http';
import type { Answered } from '../core/chain-relay.js';
import type { NodeState } from '../core/cosigners.js';

/** From a cluster in one room up to the time at which the relay gives up. */
const BUCKETS_SECONDS = [0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2, 4];
const TEXT = 'text/plain; charset=utf-8';

export interface RelayStatus {
  readonly id: string;
  readonly version: string;
  /** Why the relay runs with older settings than those of its file. */
  readonly configError: string | null;
  readonly chains: readonly ChainStatus[];
}

export interface ChainStatus {
  readonly chainId: string;
  readonly listen: string;
  readonly node: string;
  readonly state: NodeState;
  readonly lastNodeFailure: string | null;
  /** In base64. */
  readonly publicKey: string | null;
  /** The cosigner that is asked first. */
  readonly asks: string | null;
  readonly cosigners: readonly CosignerStatus[];
  readonly requests: Readonly<Record<Answered['outcome'], number>>;
  readonly repeatedRequests: number;
  readonly refusedConnections: number;
}

interface CosignerStatus {
  readonly name: string;
  readonly connected: boolean;
  readonly pingMs: number | null;
  readonly rejectedReplies: number;
}

type Sample = readonly [labels: Readonly<Record<string, string>>, value: number | boolean];

export function createLatencies(): LatencyHistogram {
  return new LatencyHistogram(BUCKETS_SECONDS, 'quorumsign_relay_sign_latency_seconds');
}

export function createMonitor(status: () => RelayStatus, latencies: LatencyHistogram): Server {
  return createBoundedServer(({ method, url = '' }, response) => {
    const send = (code: number, type: string, body: string): void =>
      void response.writeHead(code, { 'content-type': type, 'cache-control': 'no-store' }).end(body);
    const [path] = url.split('?');
    if (method !== 'GET' && method !== 'HEAD') send(405, TEXT, 'only GET is answered here\n');
    else if (path === '/healthz') send(200, TEXT, 'ok\n');
    else if (path === '/status') send(200, 'application/json; charset=utf-8', `${JSON.stringify(status())}\n`);
    else if (path === '/metrics')
      send(200, `${TEXT}; version=0.0.4`, [...metricsOf(status()), ...latencies.render()].join(''));
    else send(404, TEXT, 'expected /healthz, /metrics or /status\n');
  });
}

export function metricsOf({ id, version, configError, chains }: RelayStatus): string[] {
  const byChain = (value: (chain: ChainStatus) => Sample[1]): Sample[] =>
    chains.map((each) => [{ chain: each.chainId }, value(each)]);
  const byCosigner = (value: (cosigner: CosignerStatus) => Sample[1]): Sample[] =>
    chains.flatMap(({ chainId: chain, cosigners }) =>
      cosigners.map((each): Sample => [{ chain, cosigner: each.name }, value(each)]),
    );
  const requests = chains.flatMap(({ chainId: chain, requests: counts }) =>
    Object.entries(counts).map(([outcome, count]): Sample => [{ chain, outcome }, count]),
  );
  return [
    metric('info', 'The id and the version', [[{ id, version }, 1]]),
    metric('config_valid', 'Whether the settings are those of the file', [[{}, configError === null]]),
    metric(
      'node_connected',
      'Whether the node uses the relay',
      byChain(({ state }) => state === 'serving'),
    ),
    metric(
      'cosigner_connected',
      'Whether the cosigner is connected',
      byCosigner(({ connected }) => connected),
    ),
    metric('requests_total', 'Requests of the node for a signature', requests),
    metric(
      'repeated_requests_total',
      'Requests that went to several cosigners',
      byChain((each) => each.repeatedRequests),
    ),
    metric(
      'rejected_replies_total',
      'Replies that were wrong or overruled',
      byCosigner((each) => each.rejectedReplies),
    ),
    metric(
      'refused_connections_total',
      'Connections without a listed identity',
      byChain((each) => each.refusedConnections),
    ),
  ];
}

function metric(suffix: string, help: string, samples: readonly Sample[]): string {
  const name = `quorumsign_relay_${suffix}`;
  const lines = samples.map(([labels, value]) => {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escapeLabel(text)}"`);
    return `${name}${pairs.length === 0 ? '' : `{${pairs.join()}}`} ${Number(value)}\n`;
  });
  return `# HELP ${name} ${help}\n# TYPE ${name} ${suffix.endsWith('_total') ? 'counter' : 'gauge'}\n${lines.join('')}`;
}

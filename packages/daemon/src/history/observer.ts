/** Passes the events of a cosigner to the metrics, the history and the health checks. */

import type { HistoryEvent, RequestEvent } from '@quorumsign/home/history';
import { type Hrs, tryParseSignBytes } from '@quorumsign/sign-state';
import type { CosignerObserver, ObservedRequest } from '../cosigner/config.js';
import type { Failure } from '../health/request-record.js';
import type { RequestWatch } from '../health/request-watch.js';
import type { SilenceWatch } from '../health/silence-watch.js';
import type { Metrics } from '../status/metrics.js';

/** A node that hangs up after so long has run out of patience, and its vote is lost. */
const TIMED_OUT_MS = 2000;

export function createObserver(
  metrics: Metrics,
  history: { add(event: HistoryEvent): void },
  health: { asked(chainId: string, node: string): void },
  silence: Pick<SilenceWatch, 'signed' | 'failed'>,
  requests?: Pick<RequestWatch, 'ended' | 'unanswerable'>,
): CosignerObserver {
  let lastLeader = '';
  const requestOf = (
    observed: Parameters<RequestWatch['ended']>[0],
    outcome: 'signed' | Failure['outcome'],
  ): Omit<RequestEvent, 'kind'> | undefined => {
    const request = describe(observed);
    requests?.ended(observed, outcome, request?.step);
    if (request !== undefined) health.asked(request.chain, request.node);
    return request;
  };
  const unsigned = (
    request: Omit<RequestEvent, 'kind'>,
    outcome: Failure['outcome'],
    reason: string,
    more: { code?: string } = {},
  ): void => {
    history.add(
      outcome === 'abandoned' ? { kind: outcome, ...request } : { kind: outcome, ...request, reason, ...more },
    );
    silence.failed(request.chain, { node: request.node, asked: hrsOf(request), outcome, reason });
  };
  return {
    signed: (observed) => {
      metrics.signed(observed);
      const request = requestOf(observed, 'signed');
      const signature = Buffer.from(observed.signature).toString('base64');
      const key = Buffer.from(observed.publicKey).toString('base64');
      if (request === undefined) return;
      history.add({
        kind: 'signed',
        ...request,
        signature,
        key,
        ...(observed.resetNumber === undefined ? {} : { reset: observed.resetNumber }),
      });
      silence.signed(request.chain, hrsOf(request), request.node);
    },
    denied: (observed) => {
      metrics.denied(observed);
      const request = requestOf(observed, 'refused');
      if (request !== undefined) unsigned(request, 'refused', observed.reason, { code: observed.code ?? 'MARK' });
    },
    failed: (observed) => {
      metrics.failed(observed);
      const request = requestOf(observed, 'given-up');
      if (request !== undefined) unsigned(request, 'given-up', observed.reason);
    },
    abandoned: (observed) => {
      const reason = 'the node had gone before it got an answer';
      if (observed.latencyMs >= TIMED_OUT_MS) metrics.failed(observed);
      const request = requestOf(observed, 'abandoned');
      if (request !== undefined) unsigned(request, 'abandoned', reason);
    },
    unanswerable: ({ chainId, node, reason, kind }) => {
      if (kind !== undefined) requests?.unanswerable(chainId, { kind, node, reason });
      // A node goes on voting after a message that its signer does not know.
      if (kind !== 'unknown') silence.failed(chainId, { node, asked: undefined, outcome: 'refused', reason });
    },
    roleChanged: (observed) => {
      metrics.roleChanged(observed);
      const { leader = '', term } = observed;
      if (leader !== lastLeader) history.add({ kind: 'leader', leader, term: term.toString() });
      lastLeader = leader;
    },
    badShare: (observed) => {
      metrics.badShare(observed);
      for (const peer of observed.culprits)
        history.add({ kind: 'peer', peer, state: 'bad-share', reason: 'its share of a signature was wrong' });
    },
    hedged: metrics.hedged,
    peerChanged: (observed) => history.add({ kind: 'peer', ...observed }),
    epochChanged: ({ what, epoch }) => history.add({ kind: 'epoch', what, epoch }),
  };
}

function hrsOf({ height, round, step }: Omit<RequestEvent, 'kind'>): Hrs {
  return { height: BigInt(height), round, step };
}

/** @returns undefined for raw bytes, and for bytes that are no vote or proposal */
function describe({ chainId, node, signBytes, latencyMs }: ObservedRequest): Omit<RequestEvent, 'kind'> | undefined {
  if (signBytes === undefined) return undefined;
  const message = tryParseSignBytes(signBytes);
  if (message === undefined) return undefined;
  const { height, round, step } = message;
  const bytes = Buffer.from(signBytes).toString('base64');
  return { chain: chainId, height: height.toString(), round, step, node, ms: Math.round(latencyMs), bytes };
}

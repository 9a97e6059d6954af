/** Passes the events of a cosigner to the metrics, the history and the health checks. */

import type { Metrics } from '@quorumsign/console';
import type { CosignerObserver, ObservedRequest } from '@quorumsign/cosigner';
import type { HistoryEvent, RequestEvent } from '@quorumsign/history';
import { parseSignBytes, SignBytesError } from '@quorumsign/sign-state';

export function createObserver(
  metrics: Metrics,
  history: { add(event: HistoryEvent): void },
  health: { asked(chainId: string, node: string, height: bigint): void },
): CosignerObserver {
  let lastLeader = '';
  const requestOf = (observed: ObservedRequest): Omit<RequestEvent, 'kind'> | undefined => {
    const request = describe(observed);
    if (request !== undefined) health.asked(request.chain, request.node, BigInt(request.height));
    return request;
  };
  return {
    signed: (observed) => {
      metrics.signed(observed);
      const request = requestOf(observed);
      const signature = Buffer.from(observed.signature).toString('base64');
      const key = Buffer.from(observed.publicKey).toString('base64');
      if (request !== undefined) history.add({ kind: 'signed', ...request, signature, key });
    },
    denied: (observed) => {
      metrics.denied(observed);
      const request = requestOf(observed);
      if (request !== undefined) history.add({ kind: 'refused', ...request, reason: observed.reason });
    },
    failed: (observed) => {
      metrics.failed(observed);
      const request = requestOf(observed);
      if (request !== undefined) history.add({ kind: 'given-up', ...request, reason: observed.reason });
    },
    abandoned: (observed) => {
      const request = requestOf(observed);
      if (request !== undefined) history.add({ kind: 'abandoned', ...request });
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

/** @returns undefined for raw bytes, and for bytes that are no vote or proposal */
function describe({ chainId, node, signBytes, latencyMs }: ObservedRequest): Omit<RequestEvent, 'kind'> | undefined {
  if (signBytes === undefined) return undefined;
  try {
    const { height, round, step } = parseSignBytes(signBytes);
    const bytes = Buffer.from(signBytes).toString('base64');
    return { chain: chainId, height: height.toString(), round, step, node, ms: Math.round(latencyMs), bytes };
  } catch (error) {
    if (error instanceof SignBytesError) return undefined;
    throw error;
  }
}

/**
 * Passes the requests of nodes to the core. Each request gets one answer. The observer hears of it
 * after the answer has left.
 */

import { type Logger, Throttle, ThrottledLog } from '@quorumsign/base';
import { type EpochedCore, type Outcome, type RawOutcome, sentResetNumber, withTimestamp } from '@quorumsign/core';
import type { RawSignRequest, SignerBackend, SignRequest } from '@quorumsign/privval';
import { formatHrs, parseSignBytes } from '@quorumsign/sign-state';
import type { CosignerObserver, ObservedRequest } from './config.js';
import { NodeKeys, type NodeKeysDeps } from './node-keys.js';

export interface NodeRequestsDeps {
  readonly logger: Logger;
  readonly observer: CosignerObserver;
  /** Runs an input of the core. */
  input(run: (core: EpochedCore) => void): void;
  publicKey(chainId: string): Uint8Array | undefined;
  /** The reset number under which this cosigner signs a chain; default 0. */
  resetNumber?(chainId: string): number;
  /** A node has got a refusal. */
  denied?(chainId: string, node: string): void;
  /** Without it, every chain has one key. */
  readonly keys?: NodeKeysDeps;
}

export class NodeRequests {
  readonly #deps: NodeRequestsDeps;
  /**
   * On a port without TLS, anybody can cause refusals as often as they like. So repeated lines are
   * limited.
   */
  readonly #log: ThrottledLog;
  /** For each waiting request: the function that runs when its node has gone. */
  readonly #waiting = new Set<() => void>();
  #refused = false;

  constructor(deps: NodeRequestsDeps) {
    this.#deps = deps;
    this.#log = new ThrottledLog(deps.logger, new Throttle(() => performance.now()));
  }

  /** Number of requests that wait for an answer. */
  get size(): number {
    return this.#waiting.size;
  }

  /**
   * The backend for one node of a chain, or for all nodes that dial one address.
   *
   * @param node - name of the node or address
   */
  backendOf(chainId: string, node: string): SignerBackend {
    const keys = this.#deps.keys && new NodeKeys(chainId, this.#deps.keys);
    return {
      publicKey: (asked) => (asked === chainId ? this.#deps.publicKey(chainId) : undefined),
      publicKeyForNode: async (asked) => (asked === chainId ? keys?.forNode() : undefined),
      sign: (request, signal) =>
        this.#sign(request, signal, node, keys?.forSigning(request.signBytes, request.validatorAddress, signal)),
      signRaw: (request, signal) => this.#signRaw(request, signal, node, keys?.forRawBytes()),
      unanswerable: (reason, kind) => {
        this.#deps.observer.unanswerable?.({ chainId, node, reason, kind });
        this.#log.say('warn', node, { chainId, node, reason }, 'the node asks for the wrong thing');
      },
    };
  }

  /** From now on, new requests are given up at once. Waiting requests are still answered. */
  refuseNew(): void {
    this.#refused = true;
  }

  #sign({ chainId, signBytes, extensionSignBytes }: SignRequest, signal: AbortSignal, node: string, key?: Uint8Array) {
    return this.#ask<Outcome>(
      { chainId, node, key, signBytes },
      (core, answer) => core.sign(signBytes, extensionSignBytes, answer, node, key),
      signal,
    );
  }

  #signRaw(request: RawSignRequest, signal: AbortSignal, node: string, key?: Uint8Array) {
    return this.#ask<RawOutcome>(
      { chainId: request.chainId, node, key, signBytes: undefined, rawKind: request.kind },
      (core, answer) => core.signRaw({ ...request, key }, answer),
      signal,
    );
  }

  /** Resolves with the answer. If `signal` aborts while the request waits, it never resolves. */
  #ask<Answer extends Outcome | RawOutcome>(
    asked: Asked,
    begin: (core: EpochedCore, answer: (outcome: Answer) => void) => number,
    signal: AbortSignal,
  ): Promise<Answer | { kind: 'gave-up'; reason: string }> {
    return new Promise((resolve) => {
      if (signal.aborted || this.#refused) {
        resolve({ kind: 'gave-up', reason: 'stopping' });
        return;
      }
      const sinceMs = performance.now();
      let id: number | undefined;
      const gone = (): void => {
        if (!this.#waiting.delete(gone)) return;
        this.#deps.input((core) => id !== undefined && core.withdraw(id));
        this.#deps.observer.abandoned(observed(asked, sinceMs));
      };
      const run = (core: EpochedCore): void => {
        if (signal.aborted) return;
        id = begin(core, (outcome) => {
          if (!this.#waiting.delete(gone)) return;
          signal.removeEventListener('abort', gone);
          resolve(outcome);
          // The node's answer leaves first.
          setImmediate(() => this.#observe(asked, outcome, sinceMs));
        });
      };
      this.#waiting.add(gone);
      signal.addEventListener('abort', gone, { once: true });
      this.#deps.input(run);
    });
  }

  #observe(asked: Asked, outcome: Outcome | RawOutcome, sinceMs: number): void {
    const { observer } = this.#deps;
    const { chainId, node, signBytes, rawKind = '' } = asked;
    const hrs = () => (signBytes === undefined ? rawKind : formatHrs(parseSignBytes(signBytes)));
    const request = observed(asked, sinceMs);
    switch (outcome.kind) {
      case 'signed': {
        const publicKey = asked.key ?? this.#deps.publicKey(chainId) ?? new Uint8Array();
        const resetNumber = sentResetNumber(this.#deps.resetNumber?.(chainId) ?? 0);
        // A recovery and the guard in Redis believe a record only if its signature covers its bytes.
        const signed =
          signBytes && 'timestamp' in outcome ? withTimestamp(parseSignBytes(signBytes), outcome.timestamp) : undefined;
        const step = signed?.step ?? rawKind;
        observer.signed({
          step,
          signature: outcome.signature,
          publicKey,
          resetNumber,
          ...request,
          signBytes: signed?.bytes,
        });
        return;
      }
      case 'denied':
        observer.denied({ ...request, reason: outcome.message, code: outcome.code });
        this.#log.say('warn', chainId, { chainId, node, hrs: hrs(), reason: outcome.message }, 'denied');
        this.#deps.denied?.(chainId, node);
        return;
      case 'gave-up': {
        const { reason } = outcome;
        observer.failed({ ...request, reason });
        this.#log.say('error', chainId, { chainId, node, hrs: hrs(), reason }, 'gave up');
      }
    }
  }
}

/** The details of a request that the observer gets when the request ends. */
interface Asked extends Omit<ObservedRequest, 'latencyMs'> {
  /** Undefined if the chain has only one. */
  readonly key: Uint8Array | undefined;
}

function observed({ chainId, node, signBytes, rawKind }: Asked, sinceMs: number): ObservedRequest {
  return { chainId, node, signBytes, rawKind, latencyMs: performance.now() - sinceMs };
}

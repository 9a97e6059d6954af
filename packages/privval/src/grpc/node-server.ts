/**
 * The server that nodes dial: gRPC, service `tendermint.privval.PrivValidatorAPI` (Tendermint 0.35,
 * Sei).
 *
 * One server has one address, for one chain. It handles requests in the same way as the raw
 * transports. Only two answers differ. A refusal is a status after which the node does not try
 * again. A request that may still be signed elsewhere ends with UNAVAILABLE, and the node tries
 * again.
 */

import { Server, type ServerUnaryCall, status } from '@grpc/grpc-js';
import { type HostPort, messageOf, parseHostPort } from '@quorumsign/base';
import { bytesMethod, createSocketInjector, guardStreams, type SocketInjector } from '@quorumsign/net/grpc-guard';
import { isLoopback, parseGrpcListen } from '../channel/node-address.js';
import { REQUEST_BYTES_MAX } from '../messages/framing.js';
import type { RequestContext } from '../requests/request-handler.js';
import type { SignExtensions } from '../requests/sign-checks.js';
import type { SignerBackend } from '../signer-backend.js';
import { HEALTH_SERVICE, HealthService } from './health-service.js';
import { NodeListener } from './node-listener.js';
import { answerCall, CallRefusal, METHODS, type Method, unavailable } from './node-service.js';
import type { Refusal } from './refusals.js';
import { RequestBudget } from './request-budget.js';
import { type LoadedTls, type NodeServerDeps, type NodeServerTls, TlsFiles } from './tls-files.js';

export interface NodeServerOptions {
  /** `grpc://host:port`; port 0 takes a free one. */
  readonly listen: string;
  readonly chainId: string;
  readonly tls: NodeServerTls;
  readonly backend: SignerBackend;
  /** Default `when-wanted`. */
  readonly signExtensions?: SignExtensions;
  /** Each connection is pinged this often, and has as long to reply. Default 5000. */
  readonly keepaliveMs?: number;
}

export interface NodeServerStatus {
  /** `grpc://host:port` as bound. */
  readonly address: string;
  readonly mode: NodeServerTls['mode'];
  /** Open connections that were admitted. */
  readonly connections: number;
  /** Calls answered since the start. */
  readonly requests: number;
  /** Connections refused since the start: bad certificates, plain text to TLS, limits. */
  readonly refused: number;
  readonly lastRefusal: Refusal | undefined;
  /** When the current certificate expires. Undefined without TLS. */
  readonly certificateNotAfter: Date | undefined;
}

/** Largest number of running calls on one connection. A node has only one at a time. */
const STREAMS_MAX = 64;
/**
 * Each connection is pinged this often. This finds a node whose machine has died.
 *
 * It also finds a client that broke HTTP/2. Node.js sends such a client a GOAWAY frame and stops
 * reading, so it never notices the end of the socket. Without the ping, 128 such connections closed
 * the port to everybody, for good. `NodeListener` looks for silent connections too.
 */
export const KEEPALIVE_MS = 5000;
/** At a stop, the last answers have this much time to leave. */
const STOP_MS_MAX = 500;

type Answer = (error: { code: status; details: string } | null, value?: Buffer) => void;
type Call = ServerUnaryCall<Buffer, Buffer>;

export class NodeServer {
  readonly #options: NodeServerOptions;
  readonly #deps: NodeServerDeps;
  readonly #address: HostPort;
  readonly #context: RequestContext;
  readonly #grpc: Server;
  readonly #health = new HealthService();
  /** The running calls: for each, the function that ends it without an answer. */
  readonly #calls = new Set<(refusal: CallRefusal) => void>();
  readonly #files: TlsFiles | undefined;
  #listener: NodeListener | undefined;
  #injector: SocketInjector | undefined;
  #loaded: LoadedTls | undefined;
  #requests = 0;
  #stopping = false;

  /** @throws Problem `ADDRESS_INVALID` */
  constructor(options: NodeServerOptions, deps: NodeServerDeps) {
    this.#address = parseGrpcListen(options.listen);
    this.#options = options;
    this.#deps = deps;
    const { chainId, backend, signExtensions = 'when-wanted', tls, keepaliveMs = KEEPALIVE_MS } = options;
    this.#context = { chainId, backend, signExtensions };
    this.#files = tls.mode === 'none' ? undefined : new TlsFiles(tls, deps);
    this.#grpc = new Server({
      'grpc.max_receive_message_length': REQUEST_BYTES_MAX,
      'grpc.max_concurrent_streams': STREAMS_MAX,
      'grpc.keepalive_time_ms': keepaliveMs,
      'grpc.keepalive_timeout_ms': keepaliveMs,
      'grpc.enable_channelz': 0,
    });
    const budget = new RequestBudget(deps.clock, (from, why) => this.#listener?.refusals.refuse(from, why));
    guardStreams(this.#grpc, (stream, headers) => budget.admit(stream, headers));
    const names = Object.keys(METHODS).filter((name): name is Method => name in METHODS);
    this.#grpc.addService(
      Object.fromEntries(names.map((name) => [name, bytesMethod(`/tendermint.privval.PrivValidatorAPI/${name}`)])),
      Object.fromEntries(names.map((name) => [name, (call: Call, answer: Answer) => this.#call(name, call, answer)])),
    );
    this.#grpc.addService(HEALTH_SERVICE, { ...this.#health.handlers });
  }

  /** @throws Problem `TLS_FILES`, `LISTEN_FAILED` */
  async start(): Promise<void> {
    const { tls } = this.#options;
    const { logger } = this.#deps;
    this.#loaded = await this.#files?.load();
    const listener = new NodeListener(this.#address, tls, this.#loaded, {
      ...this.#deps,
      keepaliveMs: this.#options.keepaliveMs ?? KEEPALIVE_MS,
      admit: (socket) => {
        this.#injector ??= createSocketInjector(this.#grpc);
        this.#injector.inject(socket);
      },
    });
    await listener.start();
    this.#listener = listener;
    this.#files?.watch((loaded) => {
      this.#loaded = loaded;
      listener.reload(loaded);
    });
    if (tls.mode === 'none' && !isLoopback(this.#address.host)) {
      logger.warn(
        { listen: listener.address() },
        'NODES ARE SERVED WITHOUT TLS: any client that reaches this port gets signatures of this validator. Set tls.mode mutual, or keep the port on a loopback address',
      );
    }
    logger.info({ listen: listener.address(), mode: tls.mode }, 'serving nodes over gRPC');
  }

  /** Ends the running calls with UNAVAILABLE. No timer, watch or socket is left. */
  async stop(): Promise<void> {
    if (this.#stopping) return;
    this.#stopping = true;
    this.#files?.stop();
    this.#health.stop();
    this.#listener?.stopListening();
    this.giveUp('this signer is stopping');
    // It can call back before the last answers have left.
    this.#grpc.tryShutdown(() => {});
    await this.#listener?.drained(STOP_MS_MAX);
    this.#grpc.forceShutdown();
    this.#listener?.close();
  }

  /** Ends the running calls with UNAVAILABLE, so that a node with retries goes on. Connections stay open. */
  giveUp(reason: string): void {
    for (const end of [...this.#calls]) end(unavailable(reason));
  }

  /** Makes the connected nodes dial their next address. Running calls are still answered. */
  sendAway(reason: string): void {
    this.#deps.logger.info(
      { listen: this.#options.listen, reason },
      'disconnected, so that the node uses another signer',
    );
    this.#listener?.turnAwayOnce();
    this.#injector?.destroy();
    this.#injector = undefined;
  }

  status(): NodeServerStatus {
    const listener = this.#listener;
    return {
      address: listener?.address() ?? this.#options.listen,
      mode: this.#options.tls.mode,
      connections: listener?.connections ?? 0,
      requests: this.#requests,
      refused: listener?.refusals.count ?? 0,
      lastRefusal: listener?.refusals.last,
      certificateNotAfter: this.#loaded?.notAfter,
    };
  }

  #call(method: Method, call: Call, answer: Answer): void {
    const peer = call.getPeer();
    this.#listener?.called(peer);
    if (this.#stopping) {
      answer({ code: status.UNAVAILABLE, details: 'this signer is stopping' });
      return;
    }
    const abort = new AbortController();
    const end = (refusal?: CallRefusal, value?: Uint8Array): void => {
      if (!this.#calls.delete(end)) return;
      this.#requests++;
      if (refusal === undefined) answer(null, Buffer.from(value ?? []));
      else answer({ code: refusal.code, details: refusal.message });
      abort.abort();
    };
    this.#calls.add(end);
    // The node has gone, or its deadline has passed. Nobody waits for the answer, so the request is
    // withdrawn.
    call.on('cancelled', () => end(new CallRefusal(status.CANCELLED, 'the node went away')));
    answerCall(method, call.request, this.#context, abort.signal).then(
      (value) => end(undefined, value),
      (error: unknown) => end(this.#refusalOf(error, peer)),
    );
  }

  #refusalOf(error: unknown, peer: string): CallRefusal {
    if (error instanceof CallRefusal && error.code !== status.INTERNAL) return error;
    const parsed = parseHostPort(peer, 'any');
    const from = 'host' in parsed ? parsed.host : peer;
    const message = messageOf(error);
    this.#listener?.refusals.failed('error', { from, reason: message }, 'a call of a node failed');
    return error instanceof CallRefusal
      ? error
      : new CallRefusal(status.INTERNAL, 'the signer failed; its log says why');
  }
}

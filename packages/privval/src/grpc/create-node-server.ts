/** Creates the server for nodes from its components: files, port, gRPC, calls. */

import { Server, type ServerUnaryCall, type ServiceDefinition, status } from '@grpc/grpc-js';
import { messageOf, parseHostPort } from '@quorumsign/base';
import { createSocketInjector, guardStreams, type SocketInjector } from '@quorumsign/net/grpc-guard';
import { DEFAULT_REQUEST_BYTES_MAX } from '../dialer/dialer-options.js';
import { PrivvalError } from '../errors.js';
import type { RequestContext } from '../requests/request-handler.js';
import { CallRefusal, unavailable } from './call-refusal.js';
import { HEALTH_SERVICE, HealthService } from './health-service.js';
import { isLoopback, parseGrpcListen } from './listen-address.js';
import { NodeListener } from './node-listener.js';
import type { NodeServer, NodeServerDeps, NodeServerOptions, NodeServerStatus } from './node-server.js';
import { answerCall } from './node-service.js';
import { RequestBudget } from './request-budget.js';
import { type LoadedTls, TlsFiles } from './tls-files.js';
import { METHODS, type Method } from './unary-message.js';

/** Largest number of running calls on one connection. A node has only one at a time. */
export const STREAMS_MAX = 64;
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

/**
 * Creates a server. Call `start` to begin.
 *
 * @throws PrivvalError `ADDRESS_INVALID`, `OPTION_INVALID`
 */
export function createNodeServer(options: NodeServerOptions, deps: NodeServerDeps): NodeServer {
  const { chainId, requestBytesMax = DEFAULT_REQUEST_BYTES_MAX } = options;
  parseGrpcListen(options.listen);
  if (chainId.length === 0) {
    throw new PrivvalError({
      code: 'OPTION_INVALID',
      option: 'chainId',
      expected: 'a chain id',
      found: 'an empty string',
    });
  }
  return new GrpcNodeServer({ ...options, requestBytesMax }, deps);
}

type Answer = (error: { code: status; details: string } | null, value?: Buffer) => void;
type Call = ServerUnaryCall<Buffer, Buffer>;

class GrpcNodeServer implements NodeServer {
  readonly #options: NodeServerOptions;
  readonly #deps: NodeServerDeps;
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

  constructor(options: NodeServerOptions & { readonly requestBytesMax: number }, deps: NodeServerDeps) {
    this.#options = options;
    this.#deps = deps;
    const { chainId, backend, signExtensions = 'when-wanted', tls, keepaliveMs = KEEPALIVE_MS } = options;
    this.#context = { chainId, backend, signExtensions };
    this.#files = tls.mode === 'none' ? undefined : new TlsFiles(tls, deps);
    this.#grpc = new Server({
      'grpc.max_receive_message_length': options.requestBytesMax,
      'grpc.max_concurrent_streams': STREAMS_MAX,
      'grpc.keepalive_time_ms': keepaliveMs,
      'grpc.keepalive_timeout_ms': keepaliveMs,
      'grpc.enable_channelz': 0,
    });
    const budget = new RequestBudget(options.requestBytesMax, deps.clock, (from, why) =>
      this.#listener?.refusals.refuse(from, why),
    );
    guardStreams(this.#grpc, (stream, headers) => budget.admit(stream, headers));
    const names = Object.keys(METHODS).filter((name): name is Method => name in METHODS);
    this.#grpc.addService(
      Object.fromEntries(names.map((name) => [name, methodDefinition(name)])) satisfies ServiceDefinition,
      Object.fromEntries(names.map((name) => [name, (call: Call, answer: Answer) => this.#call(name, call, answer)])),
    );
    this.#grpc.addService(HEALTH_SERVICE, { ...this.#health.handlers });
  }

  async start(): Promise<void> {
    const { listen, tls } = this.#options;
    const { logger } = this.#deps;
    const address = parseGrpcListen(listen);
    this.#loaded = await this.#files?.load();
    const listener = new NodeListener(address, tls, this.#loaded, {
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
    if (tls.mode === 'none' && !isLoopback(address.host)) {
      logger.warn(
        { listen: listener.address() },
        'NODES ARE SERVED WITHOUT TLS: any client that reaches this port gets signatures of this validator. Set tls.mode mutual, or keep the port on a loopback address',
      );
    }
    logger.info({ listen: listener.address(), mode: tls.mode }, 'serving nodes over gRPC');
  }

  async stop(): Promise<void> {
    if (this.#stopping) return;
    this.#stopping = true;
    this.#files?.stop();
    this.#health.stop();
    this.#listener?.stopListening();
    this.giveUp('this signer is stopping');
    // Under Node 24 it calls back before the last answers have left.
    this.#grpc.tryShutdown(() => {});
    await this.#listener?.drained(STOP_MS_MAX);
    this.#grpc.forceShutdown();
    this.#listener?.close();
  }

  giveUp(reason: string): void {
    for (const end of [...this.#calls]) end(unavailable(reason));
  }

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

const passThrough = (bytes: Buffer): Buffer => bytes;

/**
 * gRPC passes the bytes through unchanged. The strict parser of the raw transports reads them
 * later.
 */
function methodDefinition(name: Method): ServiceDefinition[string] {
  return {
    path: `/tendermint.privval.PrivValidatorAPI/${name}`,
    requestStream: false,
    responseStream: false,
    requestSerialize: passThrough,
    requestDeserialize: passThrough,
    responseSerialize: passThrough,
    responseDeserialize: passThrough,
  };
}

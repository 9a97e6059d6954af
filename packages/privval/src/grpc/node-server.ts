/**
 * The server that nodes dial: gRPC, service `tendermint.privval.PrivValidatorAPI` (Tendermint 0.35,
 * Sei).
 *
 * One server has one address, for one chain. It handles requests in the same way as the raw
 * transports. Only two answers differ. A refusal is a status after which the node does not try
 * again. A request that may still be signed elsewhere ends with UNAVAILABLE, and the node tries
 * again.
 */

import type { Clock, Logger } from '@quorumsign/base';
import type { SignExtensions } from '../requests/sign-checks.js';
import type { SignerBackend } from '../signer-backend.js';
import type { Refusal } from './refusals.js';

/**
 * TLS 1.3 only. The files are PEM. The server reads them again when they change, and live
 * connections stay.
 */
export type NodeServerTls =
  /**
   * Plain text: anyone who can reach the port gets signatures. The server logs a warning at start,
   * unless the address is a loopback one.
   */
  | { readonly mode: 'none' }
  /** The node checks the signer's certificate. */
  | { readonly mode: 'one-way'; readonly certificateFile: string; readonly keyFile: string }
  /**
   * The signer checks the node too. The node's certificate must come from the CA in `clientCaFile`.
   * If `allowed` is given, it must match that as well.
   */
  | {
      readonly mode: 'mutual';
      readonly certificateFile: string;
      readonly keyFile: string;
      readonly clientCaFile: string;
      readonly allowed?: {
        /**
         * Names as `certs show` prints them: `DNS:sentry-0`, `IP:10.0.1.9`, `URI:…`. One of the
         * certificate's names must be in this list.
         */
        readonly subjectAltNames?: readonly string[];
        /** SHA-256 of the certificate's DER, in hex. Colons and case are ignored. */
        readonly fingerprints?: readonly string[];
      };
    };

export interface NodeServerOptions {
  /** `grpc://host:port`; port 0 takes a free one. */
  readonly listen: string;
  readonly chainId: string;
  readonly tls: NodeServerTls;
  readonly backend: SignerBackend;
  /** Default `when-wanted`. */
  readonly signExtensions?: SignExtensions;
  /** Largest request, bytes; default 4 MiB + 16 KiB. */
  readonly requestBytesMax?: number;
  /** Each connection is pinged this often, and has as long to reply. Default 5000. */
  readonly keepaliveMs?: number;
}

export interface NodeServerDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The wall clock, for certificates. */
  readonly date: () => Date;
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

export interface NodeServer {
  /** @throws PrivvalError `TLS_FILES`, `LISTEN_FAILED` */
  start(): Promise<void>;
  /** Ends the running calls with UNAVAILABLE. No timer, watch or socket is left. */
  stop(): Promise<void>;
  /**
   * Ends the running calls with UNAVAILABLE, so that a node with retries goes on. Connections stay
   * open.
   */
  giveUp(reason: string): void;
  /** Makes the connected nodes dial their next address. Running calls are still answered. */
  sendAway?(reason: string): void;
  status(): NodeServerStatus;
}

/**
 * Keeps exactly one connection to one node open, and serves requests on it (protocol notes, section
 * 3.6).
 *
 * A node uses one signer at a time. The connections of the other signers wait in its accept queue:
 * connected, but without a byte. So a connection without a first byte is a standby, and has no
 * deadline. Deadlines count from the first byte. If the first signer dies, the node uses a standby
 * within a fraction of a second.
 *
 * A connection is always destroyed, never half-closed. After a failure the dialer dials again
 * within a second, because a node that starts waits only 3 s for its signer.
 *
 * Invariants: there is at most one channel, and at most one timer for dialling. When a connection
 * ends, its request is withdrawn. Each state is logged once, not each try.
 */

import { type Clock, errnoOf, type Logger, Problem, Throttle } from '@quorumsign/base';
import type { NodeChannel, OpenChannel } from '../channel/node-channel.js';
import { REQUEST_BYTES_MAX } from '../messages/framing.js';
import type { RelayNote } from '../messages/node-message.js';
import { type MessageHandler, NodeSession } from '../requests/node-session.js';
import { handleMessage, type RequestContext } from '../requests/request-handler.js';
import type { SignerBackend } from '../signer-backend.js';
import { CONNECT_TIMEOUT_MS, DEFAULT_TUNING, type DialerTuning, REDIAL_MS_MAX, SILENT_MS } from './dialer-options.js';
import { type Failure, type FailureCause, Failures } from './failures.js';

/** A connection that served this long was healthy. Later problems are logged again. */
const WELL_AFTER_MS = 10_000;
/** A standby proves less, because anything that accepts connections looks like one. */
const STANDBY_WELL_AFTER_MS = 60_000;
/** A dialer tries every second while a node is away. Its labels are a closed set of states and codes. */
const ONCE = { quietMs: Number.POSITIVE_INFINITY, kindsMax: Number.POSITIVE_INFINITY };
/** A node that refuses this signer's identity closes the connection within this time. */
const REFUSED_WITHIN_MS = 2_000;
/** Pause if the node is of another chain. Meanwhile it finds a signer that knows its chain. */
const OTHER_CHAIN_REDIAL_MS = 10_000;
/** A relay restarts between two blocks, and its node has no other signer. So the first dials come quickly. */
const RELAY_REDIAL = { pauseMs: 50, dials: 60 };

/**
 * - `dialing`: connecting.
 * - `standby`: connected, but the node has not begun to use the connection.
 * - `serving`: requests may come. A unix socket has no handshake, so there this is also the state
 *   while the node uses another signer.
 * - `backoff`: waiting to dial again.
 * - `stopped`: not started, or stopped.
 */
export type DialerState = 'stopped' | 'dialing' | 'standby' | 'serving' | 'backoff';

export interface DialerStatus {
  readonly address: string;
  readonly state: DialerState;
  /** Whether there is a connection, used or not. */
  readonly connected: boolean;
  /**
   * Time since the first request or ping of this connection. Undefined while the node does not use
   * it.
   */
  readonly inUseForMs: number | undefined;
  /** Number of requests and pings so far. */
  readonly requests: number;
  /** Number of connections so far. */
  readonly connections: number;
  /** How often a connection failed or was lost, by cause. */
  readonly failures: Readonly<Record<FailureCause, number>>;
  /** The last failure, even if all is well again. */
  readonly lastFailure: Failure | undefined;
  /** The last note of a relay, or `away` after its connection has ended. Undefined: no relay has answered here. */
  readonly relay?: RelayNote | 'away' | undefined;
}

export interface NodeDialerDeps {
  readonly openChannel: OpenChannel;
  /** A handler gets the node's messages as they are. */
  readonly backend: SignerBackend | MessageHandler;
  readonly clock: Clock;
  readonly logger: Logger;
  /** This signer's id, if the address pins the other end. Only such a one may admit by id, or be a relay. */
  readonly ownIdentity?: string | undefined;
  /** Called after every change of state, with the new status. */
  readonly onStateChange?: ((status: DialerStatus) => void) | undefined;
}

export class NodeDialer {
  readonly #address: string;
  readonly #chainId: string;
  readonly #tuning: Required<DialerTuning>;
  readonly #deps: NodeDialerDeps;
  readonly #logFields: Readonly<Record<string, string>>;
  readonly #throttle: Throttle;
  /** Whether the last line in the log reports a problem. */
  #logEndsBadly = false;
  #state: DialerState = 'stopped';
  #channel: NodeChannel | undefined;
  #session: NodeSession | undefined;
  /** The one timer: connect, handshake or redial, depending on the state. */
  #cancelTimer: (() => void) | undefined;
  /** Number of dials in a row that led to nothing: no request, and no connection that lasted. */
  #fruitlessDials = 0;
  #connectedAtMs: number | undefined;
  #securedAtMs: number | undefined;
  #inUseSinceMs: number | undefined;
  #relay: DialerStatus['relay'];
  #requests = 0;
  #connections = 0;
  readonly #failures = new Failures();

  constructor(options: { address: string; chainId: string } & Partial<DialerTuning>, deps: NodeDialerDeps) {
    this.#address = options.address;
    this.#chainId = options.chainId;
    this.#tuning = { ...DEFAULT_TUNING, ...options };
    this.#deps = deps;
    this.#logFields = { node: options.address, chainId: options.chainId };
    this.#throttle = new Throttle(() => deps.clock.nowMs(), ONCE);
  }

  /** Begins to dial; does nothing if already started. */
  start(): void {
    if (this.#state === 'stopped') this.#dial();
  }

  /**
   * Ends the connection and dials no more. Leaves no timer or socket behind. `start` may be called
   * again.
   */
  stop(): void {
    this.#release();
    this.#enter('stopped');
  }

  /**
   * Ends the connection without an answer, and dials again after a pause. So the standbys of other
   * signers come first. Does nothing without a connection.
   */
  giveUp(reason: string, level: 'info' | 'warn' = 'warn'): void {
    this.#giveUp(reason, { level, nodeWaits: this.pending() > 0 });
  }

  #giveUp(reason: string, { level, nodeWaits }: { level: 'info' | 'warn'; nodeWaits: boolean }): void {
    if (this.#state !== 'standby' && this.#state !== 'serving') return;
    // A node that waits for an answer sends nothing. If a reset is lost, it waits for 5 s.
    this.#release(nodeWaits ? 'reliably' : undefined);
    this.#logOnce(level, {
      label: `gave-up:${level}`,
      message: 'disconnected, so that the node uses another signer',
      fields: { reason },
    });
    this.#backOff(this.#tuning.giveUpRedialMs);
  }

  /** Number of running requests: 0 or 1. */
  pending(): number {
    return this.#session?.busy === true ? 1 : 0;
  }

  status(): DialerStatus {
    return {
      address: this.#address,
      state: this.#state,
      connected: this.#state === 'standby' || this.#state === 'serving',
      inUseForMs: this.#age(this.#inUseSinceMs),
      requests: this.#requests,
      connections: this.#connections,
      failures: this.#failures.counts(),
      lastFailure: this.#failures.last(this.#deps.clock.nowMs()),
      relay: this.#relay,
    };
  }

  #dial(): void {
    const { handshakeTimeoutMs } = this.#tuning;
    this.#fruitlessDials += 1;
    const channel = this.#deps.openChannel({
      onConnected: () => this.#onConnected(),
      onFirstByte: () =>
        this.#deadline(
          handshakeTimeoutMs,
          new Problem(
            'HANDSHAKE_TIMEOUT',
            `the node began a handshake and did not finish it within ${handshakeTimeoutMs} ms`,
          ),
        ),
      onSecured: () => this.#onSecured(channel),
      onBytes: (bytes) => this.#session?.receive(bytes),
      onClosed: (error) => this.#lose(error),
    });
    this.#channel = channel;
    if (channel.limitsConnect !== true && this.#connectedAtMs === undefined)
      this.#deadline(CONNECT_TIMEOUT_MS, new Problem('CONNECT_TIMEOUT', `no answer within ${CONNECT_TIMEOUT_MS} ms`));
    this.#enter('dialing');
  }

  #onConnected(): void {
    this.#clearTimer();
    this.#connections += 1;
    this.#connectedAtMs = this.#deps.clock.nowMs();
    this.#logOnce('info', { label: 'standby', message: 'connected, waiting for the node to begin' });
    this.#enter('standby');
  }

  #onSecured(channel: NodeChannel): void {
    this.#clearTimer();
    this.#securedAtMs = this.#deps.clock.nowMs();
    const { backend, clock } = this.#deps;
    const { signExtensions, rawMessages, secondExtension } = this.#tuning;
    const onRelayNote = (note: RelayNote): void => {
      if (this.#deps.ownIdentity !== undefined) this.#relay = note;
    };
    const settings = { chainId: this.#chainId, signExtensions, rawMessages, secondExtension, onRelayNote };
    this.#session = new NodeSession(
      { requestBytesMax: REQUEST_BYTES_MAX, silentMs: SILENT_MS },
      {
        channel,
        clock,
        handler: typeof backend === 'function' ? backend : handlerOf({ ...settings, backend }),
        events: {
          onRequest: () => this.#onRequest(),
          onGaveUp: (reason) => this.#giveUp(reason, { level: 'warn', nodeWaits: true }),
          onFailed: (error) => this.#lose(error),
        },
      },
    );
    this.#enter('serving');
  }

  #onRequest(): void {
    this.#requests += 1;
    this.#fruitlessDials = 0;
    if (this.#inUseSinceMs !== undefined) {
      // The dialer does not write "serving the node" again for a second connection. So the log may
      // end with the loss of the first one. When the second connection has been healthy for a
      // while, write the line again.
      if (!this.#logEndsBadly || this.#msSince(this.#securedAtMs) < WELL_AFTER_MS) return;
      this.#throttle.reset();
    }
    this.#inUseSinceMs ??= this.#deps.clock.nowMs();
    this.#logOnce('info', { label: 'serving', message: 'serving the node' });
  }

  /** Writes each label once, until the connection has been healthy again. */
  #logOnce(level: 'info' | 'warn' | 'error', line: { label: string; message: string; fields?: object }): void {
    if (this.#throttle.due('node', line.label) === undefined) return;
    this.#logEndsBadly = level !== 'info';
    this.#deps.logger[level]({ ...this.#logFields, ...line.fields }, line.message);
  }

  /** The connection failed or was lost. Logs that, and dials again. */
  #lose(cause: Problem): void {
    const state = this.#state;
    const error = this.#explain(cause);
    const isWell = this.#msSince(this.#securedAtMs) >= WELL_AFTER_MS;
    if (isWell || this.#msSince(this.#connectedAtMs) >= STANDBY_WELL_AFTER_MS) this.#throttle.reset();
    // A connection that lasted cannot be part of a tight loop. So the next dial may come soon.
    if (this.#msSince(this.#connectedAtMs) >= REDIAL_MS_MAX) this.#fruitlessDials = 0;
    this.#release();
    this.#failures.add(error, this.#deps.clock.nowMs());
    const level = error.code === 'BACKEND_OUTCOME_INVALID' || error.code === 'REPLY_TOO_LARGE' ? 'error' : 'warn';
    const whom = this.#relay === undefined ? 'node' : 'relay';
    const message = state === 'dialing' ? `cannot reach the ${whom}` : `lost the connection to the ${whom}`;
    const fields = { code: error.code, reason: error.message, cause: error.cause };
    // If ENOENT becomes EACCES, the operator has to fix something else. So that is logged too.
    this.#logOnce(level, { label: `${state}:${error.code}:${errnoOf(error.cause) ?? ''}`, message, fields });
    const { redialMs } = this.#tuning;
    if (error.code === 'OTHER_CHAIN') this.#backOff(OTHER_CHAIN_REDIAL_MS);
    else if (this.#relay !== undefined && this.#fruitlessDials < RELAY_REDIAL.dials)
      this.#backOff(RELAY_REDIAL.pauseMs);
    else this.#backOff(Math.min(REDIAL_MS_MAX, redialMs * 2 ** Math.min(this.#fruitlessDials - 1, 8)));
  }

  /** If the node pins its signer and closes right after the handshake, it pins another signer. */
  #explain(error: Problem): Problem {
    const { ownIdentity } = this.#deps;
    const refused = error.code === 'CONNECTION_CLOSED' && this.#state === 'serving' && this.#inUseSinceMs === undefined;
    if (ownIdentity === undefined || !refused || this.#msSince(this.#securedAtMs) >= REFUSED_WITHIN_MS) return error;
    return new Problem(
      'SIGNER_NOT_PINNED',
      `the node closed the connection right after a good handshake; its priv_validator_laddr probably pins another signer than ours, ${ownIdentity}`,
      { cause: error },
    );
  }

  #backOff(delayMs: number): void {
    this.#cancelTimer = this.#deps.clock.setTimer(delayMs, () => {
      this.#cancelTimer = undefined;
      this.#dial();
    });
    this.#enter('backoff');
  }

  #deadline(timeoutMs: number, error: Problem): void {
    this.#clearTimer();
    this.#cancelTimer = this.#deps.clock.setTimer(timeoutMs, () => this.#lose(error));
  }

  /**
   * Ends the session, the channel and the timer, if there are any. The session ends before the
   * channel, so that its request is withdrawn first.
   */
  #release(how?: 'reliably'): void {
    this.#clearTimer();
    this.#session?.end();
    this.#session = undefined;
    this.#channel?.destroy(how);
    this.#channel = undefined;
    this.#connectedAtMs = undefined;
    this.#securedAtMs = undefined;
    this.#inUseSinceMs = undefined;
    this.#relay &&= 'away';
  }

  /** 0 if it never happened. */
  #msSince(atMs: number | undefined): number {
    return this.#age(atMs) ?? 0;
  }

  #age(atMs: number | undefined): number | undefined {
    return atMs === undefined ? undefined : this.#deps.clock.nowMs() - atMs;
  }

  #clearTimer(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  #enter(state: DialerState): void {
    if (this.#state === state) return;
    this.#state = state;
    this.#deps.onStateChange?.(this.status());
  }
}

function handlerOf(context: RequestContext): MessageHandler {
  return (bytes, signal) => handleMessage(bytes, context, signal);
}

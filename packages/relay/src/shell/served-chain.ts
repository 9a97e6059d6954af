/** One chain at work: its core, between the door for the cosigners and the dialer for the node. */

import { hash, type KeyObject, verify } from 'node:crypto';
import { type Clock, type Logger, Throttle, ThrottledLog } from '@quorumsign/base';
import {
  createNodeDialer,
  type DialerState,
  encodeReply,
  type HandledMessage,
  importPublicKey,
  type NodeDialer,
  type NodeReply,
} from '@quorumsign/privval';
import type { RelayConfig } from '../config.js';
import { ChainRelay } from '../core/chain-relay.js';
import { type NodeState, witnessesOf } from '../core/cosigners.js';
import type { PublicKey } from '../core/validator-key.js';
import { Door } from './door.js';
import type { ChainStatus } from './monitoring.js';

const ADDRESS_BYTES = 20;
const STRANGERS_LOGGED_MAX = 32;
const NODE_STATES: Readonly<Record<DialerState, NodeState>> = {
  stopped: 'waiting',
  dialing: 'node-away',
  backoff: 'node-away',
  standby: 'other-signer',
  serving: 'serving',
};

export type ChainEntry = RelayConfig['chains'][number];

export interface ServedChainDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly identitySeed: Uint8Array;
  readonly identityKey: KeyObject;
  members(): Pick<RelayConfig, 'threshold' | 'cosigners'>;
  signed(step: string, ms: number): void;
}

export class ServedChain {
  readonly entry: ChainEntry;
  readonly core: ChainRelay;
  readonly door: Door;
  readonly #deps: ServedChainDeps;
  readonly #dialer: NodeDialer;
  readonly #requests = { signed: 0, refused: 0, unanswered: 0 };
  readonly #rejected = new Map<string, number>();
  #repeated = 0;
  #refusedConnections = 0;

  constructor(entry: ChainEntry, deps: ServedChainDeps) {
    const { chainId, node } = entry;
    const { clock, logger, identityKey } = deps;
    this.entry = entry;
    this.#deps = deps;
    const log = new ThrottledLog(logger, new Throttle(() => clock.nowMs()));
    // Strangers must not use up the lines of the cosigners.
    const strangers = new Throttle(() => clock.nowMs(), { sourcesMax: STRANGERS_LOGGED_MAX });
    this.#dialer = createNodeDialer(
      { address: node, chainId, identityKeySeed: deps.identitySeed, backend: (message) => this.#handle(message) },
      { clock, logger, onStateChange: ({ state }) => this.core.nodeChanged(NODE_STATES[state]) },
    );
    this.core = new ChainRelay(chainId, {
      clock,
      node: this.#dialer,
      importKey,
      witnesses: () => witnessesOf({ members: this.#names().length, threshold: deps.members().threshold }),
      say: (level, fields, message) => log.say(level, String(fields.peer ?? ''), { chainId, ...fields }, message),
      rejected: (name) => this.#rejected.set(name, (this.#rejected.get(name) ?? 0) + 1),
      answered: ({ step, outcome, ms, asked }) => {
        this.#requests[outcome]++;
        if (asked > 1) this.#repeated++;
        if (outcome === 'signed') deps.signed(step, ms);
      },
    });
    this.door = new Door({
      clock,
      identityKey,
      chain: this.core,
      nameOf: (id) => deps.members().cosigners.find((each) => each.id === id)?.name,
      refused: (from, reason, id) => {
        this.#refusedConnections++;
        // A stranger can have a new id each time, so the id makes no new kind of line.
        const repeated = strangers.due(from, reason);
        if (repeated !== undefined) logger.warn({ chainId, from, id, reason, repeated }, 'refused a connection');
      },
    });
  }

  status(): ChainStatus {
    const { node: state, key, cosigners } = this.core;
    return {
      ...this.entry,
      state,
      lastNodeFailure: this.#dialer.status().lastFailure?.error ?? null,
      publicKey: key.current === undefined ? null : Buffer.from(key.current.bytes).toString('base64'),
      asks: cosigners.preferred?.name ?? null,
      cosigners: this.#names().map((name) => {
        const link = cosigners.links.find((each) => each.name === name);
        const rejectedReplies = this.#rejected.get(name) ?? 0;
        return { name, connected: link !== undefined, pingMs: link?.pingMs ?? null, rejectedReplies };
      }),
      requests: { ...this.#requests },
      repeatedRequests: this.#repeated,
      refusedConnections: this.#refusedConnections,
    };
  }

  stop(): void {
    this.core.stop();
    this.door.close();
  }

  async #handle(message: Uint8Array): Promise<HandledMessage> {
    const reply = await new Promise<NodeReply | undefined>((resolve) => this.core.request(message, resolve));
    if (reply !== undefined) return { kind: 'reply', bytes: encodeReply(reply) };
    return { kind: 'gave-up', reason: 'no cosigner has given a valid answer in time. See quorumsign status' };
  }

  #names(): string[] {
    return [...new Set(this.#deps.members().cosigners.map(({ name }) => name))];
  }
}

export function importKey(bytes: Uint8Array): PublicKey {
  const key = importPublicKey('ed25519', bytes);
  return {
    bytes,
    address: hash('sha256', bytes, 'buffer').subarray(0, ADDRESS_BYTES),
    verifies: (message, signature) => verify(null, message, key, signature),
  };
}

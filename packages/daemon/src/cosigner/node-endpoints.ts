/**
 * Connects this cosigner with its nodes. Each entry of the configuration has its own dialer or
 * server. A new configuration starts the added ones and stops the removed ones. The others go on
 * undisturbed.
 */

import { randomInt } from 'node:crypto';
import { type Logger, systemClock } from '@quorumsign/base';
import type { NodeEndpoint } from '@quorumsign/home';
import type { AddressBook } from '@quorumsign/net/dial';
import {
  createNodeDialer,
  type DialerStatus,
  type NodeDialer,
  NodeServer,
  type SignerBackend,
} from '@quorumsign/privval';
import type { CosignerConfig } from './config.js';
import { NodeSpread } from './node-spread.js';

const REDIAL_MS = [125, 200] as const;

type Chain = CosignerConfig['chains'][number];

export interface NodeEndpointsDeps {
  readonly logger: Logger;
  readonly addressBook?: AddressBook | undefined;
  /** Seed of this cosigner's identity that nodes see, 32 bytes. */
  readonly identityKeySeed: Uint8Array;
  /** This cosigner's name. */
  readonly cosigner: string;
  /** @param node - name of the node, unique among the nodes of all cosigners */
  backendOf(chainId: string, node: string): SignerBackend;
  /** Names of the other cosigners that are connected, and could take a node over. */
  connectedPeers(): readonly string[];
}

export interface EndpointStatus {
  readonly address: string;
  /**
   * For a node that this cosigner dials: whether the node uses the connection. For nodes that dial:
   * whether at least one is connected.
   */
  readonly connected: boolean;
  /** There is a connection, but the node uses another signer. Undefined for nodes that dial. */
  readonly standby: boolean | undefined;
  /** What a relay at this address has said last. */
  readonly relay?: DialerStatus['relay'];
  readonly isRelayUnreached?: true | undefined;
  /**
   * Number of failures, by cause. For a node that this cosigner dials: connections that failed or
   * were lost. For nodes that dial: connections that were refused.
   */
  readonly failures: Readonly<Record<string, number>>;
  readonly lastFailure: { readonly cause: string; readonly error: string; readonly ageMs: number } | undefined;
}

/**
 * The only cause of failures for nodes that dial. It stands for a bad certificate, no certificate,
 * plain text or a limit. The error says which one.
 */
const NOT_ADMITTED = 'not-admitted';
const SPREAD_EVERY_MS = 1000;

interface Running {
  readonly chain: Chain;
  readonly entry: NodeEndpoint;
  readonly node:
    | { readonly kind: 'dial'; readonly dialer: NodeDialer }
    | { readonly kind: 'listen'; readonly server: NodeServer };
}

export class NodeEndpoints {
  readonly #deps: NodeEndpointsDeps;
  /** The running endpoints. The key contains every setting that the endpoint depends on. */
  readonly #running = new Map<string, Running>();
  readonly #spread = new NodeSpread();
  #cancelSpread: (() => void) | undefined;

  constructor(deps: NodeEndpointsDeps) {
    this.#deps = deps;
  }

  /**
   * Starts and stops endpoints until they match the configuration of the chains. If one cannot
   * start, the endpoints from before run again.
   *
   * @param blame - is told the chain of the endpoint that cannot start
   * @returns one line of text for each endpoint that was started or stopped
   * @throws Problem `node` if a server cannot start
   */
  async set(chains: readonly Chain[], blame?: (chainId: string) => void): Promise<string[]> {
    const wanted = new Map(chains.flatMap((chain) => chain.nodes.map((node) => [keyOf(chain, node), { chain, node }])));
    if (this.#cancelSpread === undefined) this.#spreadLater();
    // Stop the removed ones first. A new one may need the same port.
    const left = [...this.#running].filter(([key]) => !wanted.has(key));
    const added = [...wanted].filter(([key]) => !this.#running.has(key));
    const changes: string[] = [];
    for (const [key, running] of left) {
      changes.push(`node ${addressOf(running)} of ${running.chain.chainId} left`);
      await this.#stop(key);
    }
    try {
      for (const [key, { chain, node }] of added) {
        await this.#start(key, chain, node).catch((error: unknown) => {
          blame?.(chain.chainId);
          throw error;
        });
        changes.push(`node ${node.kind === 'dial' ? node.address : node.listen} of ${chain.chainId} added`);
      }
    } catch (error) {
      for (const [key] of added) await this.#stop(key);
      for (const [key, { chain, entry }] of left) await this.#startAgain(key, chain, entry);
      throw error;
    }
    return changes;
  }

  /**
   * Disconnects the nodes that this cosigner dials, if they have ever sent a request. Ends the
   * running calls of the nodes that dial. So both go on with another cosigner.
   */
  giveUp(reason: string): void {
    for (const { node } of this.#running.values()) {
      if (node.kind === 'listen') node.server.giveUp(reason);
      else if (node.dialer.status().requests > 0) node.dialer.giveUp(reason);
    }
  }

  /** Makes one node turn to another cosigner, or all nodes that dial one address. */
  pass(chainId: string, name: string, reason: string): void {
    for (const { chain, entry, node } of this.#running.values()) {
      if (chain.chainId !== chainId || this.#nameOf(entry) !== name) continue;
      if (node.kind === 'dial') node.dialer.giveUp(reason, 'info');
      else node.server.sendAway(reason);
    }
  }

  /** For each chain that has nodes. */
  statusByChain(): Map<string, EndpointStatus[]> {
    const all = new Map<string, EndpointStatus[]>();
    for (const running of this.#running.values()) all.getOrInsert(running.chain.chainId, []).push(statusOf(running));
    return all;
  }

  async stop(): Promise<void> {
    this.#cancelSpread?.();
    this.#cancelSpread = undefined;
    const running = [...this.#running.values()];
    this.#running.clear();
    await Promise.all(running.map(stop));
  }

  #spreadLater(): void {
    this.#cancelSpread = systemClock.setTimer(SPREAD_EVERY_MS, () => {
      this.#spreadNodes();
      this.#spreadLater();
    });
  }

  #spreadNodes(): void {
    const now = { nowMs: systemClock.nowMs(), peers: this.#deps.connectedPeers() };
    const byChain = new Map<string, NodeDialer[]>();
    // A relay uses all cosigners at once, so they would all leave it together.
    for (const { chain, node } of this.#running.values())
      if (node.kind === 'dial' && node.dialer.status().relay === undefined)
        byChain.getOrInsert(chain.chainId, []).push(node.dialer);
    for (const [chainId, dialers] of byChain) {
      const nodes = dialers.map((dialer) => ({
        dialer,
        inUseForMs: dialer.status().inUseForMs,
        pending: dialer.pending(),
      }));
      const given = this.#spread.toGiveUp(chainId, nodes, now);
      given?.dialer.giveUp('this cosigner served all nodes of the chain', 'info');
    }
  }

  async #stop(key: string): Promise<void> {
    const running = this.#running.get(key);
    this.#running.delete(key);
    if (running !== undefined) await stop(running);
  }

  async #start(key: string, chain: Chain, entry: NodeEndpoint): Promise<void> {
    this.#running.set(key, { chain, entry, node: await this.#meet(chain, entry) });
  }

  async #startAgain(key: string, chain: Chain, entry: NodeEndpoint): Promise<void> {
    await this.#start(key, chain, entry).catch((error: Error) => {
      this.#deps.logger.error(
        { chainId: chain.chainId, reason: error.message },
        'cannot reconnect a node after a failed reload: restart this cosigner',
      );
    });
  }

  /** All cosigners may listen at the same address, such as 0.0.0.0. So that name includes the cosigner. */
  #nameOf(node: NodeEndpoint): string {
    return node.kind === 'listen' ? `${node.listen} of ${this.#deps.cosigner}` : node.address;
  }

  async #meet(chain: Chain, node: NodeEndpoint): Promise<Running['node']> {
    const { chainId, signExtensions, rawBytes } = chain;
    const { logger, addressBook, identityKeySeed } = this.#deps;
    const backend = this.#deps.backendOf(chainId, this.#nameOf(node));
    if (node.kind === 'listen') {
      const { listen, tls } = node;
      const server = new NodeServer(
        { listen, tls, chainId, backend, signExtensions },
        { clock: systemClock, logger, date: () => new Date() },
      );
      await server.start();
      return { kind: 'listen', server };
    }
    const dialer = createNodeDialer(
      {
        address: node.address,
        chainId,
        identityKeySeed,
        signExtensions,
        backend,
        // With one pause for all, hundreds of absent nodes are dialled in the same moment of every second.
        redialMs: randomInt(...REDIAL_MS),
        rawMessages: rawBytes.celestia === undefined ? 'sign-bytes' : 'celestia',
        secondExtension: rawBytes['second-extension'] !== undefined,
      },
      { clock: systemClock, logger, addressBook },
    );
    dialer.start();
    return { kind: 'dial', dialer };
  }
}

function keyOf({ chainId, signExtensions, rawBytes }: Chain, node: NodeEndpoint): string {
  return JSON.stringify([chainId, signExtensions, rawBytes, node.kind === 'dial' ? node.address : node]);
}

function addressOf({ node }: Running): string {
  return node.kind === 'listen' ? node.server.status().address : node.dialer.status().address;
}

function statusOf({ entry, node }: Running): EndpointStatus {
  if (node.kind === 'dial') {
    const { address, connected, inUseForMs, failures, lastFailure, relay } = node.dialer.status();
    if (relay !== undefined) {
      const standby = relay === 'spare' || relay === 'other-signer';
      return { address, connected: relay === 'asked', standby, relay, failures, lastFailure };
    }
    const isUsed = inUseForMs !== undefined;
    const isRelayUnreached = (entry.kind === 'dial' && !connected && entry.isRelay) || undefined;
    return { address, connected: isUsed, standby: connected && !isUsed, isRelayUnreached, failures, lastFailure };
  }
  const { address, connections, refused, lastRefusal } = node.server.status();
  const lastFailure = lastRefusal && {
    cause: NOT_ADMITTED,
    error: lastRefusal.reason,
    ageMs: lastRefusal.ageMs,
  };
  const failures = { [NOT_ADMITTED]: refused };
  return { address, connected: connections > 0, standby: undefined, failures, lastFailure };
}

async function stop({ node }: Running): Promise<void> {
  if (node.kind === 'dial') await node.dialer.stop();
  else await node.server.stop();
}

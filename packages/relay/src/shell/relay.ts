/** All chains and ports of one relay. New settings apply wholly or not at all, and disturb only what they change. */

import type { KeyObject } from 'node:crypto';
import { once } from 'node:events';
import { Server as HttpServer } from 'node:http';
import { createServer, type Server } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import type { Clock, Logger } from '@quorumsign/base';
import { messageOf, Problem } from '@quorumsign/base';
import { parseListenAddress } from '@quorumsign/net/http';
import { importSecretKey } from '@quorumsign/privval';
import type { RelayConfig } from '../config.js';
import { isBetweenBlocks } from '../core/chain-relay.js';
import type { Identity } from './files.js';
import { createLatencies, createMonitor, type RelayStatus } from './monitoring.js';
import { type ChainEntry, ServedChain } from './served-chain.js';

export interface RelayDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly version: string;
}

export class Relay {
  configError: string | null = null;
  readonly #identity: Identity;
  readonly #identityKey: KeyObject;
  readonly #deps: RelayDeps;
  readonly #latencies = createLatencies();
  #members: Pick<RelayConfig, 'threshold' | 'cosigners'> = { threshold: 1, cosigners: [] };
  #chains: readonly ServedChain[] = [];
  /** By kind and address. */
  #servers = new Map<string, Server>();

  constructor(identity: Identity, deps: RelayDeps) {
    this.#identity = identity;
    this.#identityKey = importSecretKey('ed25519', identity.seed);
    this.#deps = deps;
  }

  get isBetweenBlocks(): boolean {
    return isBetweenBlocks(this.#chains.map(({ core }) => core));
  }

  /** One call at a time. @throws Problem `LISTEN_FAILED`, and nothing has changed then */
  async apply(config: RelayConfig): Promise<void> {
    const servers = await this.#openPorts(config);
    closeAll(this.#servers, servers);
    this.#servers = servers;
    this.#members = config;
    const kept = config.chains.map((entry) => this.#chains.find((each) => isDeepStrictEqual(each.entry, entry)));
    for (const chain of this.#chains.filter((each) => !kept.includes(each))) {
      chain.stop();
      this.#latencies.remove(chain.entry.chainId);
    }
    this.#chains = config.chains.map((entry, at) => kept[at] ?? this.#serve(entry));
    for (const { door } of this.#chains) door.review();
  }

  status(): RelayStatus {
    const chains = this.#chains.map((chain) => chain.status());
    return { id: this.#identity.id, version: this.#deps.version, configError: this.configError, chains };
  }

  stop(): void {
    closeAll(this.#servers);
    for (const chain of this.#chains) chain.stop();
  }

  #serve(entry: ChainEntry): ServedChain {
    for (const step of ['proposal', 'prevote', 'precommit']) this.#latencies.begin(entry.chainId, step);
    return new ServedChain(entry, {
      ...this.#deps,
      identitySeed: this.#identity.seed,
      identityKey: this.#identityKey,
      members: () => this.#members,
      signed: (step, ms) => this.#latencies.observe(entry.chainId, step, ms / 1000),
    });
  }

  async #openPorts({ chains, http }: RelayConfig): Promise<Map<string, Server>> {
    const servers = new Map<string, Server>();
    const open = async (kind: string, address: string, create: () => Server): Promise<void> => {
      const key = `${kind} ${address}`;
      servers.set(key, this.#servers.get(key) ?? (await this.#listen(create(), address)));
    };
    try {
      if (http !== undefined) await open('http', http, () => createMonitor(() => this.status(), this.#latencies));
      for (const { listen } of chains) await open('chain', listen, () => this.#createPort(listen));
      return servers;
    } catch (error) {
      closeAll(servers, this.#servers);
      throw error;
    }
  }

  #createPort(listen: string): Server {
    return createServer({ noDelay: true }, (socket) => {
      const chain = this.#chains.find(({ entry }) => entry.listen === listen);
      if (chain === undefined) socket.destroy();
      else chain.door.take(socket);
    });
  }

  async #listen(server: Server, address: string): Promise<Server> {
    const { host, port } = parseListenAddress(address);
    // Without a host it takes `::`, or 0.0.0.0 on a system without IPv6.
    await once(server.listen({ host: host === '::' ? undefined : host, port }), 'listening').catch((cause: unknown) => {
      const next = 'Check that the address is of this machine, and that neither the node nor a relay has the port';
      throw new Problem('LISTEN_FAILED', `cannot listen at ${address} (${messageOf(cause)}). ${next}`, { cause });
    });
    return server.on('error', (error) =>
      this.#deps.logger.error({ address, reason: error.message }, 'cannot accept a connection'),
    );
  }
}

function closeAll(servers: ReadonlyMap<string, Server>, except?: ReadonlyMap<string, Server>): void {
  for (const [key, server] of servers) {
    if (except?.has(key)) continue;
    server.close();
    if (server instanceof HttpServer) server.closeAllConnections();
  }
}

/**
 * Which chains each member serves (ADR 32). Operators add and remove chains on one cosigner after
 * the other, so the lists differ for a while. A member's word decides only whether it is asked.
 */

import type { CoreChain, CoreOptions } from './types.js';
import type { Outbox } from './wire/outbox.js';

export interface PeerChainsDeps {
  readonly options: Pick<CoreOptions, 'name' | 'members' | 'threshold'>;
  readonly chains: ReadonlyMap<string, CoreChain>;
  readonly outbox: Pick<Outbox, 'frame' | 'has'>;
  isConnected(peer: string): boolean;
}

export class PeerChains {
  readonly #deps: PeerChainsDeps;
  readonly #byPeer = new Map<string, ReadonlySet<string>>();
  readonly #toRemind = new Set<string>();

  constructor(deps: PeerChainsDeps) {
    this.#deps = deps;
  }

  tell(peers: Iterable<string>): void {
    const served = { chainIds: [...this.#deps.chains.keys()] };
    for (const peer of peers) if (this.#deps.isConnected(peer)) this.#deps.outbox.frame(peer).served = served;
  }

  /** A stale list would hold votes back. So it is repeated, but only with frames that leave anyway. */
  remind(peers: Iterable<string>): void {
    for (const peer of peers) this.#toRemind.add(peer);
  }

  /** Call it before frames leave. */
  addReminders(): void {
    for (const peer of this.#toRemind) {
      if (!this.#deps.outbox.has(peer)) continue;
      this.#toRemind.delete(peer);
      this.tell([peer]);
    }
  }

  heard(peer: string, chainIds: readonly string[]): void {
    this.#byPeer.set(peer, new Set(chainIds));
  }

  forget(peer: string): void {
    this.#byPeer.delete(peer);
  }

  /** A peer that is away, or of an older release, may serve any chain. */
  mayServe(member: string, chainId: string): boolean {
    const { options, chains } = this.#deps;
    return (member === options.name ? chains : this.#byPeer.get(member))?.has(chainId) ?? true;
  }

  /** @returns why no leader could have the chain signed; undefined: t members may serve it */
  shortage(chainId: string): string | undefined {
    const { members, threshold } = this.#deps.options;
    const lacking = members.filter(({ name }) => !this.mayServe(name, chainId)).map(({ name }) => name);
    if (members.length - lacking.length >= threshold) return undefined;
    return `${chainId} needs ${threshold} cosigners, and is not served by ${lacking.join(' and ')}: give them its entry and key share, or remove it here`;
  }
}

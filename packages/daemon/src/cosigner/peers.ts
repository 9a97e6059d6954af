/** Keeps the list of the other cosigners, their addresses, and the transport to them. */

import { randomBytes } from 'node:crypto';
import { type Logger, messageOf, systemClock } from '@quorumsign/base';
import { type EpochChange, type EpochedCore, type EpochMember, isOfOlderRelease } from '@quorumsign/core';
import type { AddressBook } from '@quorumsign/net/dial';
import {
  createGrpcTransport,
  type GrpcPeerTransport,
  type PeerAddress,
  type PeerStatus,
  SILENCE_MS_MAX,
} from '@quorumsign/net/peer';
import { equalBytes } from '@quorumsign/sign-state';
import type { CosignerConfig } from './config.js';
import type { OthersAnswer } from './cosigner-interface.js';

/** A peer has several seconds to answer, because it may have to search its history. */
export const ANSWER_MS_MAX = 4000;

type Addresses = Pick<CosignerConfig, 'cosigner' | 'members' | 'addresses'>;

export class Peers {
  readonly transport: GrpcPeerTransport;
  readonly #logger: Logger;
  /** By connected peer: whether it runs a release before 0.4.0. Missing: no frame has shown that yet. */
  readonly #isOlder = new Map<string, boolean>();
  #config: Addresses;
  /**
   * The cosigners that the core wants to reach. While this is empty, the members of the first epoch
   * are used.
   */
  #parties: readonly EpochMember[] = [];

  constructor(config: CosignerConfig, logger: Logger, addressBook?: AddressBook) {
    this.#config = config;
    this.#logger = logger;
    this.transport = createGrpcTransport(
      {
        cluster: config.cluster,
        name: config.cosigner,
        bootId: randomBytes(16).toString('hex'),
        peers: this.#all(),
        listen: config.peerListen,
        tls: config.tls,
        // This finds dead connections. Votes find a leader that hangs.
        silenceMs: Math.min(SILENCE_MS_MAX, Math.max(1500, config.electionMs * 5)),
      },
      { clock: systemClock, date: () => new Date(), random: (length) => randomBytes(length), logger, addressBook },
    );
  }

  /**
   * Whether a frame may go to the core. None of a release before 0.4.0 does, so such a peer takes no part.
   * Its connection stays open, because it would only dial again.
   */
  accepts(peer: string, frame: Uint8Array): boolean {
    if (this.#isOlder.has(peer)) return !this.#isOlder.get(peer);
    const isOlder = isOfOlderRelease(frame);
    if (isOlder !== undefined) this.#isOlder.set(peer, isOlder);
    if (isOlder) this.#logger.error({ peer, reason: olderRelease(peer) }, 'peer refused');
    return !isOlder;
  }

  /** The peer may come back as another release. */
  disconnected(peer: string): void {
    this.#isOlder.delete(peer);
  }

  /** A refused peer counts as away, with the reason as its last error. */
  status(): PeerStatus[] {
    return this.transport
      .status()
      .map((peer) =>
        this.#isOlder.get(peer.name) ? { ...peer, connected: false, lastError: olderRelease(peer.name) } : peer,
      );
  }

  /** Sets the cosigners that the transport connects to. */
  reach(parties: readonly EpochMember[]): void {
    this.#parties = parties;
    this.transport.setPeers(this.#all());
  }

  /** @returns which addresses have changed, in words */
  reload(config: CosignerConfig): string[] {
    const before = new Map(this.#all().map(({ name, address }) => [name, address]));
    this.#config = config;
    this.transport.reload(config.tls);
    const all = this.#all();
    this.transport.setPeers(all);
    return all.flatMap(({ name, address }) =>
      before.get(name) === address ? [] : [`${name} is dialled at ${address} from now on`],
    );
  }

  /** See `Cosigner.askOthers`. */
  askAll(question: Uint8Array, msMax: number): Promise<OthersAnswer[]> {
    return Promise.all(
      this.#all().map(async ({ name }) => {
        try {
          return { name, answer: await this.transport.ask(name, question, msMax), problem: undefined };
        } catch (error) {
          return { name, answer: undefined, problem: messageOf(error) };
        }
      }),
    );
  }

  /** Returns the address at which a cosigner is dialled. The name may be this cosigner's own. */
  addressOf(name: string): string {
    return this.#config.addresses.get(name) ?? this.#known.find((member) => member.name === name)?.address ?? '';
  }

  /**
   * A change brings addresses with it, and they count from the yes on. They are those that its
   * proposer dials, and may not work from here.
   *
   * @returns why the change must not be authorised here, for the operator
   */
  problemOfAddresses(change: EpochChange, core: EpochedCore): string | undefined {
    const { cosigner, addresses } = this.#config;
    const { epoch, members } = core.status();
    const hasOwnKey = change.chains.some(({ chainId, commitments: [key] }) => {
      const own = core.sharedChain(chainId)?.group.groupKey;
      return key !== undefined && own !== undefined && equalBytes(key, own);
    });
    // The core refuses a change of another cluster or epoch, with a better reason.
    if (!hasOwnKey || change.epoch !== epoch.number + 1) return undefined;
    const follows = (name: string) =>
      name !== cosigner && !addresses.has(name) && members.some((member) => member.name === name);
    const moved = [...change.fromMembers, ...change.members].find(
      ({ name, address }) => follows(name) && address !== this.addressOf(name),
    );
    if (moved === undefined) return undefined;
    const { name, address } = moved;
    return `this cosigner reaches ${name} at ${this.addressOf(name)}, but the change says ${address}. Put the address that works from here into quorumsign.yaml, as peers: { ${name}: HOST:PORT }, and run quorumsign config reload. Or propose the change on another cosigner`;
  }

  get #known(): readonly EpochMember[] {
    return this.#parties.length === 0 ? this.#config.members : this.#parties;
  }

  #all(): PeerAddress[] {
    const { cosigner } = this.#config;
    return this.#known
      .filter(({ name }) => name !== cosigner)
      .map(({ name }) => ({ name, address: this.addressOf(name) }));
  }
}

function olderRelease(peer: string): string {
  return `${peer} runs a release before 0.4.0. Install 0.4.0 on every cosigner first, beginning with this one, or stop all and upgrade them together`;
}
